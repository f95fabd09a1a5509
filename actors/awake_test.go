package actors

import (
	"testing"
	"time"

	"muster/actors/link"
	"muster/actors/row"
	"muster/clients/wire"
)

// The outage of a quiet shard is the time since it was lost, not since somebody wrote there.
func TestEmptyLobbyEndsAfterAnOutage(t *testing.T) {
	onDisk(t, 1, Config{}, func(c *cluster, d *disk) {
		e, room := c.edges[0], "game:a"
		shard := link.ShardOf(app, link.KindRoom, room)
		settings := &wire.RoomSettings{Lobby: &wire.LobbySettings{EmptyMs: new(uint64(100_000))}}
		e.replied(e.tell(room, &wire.Command{
			Method: &wire.Command_RoomCreate{RoomCreate: &wire.RoomCreate{Kind: "game", Settings: settings}},
		}))
		pass(80 * time.Second)
		d.lose(shard, false)
		pass(time.Minute)
		d.open(shard)
		if pass(19 * time.Second); d.count(row.AllAwake()) != 1 {
			t.Error("the lobby has ended before its time")
		}
		if pass(4 * time.Second); d.count(row.AllAwake()) != 0 {
			t.Error("it has not ended")
		}
	})
}
