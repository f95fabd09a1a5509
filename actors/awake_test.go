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

// Of two whose edge dies one comes back through another, and nobody hears of that one.
func TestSeatsOutliveAnEdge(t *testing.T) {
	onDisk(t, 2, Config{}, func(c *cluster, _ *disk) {
		e, dying, room := c.edges[0], c.edges[1], "game:a"
		pass(5 * time.Second)
		create := &wire.RoomCreate{
			Members:  []string{"ann", "bob"},
			Settings: &wire.RoomSettings{Lobby: &wire.LobbySettings{}},
		}
		e.replied(e.tell(room, &wire.Command{Method: &wire.Command_RoomCreate{RoomCreate: create}}))
		dying.enter("ann", room, 1)
		dying.enter("bob", room, 2)
		is := func(head uint64, seats int) {
			t.Helper()
			get := &wire.Command{Method: &wire.Command_RoomGet{RoomGet: &wire.RoomGet{}}}
			if got := e.replied(e.tell(room, get)).GetRoomGet(); got.Head != head || len(got.Lobby.Seats) != seats {
				t.Errorf("%v, want %d entries and %d seats", got, head, seats)
			}
		}
		pass(time.Minute)
		c.pipes[1].Close(true)
		pass(time.Second)
		e.enter("ann", room, 3)
		pass(time.Minute + 28*time.Second) // the failure grace, and then the lobby's
		is(2, 2)
		pass(2 * time.Second)
		is(3, 1)
	})
}
