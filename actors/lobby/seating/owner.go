package seating

import (
	"cmp"
	"slices"

	"muster/actors/core"
	"muster/actors/kernel"
)

const usualOwnerGrace = 10_000 // ms

// Term counts the owners.
func (s *Step) Term() uint64 { return s.shown().Term }

// Ownerless reports that the policy lets no member be the owner.
func (s *Step) Ownerless() bool { return s.Settings.Owner == "none" || s.Settings.Owner == "server" }

func (s *Step) ownerMovesAt(seat *Seat) int64 {
	return seat.Lost + setting(s.Settings.OwnerMs, usualOwnerGrace)
}

// settleOwner makes the room's owner the lobby's, or finds another by the policy.
func (s *Step) settleOwner(given string) string {
	seat := s.seats[given]
	switch {
	case s.Ownerless():
		return s.crown("", "given")
	case !s.Member(given) && s.life().Owned:
		return s.crown(s.successor(false), Left)
	case !s.Member(given) && s.Term() == 0 && s.Settings.Owner == "":
		return "" // the application has made it, and has not said that a member is to have it
	case !s.Member(given):
		return s.crown(s.successor(false), "given")
	case seat.Shown.State == Disconnected && s.ownerMovesAt(seat) <= s.Now:
		if next := s.successor(true); next != "" {
			return s.crown(next, Disconnected)
		}
	}
	return s.crown(given, "given")
}

// successor is who comes next: those who are connected first, then as they were named, then the oldest. "": nobody.
func (s *Step) successor(onlyConnected bool) string {
	all := slices.DeleteFunc(s.users(), func(user string) bool {
		seat := s.seats[user].Shown
		return !s.Member(user) || onlyConnected && seat.State != Taken ||
			s.Settings.Owner == "manual" && seat.Successor == 0
	})
	if len(all) == 0 {
		return ""
	}
	return slices.MinFunc(all, func(a, b string) int {
		one, other := s.seats[a].Shown, s.seats[b].Shown
		return cmp.Or(
			cmp.Compare(min(s.seats[a].Lost, 1), min(s.seats[b].Lost, 1)),
			cmp.Compare(one.Successor-1, other.Successor-1), // 0 becomes the last
		)
	})
}

// crown begins the term of an owner, or one without any, unless it is running.
func (s *Step) crown(user, cause string) string {
	life := s.life()
	if user == "" && !life.Owned || s.seats[user].GetShown().GetOwner() {
		return user
	}
	for _, other := range s.users() {
		if seat := s.seats[other].Shown; seat.Owner || other == user {
			seat.Owner, seat.Successor = other == user, 0
			s.touch(other, "")
		}
	}
	if life.Shown.Term == 0 {
		cause = "created"
	}
	life.Owned, life.Shown.Term, life.Shown.OwnerCause = user != "", life.Shown.Term+1, cause
	if life.Server == onOwner {
		s.gather(ServerGone)
	}
	return user
}

// MayOwn says why a user cannot own the lobby, now or later.
func (s *Step) MayOwn(user string) kernel.Reply {
	switch {
	case s.Ownerless():
		return kernel.Reject(core.Denied, "no member owns this lobby: its owner is %s", s.Settings.Owner)
	case !s.Member(user):
		return kernel.Reject(core.NotMember, "only a member can own the lobby")
	}
	return kernel.Reply{}
}

// Name says who comes after the owner, in the place of those who were named before.
func (s *Step) Name(successors []string) kernel.Reply {
	for _, user := range successors {
		if refused := s.MayOwn(user); !refused.OK() {
			return refused
		}
	}
	for _, user := range s.users() {
		if seat, place := s.seats[user].Shown, uint32(slices.Index(successors, user)+1); seat.Successor != place {
			seat.Successor = place
			s.touch(user, "")
		}
	}
	return kernel.Reply{}
}
