package actors

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"muster/actors/link"
	"muster/clients/wire"
)

// cost is what a node has done for one message, including its push round.
type cost struct {
	proposals   int
	bytes       int // of keys and values
	activations int
	userLoads   int
}

func (c *cluster) costSoFar(d *disk) cost {
	d.mu.Lock()
	defer d.mu.Unlock()
	stats := c.node.Stats()
	return cost{int(stats.Proposals.Load()), d.logged, int(stats.Spawned.Load()), int(stats.Loads.Load())}
}

// expectCost sends a message with a preview of 100 bytes, waits until its round has ended, and checks the cost.
func (c *cluster) expectCost(d *disk, what, room string, most cost) {
	c.t.Helper()
	e := c.edges[0]
	before := c.costSoFar(d)
	e.replied(e.orders("u0", room, `"send":{"body":"1","preview":"`+strings.Repeat("lunch", 20)+`"}`))
	pass(14 * time.Second)
	after := c.costSoFar(d)
	got := cost{
		after.proposals - before.proposals, after.bytes - before.bytes,
		after.activations - before.activations, after.userLoads - before.userLoads,
	}
	c.t.Logf("%s: %+v", what, got)
	if got.proposals > most.proposals || got.bytes > most.bytes ||
		got.activations > most.activations || got.userLoads > most.userLoads {
		c.t.Errorf("%s costs more than %+v", what, most)
	}
}

// setPushToken registers a token for a user's phone, or removes it if token is empty.
func (e *testEdge) setPushToken(user, token string) uint64 {
	device := &link.DeviceSet{Device: "phone"}
	if token != "" {
		device.Provider = "fcm"
		device.Token = token
	}
	return e.act(user, &link.Act{What: &link.Act_Device{Device: device}})
}

// registerPhones gives the users u0, u1 and so on a push token, and waits until the node is quiet.
func (e *testEdge) registerPhones(users int) {
	for i := range users {
		e.setPushToken(fmt.Sprint("u", i), fmt.Sprintf("%064x", i))
	}
	pass(time.Minute)
}

func TestMembersWithoutTokensCostNoWrite(t *testing.T) {
	onDisk(t, 1, Config{Push: true}, func(c *cluster, d *disk) {
		c.edges[0].createRoomOf("team:a", 500)
		pass(time.Minute)
		c.expectCost(d, "the first message", "team:a", cost{proposals: 4, bytes: 25_000, activations: 1})
		pass(time.Minute)
		c.expectCost(d, "a later message", "team:a", cost{proposals: 4, bytes: 3500, activations: 1})
	})
}

func TestCostOfPushesInASmallRoom(t *testing.T) {
	onDisk(t, 1, Config{Push: true}, func(c *cluster, d *disk) {
		c.edges[0].createRoomOf("team:a", 6)
		c.edges[0].registerPhones(6)
		c.expectCost(d, "5 pushes", "team:a", cost{proposals: 9, bytes: 4000, activations: 6, userLoads: 5})
		c.expectCost(d, "5 held pushes", "team:a", cost{proposals: 9, bytes: 2400, activations: 6, userLoads: 5})
	})
}

func TestCostOfPushesInACrowdedRoom(t *testing.T) {
	onDisk(t, 1, Config{Push: true}, func(c *cluster, d *disk) {
		c.edges[0].createRoomOf("team:a", 500)
		c.edges[0].registerPhones(500)
		c.expectCost(d, "499 pushes", "team:a", cost{proposals: 75, bytes: 330_000, activations: 500, userLoads: 499})
		d.expectOnePushEach(t, 2, 499)
		// Three proposals are the room's. The others are the housekeeping of the shards whose minute ends meanwhile.
		c.expectCost(d, "499 held pushes", "team:a", cost{proposals: 12, bytes: 1200, activations: 1})
		pass(7 * time.Second)
		d.expectOnePushEach(t, 3, 499)
	})
}

func TestPushesOfManyRoomsShareProposals(t *testing.T) {
	onDisk(t, 1, Config{Push: true}, func(c *cluster, d *disk) {
		e := c.edges[0]
		rooms := []string{"team:a", "team:b", "team:c", "team:d", "team:e"}
		for _, room := range rooms {
			e.createRoomOf(room, 50)
		}
		e.registerPhones(50)
		proposals := c.proposalsDuring(func() {
			for _, room := range rooms {
				e.replied(e.orders("u0", room, sayHello))
				pass(200 * time.Millisecond)
			}
			pass(12 * time.Second)
		})
		if pushes := len(d.storedPushes(t, wire.EventPushRequest, 2)); pushes != 245 || proposals > 90 {
			t.Errorf("%d pushes took %d proposals, want 245 and at most 90", pushes, proposals)
		}
	})
}

func TestMentionOfACrowdDoesNotWaitForAFlush(t *testing.T) {
	onDisk(t, 1, Config{Push: true}, func(c *cluster, d *disk) {
		e := c.edges[0]
		e.createRoomOf("team:a", 500)
		e.registerPhones(250)
		mention := &wire.Send{Body: "1", Mentions: []string{"room"}}
		e.replied(e.tell("team:a", &wire.Command{Method: &wire.Command_Send{Send: mention}}))
		pass(1800 * time.Millisecond)
		d.expectOnePushEach(t, 2, 250)
	})
}
