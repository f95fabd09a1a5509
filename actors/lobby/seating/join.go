package seating

import (
	"cmp"

	"muster/actors/core"
	"muster/actors/kernel"
	"muster/clients/wire"
)

// Locked reports that nobody gets a seat by joining.
func (s *Step) Locked() bool { return s.Settings.GetLocked() }

// Expects reports that a user may know of the lobby: it has a seat, an invite or a place in line.
func (l *Lobby) Expects(user string) bool {
	return l.seats[user] != nil || l.invites.of[user] != nil || l.line.of[user] != nil
}

// Inside calls f for all whom the lobby expects, in any order.
func (l *Lobby) Inside(f func(user string)) {
	for user := range l.seats {
		f(user)
	}
	for _, p := range []passes{l.invites, l.line} {
		for user := range p.of {
			f(user)
		}
	}
}

// Wish is the seat that somebody who joins is to have, or why it may have none. The application is bound neither by
// a lock nor by who chooses a type, and need name no build.
func (s *Step) Wish(user string, m *wire.RoomJoin, application bool) (Want, kernel.Reply) {
	build, given := s.Settings.GetBuild(), s.invites.of[user].GetType()
	switch shut := s.Shut(Want{user, cmp.Or(given, m.Type)}); {
	case build != "" && build != m.Build && !(application && m.Build == ""):
		return Want{}, kernel.Reject(core.WrongBuild, "the lobby requires the build %s", build)
	case s.seats[user] != nil:
		return Want{User: user}, kernel.Reply{}
	case application:
	case s.Locked():
		return Want{}, kernel.Reject(core.Locked, "the lobby is locked")
	case !shut.OK():
		return Want{}, shut
	case given == "" && s.Assigned(m.Type):
		return Want{}, NotChosen(m.Type)
	}
	return Want{user, cmp.Or(given, m.Type)}, kernel.Reply{}
}

// NotChosen refuses a type that is Assigned.
func NotChosen(seatType string) kernel.Reply {
	return kernel.Reject(core.Denied, "only moderators can assign seats of the type %s", seatType)
}
