package presence

import (
	"maps"
	"slices"
)

// edge is the shard's state for one edge process.
type edge struct {
	edge       Edge
	slot       uint16
	users      []*watchedUser // the users who may have sessions on it, unordered
	watches    int
	up         bool
	downAt     int64         // Unix ms
	marking    bool          // the current announcement marks the watches that it confirms
	announcing *announcement // nil unless an announcement is in progress
}

// announcement collects the chunks of an announcement that is in progress.
type announcement struct {
	id           uint64
	sessions     map[Key][]Attach
	sessionsDone bool // all sessions have arrived
}

func (s *Shard) edgeUp(now int64, e Edge, out *Effects) {
	for _, old := range s.edges {
		switch {
		case old == nil || old.edge.Name != e.Name:
		case old.edge.Incarnation > e.Incarnation:
			return // a newer incarnation has replaced e
		case old.edge.Incarnation < e.Incarnation:
			s.removeEdge(now, old.edge, out)
		}
	}
	if slot, ok := s.slots[e]; ok {
		s.edges[slot].up = true
		return
	}
	slot := slices.Index(s.edges, nil)
	if slot < 0 {
		slot = len(s.edges)
		s.edges = append(s.edges, nil)
	}
	s.edges[slot] = &edge{edge: e, slot: uint16(slot), up: true}
	s.slots[e] = uint16(slot)
}

func (s *Shard) edgeDown(now int64, e Edge) {
	if slot, ok := s.slots[e]; ok && s.edges[slot].up {
		s.edges[slot].up, s.edges[slot].downAt = false, now
	}
}

// edgeDead removes an edge process and all of its older incarnations.
func (s *Shard) edgeDead(now int64, dead Edge, out *Effects) {
	for _, old := range s.edges {
		if old != nil && old.edge.Name == dead.Name && old.edge.Incarnation < dead.Incarnation {
			s.removeEdge(now, old.edge, out)
		}
	}
	s.removeEdge(now, dead, out)
}

// removeEdge detaches all sessions of an edge node and removes its watches.
func (s *Shard) removeEdge(now int64, dead Edge, out *Effects) {
	s.leaveBarrier(now, dead, out)
	slot, ok := s.slots[dead]
	if !ok {
		return
	}
	e := s.edges[slot]
	s.sweepWatches(slot, func(*watch) bool { return false })
	for _, k := range e.userKeys() {
		u := s.users[k]
		s.removeHolder(u, slices.IndexFunc(u.holders, func(h holder) bool { return h.edge == slot }))
		s.sendToUser(u, EdgeLost{dead}, out)
	}
	s.edges[slot] = nil
	delete(s.slots, dead)
}

// userKeys returns the sorted keys of the users who may have sessions on the edge node.
func (e *edge) userKeys() []Key {
	keys := make([]Key, len(e.users))
	for i, u := range e.users {
		keys[i] = u.key
	}
	return sortKeys(keys)
}

// addHolder records that an edge node may hold sessions of the user.
func (s *Shard) addHolder(u *watchedUser, slot uint16) {
	if slices.ContainsFunc(u.holders, func(h holder) bool { return h.edge == slot }) {
		return
	}
	ed := s.edges[slot]
	u.holders = append(slices.Grow(u.holders, 1), holder{slot, uint32(len(ed.users))})
	ed.users = append(ed.users, u)
}

// Edges returns the edge nodes that may hold sessions of a user, in no particular order.
func (s *Shard) Edges(k Key) (edges []Edge) {
	if u := s.users[k]; u != nil {
		for _, h := range u.holders {
			edges = append(edges, s.edges[h.edge].edge)
		}
	}
	return edges
}

// removeHolder removes u.holders[i]. The last user in that edge node's list moves into the freed position.
func (s *Shard) removeHolder(u *watchedUser, i int) {
	h := u.holders[i]
	ed := s.edges[h.edge]
	last := len(ed.users) - 1
	moved := ed.users[last]
	ed.users[h.index] = moved
	for j := range moved.holders {
		if moved.holders[j].edge == h.edge {
			moved.holders[j].index = h.index
		}
	}
	ed.users[last] = nil
	ed.users = ed.users[:last]
	u.holders = slices.Delete(u.holders, i, i+1)
}

func (s *Shard) removeHolders(u *watchedUser) {
	for len(u.holders) > 0 {
		s.removeHolder(u, 0)
	}
}

// applyAnnounce applies one chunk of an announcement. Sessions take effect once all of them have arrived, and watches
// take effect immediately. The last chunk removes the watches that the announcement did not confirm.
func (s *Shard) applyAnnounce(now int64, in *Announce, out *Effects) {
	slot, ok := s.slots[in.Edge]
	if !ok || in.Term != s.term {
		return
	}
	e := s.edges[slot]
	if in.Only != (Key{}) {
		s.announceOne(now, e, in, out)
		return
	}
	if e.announcing == nil || e.announcing.id != in.ID {
		if e.marking {
			s.sweepWatches(slot, func(w *watch) bool { w.bits &^= watchMarked; return true })
		}
		e.announcing = &announcement{id: in.ID, sessions: map[Key][]Attach{}}
		e.marking = e.watches > 0
	}
	for _, s := range in.Sessions {
		if validID(s.Key.ID) {
			e.announcing.sessions[s.Key] = append(e.announcing.sessions[s.Key], s.Attach)
		}
	}
	for _, k := range in.Seen {
		if s.settling {
			s.expected[k] = true
		}
	}
	if in.SessionsDone && !e.announcing.sessionsDone {
		e.announcing.sessionsDone = true
		s.replaceSessions(e, out)
		s.leaveBarrier(now, e.edge, out)
	}
	for i := range in.Watched {
		s.confirmWatches(now, slot, &in.Watched[i], out)
	}
	if in.Done {
		if e.marking {
			e.marking = false
			s.sweepWatches(slot, func(w *watch) bool {
				marked := w.bits&watchMarked != 0
				w.bits &^= watchMarked
				return marked
			})
		}
		e.announcing = nil
	}
}

// announceOne applies an announcement of a single user's sessions and watches.
func (s *Shard) announceOne(now int64, e *edge, in *Announce, out *Effects) {
	var sessions []Attach
	for _, s := range in.Sessions {
		if s.Key == in.Only {
			sessions = append(sessions, s.Attach)
		}
	}
	if u := s.users[in.Only]; len(sessions) > 0 || u != nil && u.active {
		u = s.ensureUser(in.Only)
		if len(sessions) > 0 {
			s.addHolder(u, e.slot)
		}
		s.sendToUser(u, EdgeSessions{e.edge, sessions}, out)
	}
	for i := range in.Watched {
		s.confirmWatches(now, e.slot, &in.Watched[i], out)
	}
}

// replaceSessions sends each announced user their sessions on the edge node. Users who are no longer on that node get
// an empty list.
func (s *Shard) replaceSessions(e *edge, out *Effects) {
	keys := slices.AppendSeq(e.userKeys(), maps.Keys(e.announcing.sessions))
	for _, k := range slices.Compact(sortKeys(keys)) {
		u := s.ensureUser(k)
		sessions := e.announcing.sessions[k]
		if len(sessions) > 0 {
			s.addHolder(u, e.slot)
			if s.settling {
				s.unreported[k] = true
			}
			u.announced = u.announced || u.live == 0
		}
		s.sendToUser(u, EdgeSessions{e.edge, sessions}, out)
	}
	e.announcing.sessions = nil
}
