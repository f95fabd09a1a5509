package presence

import "slices"

// This file provides the facts that decide whether a user gets a push notification. Its methods also work on a User
// that has been restored but not yet stepped.

// ActiveUntil returns the time, in Unix ms, until which some device counts as active without further input. Edge nodes
// report only the first input of each minute, so a device is active until one minute after the last reported minute
// ends. A detached or presumed session counts during its grace period, because it may reconnect at any moment.
func (u *User) ActiveUntil() (until int64) {
	for i := range u.sessions {
		s := &u.sessions[i]
		end := (s.inputMinute() + 2) * 60_000
		switch {
		case s.flags&(flagAway|flagInactive|flagEnded) != 0:
			continue
		case s.id == "":
			end = s.graceEnd
		case s.phase() == inGrace:
			end = min(end, s.graceEnd)
		}
		until = max(until, end)
	}
	return until
}

// Connection reports whether the user has a session that is connected, and one that is in its grace period.
func (u *User) Connection() (connected, grace bool) {
	for i := range u.sessions {
		phase := u.sessions[i].phase()
		connected, grace = connected || phase == live, grace || phase == inGrace
	}
	return connected, grace
}

// DND reports whether the user's state is do-not-disturb, even if others cannot see it.
func (u *User) DND(now int64) bool {
	claims := slices.DeleteFunc(slices.Clone(u.claims()), func(c claim) bool { return c.until != 0 && c.until <= now })
	for i := range claims {
		claims[i].applyReverts(now)
	}
	return winningClaim(claims, false, (*Claim).hasState).State == DND
}

// Unacked summarizes the outbox entries that no device has acknowledged.
type Unacked struct {
	Epoch, Acked, Count uint64
	Last, Critical      *Entry // the last entry and the last critical entry, or nil
	Lobby               *Entry // the last notice from a lobby, or nil
	Reading             bool   // a device is reading the outbox
}

// Unacked summarizes the unexpired entries that no device has acknowledged, except those about ringing invites.
func (u *User) Unacked(now int64) (sum Unacked) {
	o := u.outbox()
	if o == nil {
		return sum
	}
	_, sum.Acked = o.cursorRange()
	sum.Epoch, sum.Reading = o.epoch, len(o.readers) > 0
	for _, h := range slices.Backward(o.entries[o.indexAfter(sum.Acked):]) {
		if h.until <= now || h.kind == RingEntry || h.kind == RingEndEntry {
			continue
		}
		sum.Count++
		if sum.Last == nil {
			sum.Last = h.entry()
		}
		if h.class == Critical && sum.Critical == nil {
			sum.Critical = h.entry()
		}
		if h.kind == LobbyEntry && sum.Lobby == nil {
			sum.Lobby = h.entry()
		}
	}
	return sum
}

func (h entryMeta) entry() *Entry {
	return &Entry{Offset: h.offset, Class: h.class, Until: instant(h.until), Sender: h.sender, ClientID: h.clientID}
}

// Urgencies holds the name of each Urgency on the wire.
var Urgencies = [...]string{Normal: "normal", Critical: "critical", LowUrgency: "presence"}
