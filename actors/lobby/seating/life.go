package seating

import (
	"muster/actors/core"
	"muster/clients/wire"
)

// World is what a lobby is shown beside its rows.
type World struct {
	Name   string                 // of the lobby, among those of all applications
	Here   func(user string) bool // a session of the user is in the lobby; nil: not known
	Hook   bool                   // there is a webhook to ask for game servers
	Term   uint64                 // of the shard, …
	Opened int64                  // … which has opened under it then, Unix ms, …
	Outage int64                  // … after so many ms without a leader
}

// lately is what a lobby does not store: its next leader begins these times anew.
type lately struct {
	losses  map[string]int64 // since when members are away who are not shown so yet
	settled int64            // when Settle has run last
	leased  int64            // the last request of the game server
	askAt   int64            // when the webhook is asked next; 0: it has answered
	looked  bool             // Look has run since it was read
}

// Times of a lobby, in ms.
const (
	maxOutage   = 300_000 // by which times are put off
	wakeAhead   = 300_000 // a lobby is in memory for so long before a timer
	neverJoined = 15_000
	usualEmpty  = 60_000
)

// setting is a time of the settings, in ms.
func setting(ms *uint64, usual int64) int64 {
	if ms == nil {
		return usual
	}
	return int64(*ms)
}

// after is the end of a time that begins at another; 0: it has none.
func after(from, ms int64) int64 {
	if ms == wire.NoEnd {
		return 0
	}
	return from + ms
}

func (s *Step) life() *Life {
	if s.head.Life == nil {
		s.head.Life = &Life{Shown: &wire.Lobby{Phase: wire.PhaseOpen}, ShardTerm: s.World.Term}
	}
	return s.head.Life
}

func (s *Step) shown() *wire.Lobby { return s.life().Shown }

// Look takes in what has happened around the lobby: an outage, who has come and gone, and the time. It goes before Due.
func (s *Step) Look() {
	if s.life().ShardTerm != s.World.Term {
		s.reopen()
	}
	if !s.looked {
		s.looked, s.leased, s.askAt = true, s.Now, s.Now
	}
	for _, user := range s.usersWith(s.inDoubt) {
		s.attend(user)
	}
	s.phaseDue()
}

// reopen allows for the time in which the shard had no leader, and for edges that have yet to say who is there.
func (s *Step) reopen() {
	life, due := s.life(), s.Deadline()
	life.ShardTerm, s.headDirty = s.World.Term, s.headDirty || due != 0
	if !life.Awake && (due == 0 || due > s.World.Opened+wakeAhead) {
		return // nothing was near
	}
	by := min(s.World.Outage, maxOutage)
	life.Ends, life.Shown.Until = putOff(life.Ends, by), putOff(life.Shown.Until, by)
	for _, user := range s.users() {
		switch seat := s.seats[user]; {
		case seat.Shown.State == Taken:
			s.lose(user, max(s.Now, s.World.Opened+failoverGrace))
		case seat.Shown.State == Disconnected:
			seat.Lost += max(by, failoverGrace)
			seat.Shown.Until = putOff(seat.Shown.Until, max(by, failoverGrace))
			s.touch(user, "")
		case seat.Shown.Until != 0:
			seat.Shown.Until = putOff(seat.Shown.Until, by)
			s.touch(user, "")
		}
	}
}

func putOff[T int64 | uint64](at T, by int64) T {
	if at == 0 {
		return 0
	}
	return at + T(by)
}

// Dirty reports that Flush would store something.
func (s *Step) Dirty() bool { return len(s.changed)+len(s.untold) > 0 || s.headDirty }

// Settle draws the conclusions from what a step has changed, before that is stored. owner is who has that role in the
// room now, and the result who is to have it.
func (s *Step) Settle(owner string) string {
	for _, user := range s.Changed() {
		s.spot(user)
	}
	for _, user := range s.Moved() {
		s.unready(user)
	}
	owner = s.settleOwner(owner)
	s.settlePhase()
	s.settleEmpty()
	s.settled = s.Now
	return owner
}

// settleEmpty has the time of a lobby run while it has no seat.
func (s *Step) settleEmpty() {
	life, ms := s.life(), setting(s.Settings.EmptyMs, usualEmpty)
	if s.head.Numbers == 0 {
		ms = max(setting(s.Settings.EmptyMs, 0), neverJoined)
	}
	ends := after(s.Now, ms)
	if len(s.seats) > 0 {
		ends = 0
	}
	if (ends == 0) != (life.Ends == 0) {
		life.Ends, s.headDirty = ends, true
	}
}

// Over reports that the lobby has been empty for long enough to end.
func (s *Step) Over() bool { return s.life().Ends != 0 && s.life().Ends <= s.Now && len(s.seats) == 0 }

// lifeDeadline is the earliest of the times that are stored, beside those until which seats are kept.
func (s *Step) lifeDeadline() int64 {
	at := core.Earlier(s.life().Ends, int64(s.shown().Until))
	for _, seat := range s.seats {
		if seat.Shown.State != Disconnected {
			continue
		}
		if seat.Shown.Ready && s.shown().Phase != wire.PhaseInGame {
			at = core.Earlier(at, s.unreadyAt(seat))
		}
		if moves := s.ownerMovesAt(seat); seat.Shown.Owner && moves > s.settled {
			at = core.Earlier(at, moves)
		}
	}
	return at
}

// Next is Deadline with the times that are not stored.
func (s *Step) Next() int64 {
	at := core.Earlier(s.Deadline(), s.serverDeadline())
	for _, lost := range s.losses {
		at = core.Earlier(at, lost+unseenLoss)
	}
	return at
}

// Wake notes whether the lobby has to be in memory, on whichever node: somebody is connected, or a timer is near. It
// reports that, and whether it is news.
func (s *Step) Wake() (awake, changed bool) {
	next := s.Next()
	awake = next != 0 && next <= s.Now+wakeAhead
	for _, seat := range s.seats {
		if awake = awake || seat.Shown.State == Taken; awake {
			break
		}
	}
	changed = awake != s.life().Awake
	s.life().Awake, s.headDirty = awake, s.headDirty || changed
	return awake, changed
}

// Alarm is when a lobby has to be woken that is not in memory; 0: never.
func (s *Step) Alarm() int64 {
	at := s.Deadline()
	if at > s.Now+wakeAhead && !s.life().Awake {
		return at - wakeAhead
	}
	return at
}

// Awake is what Wake has found last.
func (s *Step) Awake() bool { return s.life().Awake }
