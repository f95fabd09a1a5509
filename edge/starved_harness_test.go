package edge_test

import (
	"context"
	"sync"
	"testing"
	"time"

	"muster/actors"
	"muster/actors/link"
	"muster/actors/presence"
	"muster/actors/shard"
)

// slowCore is the receiving end of a link to a core node that gets too little CPU time. It delivers the edge node's
// messages and beats late, but in order.
type slowCore struct {
	link.Core
	delay time.Duration
	queue chan delivery

	mu             sync.Mutex
	heldUntil      time.Time // nothing is delivered before
	pausedUntil    time.Time
	sessions, lost uint64 // the counts that the other nodes have last received
}

type delivery struct {
	at      time.Time
	deliver func()
}

func (k *slowCore) Up(m *link.Up) {
	k.queue <- delivery{time.Now().Add(k.delay), func() { k.Core.Up(m) }}
}

func (k *slowCore) Beat(edge string, incarnation uint64, b *link.Beat) {
	k.queue <- delivery{time.Now().Add(k.delay), func() { k.Core.Beat(edge, incarnation, b) }}
}

func (k *slowCore) deliverAll() {
	for d := range k.queue {
		time.Sleep(time.Until(d.at))
		k.waitUntil(&k.heldUntil)
		d.deliver()
	}
}

func (k *slowCore) waitUntil(end *time.Time) {
	k.mu.Lock()
	wait := time.Until(*end)
	k.mu.Unlock()
	time.Sleep(wait)
}

func (k *slowCore) extend(end *time.Time, d time.Duration) {
	k.mu.Lock()
	defer k.mu.Unlock()
	if d > time.Until(*end) {
		*end = time.Now().Add(d)
	}
}

// hold stalls the link.
func (k *slowCore) hold(d time.Duration) { k.extend(&k.heldUntil, d) }

// pause stops the node's loop, its shards and its link, as a pause of the process does. Its timers fire late.
func (k *slowCore) pause(d time.Duration) {
	k.extend(&k.pausedUntil, d)
	k.hold(d + time.Millisecond) // timers fire before the network is read
	for id := range uint32(link.Shards) {
		k.node().Do(id, func(*shard.Shard, time.Time) { k.waitUntil(&k.pausedUntil) }, func(error) {})
	}
}

func (k *slowCore) node() *actors.Node { return k.Core.(*actors.Node) }

// counts returns the node's counts for the storm guard. A paused node sends no new ones.
func (k *slowCore) counts() (sessions, lost uint64) {
	k.mu.Lock()
	defer k.mu.Unlock()
	if time.Now().After(k.pausedUntil) {
		k.sessions, k.lost = k.node().Counts()
	}
	return k.sessions, k.lost
}

// starvedCluster is a cluster of three slow core nodes that record events.
type starvedCluster struct {
	*cluster
	slow    [3]*slowCore
	started chan struct{}
	running sync.WaitGroup
}

// newStarvedCluster returns a cluster that has settled. delay is that of each link. bug may be nil.
func newStarvedCluster(t *testing.T, delay time.Duration, bug func(*actors.Config)) *starvedCluster {
	c := &starvedCluster{started: make(chan struct{})}
	rules := presence.DefaultConfig()
	rules.Events = true
	nodes := 0
	f := faults{rules: &rules, occupancyEvents: []string{"*"}}
	f.configure = func(cfg *actors.Config) {
		self := nodes
		cfg.Others = func() (sessions, lost uint64) { return c.countOthers(self) }
		if bug != nil {
			bug(cfg)
		}
	}
	f.core = func(core link.Core) link.Core {
		k := &slowCore{Core: core, delay: delay, queue: make(chan delivery, 1<<12)}
		c.slow[nodes] = k
		nodes++
		c.running.Go(k.deliverAll)
		return k
	}
	c.cluster = newCluster(t, len(c.slow), false, f)
	close(c.started)
	t.Cleanup(c.close)
	time.Sleep(4 * time.Second)
	return c
}

func (c *starvedCluster) close() {
	c.cluster.close()
	for _, k := range c.slow {
		close(k.queue)
	}
	c.running.Wait()
}

// countOthers implements shard.Config.Others. A node's loop calls it, so a pause stops the loop here.
func (c *starvedCluster) countOthers(self int) (sessions, lost uint64) {
	<-c.started
	c.slow[self].waitUntil(&c.slow[self].pausedUntil)
	for i, k := range c.slow {
		if i != self {
			s, l := k.counts()
			sessions += s
			lost += l
		}
	}
	return sessions, lost
}

// sendHandover has a shard's leader send its handover to the next one, and gives it as much time as a real node does.
func (c *starvedCluster) sendHandover(shard uint32, to *member) {
	from := c.home[shard]
	c.running.Go(func() {
		ctx, cancel := context.WithTimeout(context.Background(), 100*time.Millisecond)
		defer cancel()
		_ = from.node.Leaving(ctx, shard, func(m *link.Up) error { // the shard moves even if this fails
			to.node.Routed(m)
			return nil
		})
	})
}

// departures returns the events of a shard which tell the backend that a user has gone offline or left a room.
func (c *starvedCluster) departures(shard uint32) (found []*link.Event) {
	events, _, err := c.home[shard].node.ReadEvents(shard, 0, 1000)
	if err != nil {
		c.t.Fatalf("events of shard %d: %v", shard, err)
	}
	for _, e := range events {
		if e.Type == "user.offline" || e.Type == "occupancy.leave" {
			found = append(found, e)
		}
	}
	return found
}
