package occupancy

import (
	"maps"
	"slices"

	"muster/actors/core"
)

// What a room does besides if it is a Channel. Its clients cannot resume, and its edges keep the list of occupants.

// firstOfEdge is the edge that is to be told everything because it has had no subscriber before this one, if any.
func (r *Room) firstOfEdge(in Enter) []core.Edge {
	if e := in.Conn.Holder(); r.cfg.Channel && !r.subscribed(e) {
		return []core.Edge{e}
	}
	return nil
}

// succeed ends the places in grace of a user who is back by another session: they would outlast its goodbye.
func (r *Room) succeed(m *member) {
	for i := len(m.places) - 1; r.cfg.Channel && i >= 0; i-- {
		if m.places[i].lost {
			r.end(m.places[i])
		}
	}
}

// Occupies reports whether a user has a place as an occupant, live or in grace.
func (r *Room) Occupies(user string) bool {
	return r.members[user] != nil && len(r.members[user].places) > 0
}

func (r *Room) evict(user string) {
	for r.Occupies(user) {
		r.lose(r.members[user].places[0], core.Kicked, 0)
	}
}

// move notes that a user has come or gone. Both together are nothing.
func (r *Room) move(user string) {
	switch {
	case !r.cfg.Channel:
	case r.moved[user]:
		delete(r.moved, user)
	case r.moved == nil:
		r.moved = map[string]bool{user: true}
	default:
		r.moved[user] = true
	}
}

// Moved are the users who have come to a channel, and those who have gone, since Kept was called. Both are in order.
func (r *Room) Moved() (come []Occupant, gone []string) {
	for _, user := range slices.Sorted(maps.Keys(r.moved)) {
		if m := r.members[user]; m != nil && m.isVisible() {
			come = append(come, m.now)
		} else {
			gone = append(gone, user)
		}
	}
	return come, gone
}

// Kept says that the caller knows what has Moved.
func (r *Room) Kept() { r.moved = nil }

// Counts are the visible occupants, and the live places that subscribe.
func (r *Room) Counts() (occupants, subscribers int) {
	for _, s := range r.edges {
		subscribers += s.n
	}
	return r.visible, subscribers
}
