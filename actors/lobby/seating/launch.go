package seating

import (
	"cmp"
	"crypto/sha256"
	"encoding/hex"
	"fmt"

	"muster/actors/core"
	"muster/actors/kernel"
	"muster/clients/wire"
)

// Where a game runs.
const (
	onHook  = "hook"
	onOwner = "owner"
	nowhere = "none"
)

// Durations of a launch, in ms.
const (
	defaultLaunch = 30_000
	defaultLease  = 30_000
	hookRetry     = 2000
	tokenLifetime = 60_000
)

// Launch returns the ID of the game that is being launched or played, or "".
func (l *Lobby) Launch() string { return l.head.Life.GetShown().GetLaunch() }

// UsesHook reports whether the current game's server comes from the launch webhook.
func (l *Lobby) UsesHook() bool { return l.head.Life.GetServer() == onHook }

// launch hands the lobby to a game server.
func (s *Step) launch() {
	life, fallback := s.life(), nowhere
	if s.World.Hook {
		fallback = onHook
	}
	life.Server, life.Launches, s.callHookAt = cmp.Or(s.Settings.Server, fallback), life.Launches+1, s.Now
	if s.hasTurns() {
		life.Server = nowhere
	}
	id := sha256.Sum256(fmt.Append(nil, s.World.Name, " ", s.Now, " ", life.Launches))
	life.Shown.Launch = hex.EncodeToString(id[:16])
	life.Shown.Data = "" // the result of the previous game
	s.updateGraces()
	switch {
	case life.Server == nowhere:
		s.startGame(started)
	case life.Server == onHook && !s.World.Hook:
		s.returnToOpen(failed)
	default:
		s.enterPhase(wire.PhaseAllocating, started, msOrDefault(s.Settings.LaunchMs, defaultLaunch))
	}
}

// LaunchChange is what happened to a launch in one step.
type LaunchChange struct {
	Started            bool   // the game has started
	Ended              string // the ID of the launch that has ended
	Failed, ServerGone bool   // why it ended
}

// LaunchChange returns what happened to the launch in this step.
func (s *Step) LaunchChange() LaunchChange { return s.launchChange }

func (s *Step) startGame(cause string) {
	s.launchChange.Started = true
	if s.head.Rules != nil {
		s.head.Rules.Played, s.headDirty = true, true
	}
	s.enterPhase(wire.PhaseInGame, cause, wire.NoEnd)
}

// returnToOpen ends a launch or a ready check. If no game was played, the members stay ready, unless the rules
// have changed meanwhile.
func (s *Step) returnToOpen(cause string) {
	life, was := s.life(), s.Running()
	if life.Held = s.phase() != wire.PhaseInGame; !life.Held || life.RulesChange.GetDuringLaunch() {
		s.unreadyAll()
	}
	if life.RulesChange != nil {
		life.RulesChange.DuringLaunch = false
	}
	shown := life.Shown
	s.launchChange = LaunchChange{Ended: shown.Launch, Failed: cause == failed, ServerGone: cause == ServerGone}
	life.Server, shown.Launch, shown.Address, shown.Backfill = "", "", "", 0
	if was { // a cancelled ready check leaves the result of the previous game
		shown.Data = ""
	}
	s.forgetDeductions()
	s.enterPhase(wire.PhaseOpen, cause, wire.NoEnd)
	if was {
		s.updateGraces()
	}
}

// ShouldCallHook reports whether to call the launch webhook now. The call is repeated until the game server responds.
func (s *Step) ShouldCallHook() bool {
	if at := s.nextHookCall(); at == 0 || at > s.Now {
		return false
	}
	s.callHookAt = s.Now + hookRetry
	return true
}

func (s *Step) nextHookCall() int64 {
	if !s.UsesHook() || s.phase() != wire.PhaseAllocating {
		return 0
	}
	return s.callHookAt
}

// RenewLease records a request from the game server.
func (s *Step) RenewLease() { s.leased = s.Now }

func (s *Step) leaseEnds() int64 {
	if !s.UsesHook() || s.phase() != wire.PhaseInGame || s.leased == 0 {
		return 0
	}
	return s.leased + msOrDefault(s.Settings.LeaseMs, defaultLease)
}

func (s *Step) serverDeadline() int64 { return core.Earlier(s.nextHookCall(), s.leaseEnds()) }

// ServerData returns the data of the current launch, or the result of the previous one, as JSON.
func (s *Step) ServerData() string { return s.shown().Data }

// ClearServerData removes the address and the data of the current game, which goes on.
func (s *Step) ClearServerData() {
	shown := s.shown()
	shown.Address, shown.Data, s.headDirty = "", "", true
}

// ApplyServerUpdate applies a lobby.server command.
func (s *Step) ApplyServerUpdate(m *wire.LobbyServer) kernel.Reply {
	shown := s.shown()
	switch {
	case !s.Running() || m.Launch != "" && m.Launch != shown.Launch:
		return kernel.Reject(core.Ended, "the launch has ended")
	case m.End:
		cause := failed
		if s.phase() == wire.PhaseInGame {
			cause = gameOver
		}
		s.returnToOpen(cause)
		shown.Data = m.Data
		return kernel.Reply{}
	}
	s.leased, s.callHookAt = s.Now, 0
	shown.Address, shown.Data = cmp.Or(m.Address, shown.Address), cmp.Or(m.Data, shown.Data)
	if m.Backfill != nil {
		shown.Backfill = *m.Backfill
		s.forgetDeductions()
	}
	if s.phase() == wire.PhaseAllocating && (shown.Address != "" || !s.UsesHook()) {
		s.startGame(attached)
	}
	return kernel.Reply{}
}

// CheckBackfill rejects users who join together unless a running game accepts all of those who have no seat yet.
func (s *Step) CheckBackfill(wants ...Want) kernel.Reply {
	n := 0
	for _, w := range wants {
		if (!s.HasSeat(w.User) || s.IsTentative(w.User)) && w.Type != wire.Spectator {
			n++
		}
	}
	if s.Running() && !s.joinsLate() && n > int(s.shown().Backfill) {
		return kernel.Reject(core.Locked, "the game is running and accepts %d more players", s.shown().Backfill)
	}
	return kernel.Reply{}
}

// RejectUntilBackfill is the reply to a user who is willing to wait, and for whom CheckBackfill fails.
func (s *Step) RejectUntilBackfill(w Want) kernel.Reply {
	if r := s.vacancies().checkType(w.Type); !r.OK() {
		return r
	}
	return kernel.Reject(core.Full, "the game is running and accepts no more players for now")
}

// useBackfill counts a new seat against the number of players that the game still accepts.
func (s *Step) useBackfill(seatType string) {
	if shown := s.shown(); seatType != wire.Spectator && shown.Backfill > 0 {
		shown.Backfill--
	}
}

// Token returns the contents of a member's join token.
func (s *Step) Token(user string) (*wire.JoinToken, kernel.Reply) {
	if s.phase() != wire.PhaseInGame {
		return nil, s.rejectPhase()
	}
	seat := s.seats[user].GetShown()
	return &wire.JoinToken{
		ExpiresAt: uint64(s.Now+tokenLifetime) / 1000 * 1000, Launch: s.Launch(), Address: s.shown().Address,
		User: user, Seat: seat.GetNumber(), Type: seat.GetType(),
	}, kernel.Reply{}
}
