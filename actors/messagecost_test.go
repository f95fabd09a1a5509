package actors

import (
	"strings"
	"testing"
	"time"

	"muster/actors/row"
)

// uncommitted returns the writes that a shard has proposed while the disk is held.
func (d *disk) uncommitted(shard uint32) (writes []row.Write) {
	d.mu.Lock()
	defer d.mu.Unlock()
	for _, p := range d.shards[shard].flying {
		writes = append(writes, p.writes...)
	}
	return writes
}

// The message has 100 bytes, and its room has ten members on three edge nodes, as in `muster bench latency`.
func TestCostOfAMessage(t *testing.T) {
	const room, maxBytes = "team:a", 400
	send := `"send":{"body":"` + strings.Repeat("x", 98) + `"}`
	onDisk(t, 3, Config{}, func(c *cluster, d *disk) {
		e := c.edges[0]
		e.createRoomOf(room, 10)
		for _, edge := range c.edges {
			edge.follow("u1", room)
		}
		e.replied(e.orders("u0", room, send)) // the first one also starts the room's timer
		pass(10 * time.Second)

		var writes []row.Write
		sentBefore := c.node.stats.Down.Load()
		proposals := c.proposalsDuring(func() {
			d.hold(true)
			call := e.orders("u0", room, send)
			pass(time.Millisecond)
			writes = d.uncommitted(roomShardOf(room))
			d.hold(false)
			e.replied(call)
			pass(10 * time.Second)
		})
		bytes := 0
		for _, w := range writes {
			bytes += len(w.Key) + len(w.Value)
		}
		if proposals != 1 || len(writes) != 4 || bytes > maxBytes {
			t.Errorf("%d proposals, %d rows, %d bytes; want 1, 4 (entry, head, sender, client ID), at most %d",
				proposals, len(writes), bytes, maxBytes)
		}
		if sent := c.node.stats.Down.Load() - sentBefore; sent != 4 {
			t.Errorf("%d messages to edge nodes, want the reply and one for each of the three", sent)
		}
	})
}
