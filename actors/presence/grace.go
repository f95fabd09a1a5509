package presence

import (
	"slices"
	"time"
)

// Grace returns the grace period of a session, for state that other packages tie to it, such as room occupancy. asked
// is the period that the client requested, or negative if it requested none.
func (c *Config) Grace(class Class, inactive bool, asked time.Duration, why Cause) time.Duration {
	s := session{class: class, grace: c.requestedGrace(asked)}
	s.setFlag(flagInactive, inactive)
	return time.Duration(s.graceOf(c, why)) * time.Millisecond
}

// GraceAfter returns the ordinary grace period that follows a detach, or false if the detach reports no new loss. The
// loss of a session is new if it ends its current connection, or if the user was online under an earlier leader and
// has not been announced.
func (u *User) GraceAfter(d *Detach) (time.Duration, bool) {
	s := session{grace: -1}
	if i := u.findAttached(d.Session, d.Conn); i >= 0 {
		s = u.sessions[i]
	} else if u.onlineSince == 0 || slices.ContainsFunc(u.sessions, func(s session) bool { return s.id != "" }) {
		return 0, false
	}
	s.setFlag(flagInactive, d.Inactive)
	return time.Duration(s.graceOf(u.cfg, d.Cause)) * time.Millisecond, true
}

// requestedGrace returns session.grace for the period that a client asked for, which is negative if it asked for none.
func (c *Config) requestedGrace(asked time.Duration) int32 {
	if asked < 0 {
		return -1
	}
	return int32(min(asked, c.MaxGraceInactive).Milliseconds())
}
