package server

import (
	"context"
	"errors"
	"fmt"
	"net"
	"net/http"
	"sync"
	"testing"
	"time"

	sdk "muster/clients/go"
	"muster/node"
	"muster/test/testkit"
)

// Two devices of one user: one goes away, one drops its connection, one says bye.
func TestWatchersSeeExactlyTheSequence(t *testing.T) {
	t.Parallel()
	const grace = 3 * time.Second
	s := testkit.StartNode(t, node.Config{Dev: true, GraceGone: grace})
	w := testkit.Connect(t, s.URL(), "walt", "w", "web", `"watch":["ann"]`)

	desktop := testkit.Connect(t, s.URL(), "ann", "d1", "desktop")
	w.Expect(`ann online {"desktop":"online"}`)
	mobile := testkit.Connect(t, s.URL(), "ann", "d2", "mobile")
	w.Expect(`ann online {"desktop":"online","mobile":"online"}`) // active in the same minute: by class

	desktop.Send(`{"id":2,"activity":{"away":true}}`)
	w.Expect(`ann online {"desktop":"away","mobile":"online"}`)

	dropped := time.Now()
	mobile.Drop()
	w.Expect(`ann away {"desktop":"away"}`)
	if took := time.Since(dropped); took < grace-2*time.Millisecond { // the server counts in ms
		t.Errorf("the grace is %v, the change was seen after %v", grace, took)
	}

	said := time.Now()
	desktop.Send(`{"id":3,"bye":{}}`)
	w.Expect("ann offline explicit")
	if took := time.Since(said); took > grace {
		t.Errorf("a goodbye took %v", took)
	}
	if code := desktop.CloseCode(); code != 1000 {
		t.Errorf("close code %d after bye", code)
	}
}

// Sessions that come back inside their grace are seen by nobody. One that does not
// come back marks the end: when it is seen offline, the others would have been too.
func TestReconnectInsideTheGraceIsNotSeen(t *testing.T) {
	t.Parallel()
	const n = 50
	s := testkit.StartNode(t, node.Config{Dev: true, GraceGone: 8 * time.Second})
	users := `"zed"`
	for i := range n {
		users += fmt.Sprintf(`,"u%d"`, i)
	}
	sessions := make([]*testkit.Device, n)
	for i := range sessions {
		sessions[i] = testkit.Connect(t, s.URL(), fmt.Sprintf("u%d", i), "d", "desktop")
	}
	zed := testkit.Connect(t, s.URL(), "zed", "d", "desktop")
	w := testkit.Connect(t, s.URL(), "walt", "w", "web", `"watch":[`+users+`]`)
	w.Await("snapshot", func() bool { return len(w.Views) == n+1 })
	w.Lock()
	w.Views, w.Raw = nil, nil
	w.Unlock()

	for _, d := range sessions {
		d.Drop()
	}
	for i, d := range sessions {
		again := testkit.Connect(t, s.URL(), fmt.Sprintf("u%d", i), "d", "desktop",
			fmt.Sprintf(`"session_id":%q`, d.Session))
		if !again.Resumed || again.Session != d.Session {
			t.Fatalf("u%d: resumed %v, session %s, was %s", i, again.Resumed, again.Session, d.Session)
		}
	}
	zed.Drop()
	w.Expect("zed offline timeout")
	if len(w.Raw) != 1 {
		t.Errorf("%d frames, 1 was due: %q", len(w.Raw), w.Raw)
	}
}

// A later resume keeps the session's id, and is seen; its claims have ended, so it is not called resumed.
func TestResumeAfterTheGrace(t *testing.T) {
	t.Parallel()
	s := testkit.StartNode(t, node.Config{Dev: true, GraceGone: 100 * time.Millisecond})
	w := testkit.Connect(t, s.URL(), "walt", "w", "web", `"watch":["ann"]`)
	d := testkit.Connect(t, s.URL(), "ann", "d", "desktop")
	w.Expect(`ann online {"desktop":"online"}`)
	d.Drop()
	w.Expect("ann offline timeout")
	again := testkit.Connect(t, s.URL(), "ann", "d", "desktop", fmt.Sprintf(`"session_id":%q`, d.Session))
	w.Expect(`ann online {"desktop":"online"}`)
	if again.Resumed || again.Session != d.Session {
		t.Errorf("resumed %v, session %s, was %s", again.Resumed, again.Session, d.Session)
	}
}

// Invisible looks like a goodbye.
func TestInvisibleLooksLikeBye(t *testing.T) {
	t.Parallel()
	s := testkit.StartNode(t, node.Config{Dev: true})
	w := testkit.Connect(t, s.URL(), "walt", "w", "web", `"watch":["ann","bob"]`)
	ann := testkit.Connect(t, s.URL(), "ann", "d", "desktop")
	w.Expect(`ann online {"desktop":"online"}`)
	bob := testkit.Connect(t, s.URL(), "bob", "d", "desktop")
	w.Expect(`bob online {"desktop":"online"}`)
	ann.Send(`{"id":2,"status":{"state":"invisible"}}`)
	w.Expect("ann offline explicit")
	bob.Send(`{"id":2,"bye":{}}`)
	w.Expect("bob offline explicit")
	ann.Send(`{"id":3,"bye":{}}`)
	ann.CloseCode()
	testkit.Connect(t, s.URL(), "bob", "d", "desktop")
	w.Expect(`bob online {"desktop":"online"}`) // and nothing of ann before it
}

// What an application has set through the SDK is there again after each outage that was longer than the grace.
func TestClaimsOutliveLongOutages(t *testing.T) {
	t.Parallel()
	s := testkit.StartNode(t, node.Config{Dev: true, GraceGone: 100 * time.Millisecond})
	w := testkit.Connect(t, s.URL(), "walt", "w", "web", `"watch":["ann"]`)
	line := &cuttable{}
	ann, err := sdk.Dial(t.Context(), s.URL(), sdk.Options{
		Token:      testkit.Token(t, "ann"),
		DeviceID:   "d",
		Class:      "desktop",
		HTTPClient: &http.Client{Transport: &http.Transport{DialContext: line.dial}},
		Backoff:    sdk.Backoff{Min: 20 * time.Millisecond, Max: 100 * time.Millisecond},
	})
	if err != nil {
		t.Fatal(err)
	}
	defer ann.Close()
	game := sdk.Claim{ID: "g", Source: "game", State: sdk.Away, Text: "chess"}
	status := sdk.Status{State: sdk.DND, Text: "in a call", TTL: 5 * time.Minute}
	if err := errors.Join(ann.SetClaim(t.Context(), game), ann.SetStatus(t.Context(), status)); err != nil {
		t.Fatal(err)
	}
	for range 3 {
		w.Await("status", func() bool { return len(w.Views) > 0 && w.Views[len(w.Views)-1].Text == "in a call" })
		line.cut(true)
		w.Await("offline", func() bool { return w.Views[len(w.Views)-1].State == "offline" })
		line.cut(false)
	}
}

// cuttable makes connections that can be cut, and none while it is.
type cuttable struct {
	mu    sync.Mutex
	off   bool
	conns []net.Conn
}

func (l *cuttable) dial(ctx context.Context, network, addr string) (net.Conn, error) {
	l.mu.Lock()
	defer l.mu.Unlock()
	if l.off {
		return nil, net.ErrClosed
	}
	c, err := new(net.Dialer).DialContext(ctx, network, addr)
	if err == nil {
		l.conns = append(l.conns, c)
	}
	return c, err
}

func (l *cuttable) cut(off bool) {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.off = off
	for _, c := range l.conns {
		c.Close()
	}
	l.conns = nil
}
