package actors

import (
	"testing"
	"testing/synctest"
	"time"

	"muster/actors/link"
	"muster/clients/wire"
)

// A direct room decides whether a message is delivered, so a block is not confirmed before the room has it.
func TestBlockSucceedsOnlyAfterTheDirectRoomHasIt(t *testing.T) {
	room, bob := wire.DirectRoom("ann", "bob"), []string{"bob"}
	relations := func(r *link.Relations) *link.Act { return &link.Act{What: &link.Act_Relations{Relations: r}} }
	changes := map[string]func() *link.Act{
		"block":   func() *link.Act { return relations(&link.Relations{Block: bob, Each: true}) },
		"unblock": func() *link.Act { return relations(&link.Relations{Unblock: bob, Each: true}) },
		"import": func() *link.Act {
			rows := []*link.ContactRow{{User: "bob", Blocked: true}}
			return &link.Act{What: &link.Act_Import{Import: &link.Import{Rows: rows}}}
		},
	}
	for name, change := range changes {
		t.Run(name, func(t *testing.T) {
			onDisk(t, 1, Config{}, func(c *cluster, d *disk) {
				e := c.edges[0]
				send := &wire.Command{Method: &wire.Command_Send{Send: &wire.Send{User: "ann", Body: "1"}}}
				e.replied(e.tellAs("bob", room, send))
				if name == "unblock" {
					e.replied(e.act("ann", changes["block"]()))
				}
				expectUnknown := func(when string, calls ...uint64) {
					e.t.Helper()
					pass(2 * time.Second)
					for _, call := range calls {
						if code := e.code(call); code != link.Code_UNKNOWN_OUTCOME {
							e.t.Fatalf("%s: %v", when, code)
						}
					}
				}

				d.lose(roomShardOf(room), false)
				d.hold(true)
				first, second := e.act("ann", change()), e.act("ann", change())
				synctest.Wait()
				d.hold(false)
				expectUnknown("two copies before the commit", first, second)
				expectUnknown("a later copy", e.act("ann", change()))

				interrupted := e.act("ann", change())
				synctest.Wait()
				d.lose(shardOf("ann"), true)
				expectUnknown("a copy during a failover of the user", interrupted)
				expectUnknown("a copy after that failover", e.act("ann", change()))

				e.replied(e.act("ann", relations(&link.Relations{Unblock: []string{"carl"}})))

				d.open(roomShardOf(room))
				pass(2 * time.Second)
				e.replied(e.act("ann", change()))
				e.replied(e.act("ann", changes["unblock"]()))
			})
		})
	}
}

func TestBlockSucceedsOnlyAfterTheQueueHasIt(t *testing.T) {
	inQueue(t, false, func(e *testEdge, _ *cluster, d *disk, _ func(string)) {
		blockBob := func() uint64 { return e.act("ann", &link.Act{What: &link.Act_Relations{Relations: block}}) }
		queue := link.ShardOf(app, link.KindRoom, "duel")
		d.lose(queue, false)
		for range 2 {
			call := blockBob()
			if pass(2 * time.Second); e.code(call) != link.Code_UNKNOWN_OUTCOME {
				e.t.Fatalf("answered %v while the queue has no leader", e.code(call))
			}
		}
		d.open(queue)
		pass(2 * time.Second)
		e.replied(blockBob())
	})
}
