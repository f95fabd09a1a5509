package presence

import (
	"encoding/binary"
	"hash/fnv"
	"math/bits"
)

// Sight is what one user may see of an occupant of a room. The occupant's state and typing follow the audience rules,
// as they do outside rooms.
type Sight uint32

// SightNone means that the viewer sees nothing of the occupant, for example because of a block.
const SightNone Sight = 0

const (
	sightTyping   Sight = 8
	sightUnlisted Sight = 16
)

// Listed reports whether the viewer sees the occupant in the room's list and count.
func (s Sight) Listed() bool { return s != SightNone && !s.Unlisted() }

// Unlisted reports whether the viewer sees only the casts that the occupant sends. See occupancyFields.
func (s Sight) Unlisted() bool { return s&sightUnlisted != 0 }

// State returns the occupant's state, or Offline if the viewer may not see it.
func (s Sight) State() State { return State(s&7) - 1 }

// Typing reports whether the viewer may see the occupant typing.
func (s Sight) Typing() bool { return s&sightTyping != 0 }

// Sight returns what a watcher sees of a user in a room. ok is false while the user is pending, unless they are
// presumed: their audience is known then, and their rooms still list them.
func (s *Shard) Sight(k Key, w Watcher) (sight Sight, ok bool) {
	u := s.users[k]
	if u == nil {
		u = &watchedUser{key: k}
	}
	if s.pending(u) && !u.guessed {
		return SightNone, false
	}
	a, m := s.audienceOf(u), s.maskOf(u, w, NoFields)
	unlisted := a.restrictsOccupancy() && m&occupancyFields == 0
	if a.blocks(w.User) || unlisted && u.state() == Offline { // an invisible user is offline here
		return SightNone, true
	}
	sight = 1
	if unlisted {
		sight |= sightUnlisted
	}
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

// visibleToAll reports whether everyone sees the user's state and typing in a room.
func (a *Audience) visibleToAll() bool {
	for _, f := range []Mask{FieldState, FieldTyping} {
		if a.rules[bits.TrailingZeros8(uint8(f))].Rule != Everyone {
			return false
		}
	}
	return a.relations.count(RelationBlocked|RelationBlockedBy) == 0
}

// visibilityHash hashes everything that decides a Sight of the user, apart from their state. It returns 0 if
// everyone sees the same. The lowest three bits are always zero, to leave room for a State.
func (a *Audience) visibilityHash() uint64 {
	if a.visibleToAll() {
		return 0
	}
	h, b := fnv.New64a(), make([]byte, 0, 256)
	add := func(id string, n uint64) {
		b = binary.AppendUvarint(append(append(b[:0], id...), 0), n)
		h.Write(b)
	}
	deciding := []Mask{FieldState, FieldTyping}
	if a.restrictsOccupancy() {
		deciding = append(deciding, FieldReceipts)
	}
	for _, f := range deciding {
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

// visibility returns 0 if everyone sees the same of the user in a room. Otherwise it returns a hash that changes
// whenever someone's view of the user may have changed.
func (u *User) visibility() uint64 {
	s := u.audience().visibility
	if u.cfg.Reciprocal&(FieldState|FieldTyping) != 0 {
		s = max(s, 8) // by reciprocity, viewers who hide these fields see less
	}
	if s != 0 {
		s += uint64(u.view.State)
	}
	return s
}

// publishVisibility sets p.Resight if the visibility has changed and p.Self does not already carry it.
func (u *User) publishVisibility(p *Shown) {
	if u.optional == nil {
		return
	}
	s := u.visibility()
	if p.Self == nil && (p.Live > 0 || p.GraceEdges != nil) && s != u.optional.visibility {
		p.Resight, p.Standing = &s, u.Standing()
	}
	u.optional.visibility = s
}
