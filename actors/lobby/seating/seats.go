package seating

import (
	"cmp"
	"slices"

	"muster/actors/kernel"
	"muster/clients/wire"
)

// States of a seat.
const (
	Taken    = "taken"    // by a member
	Reserved = "reserved" // for somebody who has not joined yet
)

// Why somebody has no seat any more.
const (
	Left    = "left"
	Kicked  = "kicked"
	Banned  = "banned"
	Timeout = "timeout"
	Revoked = "revoked"
)

// Member reports that a user's seat makes it a member of the room.
func (l *Lobby) Member(user string) bool {
	state := l.seats[user].GetShown().GetState()
	return state == Taken || state == Disconnected
}

// Plays reports that a user is a member, and no spectator.
func (l *Lobby) Plays(user string) bool {
	return l.Member(user) && l.seats[user].Shown.Type != wire.Spectator
}

// Members is how many seats make members.
func (l *Lobby) Members() (n int) {
	for user := range l.seats {
		if l.Member(user) {
			n++
		}
	}
	return n
}

func (l *Lobby) reserved(user string) bool { return l.seats[user].GetShown().GetState() == Reserved }

// Want is somebody who is to have a seat.
type Want struct {
	User string
	Type string // "": any but that of spectators
}

// Group is users who want the same.
func Group(users []string, seatType string) []Want {
	wants := make([]Want, len(users))
	for i, user := range users {
		wants[i] = Want{user, seatType}
	}
	return wants
}

// Take gives the seats of members.
func (s *Step) Take(wants []Want) kernel.Reply { return s.Give(wants, Taken, 0) }

// Give gives seats in a state to some different users, until a time or with 0 for good: to all of them, or to nobody.
// A seat that was reserved for one of them is used for that. Who has another one is left as it is.
func (s *Step) Give(wants []Want, state string, until int64) kernel.Reply {
	wants = slices.DeleteFunc(slices.Clone(wants), func(w Want) bool {
		return s.seats[w.User] != nil && !s.reserved(w.User)
	})
	for i, w := range wants {
		wants[i].Type = cmp.Or(w.Type, s.seats[w.User].GetShown().GetType())
	}
	if refused := s.place(wants); !refused.OK() {
		return refused
	}
	for _, w := range wants {
		if s.seats[w.User] == nil {
			s.backfill(w.Type)
			s.head.Numbers++
			s.seats[w.User], s.headDirty = &Seat{Shown: &wire.Seat{Number: s.head.Numbers}}, true
		}
		shown := s.seats[w.User].Shown
		shown.Type, shown.State, shown.Until = w.Type, state, uint64(until)
		if s.drop(&s.line, w.User, seated); state == Taken {
			s.drop(&s.invites, w.User, seated)
		}
		s.touch(w.User, "")
	}
	return kernel.Reply{}
}

// Free takes a user's seat away, if it has one, with its invite and its place in line.
func (s *Step) Free(user, reason string) {
	s.drop(&s.invites, user, reason)
	s.drop(&s.line, user, reason)
	if s.seats[user] != nil {
		s.unclaim(user)
		delete(s.seats, user)
		s.touch(user, reason)
	}
}

// Revoke ends what lets a user in who has not come yet; false: there was nothing.
func (s *Step) Revoke(user string) bool {
	had := s.reserved(user) || s.invites.of[user] != nil
	if had {
		s.Free(user, Revoked)
	}
	return had
}
