package actors

import (
	"fmt"
	"slices"
	"testing"
	"testing/synctest"
	"time"

	"muster/actors/link"
	"muster/actors/shard"
	"muster/clients/wire"
)

// maxRowsPerTurn is what a shard can read in a millisecond or two, if most rows need a seek.
const maxRowsPerTurn = 300

// createRoomsInShardZero creates open rooms with a message each, and waits until the node is quiet.
func (e *testEdge) createRoomsInShardZero(count int) (rooms []string) {
	for i := 100_000; len(rooms) < count; i++ {
		if id := fmt.Sprint("team:", i); roomShardOf(id) == 0 {
			rooms = append(rooms, id)
			e.replied(e.orders("", id, `"room.create":{"settings":{"join":"everyone"}}`))
			e.replied(e.orders("", id, `"send":{"body":1}`))
		}
	}
	pass(time.Minute)
	return rooms
}

// askBounded sends shard 0 a query, and checks how many rows it reads.
func (e *testEdge) askBounded(d *disk, ask *link.Ask) *link.Answer {
	e.t.Helper()
	before := d.shards[0].reads.Load()
	answer := e.answered(0, ask)
	if rows := d.shards[0].reads.Load() - before; rows > maxRowsPerTurn {
		e.t.Fatalf("%v read %d rows in one turn", ask, rows)
	}
	return answer
}

func TestCountingAnAppReadsFewRowsPerTurn(t *testing.T) {
	onDisk(t, 1, Config{}, func(c *cluster, d *disk) {
		e := c.edges[0]
		e.createRoomsInShardZero(400)
		var rooms uint64
		var from []byte
		for more := true; more; more = len(from) > 0 {
			census := &link.AppCensus{Count: true, From: from}
			part := e.askBounded(d, &link.Ask{What: &link.Ask_AppCensus{AppCensus: census}}).AppState
			rooms += part.Rooms
			from = part.Next
		}
		if rooms != 400 {
			t.Errorf("counted %d rooms", rooms)
		}
	})
}

func TestListingRoomsReadsFewRowsPerTurn(t *testing.T) {
	onDisk(t, 1, Config{ListedRooms: []string{"team"}}, func(c *cluster, d *disk) {
		e := c.edges[0]
		e.createRoomsInShardZero(400)
		for _, viewer := range []string{"ann", ""} {
			rooms := 0
			after := ""
			for more := true; more; {
				filter := &wire.RoomList{Kind: "team", Prefix: "team:", After: after, Limit: wire.MaxBackendRoomPage}
				query := &link.RoomQuery{Filter: filter, Viewer: viewer}
				answer := e.askBounded(d, &link.Ask{What: &link.Ask_Rooms{Rooms: query}})
				rooms += len(answer.Rooms)
				after = answer.After
				more = answer.More
			}
			if rooms != 400 {
				t.Errorf("%q is shown %d rooms", viewer, rooms)
			}
		}
	})
}

// The reply must wait for the rooms, or the erasure could reach a new user with the same ID there.
func TestErasureReachesManyRoomsAFewAtATime(t *testing.T) {
	onDisk(t, 1, Config{}, func(c *cluster, d *disk) {
		e := c.edges[0]
		for i := range 400 {
			e.replied(e.orders("", fmt.Sprint("team:", i), `"room.create":{"members":["erased-ann","bob"]}`))
		}
		pass(time.Hour) // the rooms are no longer in memory
		const commit = 20 * time.Millisecond
		d.mu.Lock()
		d.delay = commit
		d.mu.Unlock()
		loaded := &c.node.Stats().Spawned
		first := loaded.Load()
		erase := func() uint64 {
			return e.act("erased-ann", &link.Act{What: &link.Act_Erase{Erase: true}, Everywhere: true})
		}
		for call := erase(); ; {
			before := loaded.Load()
			pass(commit)
			if woken := loaded.Load() - before; woken > 2*link.Shards { // one of each shard runs the job
				t.Fatalf("%d actors were loaded at once", woken)
			}
			if result := e.answer(call).GetResult(); result != nil && result.Code == link.Code_OK {
				break
			} else if result != nil {
				call = erase()
			}
		}
		atReply := loaded.Load()
		pass(5 * time.Second)
		if late := loaded.Load() - atReply; late > 16 || atReply-first < 400 {
			t.Errorf("%d actors were loaded before the reply, and %d after it", atReply-first, late)
		}
		pass(time.Minute)
		d.expectGone(t, "erased-ann")
	})
}

func TestErasureKeepsItsPaceOnASlowNode(t *testing.T) {
	onDisk(t, 1, Config{}, func(c *cluster, d *disk) {
		e := c.edges[0]
		for i := range 400 {
			e.replied(e.orders("", fmt.Sprint("team:", i), `"room.create":{"members":["erased-ann","bob"]}`))
		}
		pass(time.Minute)
		d.mu.Lock()
		d.delay = 200 * time.Millisecond
		d.mu.Unlock()
		e.act("erased-ann", &link.Act{What: &link.Act_Erase{Erase: true}, Everywhere: true})
		pass(500 * time.Millisecond) // all shards have run the job
		loaded := &c.node.Stats().Spawned
		for range 100 {
			before := loaded.Load()
			pass(100 * time.Millisecond)
			if woken := loaded.Load() - before; woken > 48 {
				t.Fatalf("%d rooms were loaded within 100 ms", woken)
			}
		}
		pass(time.Minute)
		d.expectGone(t, "erased-ann")
	})
}

func TestErasureSearchesFewRowsBeforeItIsAcknowledged(t *testing.T) {
	onDisk(t, 1, allEvents(), func(c *cluster, d *disk) {
		e := c.edges[0]
		e.createRoomsInShardZero(400)
		var turns []int64 // the rows that each has read
		last := d.shards[0].reads.Load()
		c.node.Do(0, func(s *shard.Shard, _ time.Time) {
			s.On.EndTurn.Add(func() {
				now := d.shards[0].reads.Load()
				turns = append(turns, now-last)
				last = now
			})
		}, nil)
		e.erase("ann", false)
		synctest.Wait()
		i := slices.IndexFunc(turns, func(rows int64) bool { return rows > 100 })
		if i < 0 || turns[i] > maxRowsPerTurn {
			t.Errorf("the turns read %v rows", turns)
		}
	})
}
