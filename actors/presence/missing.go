package presence

import "slices"

// MaxOtherSessions is the largest value of Marker.OtherSessions.
const MaxOtherSessions = 15

// missing describes the sessions that a user had before a failover, and that have not returned. If the user's other
// devices leave meanwhile, a presumed session stands in for these.
type missing struct {
	sessions int          // counted only for a user with several devices
	devices  DeviceHashes // empty if the Marker does not name them
	until    int64        // the end of their failure grace, in Unix ms
	isStored bool         // until is the Marker's Deadline, so the failure grace began under an earlier leader
}

func (m *missing) isEmpty() bool { return m.sessions == 0 && m.devices == "" && !m.isStored }

func (u *User) restoreMissing(r Marker) {
	m := &u.ensureOptional().missing
	*m = missing{devices: r.Devices, until: r.Deadline, isStored: r.Deadline != 0}
	if n := max(1+int(r.OtherSessions), r.Devices.len()); n > 1 {
		m.sessions = n
	}
}

// isMissing reports whether a device is known to have had a session before a failover, and has not returned.
func (u *User) isMissing(device string) (found bool) {
	if u.optional != nil {
		_, found = u.optional.missing.devices.without(device)
	}
	return found
}

// noteReturn is called for each session that is new to this activation.
func (u *User) noteReturn(device string) {
	if u.optional == nil {
		return
	}
	m := &u.optional.missing
	m.isStored = false
	if rest, found := m.devices.without(device); found || m.devices == "" {
		m.sessions, m.devices = max(m.sessions-1, 0), rest
	}
}

// presumeMissing follows each input.
func (u *User) presumeMissing(now int64) {
	m := u.optional
	if m == nil || m.missing.isEmpty() {
		return
	}
	isPresent := func(s session) bool { return s.phase() != resumable }
	switch {
	case now >= m.missing.until, u.endCause == Kicked, u.endCause == Revoked, u.endCause == NodeLost:
		m.missing = missing{}
	case m.missing.sessions > 0 && u.endCause != NoCause && !slices.ContainsFunc(u.sessions, isPresent):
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
		if s := &u.sessions[i]; s.isPresentDevice() {
			n++
		}
	}
	return uint8(min(max(n-1, 0), MaxOtherSessions))
}

func (s *session) isPresentDevice() bool { return s.id != "" && s.phase() != resumable }

// markedDevices returns the value for Marker.Devices.
func (u *User) markedDevices() (all DeviceHashes) {
	if m := u.optional; m != nil {
		if all = m.missing.devices; all.len() < m.missing.sessions {
			return ""
		}
	}
	for i := range u.sessions {
		if s := &u.sessions[i]; s.isPresentDevice() {
			all += hashOf(s.device)
		}
	}
	return all
}

// deviceDigest changes with the set of markedDevices, and is cheap enough for every step.
func (u *User) deviceDigest() (sum uint32) {
	if u.optional != nil {
		sum = u.optional.missing.devices.sum()
	}
	for i := range u.sessions {
		if s := &u.sessions[i]; s.isPresentDevice() {
			sum += HashDevice(s.device)
		}
	}
	return sum
}

// storedDeadline returns the end of the failure grace that the user was restored in, or 0.
func (u *User) storedDeadline() int64 {
	if m := u.optional; m != nil && m.missing.isStored {
		return m.missing.until
	}
	return 0
}

// FailureDeadline returns when a user who is only present through the failure grace goes offline, in Unix ms, or 0.
func (u *User) FailureDeadline() (end int64) {
	failed := false
	for i := range u.sessions {
		switch s := &u.sessions[i]; s.phase() {
		case live:
			return 0
		case inGrace:
			end = max(end, s.graceEnd)
			failed = failed || s.cause == NodeLost
		}
	}
	if !failed {
		return u.storedDeadline()
	}
	return end
}
