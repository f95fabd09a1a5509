package actors

import (
	"strings"
	"sync/atomic"
	"testing"
	"testing/synctest"

	"muster/actors/chat/schema"
	"muster/actors/inventory"
	"muster/actors/link"
	"muster/actors/presence"
	"muster/actors/shard"
	"muster/clients/wire"
	"muster/internal/release"
)

// A command that would store a kind of row of this release is rejected until the cluster level allows it.
func TestNewKindsOfRowWaitForTheLevel(t *testing.T) {
	var level atomic.Uint32
	level.Store(uint32(release.Previous))
	cfg := shard.Config{
		Level: func() release.Level { return release.Level(level.Load()) },
		RowSince: func(key []byte) (string, release.Level) {
			r := inventory.Identify(key, nil)
			if r.Section == 'r' && r.Prefix == schema.OfEntry || r.Section == 'u' && r.Prefix == presence.OfEntry {
				return "an entry", release.Current
			}
			return "", 0
		},
	}
	onDisk(t, 1, Config{Config: cfg}, func(c *cluster, _ *disk) {
		e := c.edges[0]
		create := func() uint64 {
			return e.tell("team:a", &wire.Command{Method: &wire.Command_RoomCreate{RoomCreate: &wire.RoomCreate{}}})
		}
		for _, call := range []uint64{create(), e.publish("carl", clientID(1), `"one"`)} {
			synctest.Wait()
			result := e.answer(call).GetResult()
			if result.Code != link.Code_UNAVAILABLE || !strings.HasPrefix(result.Message, "an entry requires release") {
				t.Errorf("before the upgrade: %v", result)
			}
		}
		level.Store(uint32(release.Current))
		e.replied(create())
		send := &wire.Command{Method: &wire.Command_Send{Send: &wire.Send{Body: "1"}}}
		if offset := e.replied(e.tell("team:a", send)).GetSend().GetOffset(); offset != 2 {
			t.Errorf("the room's first message has offset %d, want 2", offset)
		}
		if offset := e.offset(e.publish("carl", clientID(1), `"one"`)); offset != 1 {
			t.Errorf("the outbox's first entry has offset %d", offset)
		}
	})
}
