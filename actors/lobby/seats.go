package lobby

import (
	"cmp"
	"slices"

	"muster/actors/core"
	"muster/clients/wire"
)

// Taken is the state of a member's seat.
const Taken = "taken"

// Why somebody has no seat any more.
const (
	Left    = "left"
	Kicked  = "kicked"
	Banned  = "banned"
	Timeout = "timeout"
)

const usualCapacity = 8

func (s *Step) capacity() int { return int(cmp.Or(s.Settings.GetCapacity(), usualCapacity)) }

// Member reports that a user's seat makes it a member of the room.
func (l *Lobby) Member(user string) bool { return l.seats[user].GetShown().GetState() == Taken }

// Take gives seats to those of some different users who have none: to all of them, or to nobody.
func (s *Step) Take(users []string) Refusal {
	users = slices.DeleteFunc(slices.Clone(users), func(user string) bool { return s.seats[user] != nil })
	if free := s.capacity() - len(s.seats); len(users) > free {
		return refuse(core.Full, "the lobby has %d free seats of %d", free, s.capacity())
	}
	for _, user := range users {
		s.head.Numbers++
		s.seats[user], s.headDirty = &Seat{Shown: &wire.Seat{Number: s.head.Numbers, State: Taken}}, true
		s.touch(user, "")
	}
	return Refusal{}
}

// Free takes a user's seat away, if it has one.
func (s *Step) Free(user, reason string) {
	if s.seats[user] != nil {
		delete(s.seats, user)
		s.touch(user, reason)
	}
}

// Allows says why the lobby cannot have other settings.
func (s *Step) Allows(m *wire.LobbySettings) Refusal {
	if m != nil && m.Capacity != nil && int(*m.Capacity) < len(s.seats) {
		return refuse(core.Limit, "capacity: %d seats are taken", len(s.seats))
	}
	return Refusal{}
}
