package edge_test

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"muster/actors/link"
	"muster/clients/wire"
	"muster/edge"
)

// Who watches a user and shares a room with it cannot tell hiding from a goodbye by the order of the frames.
func TestHidingAndGoodbyeInOneOrder(t *testing.T) {
	room := "r" // of the user's shard, so that no race of two shards hides the order
	for i := 0; link.ShardOf(app, link.KindRoom, room) != shardOf("a"); i++ {
		room = fmt.Sprint("r", i)
	}
	for _, end := range []string{`{"bye":{}}`, `{"status":{"state":"invisible"}}`} {
		inBubble(t, func(t *testing.T, w *world) {
			b, a := user(w, "b", "a"), user(w, "a")
			for _, c := range []*client{b, a} {
				c.reply(c.send(&wire.Command{Method: &wire.Command_RoomEnter{RoomEnter: &wire.RoomEnter{Room: room}}}))
			}
			time.Sleep(10 * time.Second) // virtual
			b.frames()
			a.raw(end)
			var order []string
			for range 2 {
				if b.push(func(p *wire.Push) bool { return p.Room != nil || p.Presence != nil }).Room != nil {
					order = append(order, "room")
				} else {
					order = append(order, "presence")
				}
			}
			if got := strings.Join(order, " "); got != "presence room" {
				t.Errorf("%s: %s", end, got)
			}
		}, func(c *edge.Config) { c.Hubs = 1 })
	}
}
