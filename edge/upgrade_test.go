package edge

import (
	"context"
	"fmt"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/coder/websocket"

	"muster/actors/link"
	"muster/clients/wire"
)

// While nodes of the build before are there, whatever names a user of a new kind, or has JSON deeper than they hand
// out, is refused for now, and done later.
func TestNewKindsWaitForAllNodes(t *testing.T) {
	var upgraded atomic.Bool
	r := newRig(t, func(c *Config) { c.AnyUser, c.Auth = upgraded.Load, capToken{} })
	r.core.mu.Lock()
	r.core.answer = func(m *link.Up) (*link.Down, bool) {
		switch {
		case m.GetAct() != nil:
			return &link.Down{Body: &link.Down_Result{Result: &link.Result{Call: m.GetAct().Call}}}, true
		case m.GetRoom() != nil:
			return &link.Down{Body: &link.Down_Room{Room: &link.RoomReply{Call: m.GetRoom().Call}}}, true
		}
		return nil, false
	}
	r.core.mu.Unlock()
	ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
	defer cancel()
	p := r.peer("ann|*,publish")
	ask := func(id int, command string) *wire.Error {
		t.Helper()
		if err := p.ws.Write(ctx, websocket.MessageText, fmt.Appendf(nil, `{"id":%d,%s}`, id, command)); err != nil {
			t.Fatal(err)
		}
		for {
			_, b, err := p.ws.Read(ctx)
			if err != nil {
				t.Fatal(err)
			}
			reply := new(wire.Reply)
			if err := wire.Decode(b, reply); err != nil {
				t.Fatal(err)
			}
			if reply.Id == uint64(id) {
				return reply.GetError()
			}
		}
	}
	id, deep := 1, strings.Repeat("[", 17)+strings.Repeat("]", 17)
	for _, command := range []string{
		`"watch":{"add":["bob","Zoë"]}`, `"watch":{"remove":["Zoë"]}`, `"watch":{"visible":["Zoë"]}`,
		`"query":{"users":["Zoë"]}`,
		`"publish":{"user":"Zoë","client_id":"0198f3c2-5a10-7d3e-9c41-6b1f0a2d4e55","body":1}`,
		`"contact":{"user":"Zoë","action":"subscribe"}`, `"block":{"add":["Zoë"]}`, `"block":{"remove":["Zoë"]}`,
		`"notify_when":{"user":"Zoë"}`, `"audience":{"state":{"rule":"only","users":["Zoë"]}}`,
		`"audience":{"grant":[{"to":"Zoë","fields":["state"],"ttl_ms":60000}]}`, `"typing":{"user":"Zoë"}`,
		`"claim":{"id":"c","activity":` + deep + `}`, `"room.enter":{"room":"r","info":` + deep + `}`,
		`"publish":{"user":"bob","client_id":"0198f3c2-5a10-7d3e-9c41-6b1f0a2d4e55","body":` + deep + `}`,
	} {
		upgraded.Store(false)
		id++
		if e := ask(id, command); e.GetCode() != uint32(wire.CodeNotReady) || !e.GetRetryable() ||
			e.GetRetryAfterMs() == 0 {
			t.Errorf("%s: %v, want to be asked again later", command, e)
		}
		upgraded.Store(true)
		id++
		if e := ask(id, command); e.GetRetryable() || e.GetCode() == uint32(wire.CodeBadRequest) {
			t.Errorf("%s, when all are upgraded: %v", command, e)
		}
	}
}
