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

// Times of a launch, in ms.
const (
	usualLaunch = 30_000
	usualLease  = 30_000
	askAgain    = 2000
	tokenLasts  = 60_000
)

// Launch names the game that is being launched or played; "": there is none.
func (l *Lobby) Launch() string { return l.head.Life.GetShown().GetLaunch() }

// Hooked reports that this game's server is that of the webhook.
func (l *Lobby) Hooked() bool { return l.head.Life.GetServer() == onHook }

// launch hands the lobby to a game server.
func (s *Step) launch() {
	life, usual := s.life(), nowhere
	if s.World.Hook {
		usual = onHook
	}
	life.Server, life.Launches, s.askAt = cmp.Or(s.Settings.Server, usual), life.Launches+1, s.Now
	id := sha256.Sum256(fmt.Append(nil, s.World.Name, " ", s.Now, " ", life.Launches))
	life.Shown.Launch = hex.EncodeToString(id[:16])
	s.regrace()
	switch {
	case life.Server == nowhere:
		s.play(started)
	case life.Server == onHook && !s.World.Hook:
		s.gather(failed)
	default:
		s.enter(wire.PhaseAllocating, started, setting(s.Settings.LaunchMs, usualLaunch))
	}
}

// Turn is what has become of a launch in one step.
type Turn struct {
	Begun              bool   // its game
	Over               string // the launch, …
	Failed, ServerGone bool   // … and why
}

// Turn is that of this step.
func (s *Step) Turn() Turn { return s.turn }

func (s *Step) play(cause string) {
	s.turn.Begun = true
	s.enter(wire.PhaseInGame, cause, wire.NoEnd)
}

// gather opens the lobby again. If there has been no game, those who were ready for it still are.
func (s *Step) gather(cause string) {
	life, was := s.life(), s.Running()
	if life.Held = s.Phase() != wire.PhaseInGame; !life.Held {
		s.unreadyAll()
	}
	shown := life.Shown
	s.turn = Turn{Over: shown.Launch, Failed: cause == failed, ServerGone: cause == ServerGone}
	life.Server, shown.Launch, shown.Address, shown.Data, shown.Backfill = "", "", "", "", 0
	s.enter(wire.PhaseOpen, cause, wire.NoEnd)
	if was {
		s.regrace()
	}
}

// Asks reports that the webhook is to be asked now. It is again and again, until its server has said something.
func (s *Step) Asks() bool {
	if at := s.nextAsk(); at == 0 || at > s.Now {
		return false
	}
	s.askAt = s.Now + askAgain
	return true
}

func (s *Step) nextAsk() int64 {
	if !s.Hooked() || s.Phase() != wire.PhaseAllocating {
		return 0
	}
	return s.askAt
}

// Renew notes a request of the game server.
func (s *Step) Renew() { s.leased = s.Now }

func (s *Step) leaseEnds() int64 {
	if !s.Hooked() || s.Phase() != wire.PhaseInGame || s.leased == 0 {
		return 0
	}
	return s.leased + setting(s.Settings.LeaseMs, usualLease)
}

func (s *Step) serverDeadline() int64 { return core.Earlier(s.nextAsk(), s.leaseEnds()) }

// Serve does what the game server says.
func (s *Step) Serve(m *wire.LobbyServer) kernel.Reply {
	shown := s.shown()
	switch {
	case !s.Running() || m.Launch != "" && m.Launch != shown.Launch:
		return kernel.Reject(core.Ended, "the launch has ended")
	case m.End && s.Phase() == wire.PhaseInGame:
		s.gather(gameOver)
		return kernel.Reply{}
	case m.End:
		s.gather(failed)
		return kernel.Reply{}
	}
	s.leased, s.askAt = s.Now, 0
	shown.Address, shown.Data = cmp.Or(m.Address, shown.Address), cmp.Or(m.Data, shown.Data)
	if m.Backfill != nil {
		shown.Backfill = *m.Backfill
	}
	if s.Phase() == wire.PhaseAllocating && (shown.Address != "" || !s.Hooked()) {
		s.play(attached)
	}
	return kernel.Reply{}
}

// Shut refuses some who come together, unless a running game takes all of them who have no seat yet.
func (s *Step) Shut(wants ...Want) kernel.Reply {
	n := 0
	for _, w := range wants {
		if s.seats[w.User] == nil && w.Type != wire.Spectator {
			n++
		}
	}
	if s.Running() && n > int(s.shown().Backfill) {
		return kernel.Reject(core.Locked, "the game is running and accepts %d more players", s.shown().Backfill)
	}
	return kernel.Reply{}
}

// backfill counts a seat that is given.
func (s *Step) backfill(seatType string) {
	if shown := s.shown(); seatType != wire.Spectator && shown.Backfill > 0 {
		shown.Backfill--
	}
}

// Token is what a member's join token is to say.
func (s *Step) Token(user string) (*wire.JoinToken, kernel.Reply) {
	if s.Phase() != wire.PhaseInGame {
		return nil, s.wrongPhase()
	}
	seat := s.seats[user].GetShown()
	return &wire.JoinToken{
		ExpiresAt: uint64(s.Now+tokenLasts) / 1000 * 1000, Launch: s.Launch(), Address: s.shown().Address,
		User: user, Seat: seat.GetNumber(), Type: seat.GetType(),
	}, kernel.Reply{}
}
