package gossip

import (
	"cmp"
	"errors"
	"fmt"
	"maps"
	"slices"
	"time"
)

// Status is the membership status of one process.
type Status uint8

// The statuses.
const (
	Unknown Status = iota // never seen, or forgotten
	Alive
	Dead // probes failed, or a newer process replaced it
	Left // it left gracefully
)

func (s Status) String() string {
	return [...]string{"unknown", "alive", "dead", "left"}[s]
}

const (
	maxGone       = 1024
	goneRetention = 24 * time.Hour
)

type process struct {
	name        string
	incarnation uint64
}

func (m *Member) process() process { return process{m.Name, m.Incarnation} }

type liveMember struct {
	Member
	leaving bool
}

type goneMember struct {
	Member
	left bool
	at   time.Time
}

// table holds the members that memberlist has reported, and derives the visible ones. It has no lock, clock or I/O.
type table struct {
	self    Member
	live    map[process]liveMember
	visible map[process]Member
	sorted  []Member // the visible members by name; replaced, never modified
	gone    map[process]goneMember
}

func newTable(self Member) *table {
	return &table{self: self, live: map[process]liveMember{},
		visible: map[process]Member{}, gone: map[process]goneMember{}}
}

// cluster returns this node's cluster ID. If it has none yet, it returns that of any live member.
func (t *table) cluster() string {
	if t.self.Cluster != "" {
		return t.self.Cluster
	}
	for _, h := range t.live {
		if h.Cluster != "" {
			return h.Cluster
		}
	}
	return ""
}

// checkMember returns an error if m must not be a member. If an existing member turns out to be foreign, checkMember
// records its cluster ID, which hides it.
func (t *table) checkMember(m *Member) error {
	if own := t.cluster(); isForeign(own, m) {
		if h, ok := t.live[m.process()]; ok {
			h.Cluster = m.Cluster
			t.live[m.process()] = h
		}
		return fmt.Errorf("gossip: node %s at %s belongs to cluster %s, but this node belongs to cluster %s",
			m.Name, m.Gossip, m.Cluster, own)
	}
	if t.gone[m.process()].left {
		return errLeft
	}
	return nil
}

// errLeft is expected and not logged: a process's earlier alive messages can still arrive after it has left.
var errLeft = errors.New("gossip: a process that has left cannot rejoin without restarting")

func isForeign(own string, m *Member) bool { return own != "" && m.Cluster != "" && m.Cluster != own }

// recordAlive records a live process and its metadata.
func (t *table) recordAlive(m Member, leaving bool) { t.live[m.process()] = liveMember{m, leaving} }

// recordDeparture records that a process is dead or has left.
func (t *table) recordDeparture(p process, now time.Time) {
	if h, ok := t.live[p]; ok && h.leaving {
		t.markGone(h.Member, true, now)
	}
	delete(t.live, p)
}

type address struct{ name, addr string }

// computeVisible returns the live processes, except those that are leaving, foreign or replaced by a newer process.
func (t *table) computeVisible() map[process]Member {
	byNode, byPlace := map[uint64]uint64{}, map[address]uint64{}
	for p, h := range t.live {
		byNode[h.Node] = max(byNode[h.Node], p.incarnation)
		at := address{h.Name, h.Gossip}
		byPlace[at] = max(byPlace[at], p.incarnation)
	}
	own := t.cluster()
	view := make(map[process]Member, len(t.live))
	for p, h := range t.live {
		if h.leaving || isForeign(own, &h.Member) || byNode[h.Node] > p.incarnation ||
			byPlace[address{h.Name, h.Gossip}] > p.incarnation {
			continue
		}
		view[p] = h.Member
	}
	return view
}

// refresh recomputes the visible members. It returns those that departed, and whether anything changed.
func (t *table) refresh(now time.Time) (departed []goneMember, changed bool) {
	view := t.computeVisible()
	for p, m := range t.visible {
		if _, ok := view[p]; ok {
			continue
		}
		g := goneMember{m, t.live[p].leaving || t.gone[p].left, now}
		t.markGone(g.Member, g.left, now)
		departed = append(departed, g)
	}
	for p, m := range view {
		if old, ok := t.visible[p]; !ok || old != m {
			changed = true
		}
		delete(t.gone, p)
	}
	t.visible, t.sorted = view, slices.SortedFunc(maps.Values(view), byName)
	slices.SortFunc(departed, func(a, b goneMember) int { return byName(a.Member, b.Member) })
	return departed, changed || len(departed) > 0
}

func byName(a, b Member) int {
	return cmp.Or(cmp.Compare(a.Name, b.Name), cmp.Compare(a.Incarnation, b.Incarnation))
}

func (t *table) markGone(m Member, left bool, now time.Time) {
	t.gone[m.process()] = goneMember{m, left, now}
	for len(t.gone) > maxGone {
		var oldest process
		first := true
		for p, g := range t.gone {
			if first || g.at.Before(t.gone[oldest].at) {
				oldest, first = p, false
			}
		}
		delete(t.gone, oldest)
	}
}

func (t *table) members() []Member { return slices.Clone(t.sorted) }

func (t *table) status(p process) Status {
	if _, ok := t.visible[p]; ok {
		return Alive
	}
	if g, ok := t.gone[p]; ok {
		if g.left {
			return Left
		}
		return Dead
	}
	return Unknown
}

// lostAddrs returns the addresses of the members that died within maxAge, except those that a live member now has.
func (t *table) lostAddrs(now time.Time, maxAge time.Duration) []string {
	taken := map[string]bool{}
	for _, m := range t.visible {
		taken[m.Gossip] = true
	}
	var out []string
	for _, g := range t.gone {
		if !g.left && now.Sub(g.at) < maxAge && !taken[g.Gossip] {
			taken[g.Gossip] = true
			out = append(out, g.Gossip)
		}
	}
	return out
}

// conflict is a name or a node id that two live processes at different addresses claim.
type conflict struct{ a, b Member }

// conflicts returns each conflicting pair once, sorted by address, with the smaller address as a.
func (t *table) conflicts() []conflict {
	var live []Member
	for _, h := range t.live {
		if !h.leaving {
			live = append(live, h.Member)
		}
	}
	slices.SortFunc(live, func(a, b Member) int { return cmp.Compare(a.Gossip, b.Gossip) })
	byName, byNode := map[string]Member{}, map[uint64]Member{}
	var out []conflict
	for _, m := range live {
		if other, ok := byName[m.Name]; ok && other.Gossip != m.Gossip {
			out = append(out, conflict{other, m})
		} else if other, ok := byNode[m.Node]; ok && other.Gossip != m.Gossip {
			out = append(out, conflict{other, m})
		}
		byName[m.Name], byNode[m.Node] = m, m
	}
	return out
}
