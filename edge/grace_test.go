package edge_test

import (
	"fmt"
	"sync/atomic"
	"testing"
	"time"

	"muster/actors/link"
)

// usersLedBy returns n users whose shards a core node leads.
func (c *cluster) usersLedBy(m *member, n int) (names []string) {
	for i := 0; len(names) < n; i++ {
		if name := fmt.Sprint("u", i); c.home[shardOf(name)] == m {
			names = append(names, name)
		}
	}
	return names
}

func (c *cluster) occupant(name, room string) *client {
	u := user(&c.world, name)
	u.asks(fmt.Sprintf(`"room.enter":{"room":%q}`, room))
	return u
}

// lateLeaves lets announcements overtake leaves, as they can between two processes.
type lateLeaves struct{ link.Core }

func (k lateLeaves) Up(m *link.Up) {
	if m.GetRoom().GetLeave() == link.Cause_CAUSE_UNSPECIFIED {
		k.Core.Up(m)
		return
	}
	time.AfterFunc(time.Millisecond, func() { k.Core.Up(m) })
}

// Three occupants go while their room has no leader. Each gets the grace period that fits the cause.
func TestNewLeaderLearnsWhyOccupantsAreMissing(t *testing.T) {
	late := faults{core: func(k link.Core) link.Core { return lateLeaves{k} }}
	inCluster(t, 2, late, func(t *testing.T, c *cluster) {
		shard := link.ShardOf(app, link.KindRoom, "desk")
		next := c.other(shard)
		names := append(c.usersLedBy(next, 3), c.usersLedBy(c.home[shard], 1)...)
		observer := c.occupant(names[0], "desk")
		leaver := c.occupant(names[1], "desk")
		reloader := c.occupant(names[2], "desk")
		c.occupant(names[3], "desk") // will be cut off
		named := func(i int) string { return fmt.Sprintf(`"user":%q`, names[i]) }
		observer.heard(time.Second, named(3))

		c.home[shard].link.Cut()
		leaver.asks(`"room.leave":{"room":"desk"}`)
		reloader.ws.CloseNow()
		time.Sleep(45 * time.Second)
		c.move(shard, next)
		observer.heard(time.Second, `"all":true`, "!"+named(1), named(2), named(3))
		observer.heard(5*time.Second, `"leave":[{`+named(2))
		observer.heard(53*time.Second, `!"leave"`)
		observer.heard(2*time.Second, `"leave":[{`+named(3)+`,"reason":"node_lost"`)
	})
}

// noAttachReplies keeps connects waiting, although their sessions are attached.
type noAttachReplies struct {
	link.Edge
	on *atomic.Bool
}

func (e noAttachReplies) Down(m *link.Down) {
	if !e.on.Load() || m.GetAttached() == nil {
		e.Edge.Down(m)
	}
}

func TestConnectThatTimesOutGetsTheFailureGrace(t *testing.T) {
	var slow atomic.Bool
	f := faults{edge: func(e link.Edge) link.Edge { return noAttachReplies{e, &slow} }}
	inClusterOnce(t, f, func(t *testing.T, c *cluster) {
		observer := user(&c.world, "bob", "ann")
		slow.Store(true)
		ann := c.dial()
		ann.raw(`{"id":1,"connect":{"token":"ann","device_id":"phone"}}`)
		observer.heard(2*time.Second, `"online"`)
		observer.heard(59*time.Second, `!"offline"`)
		observer.heard(2*time.Second, `"offline"`)
	})
}

// noRoomReplies keeps enters waiting, although the room has applied them.
type noRoomReplies struct {
	link.Edge
	on *atomic.Bool
}

func (e noRoomReplies) Down(m *link.Down) {
	if !e.on.Load() || m.GetRoom() == nil {
		e.Edge.Down(m)
	}
}

func TestEnterThatTimesOutGetsTheFailureGrace(t *testing.T) {
	var slow atomic.Bool
	f := faults{edge: func(e link.Edge) link.Edge { return noRoomReplies{e, &slow} }}
	inClusterOnce(t, f, func(t *testing.T, c *cluster) {
		observer := c.occupant("olga", "desk")
		enter := func(name string) *client {
			u := user(&c.world, name)
			slow.Store(true)
			defer slow.Store(false)
			u.asks(`"room.enter":{"room":"desk"}`, `"MOVING"`)
			observer.heard(time.Second, `"enter"`, `!"leave"`)
			return u
		}
		enter("ann").asks(`"room.leave":{"room":"desk"}`)
		observer.heard(time.Second, `"leave":[{"user":"ann"`)
		enter("bob").asks(`"status":{"state":"invisible"}`)
		observer.heard(time.Second, `"leave":[{"user":"bob"`)
		enter("cid")
		observer.heard(58*time.Second, `!"leave"`)
		observer.heard(2*time.Second, `"leave":[{"user":"cid","reason":"node_lost"`)
	})
}
