package presence

import "slices"

// What the decision on a push must know of a user. It may be asked of one that was restored and not stepped.

// ActiveUntil is when no device is active any more if none sees input, Unix ms. Edges tell the first input of each
// minute, so that is a minute after the end of the last such one. Whose socket was lost may be back in a moment: it
// counts while its grace lasts, as does one of which nothing has been heard since a failover.
func (u *User) ActiveUntil() (until int64) {
	for i := range u.sessions {
		s := &u.sessions[i]
		end := int64(s.minute+2) * 60_000
		switch {
		case s.flags&(flagAway|flagInactive|flagEnded) != 0:
			continue
		case s.id == "":
			end = s.end
		case s.phase() == inGrace:
			end = min(end, s.end)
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

// DND reports that the user does not want to be disturbed, whether or not others see that.
func (u *User) DND(now int64) bool {
	claims := slices.DeleteFunc(slices.Clone(u.claims()), func(c claim) bool { return c.until != 0 && c.until <= now })
	return winner(claims, false, (*Claim).hasState).State == DND
}

// Unacked is what no device has acked of an outbox.
type Unacked struct {
	Epoch, Acked, Count uint64
	Last, Critical      *Entry // the last one, and the last critical one; nil: there is none
	Lobby               *Entry // the last notice from a lobby, or nil
	Reading             bool   // a device is given them
}

// Unacked sums up the outbox.
func (u *User) Unacked(now int64) (sum Unacked) {
	o := u.outbox()
	if o == nil {
		return sum
	}
	_, sum.Acked = o.cursors()
	sum.Epoch, sum.Reading = o.epoch, len(o.readers) > 0
	for _, h := range slices.Backward(o.entries[o.after(sum.Acked):]) {
		if h.until <= now {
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

func (h heldEntry) entry() *Entry {
	return &Entry{Offset: h.offset, Class: h.class, Until: instant(h.until), Sender: h.sender, ClientID: h.clientID}
}

// Urgencies are the words of the classes of entries.
var Urgencies = [...]string{Normal: "normal", Critical: "critical", LowUrgency: "presence"}
