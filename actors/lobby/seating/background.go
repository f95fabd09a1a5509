package seating

import "muster/clients/wire"

// inBackground is the cause of a change of owner under the setting owner_background_ms.
const inBackground = "background"

// isInBackground reports whether a user is in the background, in a lobby that avoids such owners.
func (s *Step) isInBackground(user string) bool {
	return s.Settings.GetOwnerBackgroundMs() != 0 && s.World.InBackground != nil && s.World.InBackground(user)
}

// settleBackground runs the timer of an owner who is in the background, and returns who is the owner afterwards.
func (s *Step) settleBackground(owner string) string {
	if owner == "" || !s.isInBackground(owner) {
		s.backgroundSince = 0
		return owner
	}
	if s.backgroundSince == 0 {
		s.backgroundSince = s.Now
	}
	if s.Now < s.backgroundEnds() {
		return owner
	}
	if next := s.foregroundSuccessor(); next != "" {
		return s.setOwner(next, inBackground)
	}
	return owner
}

// foregroundSuccessor returns the next owner if that is a player or named successor in the foreground, or else "".
func (s *Step) foregroundSuccessor() string {
	next := s.successor(true)
	if next == "" || s.readinessRank(next) != 0 {
		return ""
	}
	if seat := s.seats[next].Shown; seat.Type == wire.Spectator && seat.Successor == 0 {
		return ""
	}
	return next
}

// backgroundEnds returns when the owner has been in the background for too long, or 0.
func (s *Step) backgroundEnds() int64 {
	if s.backgroundSince == 0 {
		return 0
	}
	return s.backgroundSince + int64(s.Settings.GetOwnerBackgroundMs())
}

// readinessRank orders the candidates for successor by whether their client is running. Lower is better.
func (s *Step) readinessRank(user string) int {
	if s.isInBackground(user) || s.Settings.GetOwnerBackgroundMs() != 0 && s.absentSince[user] != 0 {
		return 1
	}
	return 0
}
