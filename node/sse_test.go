package node_test

import (
	"bufio"
	"context"
	"encoding/json"
	"fmt"
	"io"
	"net/http"
	"strings"
	"testing"
	"time"

	"muster/clients/wire"
	"muster/edge/auth"
	"muster/node"
)

var sseSecret = strings.Repeat("sse secret", 4)

// sseConfig has no time that a busy machine could miss.
func sseConfig() node.Config {
	return node.Config{
		APIKey: []string{backendKey}, JWTKey: sseSecret, Origin: []string{"https://app.example"},
		Pong: time.Minute, GraceGone: 2 * time.Minute, GraceSilence: 2 * time.Minute,
	}
}

func signed(c auth.Claims) string { cfg := sseConfig(); return must(cfg.Sign(c, time.Hour)) }

// fetch calls the port of clients. header is names and values in turn.
func fetch(ctx context.Context, n *node.Node, method, path, body string, header ...string) *http.Response {
	r := must(http.NewRequestWithContext(ctx, method, fmt.Sprint("http://", n.Addr(), path), strings.NewReader(body)))
	for i := 0; i < len(header); i += 2 {
		r.Header.Set(header[i], header[i+1])
	}
	r.Close = true
	return must(http.DefaultClient.Do(r))
}

// inWords is the status and the body of an answer.
func inWords(r *http.Response) string {
	defer r.Body.Close()
	return fmt.Sprint(r.StatusCode, " ", string(must(io.ReadAll(r.Body))))
}

// answers repeats a request while it may succeed later, as clients do, and wants some texts in the answer.
func answers(t *testing.T, request func() string, want ...string) (got string) {
	t.Helper()
	await(patient(t), t, func() string {
		if got = request(); strings.HasPrefix(got, "503 ") {
			return got
		}
		return ""
	})
	if !all(want, func(text string) bool { return strings.Contains(got, text) }) {
		t.Fatalf("got %s, want %q", got, want)
	}
	return got
}

// eventStream is a session of server-sent events, spoken by hand.
type eventStream struct {
	t      *testing.T
	body   io.Closer
	lines  *bufio.Scanner
	key    string
	token  string
	frames int
}

// openStream connects: with the stream at one node, and the POST at another.
func openStream(t *testing.T, at, by *node.Node, user, more string) (s *eventStream, reply string) {
	t.Helper()
	for range 20 { // a machine that stands still misses the time for connect
		r := fetch(patient(t), at, "GET", wire.StreamPath, "")
		t.Cleanup(func() { r.Body.Close() })
		s = &eventStream{t: t, body: r.Body, lines: bufio.NewScanner(r.Body), token: must(at.Token(user))}
		var first struct{ Key string }
		must(0, json.Unmarshal([]byte(strings.TrimPrefix(s.until(`"key"`), "data: ")), &first))
		s.key, s.frames = first.Key, 1
		answers(t, s.post(by, 1, `{"id":1,"connect":{"token":"`+s.token+`","device_id":"tab"`+more+`}}`))
		if reply = s.until(`data: {`); strings.Contains(reply, `"connect"`) {
			return s, reply
		}
	}
	t.Fatal(reply)
	return nil, ""
}

func (s *eventStream) post(by *node.Node, number int, frame string) func() string {
	return func() string {
		return inWords(fetch(s.t.Context(), by, "POST", wire.StreamPath, frame,
			"Authorization", "Bearer "+s.token, "Muster-Stream", s.key, "Muster-Frame", fmt.Sprint(number)))
	}
}

func (s *eventStream) say(by *node.Node, frame string) {
	s.t.Helper()
	s.frames++
	answers(s.t, s.post(by, s.frames, frame), "204 ")
}

// until is the next line with a text.
func (s *eventStream) until(text string) string {
	s.t.Helper()
	for s.lines.Scan() {
		if strings.Contains(s.lines.Text(), text) {
			return s.lines.Text()
		}
	}
	s.t.Fatalf("the stream has ended before %s: %v", text, s.lines.Err())
	return ""
}

// A frame is read once and in order, and only from who has the stream, whichever node it reaches.
func checkPosts(t *testing.T, at, by *node.Node) {
	s, _ := openStream(t, at, by, "ann", "")
	s.say(by, `{"id":2,"ping":{}}`+"\n"+`{"id":3,"ping":{}}`)
	answers(t, s.post(at, 2, `{"id":4,"ping":{}}`), "204 ")
	answers(t, s.post(by, 2, `{"id":4,"ping":{}}`), "204 ")
	answers(t, s.post(by, 4, `{"id":4,"ping":{}}`), "409 ", "frame 3 must be sent first")
	answers(t, s.post(by, 0, `{}`), "400 ", "Muster-Frame")
	answers(t, s.post(by, 3, strings.Repeat(" ", wire.MaxFrame+1)), "413 ")
	for want, change := range map[string]func(*eventStream){
		"403 ": func(s *eventStream) { s.token = must(at.Token("eve")) },
		"401 ": func(s *eventStream) { s.token += "x" },
		"410 ": func(s *eventStream) { s.key = strings.Replace(s.key, ".", ".x", 1) },
		"400 ": func(s *eventStream) { s.key = "1.%ff.n1" },
	} {
		other := *s
		change(&other)
		answers(t, other.post(by, 3, `{"id":4,"ping":{}}`), want)
	}
	s.say(by, `{"id":5,"ping":{}}`)
	for _, id := range []string{`"id":2`, `"id":3`, `"id":5`} {
		if got := s.until(`"ping"`); !strings.Contains(got, id) {
			t.Errorf("%s instead of %s", got, id)
		}
	}
	s.say(by, "no JSON")
	s.until("event: close")
	s.until(`"code":4002`)
	answers(t, s.post(by, s.frames+1, `{}`), "410 ", "EXPIRED")
}

func TestStreams(t *testing.T) {
	t.Parallel()
	cfg := sseConfig()
	cfg.Edge.ConnRate, cfg.Edge.UserRate = 1e6, 1e6
	n := start(t, cfg)
	t.Run("posts", func(t *testing.T) { checkPosts(t, n, n) })
	t.Run("a lost stream is resumed", func(t *testing.T) {
		const session = `,"session_id":"00112233445566778899aabbccddeeff","attempt":`
		s, _ := openStream(t, n, n, "bob", session+"1")
		s.body.Close()
		awaitAPI(patient(t), t, n, "GET", "/v1/explain/bob", "", `"phase":"grace"`)
		if _, reply := openStream(t, n, n, "bob", session+"2"); !strings.Contains(reply, `"resumed":true`) {
			t.Error(reply)
		}
	})
	t.Run("who does not read is closed", func(t *testing.T) {
		s, _ := openStream(t, n, n, "dan", "")
		pings, ctx := strings.Repeat(`{"id":2,"ping":{}}`+"\n", wire.MaxLines), patient(t)
		for s.frames++; strings.HasPrefix(s.post(n, s.frames, pings)(), "204 ") && ctx.Err() == nil; {
			s.frames++
		}
		awaitAPI(ctx, t, n, "GET", "/metrics", "", `muster_edge_closes_total{code="4010"} 1`)
	})
	t.Run("origins", func(t *testing.T) {
		for _, call := range []string{
			"GET " + wire.StreamPath, "POST " + wire.StreamPath, "OPTIONS " + wire.StreamPath,
			"POST " + wire.CommandPath, "OPTIONS " + wire.CommandPath,
		} {
			method, path, _ := strings.Cut(call, " ")
			for origin, allowed := range map[string]bool{"https://app.example": true, "https://other.example": false} {
				r := fetch(t.Context(), n, method, path, "", "Origin", origin)
				r.Body.Close()
				readable := r.Header.Get("Access-Control-Allow-Origin") == origin
				if readable != allowed || (r.StatusCode != 403) != allowed {
					t.Errorf("%s from %s: %s %v", call, origin, r.Status, r.Header)
				}
			}
		}
	})
}
