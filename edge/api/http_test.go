package api

import (
	"bufio"
	"bytes"
	"compress/gzip"
	"compress/zlib"
	"context"
	"fmt"
	"io"
	"net"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"
	"time"
	"unicode/utf16"

	"muster/actors/link"
	"muster/clients/wire"
	"muster/edge/largebody"
)

const zoe = `{"state":"dnd","text":"Zoë 😀 €"}`

func gzipped(s string) string {
	var b bytes.Buffer
	w := gzip.NewWriter(&b)
	_, _ = io.WriteString(w, s)
	_ = w.Close()
	return b.String()
}

func deflated(s string) string {
	var b bytes.Buffer
	w := zlib.NewWriter(&b)
	_, _ = io.WriteString(w, s)
	_ = w.Close()
	return b.String()
}

func inUTF16(s string, high int) string {
	var b []byte
	for _, u := range utf16.Encode([]rune(s)) {
		unit := [2]byte{}
		unit[high], unit[1-high] = byte(u>>8), byte(u)
		b = append(b, unit[:]...)
	}
	return string(b)
}

// However a program writes the same request, it is understood, or refused by name; it is never taken for another.
func TestSpellings(t *testing.T) {
	const status = "/v1/users/alice/status"
	core := newFake(t)
	a := newAPI(t, core)
	for _, c := range []struct {
		name, method, path string
		headers            string // with commas between them
		body               string
		status             int
		text               string // that the core was sent
	}{
		{"plain", "POST", status, "Content-Type: application/json", zoe, 200, "Zoë 😀 €"},
		{"no type", "POST", status, "", zoe, 200, "Zoë 😀 €"},
		{"charset", "POST", status, "content-type: Application/JSON ; Charset=\"UTF-8\"", zoe, 200, "Zoë 😀 €"},
		{"a broken parameter", "POST", status, "Content-Type: application/json;", zoe, 200, "Zoë 😀 €"},
		{"curl -d", "POST", status, "Content-Type: application/x-www-form-urlencoded", zoe, 200, "Zoë 😀 €"},
		{"fetch", "POST", status, "Content-Type: text/plain;charset=UTF-8", "\n " + zoe, 200, "Zoë 😀 €"},
		{"an empty form", "POST", "/v1/users/alice/disconnect",
			"Content-Type: application/x-www-form-urlencoded|Transfer-Encoding: chunked", "", 200, ""},
		{"a form", "POST", status, "Content-Type: application/x-www-form-urlencoded", "state=dnd", 415, ""},
		{"a mark", "POST", status, "Content-Type: application/json", "\ufeff" + zoe, 200, "Zoë 😀 €"},
		{"UTF-16 from a file", "POST", status, "Content-Type: application/json", inUTF16("\ufeff"+zoe, 1), 200,
			"Zoë 😀 €"},
		{"UTF-16", "POST", status, "Content-Type: application/json; charset=utf-16be", inUTF16(zoe, 0), 200, "Zoë 😀 €"},
		{"UTF-16 that is not declared", "POST", status, "", inUTF16(zoe, 1), 400, ""},
		{"half an emoji in UTF-16", "POST", status, "",
			strings.Replace(inUTF16("\ufeff"+zoe, 0), "\xde\x00", "", 1), 400, ""},
		{"Latin-1", "POST", status, "Content-Type: application/json; charset=ISO-8859-1",
			"{\"state\":\"dnd\",\"text\":\"Zo\xeb \x80\"}", 200, "Zoë €"},
		{"said to be Latin-1", "POST", status, "Content-Type: application/json; charset=ISO-8859-1", zoe, 200,
			"Zoë 😀 €"},
		{"Latin-1 that is not said", "POST", status, "Content-Type: application/json",
			"{\"state\":\"dnd\",\"text\":\"Zo\xeb\"}", 400, ""},
		{"gzip", "POST", status, "Content-Type: application/json|Content-Encoding: gzip", gzipped(zoe), 200, "Zoë 😀 €"},
		{"two codings", "POST", status, "Content-Encoding: identity, Deflate|Content-Encoding: X-GZIP",
			gzipped(deflated(zoe)), 200, "Zoë 😀 €"},
		{"no gzip any more", "POST", status, "Content-Encoding: gzip", zoe, 200, "Zoë 😀 €"},
		{"no coding", "POST", status, "Content-Encoding: UTF-8", zoe, 200, "Zoë 😀 €"},
		{"no JSON, nor gzip", "POST", status, "Content-Encoding: gzip", "dnd", 400, ""},
		{"half a gzip", "POST", status, "Content-Encoding: gzip", gzipped(zoe)[:30], 400, ""},
		{"another coding", "POST", status, "Content-Encoding: br", "\x8b" + zoe, 415, ""},
		{"a bomb", "POST", status, "Content-Encoding: gzip", gzipped(strings.Repeat(" ", 1<<24) + zoe), 413, ""},
		{"slash before", "POST", "/" + status, "", zoe, 200, "Zoë 😀 €"},
		{"slash behind", "POST", status + "/", "", zoe, 200, "Zoë 😀 €"},
		{"escaped", "POST", "/v1/users/%61lice/status", "", zoe, 200, "Zoë 😀 €"},
		{"scheme", "POST", status, "authorization: bearer   " + freeKey + " ", zoe, 200, "Zoë 😀 €"},
		{"an id is missing", "DELETE", "/v1/users//outbox", "", "", 404, ""},
		{"a name is missing", "DELETE", "/v1/users/alice/", "", "", 404, ""},
		{"dots for a name", "DELETE", "/v1/users/alice/contacts/..", "", "", 404, ""},
		{"a dot for an id", "POST", "/v1/users/./status", "", zoe, 404, ""},
		{"accepts HTML", "GET", "/v1/users/alice", "Accept: text/html, JSON;q=0.1", "", 200, ""},
		{"If-Match", "POST", status, `If-Match: "x"`, zoe, 412, ""},
		{"If-Match any", "POST", status, "If-Match: *", zoe, 200, "Zoë 😀 €"},
	} {
		t.Run(c.name, func(t *testing.T) {
			r := httptest.NewRequest(c.method, "http://api.example"+c.path, strings.NewReader(c.body))
			r.Header.Set("Authorization", "Bearer "+freeKey)
			for _, line := range strings.Split(c.headers, "|") {
				if name, value, ok := strings.Cut(line, ":"); ok && strings.EqualFold(name, "Authorization") {
					r.Header.Set(name, strings.TrimLeft(value, " "))
				} else if ok {
					r.Header.Add(name, strings.TrimSpace(value))
				}
			}
			core.sent = nil
			w := do(a, r)
			text := ""
			for _, up := range core.sent {
				text += up.GetAct().GetClaim().GetText()
			}
			if w.Code != c.status || text != c.text || w.Header().Get("Content-Type") != "application/json" {
				t.Errorf("%d %s %v, the core heard %q", w.Code, w.Body, w.Header(), text)
			}
			if len(core.sent) > 0 && c.status != 200 {
				t.Errorf("the core was sent %v", core.sent)
			}
		})
	}
}

func TestFloatsInTheURL(t *testing.T) {
	core := newFake(t)
	a := newAPI(t, core)
	do(a, newRequest("GET", "/v1/rooms/a:1.0/messages?limit=5.0&before=7e1", ""))
	do(a, newRequest("DELETE", "/v1/rooms/a:1.0/messages/3.0", ""))
	if w := do(a, newRequest("GET", "/v1/rooms/a:b/messages?limit=5.5", "")); w.Code != http.StatusBadRequest {
		t.Errorf("half a message: %d %s", w.Code, w.Body)
	}
	got := strings.Join(strings.Fields(fmt.Sprint(core.sent)), " ")
	for _, want := range []string{"a:1.0", "limit:5", "before:70", "offset:3"} {
		if !strings.Contains(got, want) {
			t.Errorf("the core received %s, want %s", got, want)
		}
	}
}

// A number is the same however a program writes it; an application's own stay as they are.
func TestNumbers(t *testing.T) {
	core := newFake(t)
	a := newAPI(t, core)
	for text, want := range map[string]int64{
		"60000":   60000,
		"60000.0": 60000,
		"6e4":     60000,
		"0.6E+5":  60000,
		"-0.0":    0,
		"60000.5": 60001,
		"59999.9": 60000,
		"-0.2":    -1,
		"6e30":    -1,
		"-6e4":    -1,
		`"60000"`: -1,
	} {
		core.sent = nil
		body := fmt.Sprintf(`{"id":"c","activity":{"n":1.0},"priority":5e1,"ttl_ms":%s}`, text)
		w := do(a, newRequest("POST", "/v1/users/alice/claims", body))
		if want < 0 {
			if w.Code != http.StatusBadRequest || len(core.sent) > 0 {
				t.Errorf("%s: %d %s", text, w.Code, w.Body)
			}
			continue
		}
		if w.Code != http.StatusOK {
			t.Errorf("%s: %d %s", text, w.Code, w.Body)
			continue
		}
		if c := core.sent[0].GetAct().GetClaim(); c.TtlMs != want || c.Priority != 50 || c.Activity != `{"n":1.0}` {
			t.Errorf("%s: %v", text, c)
		}
	}
}

func TestWantsStream(t *testing.T) {
	for accept, want := range map[string]bool{
		"":                                    false,
		"*/*":                                 false,
		"application/json":                    false,
		"text/event-stream":                   true,
		"Text/Event-Stream":                   true,
		"text/*":                              true,
		"text/event-stream; charset=utf-8":    true,
		"text/event-stream;q=0":               false,
		"text/event-stream; Q=0.0, */*":       false,
		"application/json, text/event-stream": true,
		"application/json, text/event-stream;q=0.9":      false,
		"application/json;q=0.5,text/event-stream;q=0.9": true,
		"text/event-stream,*/*;q=0.1":                    true,
		"text/event-streams":                             false,
		"text/html, */*;q=0.8":                           false,
		"x, ;, text/event-stream":                        true,
		"text/event-stream;q=x":                          true,
	} {
		r := httptest.NewRequest("GET", "/", nil)
		if accept != "" {
			r.Header["Accept"] = strings.SplitN(accept, ", ", 2) // in one line or in two
		}
		if got := wantsStream(r); got != want {
			t.Errorf("%q: %v", accept, got)
		}
	}
}

// HEAD is answered like GET, without a body and at once; OPTIONS names the methods, to everybody.
func TestHeadAndOptions(t *testing.T) {
	a := newAPI(t, newFake(t))
	srv := httptest.NewServer(a)
	defer srv.Close()
	defer a.Close()
	ask := func(method, path, accept string) *http.Response {
		t.Helper()
		r, _ := http.NewRequestWithContext(t.Context(), method, srv.URL+path, nil)
		if r.Header.Set("Accept", accept); method != http.MethodOptions {
			r.Header.Set("Authorization", "Bearer "+freeKey)
		}
		resp, err := srv.Client().Do(r)
		if err != nil {
			t.Fatal(err)
		}
		t.Cleanup(func() { resp.Body.Close() })
		return resp
	}
	for pattern, item := range a.huma.OpenAPI().Paths {
		path := strings.NewReplacer("{id}", "alice", "{user}", "alice", "{claim}", "c").Replace(pattern)
		resp := ask(http.MethodOptions, path, "")
		allow := resp.Header.Get("Allow")
		if resp.StatusCode != http.StatusNoContent || item.Get != nil != strings.Contains(allow, "GET, HEAD") ||
			item.Post != nil != strings.Contains(allow, "POST") || !strings.Contains(allow, "OPTIONS") {
			t.Errorf("OPTIONS %s: %s, %q", path, resp.Status, allow)
		}
		if item.Get == nil {
			continue
		}
		get, head := ask(http.MethodGet, path, ""), ask(http.MethodHead, path, "")
		if head.StatusCode != get.StatusCode || head.Header.Get("Content-Type") != get.Header.Get("Content-Type") ||
			head.ContentLength != get.ContentLength {
			t.Errorf("HEAD %s: %s, %v; GET: %s, %v", path, head.Status, head.Header, get.Status, get.Header)
		}
	}
	if resp := ask(http.MethodOptions, "/v1/nothing", ""); resp.StatusCode != http.StatusUnauthorized {
		t.Errorf("OPTIONS of nothing: %s", resp.Status)
	}
	for range 2 * maxStreams {
		resp := ask(http.MethodHead, "/v1/events", "text/event-stream")
		if resp.StatusCode != 200 || resp.Header.Get("Content-Type") != "text/event-stream" ||
			resp.Header.Get("X-Accel-Buffering") != "no" {
			t.Fatalf("HEAD of the stream: %s %v", resp.Status, resp.Header)
		}
	}
	if n := a.openStreams.Load(); n != 0 {
		t.Errorf("%d streams are open", n)
	}
	document := ask(http.MethodGet, "/v1/openapi.json", "")
	r, _ := http.NewRequestWithContext(t.Context(), http.MethodGet, srv.URL+"/v1/openapi.json", nil)
	r.Header.Set("If-None-Match", document.Header.Get("ETag"))
	if resp, err := srv.Client().Do(r); err != nil || resp.StatusCode != http.StatusNotModified {
		t.Errorf("the same document again: %v %v", resp, err)
	}
}

// Requests as simple proxies and old programs send them.
func TestOldHTTP(t *testing.T) {
	a := newAPI(t, newFake(t))
	srv := httptest.NewServer(a)
	defer srv.Close()
	defer a.Close()
	for name, c := range map[string]struct{ request, answer string }{
		"HTTP/1.0": {"GET /v1/users/alice HTTP/1.0\r\nauthorization:Bearer KEY\r\n\r\n", "HTTP/1.0 200 OK"},
		"a stream": {"GET /v1/events HTTP/1.0\r\nauthorization: Bearer KEY\r\naccept:text/event-stream\r\n\r\n",
			"HTTP/1.0 200 OK"},
		"absolute": {"GET http://x/v1/users/alice HTTP/1.1\r\nHost: x\r\nAuthorization: Bearer KEY\r\n\r\n",
			"HTTP/1.1 200 OK"},
		"expectation": {"POST /v1/presence HTTP/1.1\r\nHost: x\r\nAuthorization: Bearer KEY\r\nExpect: " +
			"100-Continue\r\nContent-Length: 15\r\n\r\n", "HTTP/1.1 100 Continue"},
		"no key": {"POST /v1/presence HTTP/1.1\r\nHost: x\r\nExpect: 100-continue\r\nContent-Length: 15\r\n\r\n",
			"HTTP/1.1 401 Unauthorized"},
		"chunks": {"POST /v1/presence HTTP/1.1\r\nHost: x\r\nAuthorization: Bearer KEY\r\nTransfer-Encoding: " +
			"chunked\r\n\r\nf\r\n{\"users\":[\"a\"]}\r\n0\r\n\r\n", "HTTP/1.1 200 OK"},
		"OPTIONS of *": {"OPTIONS * HTTP/1.1\r\nHost: x\r\n\r\n", "HTTP/1.1 200 OK"},
	} {
		conn, err := net.Dial("tcp", srv.Listener.Addr().String())
		if err != nil {
			t.Fatal(err)
		}
		_ = conn.SetDeadline(time.Now().Add(10 * time.Second))
		_, _ = io.WriteString(conn, strings.ReplaceAll(c.request, "KEY", freeKey))
		read := bufio.NewReader(conn)
		if line, err := read.ReadString('\n'); strings.TrimSpace(line) != c.answer {
			t.Errorf("%s: %q %v", name, line, err)
		}
		// with nothing between the reader and the events
		for line := ""; name == "a stream" && !strings.HasPrefix(line, "id: "); {
			if line, err = read.ReadString('\n'); err != nil {
				t.Fatalf("%s: %v", name, err)
			}
		}
		conn.Close()
	}
}

func FuzzPlainBody(f *testing.F) {
	f.Add([]byte(zoe), "application/json; charset=utf-16", "")
	f.Add([]byte(gzipped(zoe)), "text/plain", "gzip")
	f.Fuzz(func(t *testing.T, body []byte, kind, coding string) {
		r := httptest.NewRequest("POST", "/", bytes.NewReader(body))
		r.Header.Set("Content-Type", kind)
		r.Header.Set("Content-Encoding", coding)
		w, lease := httptest.NewRecorder(), largebody.NewPool().Lease("")
		if refused := normalizeBody(w, r, lease); refused != nil && (refused.status < 400 || refused.status > 499 ||
			refused.Code != uint32(wire.CodeBadRequest) && refused.Code != uint32(wire.CodeTooLarge)) {
			t.Error(fmt.Sprint(refused.status, refused))
		}
	})
}

// Half a character in one row is wrong with that row alone.
func TestHalfCharacterInARow(t *testing.T) {
	a := newAPI(t, newFake(t))
	for path, body := range map[string]string{
		"/v1/contacts/import": `{"rows":[{"user":"a","contact":"b\ud83d","subscription":"to"},
			{"user":"a","contact":"c","subscription":"to"}]}`,
		"/v1/users/a/contacts": `{"contacts":[{"user":"\ude00","subscription":"to"},{"user":"c","subscription":"to"}]}`,
	} {
		w := do(a, newRequest("POST", path, body))
		if got := w.Body.String(); !strings.Contains(got, "half a character") || !strings.Contains(got, `"c"}]}`) {
			t.Errorf("%s: %d %s", path, w.Code, got)
		}
	}
}

// heedful is a core that does nothing for a caller who has gone.
type heedful struct{ Caller }

func (p heedful) Call(ctx context.Context, up *link.Up) (*link.Down, error) {
	if err := ctx.Err(); err != nil {
		return nil, err
	}
	return p.Caller.Call(ctx, up)
}

// A client may close its half of the connection after the request (RFC 9112, 9.6), for which net/http ends the context.
func TestHalfClosed(t *testing.T) {
	a := newAPI(t, newFake(t))
	a.cfg.Caller = heedful{a.cfg.Caller}
	ctx, cancel := context.WithCancel(t.Context())
	cancel()
	if w := do(a, newRequest("POST", "/v1/users/alice/status", zoe).WithContext(ctx)); w.Code != http.StatusOK {
		t.Errorf("%d %s", w.Code, w.Body)
	}
}
