package seating

import (
	"muster/actors/core"
	"muster/clients/wire"
)

// Disconnected is the state of a member's seat while no session of its user is in the lobby.
const Disconnected = "disconnected"

// Times of grace, in ms.
const (
	unseenLoss     = 2000   // a shorter one is not shown
	failoverGrace  = 10_000 // that a new leader gives everybody
	usualGrace     = 30_000
	usualGameGrace = 120_000
	usualUnready   = 10_000
)

// spot notes whether a member is there. A loss is shown by attend, when it has lasted.
func (s *Step) spot(user string) {
	switch seat := s.seats[user]; {
	case !s.Member(user) || s.World.Here == nil:
		delete(s.losses, user)
	case s.World.Here(user):
		delete(s.losses, user)
		if seat.Shown.State == Disconnected {
			seat.Shown.State, seat.Shown.Until, seat.Lost = Taken, 0, 0
			s.touch(user, "")
		}
	case seat.Shown.State == Taken && s.losses[user] == 0:
		s.lose(user, s.Now)
	}
}

func (s *Step) lose(user string, at int64) {
	if s.losses == nil {
		s.losses = map[string]int64{}
	}
	s.losses[user] = at
}

// inDoubt is false for a member who was there, and is.
func (s *Step) inDoubt(user string, seat *Seat) bool {
	return seat.Shown.State != Taken || s.losses[user] != 0 || s.World.Here != nil && !s.World.Here(user)
}

// attend does what is due for a member who is away. Due frees its seat.
func (s *Step) attend(user string) {
	s.spot(user)
	seat := s.seats[user]
	if lost := s.losses[user]; lost != 0 && lost+unseenLoss <= s.Now {
		delete(s.losses, user)
		seat.Shown.State, seat.Shown.Until, seat.Lost = Disconnected, uint64(s.graceEnd(seat, lost)), lost
		s.headDirty = true // which says that this time is of this term
		s.touch(user, "")
	}
	if seat.Shown.State != Disconnected {
		return
	}
	if s.unreadyAt(seat) <= s.Now && s.shown().Phase != wire.PhaseInGame {
		s.unready(user)
	}
	if until := int64(seat.Shown.Until); until != 0 && until <= s.Now && s.shown().Cause == ServerGone {
		s.Free(user, ServerGone)
	}
}

// Away are the members who are disconnected, by their numbers.
func (l *Lobby) Away() []string {
	return l.usersWith(func(_ string, seat *Seat) bool { return seat.Shown.State == Disconnected })
}

// grace is how long a seat is kept in this phase.
func (s *Step) grace() int64 {
	if s.Running() {
		return setting(s.Settings.GameGraceMs, usualGameGrace)
	}
	return setting(s.Settings.GraceMs, usualGrace)
}

// graceEnd is when a grace ends that begins at a time; 0: never. A party waits while its member has a seat in a game.
func (s *Step) graceEnd(seat *Seat, from int64) int64 {
	if seat.Claim.GetPlays() {
		return 0
	}
	return after(from, s.grace())
}

// plays notes whether a member of a party has a seat in a game. When it has no longer, its grace begins anew.
func (s *Step) plays(user string, on bool) {
	seat := s.seats[user]
	if seat.Claim.Plays = on; seat.Shown.State != Disconnected {
		s.untold = append(s.untold, core.Put{Row: seatRow(user), Value: seat})
		return
	}
	seat.Shown.Until = uint64(s.graceEnd(seat, s.Now))
	s.touch(user, "")
}

func (s *Step) unreadyAt(seat *Seat) int64 {
	return seat.Lost + setting(s.Settings.UnreadyMs, usualUnready)
}

// regrace gives those who are away the grace of a game that begins, or at most that of the lobby after one.
func (s *Step) regrace() {
	for _, user := range s.Away() {
		seat := s.seats[user]
		until := s.graceEnd(seat, seat.Lost)
		if !s.Running() && until != 0 {
			until = core.Earlier(int64(seat.Shown.Until), s.Now+s.grace())
		}
		if seat.Shown.Until != uint64(until) {
			seat.Shown.Until = uint64(until)
			s.touch(user, "")
		}
	}
}
