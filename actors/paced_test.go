package actors

import (
	"fmt"
	"testing"
	"testing/synctest"
	"time"

	"muster/actors/shard"
	"muster/clients/wire"
)

// The reports of a large round stay in their room's shard while the other shards are slow, so that they fill no
// mailbox. They hold up no command, and all arrive in the end, also after a failover.
func TestPushReportsArePaced(t *testing.T) {
	onDisk(t, 1, Config{Push: true, PushWithoutToken: true}, func(c *cluster, d *disk) {
		const room = "team:a"
		e, members, last := c.edges[0], make([]string, 1000), "u0"
		for i := range members {
			if members[i] = fmt.Sprint("u", i); shardOf(members[i]) > shardOf(last) {
				last = members[i] // their report leaves last
			}
		}
		commitFor := func(span time.Duration, shards ...uint32) {
			for end := time.Now().Add(span); time.Now().Before(end); pass(10 * time.Millisecond) {
				d.mu.Lock()
				for _, id := range shards {
					d.commitLocked(id, 1<<62)
				}
				d.mu.Unlock()
			}
		}
		e.createRoomOf(room, len(members))
		e.replied(e.tellAs("u1", room, &wire.Command{Method: &wire.Command_Send{Send: &wire.Send{Body: "1"}}}))
		d.hold(true)
		for c.node.stats.Transfers.Load() == 0 {
			commitFor(10*time.Millisecond, roomShardOf(room))
		}
		commitFor(shard.MaxHold, roomShardOf(room))
		if sent := c.node.stats.Gated.Load(); sent == 0 || sent > 95 {
			t.Errorf("%d reports wait in other shards, want a few batches", sent)
		}

		remove := &wire.Command_RoomRemove{RoomRemove: &wire.RoomRemove{Users: []string{last}}}
		call := e.tell(room, &wire.Command{Method: remove})
		commitFor(200*time.Millisecond, roomShardOf(room), shardOf(last))
		e.replied(call)

		d.lose(roomShardOf(room), true)
		d.hold(false)
		synctest.Wait()
		if pass(3 * time.Second); c.node.stats.Transfers.Load() != 0 {
			t.Errorf("%d transfers are still open", c.node.stats.Transfers.Load())
		}
	})
}

func TestSmallerRoundIsSpreadOverTime(t *testing.T) {
	onDisk(t, 1, Config{Push: true}, func(c *cluster, d *disk) {
		e := c.edges[0]
		e.createRoomOf("team:a", 200)
		e.registerPhones(200)
		e.replied(e.orders("u0", "team:a", sayHello))
		most := 0
		for range 500 {
			before := c.costSoFar(d)
			pass(10 * time.Millisecond)
			most = max(most, c.costSoFar(d).activations-before.activations)
		}
		if most > 32 {
			t.Errorf("%d notifiers have run within 10 ms, want one batch", most)
		}
		d.expectOnePushEach(t, 2, 199)
	})
}

func TestShardsFlushInGroups(t *testing.T) {
	onDisk(t, 1, Config{Push: true}, func(c *cluster, d *disk) {
		e := c.edges[0]
		e.createRoomOf("team:a", 500)
		e.registerPhones(500)
		e.replied(e.orders("u0", "team:a", sayHello))
		for range 50 {
			if proposals := c.proposalsDuring(func() { pass(100 * time.Millisecond) }); proposals > 10 {
				t.Errorf("%d proposals within 100 ms, want those of a tenth of the shards", proposals)
			}
		}
		d.expectOnePushEach(t, 2, 499)
	})
}
