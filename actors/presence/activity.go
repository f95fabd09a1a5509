package presence

import "muster/clients/wire"

// RelayInput is user input that the backend has seen. It counts for the most recently used session, of Device if that
// is set. If the user has no session, it only advances their last-seen time.
type RelayInput struct{ Device string }

func (RelayInput) userInput() {}

// inputAt returns the last input in Unix ms, to a tenth of a second. An int64 would add 16 bytes to each session.
func (s *session) inputAt() int64 { return int64(s.inputSecond)*1000 + int64(s.inputTenth)*100 }

func (s *session) raiseInput(at int64) {
	if at > s.inputAt() {
		s.inputSecond = uint32(at / 1000)
		s.inputTenth = uint8(at % 1000 / 100)
	}
}

func (s *session) inputMinute() int64 { return s.inputAt() / 60000 }

// noteInput records user input at the given time. It ignores an unknown time, and treats a future time as now.
func (u *User) noteInput(s *session, at, now int64) {
	if at > 0 {
		at = min(at, now)
		s.raiseInput(at)
		u.lastInputAt = max(u.lastInputAt, at)
	}
}

func (u *User) applyActive(a *Active) Reply {
	i := u.findAttached(a.Session, a.Conn)
	if i < 0 {
		return notAttached
	}
	s := &u.sessions[i]
	if (s.flags&flagAway != 0) != a.Away {
		s.setFlag(flagAway, a.Away)
		u.dirty = dirtySelf
	}
	if a.Inactive != nil {
		s.setFlag(flagInactive, *a.Inactive)
	}
	if !a.ActiveAt.IsZero() {
		at := a.ActiveAt.UnixMilli()
		u.noteInput(s, at, at)
	}
	return Reply{}
}

func (u *User) relayInput(now int64, in *RelayInput, out *Output) {
	u.lastInputAt = max(u.lastInputAt, now)
	var latest *session
	for i := range u.sessions {
		s := &u.sessions[i]
		named := in.Device == "" || wire.OfDevice(s.device, in.Device)
		if s.phase() == live && named && (latest == nil || s.usedUntil() >= latest.usedUntil()) {
			latest = s
		}
	}
	if latest != nil {
		u.applyActive(&Active{Session: latest.id, Conn: latest.conn, ActiveAt: instant(now)})
		out.Input = new(latest.conn)
	}
	isOffline := u.view.State == Offline && u.onlineSince == 0 && u.hiddenView() == nil
	if isOffline && now/60000 > u.lastSeen/60000 {
		u.noteLastSeen()
		out.Records = append(out.Records, u.marker())
	}
}

// unreportedInput is for how long after reporting an input the SDKs keep further ones to themselves, in ms.
const unreportedInput = 30_000

// usedUntil returns the latest time at which the user may have used the session, in Unix ms.
func (s *session) usedUntil() int64 {
	if s.flags&(flagAway|flagInactive) != 0 {
		return s.inputAt()
	}
	return s.inputAt() + unreportedInput
}

// longestIdle returns the index of the live session that has been idle longest, or -1. Ties go to the oldest.
func (u *User) longestIdle() int {
	found := -1
	for i := range u.sessions {
		s := &u.sessions[i]
		if s.phase() == live && (found < 0 || s.usedUntil() < u.sessions[found].usedUntil()) {
			found = i
		}
	}
	return found
}

// isNearDeviceLimit reports whether longestIdle may be needed soon. Edge nodes then report every input, instead of the
// first of each minute.
func (u *User) isNearDeviceLimit() bool {
	return !u.cfg.RejectDevices && len(u.sessions) >= max(2, u.cfg.Devices/2)
}
