package presence

import "time"

// Grace is how long a session outlives its conn, for what goes by it elsewhere, as places in rooms do. asked is what its
// client asked for; negative: nothing.
func (c *Config) Grace(class Class, inactive bool, asked time.Duration, why Cause) time.Duration {
	s := session{class: class, grace: c.requestedGrace(asked)}
	s.set(flagInactive, inactive)
	return time.Duration(s.graceOf(c, why)) * time.Millisecond
}

// requestedGrace returns session.grace for the period that a client asked for, which is negative if it asked for none.
func (c *Config) requestedGrace(asked time.Duration) int32 {
	if asked < 0 {
		return -1
	}
	return int32(min(asked, c.MaxGraceInactive).Milliseconds())
}
