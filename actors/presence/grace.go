package presence

import "time"

// Grace returns the grace period of a session, for state that other packages tie to it, such as room occupancy. asked
// is the period that the client requested, or negative if it requested none.
func (c *Config) Grace(class Class, inactive bool, asked time.Duration, why Cause) time.Duration {
	s := session{class: class, grace: c.requestedGrace(asked)}
	s.setFlag(flagInactive, inactive)
	return time.Duration(s.graceOf(c, why)) * time.Millisecond
}

// GraceAfter returns the grace period that a detach would start, or false if it is not about a current connection.
func (u *User) GraceAfter(d *Detach) (time.Duration, bool) {
	i := u.findAttached(d.Session, d.Conn)
	if i < 0 {
		return 0, false
	}
	s := u.sessions[i]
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
