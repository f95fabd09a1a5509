package hub

import (
	"slices"
	"sync"

	"muster/actors/link"
)

// What happens to a shard as time passes since the last beat that named it, in ms.
const (
	closeAfter   = 3000    // its commands fail with MOVING
	silentAfter  = 5000    // Feature.Silent runs
	unreadyAfter = 8000    // it counts against readiness; before cutOffAfter, or a balancer would send the clients back
	cutOffAfter  = 10_000  // its clients are sent to another edge node
	expiredAfter = 120_000 // Feature.Silent runs again
)

// links tracks the core nodes and which of them leads each shard.
type links struct {
	mu        sync.Mutex
	cores     map[*coreLink]bool // those with a current epoch
	routes    [link.Shards]route
	lastCheck int64 // clock ms
}

// route is the leader of a shard: the core node that has reported the highest term.
type route struct {
	term     uint64
	leader   *coreLink // nil if it is not heard
	lastBeat int64     // clock ms of the last beat that named the shard; 0 means never

	silent, unready, expired bool // the shard has passed the threshold of that name
}

// SilentShard is a shard without a reachable leader.
type SilentShard struct {
	Shard    uint32
	LastBeat int64 // Unix ms
}

// coreLink is the edge node's end of its link to one core node. links.mu guards its fields.
type coreLink struct {
	group *Group
	up    link.Uplink
	epoch uint64 // 0 while the link is down
	heard bool   // a beat has arrived in this epoch
}

// NewLink returns the edge node's end of a new link to a core node, for link.NewPipe and link.NewRemote.
func (g *Group) NewLink() link.Edge { return &coreLink{group: g} }

// Leads reports whether the core node at the other end of a link is the current leader of a shard.
func (g *Group) Leads(end link.Edge, shard uint32) bool {
	g.links.mu.Lock()
	defer g.links.mu.Unlock()
	return end == link.Edge(g.links.routes[shard].leader)
}

// Routing summarizes what an edge node knows about the leaders.
type Routing struct {
	Linked  bool   // some core node has been heard on its current link
	Routed  int64  // the number of shards with a known leader
	Terms   uint64 // the sum of their terms
	Unready int    // the number of shards whose leader has never been heard, or not for too long
}

// Routing returns the current summary.
func (g *Group) Routing() (sum Routing) {
	g.links.mu.Lock()
	defer g.links.mu.Unlock()
	for c := range g.links.cores {
		sum.Linked = sum.Linked || c.heard
	}
	for i := range g.links.routes {
		r := &g.links.routes[i]
		if r.leader != nil {
			sum.Routed, sum.Terms = sum.Routed+1, sum.Terms+r.term
		}
		if r.lastBeat == 0 || r.unready {
			sum.Unready++
		}
	}
	return sum
}

// LinkUp begins an epoch.
func (c *coreLink) LinkUp(up link.Uplink, epoch uint64) {
	l := &c.group.links
	l.mu.Lock()
	defer l.mu.Unlock()
	c.dropRoutes()
	c.up, c.epoch, l.cores[c] = up, epoch, true
}

// LinkDown ends an epoch. Sockets and the state of features remain, and commands fail with MOVING.
func (c *coreLink) LinkDown(epoch uint64) {
	l := &c.group.links
	l.mu.Lock()
	defer l.mu.Unlock()
	if c.epoch == epoch {
		c.dropRoutes()
	}
}

// dropRoutes ends the link's epoch and closes the shards that its core node led.
func (c *coreLink) dropRoutes() {
	l := &c.group.links
	c.up, c.epoch, c.heard = nil, 0, false
	delete(l.cores, c)
	for n := range uint32(link.Shards) {
		if l.routes[n].leader == c {
			c.group.dropRoute(n)
		}
	}
}

func (g *Group) dropRoute(shard uint32) {
	g.links.routes[shard].leader = nil
	h := g.Hubs.Of(shard)
	h.Send(func() { h.closeShard(shard) })
}

// Beat receives the shards that the core node leads, with their terms. A shard is announced if the node did not lead it
// in this epoch and term before. If two nodes claim a shard, the higher term wins.
func (c *coreLink) Beat(b *link.Beat) {
	l, now := &c.group.links, c.group.Conns.Now()
	l.mu.Lock()
	defer l.mu.Unlock()
	if b.Epoch != c.epoch || c.epoch == 0 {
		return
	}
	c.heard = true
	for i, n := range b.Shards {
		if i >= len(b.Terms) || n >= link.Shards {
			continue
		}
		switch r, term := &l.routes[n], b.Terms[i]; {
		case term < r.term, term == r.term && r.leader != nil && r.leader != c:
		case term == r.term && r.leader == c:
			r.lastBeat = now
		case c.group.Conns.Thawing(): // a later beat opens the shard
		default:
			*r = route{term: term, leader: c, lastBeat: now}
			h, up := c.group.Hubs.Of(n), c.up
			h.Send(func() { h.openShard(n, term, up) })
		}
	}
}

// Down receives a message from the core node.
func (c *coreLink) Down(m *link.Down) {
	if m.Shard >= link.Shards {
		return
	}
	if m.Node != c.group.cfg.Node && c.group.Conns.Thawing() {
		c.dropBacklog(m.Shard)
	}
	c.group.Hubs.Of(m.Shard).enqueue(m)
}

// dropBacklog closes a shard, so that its hub ignores what the core node sent during a long pause of this process. That
// could show a user as offline who has long since returned. A later beat opens the shard with its current state.
func (c *coreLink) dropBacklog(shard uint32) {
	l := &c.group.links
	l.mu.Lock()
	defer l.mu.Unlock()
	if l.routes[shard].leader == c {
		c.group.dropRoute(shard)
	}
}

// EverySecond implements conn.Hubs. It sends the edge node's beats and checks for silent shards.
func (g *Group) EverySecond() {
	var ups []link.Uplink
	g.links.mu.Lock()
	for c := range g.links.cores {
		if c.heard {
			ups = append(ups, c.up)
		}
	}
	overdue := g.checkRoutes(g.Conns.Now())
	g.links.mu.Unlock()
	sessions := uint64(max(g.cfg.Sessions(), 0))
	refusing := g.cfg.Refusing != nil && g.cfg.Refusing()
	for _, up := range ups { // each link numbers its own beats, so they cannot share one
		up.Beat(&link.Beat{Sessions: sessions, Draining: g.Conns.Draining(), Refusing: refusing})
	}
	if overdue != [link.Shards]int64{} {
		g.Conns.CutOff(&overdue)
	}
}

// checkRoutes applies the thresholds to shards that no beat names. It returns by how many ms each shard is past
// cutOffAfter. A check that runs late decides nothing, because the missing beats may be waiting to be read.
func (g *Group) checkRoutes(now int64) (overdue [link.Shards]int64) {
	l := &g.links
	late := now-l.lastCheck > 1500 && l.lastCheck != 0
	l.lastCheck = now
	if late {
		return overdue
	}
	var silent, expired []SilentShard
	for n := range uint32(link.Shards) {
		r := &l.routes[n]
		age := now - r.lastBeat
		if r.lastBeat == 0 || age < closeAfter {
			continue
		}
		if r.leader != nil {
			g.dropRoute(n)
		}
		if age >= silentAfter && !r.silent {
			r.silent, silent = true, append(silent, SilentShard{n, g.Conns.ToUnix(r.lastBeat)})
		}
		if age >= expiredAfter && !r.expired {
			r.expired, expired = true, append(expired, SilentShard{n, g.Conns.ToUnix(r.lastBeat)})
		}
		r.unready, overdue[n] = age >= unreadyAfter, max(age-cutOffAfter+1, 0)
	}
	if silent != nil || expired != nil {
		g.reportSilent(silent, expired)
	}
	return overdue
}

// reportSilent runs the Silent hooks of each hub for those of its shards that are still closed.
func (g *Group) reportSilent(silent, expired []SilentShard) {
	for _, h := range g.Hubs {
		h.Send(func() {
			for i, all := range [][]SilentShard{silent, expired} {
				own := slices.DeleteFunc(slices.Clone(all), func(s SilentShard) bool {
					return !h.Owns(s.Shard) || h.shards[s.Shard].link != nil
				})
				for _, f := range h.features {
					if f.Silent != nil && len(own) > 0 {
						f.Silent(own, i == 1)
					}
				}
			}
		})
	}
}
