package seating

import (
	"cmp"

	"muster/actors/core"
	"muster/actors/kernel"
	"muster/clients/wire"
)

// Why a lobby is in its phase, beside Timeout.
const (
	started    = "started"
	allReady   = "ready"
	tooFew     = "unready"
	changed    = "changed"
	cancelled  = "cancelled"
	failed     = "failed"
	attached   = "attached"
	gameOver   = "ended"
	ServerGone = "server_gone"
)

// Times of the phases, in ms.
const (
	usualCheck     = 30_000
	usualCountdown = 5000
)

// Phase is one of those of package wire.
func (s *Step) Phase() string { return s.shown().Phase }

// Running reports that the game is being launched, or played.
func (s *Step) Running() bool { return s.shown().Launch != "" }

// enter begins a phase that lasts for so many ms.
func (s *Step) enter(phase, cause string, ms int64) {
	shown := s.shown()
	shown.Phase, shown.Cause, shown.Until, shown.By = phase, cause, uint64(after(s.Now, ms)), 0
}

func (s *Step) wrongPhase() kernel.Reply {
	return kernel.Reject(core.Conflict, "not allowed while the lobby's phase is %s", s.Phase())
}

// Ready notes whether a member is ready to play.
func (s *Step) Ready(user string, ready bool) kernel.Reply {
	switch {
	case !s.Plays(user):
		return kernel.Reject(core.Denied, "only players can be ready")
	case s.Running():
		return s.wrongPhase()
	}
	if life := s.life(); life.Held {
		life.Held, s.headDirty = false, true
	}
	if seat := s.seats[user].Shown; seat.Ready != ready {
		seat.Ready = ready
		s.touch(user, "")
	}
	return kernel.Reply{}
}

func (s *Step) unready(user string) {
	if seat := s.seats[user].GetShown(); seat.GetReady() {
		seat.Ready = false
		s.touch(user, "")
	}
}

func (s *Step) unreadyAll() {
	for _, user := range s.users() {
		s.unready(user)
	}
}

// Reset is for rules that have changed: nobody has agreed to these yet.
func (s *Step) Reset() {
	if s.Running() {
		return
	}
	if s.unreadyAll(); s.Phase() == wire.PhaseCountdown {
		s.enter(wire.PhaseOpen, changed, wire.NoEnd)
	}
}

// Start begins the ready check, which Settle ends at once if enough are. Who starts the game is ready for it.
func (s *Step) Start(user string) kernel.Reply {
	switch {
	case s.Phase() == wire.PhaseInGame:
		return s.wrongPhase()
	case s.Phase() != wire.PhaseOpen:
		return kernel.Reply{}
	case s.Short():
		return kernel.Reject(core.Conflict, "a seat type has fewer players than its min, or the match is incomplete")
	}
	if s.Plays(user) {
		s.Ready(user, true)
	}
	s.enter(wire.PhaseReady, started, setting(s.Settings.CheckMs, usualCheck))
	return kernel.Reply{}
}

// Cancel takes back a start, before the game has begun.
func (s *Step) Cancel() kernel.Reply {
	switch s.Phase() {
	case wire.PhaseInGame:
		return s.wrongPhase()
	case wire.PhaseOpen:
	default:
		s.gather(cancelled)
	}
	return kernel.Reply{}
}

// enough reports that the game can begin. All includes those for whom seats are kept.
func (s *Step) enough() bool {
	players, ready := 0, 0
	for _, seat := range s.seats {
		if seat.Shown.Type != wire.Spectator {
			players++
		}
		if seat.Shown.Ready {
			ready++
		}
	}
	return ready > 0 && ready >= cmp.Or(int(s.Settings.GetMinReady()), players) && !s.Short()
}

// settlePhase begins the countdown when enough are ready, and ends it when they are not.
func (s *Step) settlePhase() {
	byItself := s.Phase() == wire.PhaseOpen && s.Settings.Start == "ready" && !s.life().Held
	switch {
	case (byItself || s.Phase() == wire.PhaseReady) && s.enough():
		s.enter(wire.PhaseCountdown, allReady, setting(s.Settings.CountdownMs, usualCountdown))
		s.phaseDue()
	case s.Phase() == wire.PhaseCountdown && !s.enough():
		s.stopCountdown()
	}
}

// stopCountdown names the first seat that this step has left unready. Who has gone is named by the entry.
func (s *Step) stopCountdown() {
	s.enter(wire.PhaseOpen, tooFew, wire.NoEnd)
	for _, user := range s.Changed() {
		if seat := s.seats[user].GetShown(); seat != nil && !seat.Ready {
			s.shown().By = seat.Number
			return
		}
	}
}

// phaseDue ends a phase whose time is over.
func (s *Step) phaseDue() {
	switch until := int64(s.shown().Until); {
	case s.leaseEnds() != 0 && s.leaseEnds() <= s.Now:
		s.gather(ServerGone)
	case until == 0 || until > s.Now:
	case s.Phase() == wire.PhaseReady:
		s.enter(wire.PhaseOpen, Timeout, wire.NoEnd)
	case s.Phase() == wire.PhaseAllocating:
		s.gather(failed)
	case s.enough():
		s.launch()
	}
}
