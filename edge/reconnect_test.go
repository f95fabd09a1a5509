package edge_test

import (
	"fmt"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"muster/actors/link"
)

// The shard keeps a room that has lost its last subscriber. That must not hide what happens in the meantime.
func TestReconnectSeesChangesOfCachedRooms(t *testing.T) {
	talking(t, func(t *testing.T, w *world) {
		for _, room := range []string{"same", "changed", "lost"} {
			w.backend(`"room.create":{"room":"team:%s","members":["ann"]}`, room)
		}
		time.Sleep(20 * time.Second) // until the rooms are inactive
		conversing(w, "ann").ws.CloseNow()
		time.Sleep(time.Second)
		w.backend(`"send":{"room":"team:changed","body":1,$id}`)
		w.backend(`"room.remove":{"room":"team:lost","users":["ann"]}`)
		ann := conversing(w, "ann")
		ann.asks(`"conversations":{}`, "team:same", `"unread":1`, "!team:lost")
		time.Sleep(2 * time.Minute) // the subscription must not expire, now that it is in use again
		w.backend(`"send":{"room":"team:same","body":"later",$id}`)
		ann.heard(time.Second, "later")
	})
}

// A room indexes its followers once it has many.
func TestManyFollowersComeAndGo(t *testing.T) {
	talking(t, func(t *testing.T, w *world) {
		w.backend(`"room.create":{"room":"team:a"}`)
		var all []*client
		for i := range 40 {
			w.backend(`"room.add":{"room":"team:a","users":["u%d"]}`, i)
			all = append(all, conversing(w, fmt.Sprint("u", i)))
		}
		for i := 0; i < len(all); i += 2 {
			w.backend(`"room.remove":{"room":"team:a","users":["u%d"]}`, i)
		}
		w.backend(`"send":{"room":"team:a","body":"hello",$id}`)
		for i, c := range all {
			c.heard(100*time.Millisecond, []string{"!hello", "hello"}[i%2])
		}
	})
}

func TestEdgeUnsubscribesOnlyFromRoomsWithoutFollowers(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var unwanted atomic.Int32
		count := func(m *link.Down) {
			if m.GetEntries().GetRoom() == "team:bob" {
				unwanted.Add(1)
			}
		}
		c := newCluster(t, 1, false, faults{edge: func(e link.Edge) link.Edge { return altering{e, count} }})
		t.Cleanup(c.close)
		time.Sleep(4 * time.Second)
		w := &c.world
		for _, user := range []string{"ann", "bob"} {
			w.backend(`"room.create":{"room":"team:%s","members":["%[1]s"]}`, user)
			conversing(w, user).ws.CloseNow()
		}
		synctest.Wait()
		ann := conversing(w, "ann")
		time.Sleep(2 * time.Second)
		unwanted.Store(0)
		w.backend(`"send":{"room":"team:ann","body":"wanted",$id}`)
		w.backend(`"send":{"room":"team:bob","body":1,$id}`)
		ann.heard(time.Second, "wanted")
		if unwanted.Load() != 0 {
			t.Error("the edge node still gets a room that nobody follows")
		}
	})
}
