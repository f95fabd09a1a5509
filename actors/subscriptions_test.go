package actors

import (
	"testing"
	"testing/synctest"
	"time"

	"muster/actors/link"
	"muster/clients/wire"
)

// follow subscribes the edge node to a room, and returns a user's conversation.
func (e *testEdge) follow(user, room string) *wire.Conversation {
	m := &link.Follow{Call: e.call(), App: app, User: user, Rooms: []string{room}}
	e.send(&link.Up{Shard: roomShardOf(room), Body: &link.Up_Follow{Follow: m}})
	synctest.Wait()
	return e.answer(m.Call).GetFollowing().GetPush().GetConversations()[0]
}

func TestSubscribersSeeAnInactiveRoomsLatestState(t *testing.T) {
	const room = "team:a"
	onDisk(t, 1, Config{}, func(c *cluster, _ *disk) {
		e := c.edges[0]
		e.createRoomOf(room, 2)
		for head := uint64(1); head <= 3; head++ {
			pass(10 * time.Minute)
			if active := c.node.stats.Durable.Load(); active != 0 {
				t.Fatalf("%d actors are still active", active)
			}
			if got := e.follow("u1", room).Head; got != head {
				t.Errorf("the inactive room's head is %d, want %d", got, head)
			}
			e.replied(e.orders("u0", room, sayHello))
			if got := e.follow("u1", room).Head; got != head+1 {
				t.Errorf("the active room's head is %d, want %d", got, head+1)
			}
		}
	})
}
