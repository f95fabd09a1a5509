package api

import (
	"net/http/httptest"
	"reflect"
	"strings"
	"testing"
)

// A request of unknown length never takes the shortcut. Each kind of request goes to its own API.
func TestPlainSendAnswersLikeTheOperation(t *testing.T) {
	a, b := newAPI(t, newFake(t)), newAPI(t, newFake(t))
	do(b, newRequest("POST", "/v1/rooms", `{"room":"team:a","members":["ann"]}`))
	do(a, newRequest("POST", "/v1/rooms", `{"room":"team:a","members":["ann"]}`))
	paths := []string{"team:none/messages", "team/messages", "team:a%2Fb/messages", "team%3Aa/messages"}
	for _, query := range []string{"", "?user=ann", "?user=%61nn", "?user=eve", "?user=", "?user=ann&x=1", "?ann"} {
		paths = append(paths, "team:a/messages"+query)
	}
	for _, path := range paths {
		for _, fields := range []string{
			`"body":"<é>"`, `"body":{"A":[1, null]},"preview":"p"`, `"body":null`, `"preview":"p"`, `"Body":1`,
			`"body":1,"preview":2`, `"body":1,"room":"team:b"`, `"body":1,"x":1`, `"body":"\ud800"`,
			"\"body\":\"\xff\"", `"body":"` + strings.Repeat(`\u044f`, 3000) + `"`,
			`"body":1,"body":2`, `"body":1}{`, `"body":`, `"body":"` + strings.Repeat("x", 20_000) + `"`,
		} {
			body := `{"client_id":"` + newID("") + `",` + fields + `}`
			full := newRequest("POST", "/v1/rooms/"+path, body)
			full.ContentLength = -1
			got, want := do(a, newRequest("POST", "/v1/rooms/"+path, body)), do(b, full)
			if got.Code != want.Code || got.Body.String() != want.Body.String() ||
				!reflect.DeepEqual(got.Header(), want.Header()) {
				t.Errorf("%s %.40s:\n got %v %s\nwant %v %s",
					path, fields, got.Header(), got.Body, want.Header(), want.Body)
			}
		}
	}
	if !servePlainSend(a, httptest.NewRecorder(), newRequest("POST", "/v1/rooms/team:a/messages", `{"body":1}`)) {
		t.Error("an ordinary request does not take the shortcut")
	}
}

// The body that reaches the shortcut is longer than the one that was sent.
func TestCompressedSend(t *testing.T) {
	a := newAPI(t, newFake(t))
	do(a, newRequest("POST", "/v1/rooms", `{"room":"team:a"}`))
	r := newRequest("POST", "/v1/rooms/team:a/messages", gzipped(`{"body":"`+strings.Repeat("x", 1000)+`"}`))
	r.Header.Set("Content-Encoding", "gzip")
	if w := do(a, r); !strings.Contains(w.Body.String(), `"offset"`) {
		t.Errorf("%d %s", w.Code, w.Body)
	}
}
