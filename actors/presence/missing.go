package presence

import "slices"

// MaxOtherSessions is the largest value of Marker.OtherSessions.
const MaxOtherSessions = 15

// missing counts the sessions that a user with several devices had before a failover, and that have not returned. If
// their other devices leave meanwhile, a presumed session stands in for these.
type missing struct {
	sessions int
	until    int64 // the end of their failure grace, in Unix ms
}

// noteReturn is called for each session that is new to this activation.
func (u *User) noteReturn() {
	if m := u.optional; m != nil && m.missing.sessions > 0 {
		m.missing.sessions--
	}
}

// presumeMissing follows each input.
func (u *User) presumeMissing(now int64) {
	m := u.optional
	if m == nil || m.missing.sessions == 0 {
		return
	}
	isPresent := func(s session) bool { return s.phase() != resumable }
	switch {
	case now >= m.missing.until, u.endCause == Kicked, u.endCause == Revoked, u.endCause == NodeLost:
		m.missing = missing{}
	case u.endCause != NoCause && !slices.ContainsFunc(u.sessions, isPresent):
		u.presume(now, m.missing.until)
	}
}

// otherSessions returns the value for Marker.OtherSessions.
func (u *User) otherSessions() uint8 {
	n := 0
	if u.optional != nil {
		n = u.optional.missing.sessions
	}
	for i := range u.sessions {
		if s := &u.sessions[i]; s.id != "" && s.phase() != resumable {
			n++
		}
	}
	return uint8(min(max(n-1, 0), MaxOtherSessions))
}
