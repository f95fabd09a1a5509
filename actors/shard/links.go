package shard

import (
	"maps"
	"slices"
	"time"

	"muster/actors/domain"
	"muster/actors/link"
	"muster/internal/aligned"
)

var _ link.Core = (*Node)(nil)

// edgeLink is the node's state for one edge process.
type edgeLink struct {
	epoch      uint64
	down       link.Downlink // nil without a link
	lease      time.Time     // when it ends
	state      edgeState
	gossipDead bool // gossip considers it dead
	late       bool // see EdgeLate
	refusing   bool // its last beat reported that it accepts no clients
	hasClients bool // its last beat reported sessions, and it has not failed or begun to drain since
}

// edgeState is the state of an edge node's lease.
type edgeState uint8

const (
	leased      edgeState = iota
	unreachable           // the lease has expired, and its state is kept
	dead                  // its sessions are detached; a beat revives it
)

// clockWentBack tells the shards that the clock was set back.
type clockWentBack struct{}

func (n *Node) postToAll(msg any) {
	for shard := range uint32(link.Shards) {
		n.post(shard, msg)
	}
}

// EdgeUp begins an epoch of a link, and sends the edge node its first beat.
func (n *Node) EdgeUp(edge string, incarnation, epoch uint64, down link.Downlink) {
	e := domain.Edge{Name: edge, Incarnation: incarnation}
	n.mu.Lock()
	for old := range n.links {
		if old.Name == edge && old.Incarnation < incarnation {
			n.markDead(old)
			delete(n.links, old)
		}
	}
	delete(n.gone, e)
	l := &edgeLink{epoch: epoch, down: down, lease: n.clock.Now().Add(n.cfg.Lease)}
	if old := n.links[e]; old != nil {
		l.gossipDead = old.gossipDead // gossip reports it only once
		l.refusing = old.refusing
	}
	n.links[e] = l
	n.postToAll(edgeEvent{edge: e, change: EdgeUp}) // first, so that it precedes all messages of the link
	n.publishLinks()
	n.mu.Unlock()
	down.Beat(n.beat())
}

// Up passes a message from an edge node to its shard.
func (n *Node) Up(m *link.Up) {
	n.stats.Up.Add(1)
	switch m.GetBody().(type) {
	case nil, *link.Up_Transfer, *link.Up_TransferDone, *link.Up_Handover, // these come from shards
		*link.Up_Listed, *link.Up_ListWanted, *link.Up_ProfileLookup, *link.Up_OccupantChange:
		n.stats.Malformed.Add(1)
	default:
		n.postUp(m)
	}
}

// Routed receives a message that another node passed to Config.Route or sent in Leaving. A transfer to a shard that is
// not open here is answered MOVING, and its source retries within two seconds. Routed does not block.
func (n *Node) Routed(m *link.Up) {
	switch m.GetBody().(type) {
	case *link.Up_Transfer, *link.Up_TransferDone, *link.Up_Handover, *link.Up_Listed, *link.Up_ListWanted,
		*link.Up_ProfileLookup, *link.Up_OccupantChange:
		n.postUp(m)
	default:
		n.stats.Malformed.Add(1)
	}
}

func (n *Node) postUp(m *link.Up) {
	if m.GetShard() >= link.Shards {
		n.stats.Malformed.Add(1)
		return
	}
	if m.TimeoutMs > 0 {
		n.post(m.Shard, &arrival{m, n.uptime()})
	} else {
		n.post(m.Shard, m)
	}
}

// Beat renews an edge node's lease.
func (n *Node) Beat(edge string, incarnation uint64, b *link.Beat) {
	e := domain.Edge{Name: edge, Incarnation: incarnation}
	n.mu.Lock()
	defer n.mu.Unlock()
	l := n.links[e]
	if l == nil || l.epoch != b.GetEpoch() {
		n.stats.Stale.Add(1)
		return
	}
	l.lease = n.clock.Now().Add(n.cfg.Lease)
	if l.state != leased {
		if l.state == dead {
			n.cfg.Logger.Warn("edge reconnected after being declared dead", "edge", e.Name, "incarnation",
				e.Incarnation)
			delete(n.gone, e)
		}
		l.state = leased
		n.publishLinks() // first, or the request to announce would be dropped
		n.postToAll(edgeEvent{edge: e, change: EdgeUp, returned: true})
	}
	if l.late {
		l.late = false
		n.postToAll(edgeEvent{edge: e, change: EdgeOnTime})
	}
	l.refusing = b.GetRefusing()
	if l.refusing {
		n.noteFailure(l)
	}
	l.hasClients = b.GetSessions() > 0 && !l.refusing && !b.GetDraining()
}

// EdgeDown ends an epoch of a link. The edge node's state is kept for a while, unless its process is gone.
func (n *Node) EdgeDown(edge string, incarnation, epoch uint64, gone bool) {
	e := domain.Edge{Name: edge, Incarnation: incarnation}
	n.mu.Lock()
	defer n.mu.Unlock()
	l := n.links[e]
	switch {
	case gone:
		n.markDead(e)
		delete(n.links, e)
	case l == nil || l.epoch != epoch || l.down == nil:
		return
	case l.state == dead:
		delete(n.links, e)
	default:
		l.down = nil
		if l.state == leased {
			n.postToAll(edgeEvent{edge: e, change: EdgeUnreachable})
		}
	}
	n.publishLinks()
}

// EdgeAlive receives gossip's opinion of an edge process, at any time and possibly more than once. An edge node with a
// link counts as dead only when its lease has expired too.
func (n *Node) EdgeAlive(e domain.Edge, alive bool) {
	n.mu.Lock()
	defer n.mu.Unlock()
	l := n.links[e]
	switch {
	case l != nil:
		l.gossipDead = !alive
		n.expireLease(e, l, n.clock.Now())
	case !alive && n.gone[e].IsZero():
		n.markDead(e) // no shard waits for it any more
	}
}

// markDead notifies the shards that an edge process is gone.
func (n *Node) markDead(e domain.Edge) {
	n.gone[e] = n.clock.Now()
	if l := n.links[e]; l != nil {
		l.state = dead
		n.noteFailure(l)
	}
	n.postToAll(edgeEvent{edge: e, change: EdgeDead})
}

// publishLinks makes the links visible to outlets.
func (n *Node) publishLinks() {
	downs := make(map[domain.Edge]link.Downlink, len(n.links))
	for e, l := range n.links {
		if l.down != nil && l.state != dead {
			downs[e] = l.down
		}
	}
	n.downlinks.Store(&downs)
}

func (n *Node) downlink(e domain.Edge) link.Downlink { return (*n.downlinks.Load())[e] }

// edges returns the edge nodes that have a link, sorted.
func (n *Node) edges() []domain.Edge {
	return slices.SortedFunc(maps.Keys(*n.downlinks.Load()), domain.Edge.Compare)
}

// linkedEdges is like edges, but waits for a change that is being posted to the shards.
func (n *Node) linkedEdges() []domain.Edge {
	n.mu.Lock()
	defer n.mu.Unlock()
	return n.edges()
}

// awaitedEdges returns the sorted edge nodes whose announcements an opening shard waits for: those that are alive
// according to gossip or have a link, unless their process is known to be gone. all is false if there may be others.
func (n *Node) awaitedEdges() (edges []domain.Edge, all bool) {
	all = true
	if n.cfg.Alive != nil {
		edges, all = n.cfg.Alive()
		edges = slices.Clone(edges)
	}
	n.mu.Lock()
	defer n.mu.Unlock()
	for e, l := range n.links {
		if n.cfg.Alive == nil || l.down != nil && l.state == leased {
			edges = append(edges, e)
		}
	}
	edges = slices.DeleteFunc(edges, func(e domain.Edge) bool { return !n.gone[e].IsZero() })
	slices.SortFunc(edges, domain.Edge.Compare)
	return slices.Compact(edges), all
}

// run is the node's loop. It expires leases, watches for storms, and once a second sends beats.
func (n *Node) run() {
	const step = turn / leasesPerTurn
	tick := time.NewTimer(aligned.Wait(step)) // so that a flush shares the sync of kernel.Soon
	defer tick.Stop()
	for ticks := 1; ; ticks++ {
		select {
		case <-n.stop:
			return
		case <-tick.C:
		}
		tick.Reset(aligned.Wait(step))
		n.expireLeases()
		n.watchForStorm()
		if ticks%leasesPerTurn == 0 {
			n.runTurn(ticks / leasesPerTurn)
		}
		// The shards flush in groups. Together they would release two seconds' worth of lazy work at once, and messages
		// would wait behind it.
		const groups = leasesPerTurn * flushEvery
		for id := ticks % groups; id < len(n.shards); id += groups {
			n.postIfAwake(n.shards[id], flush{})
		}
	}
}

func (n *Node) runTurn(count int) {
	if by := n.clock.turn(n.isIdle()); by != 0 {
		n.shiftTimes(by)
	}
	for _, s := range n.shards {
		n.postIfAwake(s, second{})
	}
	if count%awaitEvery == 0 {
		n.holdGraceWithoutService()
	}
	for _, down := range *n.downlinks.Load() {
		down.Beat(n.beat())
	}
}

func (n *Node) postIfAwake(s *Shard, periodic any) {
	if n.clock.Now().UnixMilli() >= s.wakeAt.Load() {
		n.post(s.ID, periodic)
	}
}

// isIdle reports whether all shards are closed.
func (n *Node) isIdle() bool {
	for i := range n.terms {
		if n.terms[i].Load() != 0 {
			return false
		}
	}
	return true
}

// shiftTimes moves the node's stored times along with a jump of the clock, so that no edge node appears late. If the
// clock went back, the shards restart.
func (n *Node) shiftTimes(by time.Duration) {
	if by.Abs() > lateness {
		n.cfg.Logger.Warn("shard time was corrected: the process was paused or the system clock changed", "by", by)
	}
	if by < -lateness {
		n.postToAll(clockWentBack{})
	}
	n.mu.Lock()
	defer n.mu.Unlock()
	for _, l := range n.links {
		l.lease = l.lease.Add(by)
	}
	for e, at := range n.gone {
		n.gone[e] = at.Add(by)
	}
	if at := n.returning.Load(); at != 0 {
		n.returning.Store(at + by.Milliseconds())
	}
}

const (
	leasesPerTurn = 5
	flushEvery    = 2                // turns
	goneKept      = 10 * time.Minute // gossip has noticed by then
)

func (n *Node) expireLeases() {
	n.mu.Lock()
	defer n.mu.Unlock()
	now := n.clock.Now()
	for e, l := range n.links {
		n.expireLease(e, l, now)
	}
	for e, at := range n.gone {
		if now.Sub(at) > goneKept {
			delete(n.gone, e)
		}
	}
}

// expireLease checks an edge node's lease. An expired one keeps its link, and the next beat revives it.
func (n *Node) expireLease(e domain.Edge, l *edgeLink, now time.Time) {
	if lastBeat := l.lease.Add(-n.cfg.Lease); now.Sub(lastBeat) >= LateAfter {
		n.markLate(e, l)
	}
	if !now.After(l.lease) {
		return
	}
	n.noteFailure(l)
	switch {
	case l.gossipDead && l.state != dead:
		n.cfg.Logger.Warn("edge is dead", "edge", e.Name, "incarnation", e.Incarnation)
		n.markDead(e)
		n.publishLinks()
	case l.state == leased && l.down != nil:
		l.state = unreachable
		n.stats.Unreachable.Add(1)
		n.cfg.Logger.Warn("edge unreachable", "edge", e.Name, "incarnation", e.Incarnation)
		n.postToAll(edgeEvent{edge: e, change: EdgeUnreachable})
	case l.down == nil && (l.state == dead || now.After(l.lease.Add(n.cfg.Unreachable))):
		delete(n.links, e) // the shards have given it up
	}
}

// beat returns a beat that lists the open shards.
func (n *Node) beat() *link.Beat {
	b := &link.Beat{Shards: make([]uint32, 0, link.Shards), Terms: make([]uint64, 0, link.Shards)}
	for i := range n.terms {
		if term := n.terms[i].Load(); term != 0 {
			b.Shards, b.Terms = append(b.Shards, uint32(i)), append(b.Terms, term)
		}
	}
	return b
}
