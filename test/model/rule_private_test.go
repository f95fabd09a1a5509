package model

import (
	"maps"
	"slices"
)

// Only its recipients, its sender and the backend see a private message or cast. Markers check that on every path.

// privateViewers returns the keys of message.contents for a step with the field only.
func (r *run) privateViewers(s *step) []*user {
	before, seatType := s.roomBefore(), s.args.str("only.type")
	return append(filter(r.users, func(u *user) bool {
		named := slices.Contains(s.args.strings("only.users"), u.id) && !u.blocks[s.user]
		return u == s.user || named || seatType != "" && before.seat(u).str("type") == seatType
	}), backendView)
}

// withholdFromBlockers takes a private message that gets new content from those who now block its author.
func (m *message) withholdFromBlockers(s *step) {
	if m.private && s.user == m.author {
		maps.DeleteFunc(m.contents, func(u *user, _ *content) bool { return u.blocks[s.user] })
	}
}

func init() { addOpenings(opening{"whispers", whispers}) }

// whispers sends to a user and to a team in a lobby whose owner and audience are no recipients.
func whispers(r *run) {
	ann, bob, cat, dan := r.users[0], r.users[1], r.users[2], r.users[3]
	m := r.createRoom("game", object{"enter": "everyone", "join": "everyone"}, ann, bob)
	r.must(r.client(cat, "room.join", object{"room": m.id, "type": "spectator"}))
	for _, u := range []*user{ann, bob, cat, dan} {
		r.must(r.client(u, "room.enter", object{"room": m.id}))
	}
	var offset int64
	for _, only := range []object{{"users": []string{cat.id}}, {"type": "spectator"}} {
		r.must(r.client(bob, "cast", object{"room": m.id, "body": r.mark(), "only": only}))
		s := r.client(bob, "send", object{"room": m.id, "body": r.mark(), "only": only, "open": true})
		r.must(s)
		offset = s.reply.num("offset")
	}
	r.must(r.client(bob, "append", object{"room": m.id, "offset": offset, "text": r.mark()}))
	r.must(r.client(bob, "edit", object{"room": m.id, "offset": offset, "body": r.mark()}))
	r.must(r.client(cat, "react", object{"room": m.id, "offset": offset, "key": "+1"}))
	r.must(r.client(ann, "search", object{"query": markerPrefix}))
	r.client(ann, "send", object{"room": m.id, "body": r.mark(), "forward": object{"room": m.id, "offset": offset}})
	if r.client(bob, "send", object{"room": m.id, "body": r.mark(), "to": cat.id}).reply.ok() {
		r.violate("access/private", "a message with the field to was sent to everyone")
	}
}
