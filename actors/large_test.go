package actors

import (
	"errors"
	"fmt"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"muster/actors/link"
	"muster/actors/presence"
	"muster/actors/row"
	"muster/actors/row/userrow"
	"muster/actors/shard"
)

// strict refuses what the engine would: a command of more than 1 MiB.
type strict struct{ *disk }

var errLarge = errors.New("a command holds at most 1 MiB")

func (s *strict) Propose(shard uint32, term, seq uint64, at int64, writes []row.Write) error {
	n := 32
	for _, w := range writes {
		n += 8 + len(w.Key) + len(w.End) + len(w.Value)
	}
	s.mu.Lock()
	fail := s.fail
	s.mu.Unlock()
	if fail == nil && n > 1<<20 {
		return errLarge
	}
	return s.disk.Propose(shard, term, seq, at, writes)
}

func onStrict(t *testing.T, edges int, cfg Config, f func(*cluster, *strict)) {
	t.Helper()
	s := &strict{&disk{}}
	cfg.Store = s
	inBubble(t, edges, cfg, func(c *cluster) {
		s.node = c.node
		s.openAll()
		synctest.Wait()
		f(c, s)
	})
}

// stores wants a shard to store what somebody sets.
func (e *testEdge) stores(shard uint32) {
	e.t.Helper()
	bob := "bob"
	for i := 0; shardOf(bob) != shard; i++ {
		bob = fmt.Sprint("bob", i)
	}
	call := e.setClaim(bob, "c", "text", 0)
	pass(10 * time.Second)
	if e.open(call) {
		e.t.Error("the shard stores nothing any more")
	}
}

// Whoever has many relations is erased like others, and the shard goes on.
//
//muster:race release handles large amounts of data
func TestEraseMany(t *testing.T) {
	onStrict(t, 1, Config{}, func(c *cluster, d *strict) {
		e := c.edges[0]
		ann := presence.Key{App: app, ID: "0198f3c2-5a10-7d3e-9c41-6b1f0a2d4e55"}
		var records []presence.Record
		for i := range 10_000 {
			records = append(records, presence.RelationSet{Other: fmt.Sprintf("0198f3c2-5a10-7d3e-9c41-%012d", i), Relation: presence.RelationBlockedBy})
		}
		var p userrow.Profile
		for _, w := range p.Append(nil, ann, records) {
			d.put(shardOf(ann.ID), w)
		}
		call := e.act(ann.ID, &link.Act{What: &link.Act_Erase{Erase: true}})
		pass(10 * time.Second)
		if e.open(call) {
			t.Error("the erasure is not answered")
		}
		e.stores(shardOf(ann.ID))
	})
}

// What waited for room is stored when there is some, however much it is.
func TestManyEventsWaitForRoom(t *testing.T) {
	pc := presence.DefaultConfig()
	pc.Events = true
	onStrict(t, 1, Config{Presence: &pc}, func(c *cluster, d *strict) {
		e := c.edges[0]
		var all []string
		for i := 0; len(all) < 256; i++ {
			if u := fmt.Sprintf("0198f3c2-5a10-7d3e-9c41-%012d", i); shardOf(u) == 7 {
				all = append(all, u)
			}
		}
		d.refuse(shard.ErrNoRoom)
		for i, u := range all {
			e.attach(u, u, uint64(i+1))
		}
		pass(time.Second)
		for n := range 12 { // no more than wait without a flush
			for i, u := range all {
				e.status(u, u, uint64(i+1), presence.State(1+n%2), strings.Repeat("語", 128))
			}
			synctest.Wait()
		}
		d.refuse(nil)
		pass(10 * time.Second)
		e.stores(7)
	})
}

// What ends while there is no room ends when there is some.
func TestExpiryWaitsForRoom(t *testing.T) {
	pc := presence.DefaultConfig()
	pc.Events = true
	onDisk(t, 1, Config{Presence: &pc}, func(c *cluster, d *disk) {
		e := c.edges[0]
		e.offset(e.publish("ann", clientID(1), `1`, func(p *link.Publish) { p.TtlMs = 600_000 }))
		pass(2 * time.Minute)
		if c.node.Stats().Users.Load() != 0 {
			t.Fatal("resident")
		}
		d.refuse(shard.ErrNoRoom)
		pass(20 * time.Minute)
		d.refuse(nil)
		pass(2 * time.Hour)
		if n := d.count(userrow.Entries(presence.Key{App: app, ID: "ann"}, 0, 1<<60)); n != 0 {
			t.Errorf("%d entries are left hours after their end", n)
		}
	})
}
