package presence

import (
	"time"

	"muster/actors/core"
)

// Deadline is the earliest time at which Step must be called with Tick even if no other
// input arrives; false when nothing is pending.
func (u *User) Deadline() (at time.Time, ok bool) {
	var first int64
	due := func(t int64) { first = core.Earlier(first, t) }
	for i := range u.sessions {
		switch s := &u.sessions[i]; s.phase() {
		case inGrace:
			due(s.end)
		case resumable:
			due(s.resumeEnd(u.cfg))
		}
	}
	m := u.optional
	if m == nil {
		return instant(first), first != 0
	}
	for i := range m.claims {
		due(m.claims[i].until)
	}
	if m.hiddenView != nil {
		for i := range m.hiddenView.claims {
			due(m.hiddenView.claims[i].until)
		}
	}
	for i := range m.grants {
		due(m.grants[i].Until.UnixMilli())
	}
	for _, all := range [][]RevokedJTI{m.revoked.Tokens, m.revoked.Own} {
		for i := range all {
			due(forgetAt(all[i].Until))
		}
	}
	due(u.guest().Due)
	for i := range m.waiters {
		due(m.waiters[i].until)
	}
	if o := m.outbox; o != nil {
		due(o.until)
		for i := range o.readers {
			due(o.readers[i].at)
		}
		for i := range o.devices {
			due(o.devices[i].due())
		}
	}
	return instant(first), first != 0
}

// expire fires what is due.
func (u *User) expire(now int64, out *Output) {
	u.expireSessions(now)
	m := u.optional
	if m == nil {
		return
	}
	m.claims = u.expireClaims(m.claims, now, out)
	if m.hiddenView != nil {
		m.hiddenView.claims = u.expireClaims(m.hiddenView.claims, now, nil)
	}
	u.endGrants(func(g HeldGrant) bool { return g.Until.UnixMilli() <= now }, out)
	u.expireTokens(now, out)
	u.expireWaiters(now, out)
	u.expireEntries(now, out)
	u.expireDevices(now, out)
	if m.outbox != nil {
		m.outbox.ageSenders(now, out)
	}
}

// changes is when what the user shows to others, as long as it is offline, or who may see
// it, ends by itself.
func (u *User) changes() time.Time {
	m := u.optional
	if m == nil {
		return time.Time{}
	}
	var first int64
	due := func(t int64) { first = core.Earlier(first, t) }
	claims := m.claims
	if m.hiddenView != nil {
		claims = m.hiddenView.claims
	}
	for i := range claims {
		if claims[i].session == "" {
			due(claims[i].until)
		}
	}
	for i := range m.grants {
		due(m.grants[i].Until.UnixMilli())
	}
	return instant(first)
}
