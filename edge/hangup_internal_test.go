package edge

import (
	"context"
	"strings"
	"testing"
	"time"

	"github.com/coder/websocket"

	"muster/actors/link"
	"muster/clients/wire"
	"muster/test/testkit/rawsocket"
	"muster/test/testkit/wait"
)

// A client hangs up while its connect or refresh waits for a core. When the link is back, nobody is attached for it: that would replace
// the session which it has elsewhere by now, or leave one that nobody ends.
func TestHangUpWhileAttaching(t *testing.T) {
	shard := userShard("ann")
	if shard == link.Shards-1 {
		t.Fatal("another user is needed: all of its shard's messages must come before those of the last shard")
	}
	connect := &wire.Command{Id: 1, Method: &wire.Command_Connect{Connect: &wire.Connect{Token: "ann", DeviceId: "d", Attempt: 1}}}
	refresh := &wire.Command{Id: 2, Method: &wire.Command_Refresh{Refresh: &wire.Refresh{Token: "ann"}}}
	for name, c := range map[string]struct {
		ask   []*wire.Command // the core does not answer the last
		stays bool
	}{
		"hangs up": {[]*wire.Command{connect}, false}, "stays": {[]*wire.Command{connect}, true},
		"hangs up after refresh": {[]*wire.Command{connect, refresh}, false}, "stays after refresh": {[]*wire.Command{connect, refresh}, true},
	} {
		t.Run(name, func(t *testing.T) {
			r := newRig(t, func(c *Config) { c.AttachTimeout = time.Minute })
			attached, announced := 0, 0
			r.core.mu.Lock()
			r.core.answer = func(m *link.Up) (*link.Down, bool) {
				if m.Shard == link.Shards-1 && m.GetAnnounce().GetDone() && m.Epoch > 1 {
					announced++
				}
				if m.GetAttach().GetCall() == 0 {
					return nil, false
				}
				attached++
				return nil, attached >= len(c.ask)
			}
			r.core.mu.Unlock()
			is := func(n *int, want int) func() bool {
				return func() bool {
					r.core.mu.Lock()
					defer r.core.mu.Unlock()
					return *n == want
				}
			}
			ctx, cancel := context.WithTimeout(t.Context(), 10*time.Second)
			defer cancel()
			ws := rawsocket.Open(t, "ws"+strings.TrimPrefix(r.srv.URL, "http"), nil)
			for i, ask := range c.ask {
				if err := ws.Write(ctx, websocket.MessageText, ask.AppendJSON(nil)); err != nil {
					t.Fatal(err)
				}
				wait.Until(t, "the core is asked", is(&attached, i+1))
				if i+1 < len(c.ask) {
					if _, _, err := ws.Read(ctx); err != nil {
						t.Fatal(err)
					}
				}
			}
			r.pipe.Cut()
			if !c.stays {
				ws.CloseNow()
				wait.Until(t, "the edge knows", func() bool { return r.edge.Stats().Conns == 0 })
			}
			r.pipe.Dial()
			wait.Until(t, "all is announced", is(&announced, 1))
			want := len(c.ask)
			if c.stays {
				want++
			}
			if !is(&attached, want)() {
				t.Errorf("attached %d times, want %d", attached, want)
			}
		})
	}
}
