package presence

import (
	"encoding/binary"
	"hash/fnv"
	"math/bits"
)

// Sight is what somebody sees of an occupant of a room. All see who is there, but for blocks; the state and typing
// are for those who see them elsewhere.
type Sight uint32

// SightNone: the two hide from each other.
const SightNone Sight = 0

const sightTyping Sight = 8

// State is the occupant's, as far as it may be seen.
func (s Sight) State() State { return State(s&7) - 1 }

// Typing reports that the occupant may be seen typing.
func (s Sight) Typing() bool { return s&sightTyping != 0 }

// Sight is what a watcher sees of a user in a room; false while nobody can tell.
func (s *Shard) Sight(k Key, w Watcher) (sight Sight, ok bool) {
	u := s.users[k]
	if u == nil {
		u = &watchedUser{key: k}
	}
	if s.pending(u) {
		return SightNone, false
	}
	if s.audienceOf(u).blocks(w.User) {
		return SightNone, true
	}
	m := s.maskOf(u, w, NoFields)
	sight = 1
	if m&FieldState != 0 {
		sight += Sight(u.state())
	}
	if m&FieldTyping != 0 {
		sight |= sightTyping
	}
	return sight, true
}

func (a *Audience) blocks(user string) bool {
	return a.relations.of(user).bits&(RelationBlocked|RelationBlockedBy) != 0
}

// alike reports that everyone sees the user's state and typing in a room.
func (a *Audience) alike() bool {
	for _, f := range []Mask{FieldState, FieldTyping} {
		if a.rules[bits.TrailingZeros8(uint8(f))].Rule != Everyone {
			return false
		}
	}
	return a.relations.count(RelationBlocked|RelationBlockedBy) == 0
}

// sightHash sums up who sees the state and typing, and who sees nothing at all; 0: everyone sees them. The lowest three
// bits are free.
func (a *Audience) sightHash() uint64 {
	if a.alike() {
		return 0
	}
	h, b := fnv.New64a(), make([]byte, 0, 256)
	add := func(id string, n uint64) {
		b = binary.AppendUvarint(append(append(b[:0], id...), 0), n)
		h.Write(b)
	}
	for _, f := range []Mask{FieldState, FieldTyping} {
		r := &a.rules[bits.TrailingZeros8(uint8(f))]
		add("", uint64(r.Rule))
		for _, user := range r.Users {
			add(user, 1)
		}
	}
	for _, r := range a.relations {
		if rel := r.bits & (RelationFrom | RelationBlocked | RelationBlockedBy); rel != 0 {
			add(r.other, uint64(rel))
		}
	}
	for _, g := range a.grants {
		add(g.To, uint64(g.Fields))
	}
	if a.graph != nil {
		for _, user := range a.graph.contacts {
			add(user, 2)
		}
	}
	return max(h.Sum64()&^7, 8)
}

// sight is 0 while everybody who does not hide sees the user alike in a room. Else it is another number whenever that
// may have changed for somebody.
func (u *User) sight() uint64 {
	s := u.audience().sight
	if u.cfg.Reciprocal&(FieldState|FieldTyping) != 0 {
		s = max(s, 8) // who hides its own sees less
	}
	if s != 0 {
		s += uint64(u.view.State)
	}
	return s
}

// updateSight tells the edges of a change that does not come with the user's own view.
func (u *User) updateSight(p *Shown) {
	if u.optional == nil {
		return
	}
	s := u.sight()
	if p.Self == nil && (p.Live > 0 || p.GraceEdges != nil) && s != u.optional.sight {
		p.Resight = &s
	}
	u.optional.sight = s
}
