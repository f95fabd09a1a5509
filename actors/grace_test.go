package actors

import (
	"sync/atomic"
	"testing"
	"time"

	"muster/actors/link"
	"muster/actors/row"
	"muster/actors/shard"
	"muster/internal/release"
)

// losePower fails an edge node together with the leader of a shard, and waits until the new leader has settled.
func (p *party) losePower(e *process, shard uint32) {
	p.unplug(e)
	p.die(p.leader(shard), time.Second)
	pass(4 * time.Second)
}

func TestLostDeviceKeepsUserOnlineWhenTheOtherLeaves(t *testing.T) {
	inParty(t, 2, 2, Config{}, func(p *party) {
		lost, e := p.edges[0], p.edges[1]
		e.watch("wendy", "ann")
		p.attach(lost, "ann", "phone")
		pass(3 * time.Second)
		p.attach(e, "ann", "laptop")
		pass(3 * time.Second)
		p.clearLogs()
		p.losePower(lost, shardOf("ann"))
		p.leave(e, "ann", "laptop", link.Cause_BYE)
		pass(45 * time.Second)
		p.attach(e, "ann", "phone")
		e.saw()
		p.leave(e, "ann", "phone", link.Cause_BYE)
		e.saw("wendy>ann: offline")
	})
}

func TestOccupantsAreStoredOnceTheLevelAllowsIt(t *testing.T) {
	var level atomic.Uint32
	level.Store(uint32(release.V04))
	cfg := Config{Config: shard.Config{Level: func() release.Level { return release.Level(level.Load()) }}}
	inParty(t, 2, 2, cfg, func(p *party) {
		lost, e := p.edges[0], p.edges[1]
		lost.enter("ann", "desk", 1)
		pass(10 * time.Minute)
		level.Store(uint32(release.V05))
		pass(3 * time.Second)
		p.losePower(lost, roomShardOf("desk"))
		if e.occupants("desk")["ann"] == 0 {
			t.Error("Ann has left the room")
		}
	})
}

func TestNewcomerSeesOccupantsWhileTheShardSettles(t *testing.T) {
	inParty(t, 2, 2, Config{}, func(p *party) {
		lost, e := p.edges[0], p.edges[1]
		lost.enter("ann", "desk", 1)
		pass(time.Second)
		p.unplug(lost)
		p.die(p.leader(roomShardOf("desk")), time.Second)
		call := e.enter("bob", "desk", 2)
		pass(time.Millisecond)
		if reply := e.answer(call).GetRoom(); reply.GetPartial() || users(reply.GetOccupants()) != "ann,bob" {
			t.Errorf("Bob receives %v", reply)
		}
	})
}

func TestOccupantsLeaveNoRows(t *testing.T) {
	onDisk(t, 1, Config{}, func(c *cluster, d *disk) {
		e := c.edges[0]
		expectRows := func(want int, when string) {
			t.Helper()
			pass(time.Second)
			if n := d.count(row.AllDurable(row.PlacesKind)); n != want {
				t.Fatalf("%d rows %s, want %d", n, when, want)
			}
		}
		for i, user := range []string{"ann", "bob", "cid"} {
			e.enter(user, "desk", uint64(1+i))
		}
		expectRows(3, "after entering")
		e.leaveRoom("ann", "desk", 1, link.Cause_BYE)
		e.leaveRoom("bob", "desk", 2, link.Cause_NODE_LOST)
		e.leaveRoom("cid", "desk", 3, link.Cause_NODE_LOST)
		expectRows(2, "after a goodbye")
		e.ask(roomShardOf("desk"), &link.Ask{What: &link.Ask_Erased{Erased: &link.Erased{User: "bob"}}})
		expectRows(1, "after an erasure")
		pass(time.Minute)
		expectRows(0, "after the grace period")
	})
}

func TestReservationOutlastsTheLossOfAnEdgeNode(t *testing.T) {
	inParty(t, 1, 2, Config{}, func(p *party) {
		lost, e := p.edges[0], p.edges[1]
		e.replied(e.orders("", "game:a", patientLobby(2)))
		e.replied(e.orders("", "game:a", `"lobby.reserve":{"users":["ann"],"ttl_ms":15000}`))
		seats := func() int {
			return len(e.replied(e.orders("", "game:a", `"room.get":{}`)).GetRoomGet().GetLobby().GetSeats())
		}
		lost.ports[0].up.Beat(&link.Beat{Sessions: 1})
		pass(time.Millisecond)
		p.unplug(lost)
		pass(slowestReturn)
		if seats() != 1 {
			t.Fatal("Ann has lost her seat")
		}
		pass(goneWithin - slowestReturn)
		if seats() != 0 {
			t.Error("the reservation does not end")
		}
	})
}
