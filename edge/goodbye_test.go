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

// withHubs runs a test with one hub and with several, whatever processors this machine has.
func withHubs(t *testing.T, name string, test func(t *testing.T, hubs func(*edge.Config))) {
	for _, n := range []int{1, 16} {
		t.Run(fmt.Sprint(name, "/", n), func(t *testing.T) { test(t, func(c *edge.Config) { c.Hubs = n }) })
	}
}

// Who watches a user and shares a room with it cannot tell hiding from a goodbye by the order of the frames.
func TestHidingAndGoodbyeInOneOrder(t *testing.T) {
	for _, apart := range []uint32{0, 1, 16} { // the room is of the user's shard, of another hub, of the same hub
		room := "r"
		for i := 0; link.ShardOf(app, link.KindRoom, room) != (shardOf("a")+apart)%link.Shards; i++ {
			room = fmt.Sprint("r", i)
		}
		for _, end := range []string{`{"bye":{}}`, `{"status":{"state":"invisible"}}`} {
			withHubs(t, room+end, func(t *testing.T, hubs func(*edge.Config)) {
				inBubble(t, func(t *testing.T, w *world) {
					if got := orderOfLeaving(w, room, end); got != "presence room" {
						t.Error(got)
					}
				}, hubs)
			})
		}
	}
}

func orderOfLeaving(w *world, room, end string) string {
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
	return strings.Join(order, " ")
}
