//go:build linux

package bench

import (
	"net/http"
	"net/http/httptest"
	"net/netip"
	"strings"
	"testing"
	"time"

	"github.com/coder/websocket"
)

// fakePeer answers as Centrifugo 6 does, for one client at a time: what it publishes comes back through its own
// channel.
func fakePeer(t *testing.T) *target {
	t.Helper()
	s := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, req *http.Request) {
		c, err := websocket.Accept(w, req, nil)
		if err != nil {
			t.Error(err)
			return
		}
		defer c.CloseNow()
		for {
			_, frame, err := c.Read(req.Context())
			if err != nil {
				return
			}
			var out []string
			for line := range strings.Lines(string(frame)) {
				out = append(out, fakeAnswer(strings.TrimSpace(line))...)
			}
			if c.Write(req.Context(), websocket.MessageText, []byte(strings.Join(out, "\n"))) != nil {
				return
			}
		}
	}))
	t.Cleanup(s.Close)
	return &target{peer: true, path: "/", addr: netip.MustParseAddrPort(s.Listener.Addr().String())}
}

func fakeAnswer(line string) []string {
	const info = `"info":{"user":"u7","client":"1d2e"}`
	switch {
	case strings.HasPrefix(line, `{"id":1,"connect":{"token":"ey`):
		return []string{`{"id":1,"connect":{"client":"1d2e","version":"6","ping":25,"pong":true}}`}
	case line == `{"id":2,"subscribe":{"channel":"u7"}}`:
		return []string{`{"id":2,"subscribe":{}}`, `{"push":{"channel":"u7","join":{` + info + `}}}`}
	case strings.HasPrefix(line, `{"id":9,"publish":{"channel":"u7","data":`):
		data := strings.TrimSuffix(strings.TrimPrefix(line, `{"id":9,"publish":{"channel":"u7","data":`), "}}")
		return []string{
			`{"push":{"channel":"u7","pub":{"data":` + data + `,` + info + `}}}`,
			`{"id":9,"publish":{}}`,
			`{"push":{"channel":"u7","leave":{` + info + `}}}`,
		}
	}
	return []string{`{"id":3,"error":{"code":107,"message":"bad request"}}`}
}

func TestPeerProtocol(t *testing.T) {
	f, err := newFleet(fakePeer(t), Options{Key: childKey})
	if err != nil {
		t.Fatal(err)
	}
	defer f.e.close()
	var views []view
	answered := 0
	f.view = func(_ *member, v view) { views = append(views, v) }
	f.reply = func(*member) { answered++ }
	m, err := f.add(3, "d1", 7)
	if err != nil {
		t.Fatal(err)
	}
	if err := f.connect(f.members, 1, time.Minute, nil); err != nil {
		t.Fatal(err)
	}
	f.e.send(&m.client, peerChange(7, 5, 99))
	if !f.e.until(time.Minute, func() bool { return len(views) == 3 || len(f.failures) > 0 }) || f.err() != nil {
		t.Fatalf("%v, %v", views, f.err())
	}
	for i, want := range []view{{user: 7, state: 'n'}, {7, 'd', 5, 99, false, false}, {user: 7, state: 'f'}} {
		if views[i] != want {
			t.Errorf("view %d is %v, want %v", i, views[i], want)
		}
	}
	if answered != 1 {
		t.Errorf("%d answers to one publish", answered)
	}
	f.leave(m)
	if f.up != 0 || f.err() != nil {
		t.Errorf("after the end: %d connected, %v", f.up, f.err())
	}
	if err := f.connect(f.members, 1, time.Minute, nil); err != nil {
		t.Fatal(err)
	}
	f.e.send(&m.client, peerChange(8, 1, 1))
	if !f.e.until(time.Minute, func() bool { return len(f.failures) > 0 }) {
		t.Error("an error is not found")
	}
}
