package match

import (
	"slices"
	"time"

	"google.golang.org/protobuf/proto"

	"muster/actors/kernel"
	"muster/actors/lobby/seating"
)

// A ticket is matched only while all of its users can play. Each user's seats actor decides that, because it knows the
// user's seats and shares a shard with their sessions. The queue stores what the seats actors have reported.

// Connection is the state of a user's best session.
type Connection uint8

const (
	Connected    Connection = iota
	Disconnected            // in a grace period, or still not announced after a failover
	Offline                 // signed out, or the grace period is over
	Unannounced             // the shard has just opened, and no edge node has reported the user's sessions yet
)

// AnnounceWait is how long a user can be Unannounced after their shard has opened. The shard checks once a second, so
// the pause can come a second later still. It must reach the queue within holdAfterOpen.
const AnnounceWait = time.Second

// SeatsEnv is the Input.Env of a seats actor. While Effects.Attended is set, the shard must step the actor whenever
// Connection changes.
type SeatsEnv struct {
	Connection Connection
	Blocks     func() (blocked, blockedBy []string) // may be nil
	ErasedAt   func() int64                         // when the user was last erased, in Unix ms, or 0; may be nil
}

// The causes of a pause.
const (
	disconnected = "disconnected"
	playing      = "playing"
	unreported   = "?" // differs from every cause, so that the next review sends one
)

// reviewTickets reports to the queues what has changed about the user's ability to play. The reports precede the step's
// other messages, so that a queue knows of a pause before the ticket is granted.
func (s *seatsStep) reviewTickets(connection Connection) {
	later := s.out.Messages
	s.out.Messages = nil
	for _, h := range slices.Clone(s.all) {
		if h.Ticket == nil {
			continue
		}
		if h.Attended && connection == Offline {
			s.deleteHold(h)
			s.sendVerdict(h, &seating.Verdict{What: seating.Verdict_LEFT, Reason: offline})
			continue
		}
		if cause := s.pauseCause(h, connection); cause != h.Paused {
			h.Paused = cause
			s.storeHold(h)
			pause := &seating.Pause{Ticket: h.Number, Cause: cause}
			s.out.Send(seating.QueueKind, h.holder, &seating.Message{What: &seating.Message_Pause{Pause: pause}})
		}
		s.effects.Attended = s.effects.Attended || h.Attended
	}
	s.out.Messages = append(s.out.Messages, later...)
}

func (s *seatsStep) pauseCause(ticket hold, connection Connection) string {
	switch {
	case fillsGroup(slices.DeleteFunc(s.seatsIn(ticket.Group), hold.idle)):
		return playing
	case connection == Unannounced && ticket.Stage == seating.Holding_TAKEN && ticket.Paused == "":
		return "" // a new leader is no reason to interrupt a waiting ticket
	case ticket.Attended && connection != Connected:
		return disconnected
	}
	return ""
}

// seatsIn returns the user's taken seats in a group.
func (s *seatsStep) seatsIn(group string) []hold {
	return slices.DeleteFunc(taken(s.all), func(h hold) bool { return h.Ticket != nil || h.Group != group })
}

// fillsGroup reports whether the user would have to give up one of these seats for another in the same group.
func fillsGroup(seats []hold) bool {
	return len(seats) > 0 && !slices.ContainsFunc(seats, func(h hold) bool { return len(seats) < int(h.Max) })
}

// endOlderTickets ends the tickets that a user has abandoned by taking a new seat. A seat in a ticket's own match or
// party does not count.
func (s *seatsStep) endOlderTickets(seat hold) {
	if !fillsGroup(s.seatsIn(seat.Group)) {
		return
	}
	for _, h := range s.all {
		own := h.holder == seat.Pool || h.Ticket.GetRoom() == seat.holder || h.Ticket.GetParty() == seat.holder
		if h.Ticket != nil && h.Group == seat.Group && h.Order < seat.Order && !own {
			s.sendVerdict(h, &seating.Verdict{What: seating.Verdict_LEFT, Reason: seated, Holder: seat.holder})
		}
	}
}

// attended reports whether a ticket needs its users to be connected. One whose request is unknown counts as the
// backend's.
func (q *queue) attended(t *ticket) bool {
	return t.Request != nil && !t.Request.Backend && !t.Request.Sessionless && q.pool != nil && !q.pool.KeepOffline
}

// applyPause records whether one user of a ticket can be matched.
func (s *step) applyPause(p *seating.Pause) {
	user := s.in.From
	t := s.byUser[user]
	if t == nil || t.Ticket.Id != p.Ticket {
		return
	}
	before := proto.CloneOf(t.Ticket)
	t.Disconnected = setMember(t.Disconnected, user, p.Cause == disconnected)
	t.Playing = setMember(t.Playing, user, p.Cause == playing)
	switch {
	case len(t.Playing) > 0:
		t.Ticket.Paused = playing
	case len(t.Disconnected) > 0:
		t.Ticket.Paused = disconnected
	default:
		t.Ticket.Paused = ""
	}
	s.storeUpdate(t, before)
}

func setMember(set []string, user string, member bool) []string {
	set = slices.DeleteFunc(set, func(u string) bool { return u == user })
	if member {
		set = append(set, user)
	}
	return set
}

// holdAfterOpen is how long a shard's new leader does not match the attended tickets that it has inherited, in ms.
// After a restart, their users' shards need that time to report who is gone.
const holdAfterOpen = 3000

// holdInheritedTickets runs in the first step of a restored queue.
func (s *step) holdInheritedTickets() {
	until := kernel.EnvOf[QueueEnv](s.in).Opened + holdAfterOpen
	for t := range s.tickets.all() {
		if s.attended(t) {
			t.heldUntil = until
		}
	}
}
