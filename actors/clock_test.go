package actors

import (
	"fmt"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"muster/actors/link"
	"muster/actors/presence"
	"muster/actors/row"
	"muster/actors/shard"
)

// movable is a clock that can be set.
type movable struct{ off atomic.Int64 }

func (m *movable) now() time.Time       { return time.Now().Add(time.Duration(m.off.Load())) }
func (m *movable) set(by time.Duration) { m.off.Store(int64(by)) }

// A clock that was a day wrong, and was believed, is set right: two seconds later the shards go by the right time, and
// what was done meanwhile has the end that it would have had.
func TestClockIsSetRight(t *testing.T) {
	for _, wrong := range []time.Duration{24 * time.Hour, -24 * time.Hour, 1000 * time.Hour} {
		t.Run(fmt.Sprint(wrong), func(t *testing.T) {
			var m movable
			m.set(wrong)
			onDisk(t, 2, Config{Presence: withEvents(), Config: shard.Config{Clock: m.now}}, func(c *cluster, d *disk) {
				e, w := c.edges[0], c.edges[1]
				w.watch("wendy", "ann", "bob", "eve")
				e.reads("ann", "a1", 1, 0, 0)
				e.attach("bob", "b1", 2)
				e.attach("eve", "e1", 3)
				pass(5 * time.Second)
				w.saw("wendy>ann: online", "wendy>bob: online", "wendy>eve: online")
				e.detach("eve", "e1", 3, link.Cause_GONE)
				pass(time.Second)
				m.set(0)
				pass(2 * time.Second)
				shard := shardOf("ann")
				if off := time.Until(c.node.shardTime(shard)).Abs(); off > 100*time.Millisecond {
					t.Errorf("the shard's time is %v off", off)
				}
				if got := e.code(e.publish("ann", clientID(1), `"hi"`)); got != link.Code_OK {
					t.Errorf("an id of now: %v", got)
				}
				pass(65 * time.Second)
				w.saw("wendy>eve: offline")
				e.detach("bob", "b1", 2, link.Cause_GONE)
				pass(4 * time.Second)
				w.saw()
				pass(2 * time.Second)
				w.saw("wendy>bob: offline")
			})
		})
	}
}

func withEvents() *presence.Config {
	cfg := presence.DefaultConfig()
	cfg.Events = true
	return &cfg
}

// What a wrong clock has written long ago does not hold up what is right.
//
//muster:race manual idles through an hour or more of virtual time
func TestStoredAhead(t *testing.T) {
	var m movable
	const wrong = 10 * 24 * time.Hour
	m.set(wrong)
	onDisk(t, 1, Config{Presence: withEvents(), Config: shard.Config{Clock: m.now, EventsKept: time.Hour}},
		func(c *cluster, d *disk) {
			e, shard := c.edges[0], shardOf("ann")
			e.attach("ann", "a1", 1)
			e.code(e.setClaim("ann", "c", "old", 0))
			e.detach("ann", "a1", 1, link.Cause_BYE)
			pass(5 * time.Second)
			for s := range uint32(link.Shards) {
				d.lose(s, false)
			}
			m.set(0)
			pass(2 * time.Second)
			d.openAll()
			pass(5 * time.Second)
			if off := time.Until(c.node.shardTime(shard)).Abs(); off > 100*time.Millisecond {
				t.Errorf("the shard's time is %v off", off)
			}
			if got := e.code(e.publish("ann", clientID(1), `"hi"`)); got != link.Code_OK {
				t.Errorf("an id of now: %v", got)
			}
			seen := func() time.Time {
				call := e.ask(shard, &link.Ask{App: app, What: &link.Ask_User{User: "ann"}})
				synctest.Wait()
				return time.UnixMilli(e.answer(call).GetAnswer().GetRows()[0].GetView().GetLastSeen())
			}
			if at := seen(); at.After(time.Now()) {
				t.Errorf("ann was last seen at %v, it is %v", at, time.Now())
			}
			e.attach("ann", "a2", 2)
			pass(time.Second)
			e.detach("ann", "a2", 2, link.Cause_BYE)
			gone := time.Now()
			pass(time.Minute)
			if at := seen(); at.After(gone) || gone.Sub(at) > time.Minute {
				t.Errorf("ann was last seen at %v, and left at %v", at, gone)
			}
			pass(time.Hour)
			if n := d.count(row.EventsFrom(0)); n != 0 {
				t.Errorf("%d events are kept for over an hour", n)
			}
		})
}
