package matchhost

import (
	"time"

	"muster/actors/domain"
	"muster/actors/kernel"
	"muster/actors/lobby/seating"
	"muster/actors/match"
	"muster/actors/presence"
	"muster/actors/row"
	"muster/actors/shard"
)

// attendee is a user whose ticket depends on their connection. The host steps the user's seats actor whenever the
// connection differs from what the actor saw last: right after the user's own steps, and once a second in case that
// step was dropped or the cause was the shard's.
type attendee struct {
	seen     match.Connection
	upToDate bool      // seen is valid
	presumed time.Time // until then, a user without a session counts as disconnected instead of offline
}

// loadAttendees finds the attended tickets of the shard's users. They get time to reconnect even if presence does not
// presume them online, as it does not for invisible users.
func (h *host) loadAttendees(start shard.Start, now time.Time) {
	if start.NewTerm || h.attendees == nil { // otherwise the scan misses the proposals that are in flight
		h.attendees = map[domain.Key]*attendee{}
	}
	h.shard.Storage.MustScan(row.AllDurable(seating.SeatsKind), func(key, value []byte) bool {
		at, ok := row.Locate(key)
		if !ok || at.Prefix != match.OfHold {
			return true
		}
		if held := new(seating.Holding); row.DecodeDurable(value, held) == nil && held.Attended {
			h.attendees[at.Owner.Key] = nil
		}
		return true
	})
	for k := range h.attendees {
		h.attendees[k] = &attendee{presumed: now.Add(h.users.Config().GraceNodeLost)}
	}
}

func (h *host) awaitAttendees(until, now time.Time) {
	for _, a := range h.attendees {
		if now.Before(a.presumed) {
			a.presumed = until
		}
	}
}

func (h *host) connectionOf(k domain.Key, now time.Time) match.Connection {
	connected, inGrace := h.users.Connection(k)
	awaited := h.users.State().Settling() || h.users.State().AwaitsAnnouncement(k)
	opened, _ := h.shard.Opened()
	switch a := h.attendees[k]; {
	case connected:
		return match.Connected
	case awaited && !inGrace && now.Sub(opened) < match.AnnounceWait:
		return match.Unannounced
	case inGrace, awaited, a != nil && now.Before(a.presumed):
		return match.Disconnected
	}
	return match.Offline
}

// trackAttendee records what a seats actor has seen in a step.
func (h *host) trackAttendee(step *shard.DurableStep) {
	if !kernel.EffectsOf[match.Effects](&step.Out).Attended {
		delete(h.attendees, step.Key)
		return
	}
	a := h.attendees[step.Key]
	if a == nil {
		a = &attendee{}
		h.attendees[step.Key] = a
	}
	a.seen, a.upToDate = kernel.EnvOf[match.SeatsEnv](&step.In).Connection, true
	if a.seen == match.Connected {
		a.presumed = time.Time{}
	}
}

func (h *host) checkAttendee(k domain.Key, _ bool, _ []presence.Record, now time.Time) {
	if a := h.attendees[k]; a != nil && (!a.upToDate || a.seen != h.connectionOf(k, now)) {
		h.seats.FireTimer(k, now)
	}
}

func (h *host) checkAttendees(now time.Time) (busy bool) {
	for k, a := range h.attendees {
		if _, inGrace := h.users.Connection(k); inGrace { // presence knows the deadline, even from an earlier term
			a.presumed = time.Time{}
		}
		h.checkAttendee(k, false, nil, now)
	}
	return len(h.attendees) > 0
}
