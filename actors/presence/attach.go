package presence

import "slices"

// attach binds a.Conn: a connect, a resume or a takeover.
func (u *User) attach(now int64, a *Attach, out *Output) Reply {
	i, r := u.admit(a)
	if r.Code != OK {
		return r
	}
	if i < 0 {
		if r := u.makeRoom(now, out); r.Code != OK {
			return r
		}
	}
	u.admitGuest(now, a, out)
	return u.bind(now, i, a, out)
}

// admit checks an attach and finds the device's session (-1: none).
func (u *User) admit(a *Attach) (int, Reply) {
	if !validID(a.Session) || !validID(a.Device) || a.Class >= classes || a.Conn == (Conn{}) {
		return -1, bad("conn, session, device or class: missing or invalid")
	}
	if u.isRevoked(a.IssuedAt, a.JTI) {
		return -1, Reply{Code: RevokedToken, Message: "the token was revoked"}
	}
	i := u.byDevice(a.Device)
	if j := u.byID(a.Session); j >= 0 && j != i {
		return -1, bad("the session belongs to another device")
	}
	switch {
	case i < 0:
	case u.sessions[i].id == a.Session && a.Attempt < u.sessions[i].attempt:
		return i, Reply{Code: StaleAttempt, Message: "the session has a newer connection attempt"}
	case u.sessions[i].id != a.Session && u.sessions[i].overtook(a):
		return i, Reply{Code: Busy, Message: "the device has a newer connection"}
	}
	return i, Reply{}
}

const (
	msAttempts = 1e12   // attempts from here on are Unix ms
	overtaken  = 60_000 // ms that an attach may have been on its way
)

// overtook reports that a is a try which its client gave up before it began s. Each try without a session gets an id of its own, so
// only the client's clock tells. If that was set back instead, the client may try again until it is ahead of s.
func (s *session) overtook(a *Attach) bool {
	return s.phase() == live && a.Attempt >= msAttempts && a.Attempt < s.attempt && s.attempt-a.Attempt < overtaken
}

// bind gives the conn to the session at i, or to a new one if i < 0.
func (u *User) bind(now int64, i int, a *Attach, out *Output) Reply {
	resumed, what := false, didAttach
	at, away := u.lastInput(now, i, a)
	if i < 0 {
		if p := slices.IndexFunc(u.sessions, func(s session) bool { return s.id == "" }); a.Resume && p >= 0 {
			u.sessions = slices.Delete(u.sessions, p, p+1)
			what = didAdopt // not resumed: nobody knows its claims here, so its client has to set them again
		}
		u.sessions = append(slices.Grow(u.sessions, 1), session{id: a.Session, device: a.Device})
		i = len(u.sessions) - 1
	}
	s := &u.sessions[i]
	again := s.phase() == live && s.conn == a.Conn && s.id == a.Session
	anew := s.phase() == resumable || s.conn == a.Conn && s.flags&flagAnew != 0 // an attach is sent again if its answer was lost
	if s.conn != (Conn{}) {
		if s.phase() == live && s.conn != a.Conn {
			out.Closes = append(out.Closes, CloseConn{s.conn, CloseReplaced, "replaced"})
		}
		resumed, what = s.id == a.Session && !anew, didResume
		if s.id != a.Session {
			what = didReplace
			u.endClaimsOf(s.id)
		} else if s.phase() == live && s.conn != a.Conn {
			what = didTakeOver
		}
	}
	if s.phase() == inGrace && s.cause != Drain {
		u.lost--
	}
	minute := uint32(at / 60000)
	if s.id == a.Session {
		minute = max(minute, s.minute)
	}
	*s = session{
		id: a.Session, device: s.device, conn: a.Conn, attempt: a.Attempt, class: a.Class,
		jti: a.JTI, iat: a.IssuedAt, client: a.Client, grace: u.cfg.requestedGrace(a.Grace), minute: minute,
	}
	s.set(flagAway, away)
	s.set(flagInactive, a.Inactive)
	s.set(flagAnew, !resumed)
	u.active = max(u.active, at)
	u.dirty = dirtySelf
	if !again {
		u.note(now, what, NoCause)
	}
	if a.Outbox != nil {
		u.read(now, a, out)
	}
	return Reply{Session: s.id, Resumed: resumed, Hidden: u.audience().hidden(), Away: away, ActiveAt: instant(at), Self: needSelf}
}

// lastInput is when the device's user last gave input, and whether the device is away. If the client does not say, a reconnect changes nothing
// of what is known, and a session that begins is begun by somebody. i is the device's session; -1: none.
func (u *User) lastInput(now int64, i int, a *Attach) (at int64, away bool) {
	switch {
	case !a.ActiveAt.IsZero():
		return min(a.ActiveAt.UnixMilli(), now), a.Away
	case i >= 0:
		s := &u.sessions[i]
		at, away = int64(s.minute)*60000, s.flags&flagAway != 0
		if u.active/60000 == int64(s.minute) {
			at = u.active
		}
	case a.Resume && u.active != 0:
		at = u.active
	default:
		return now, a.Away
	}
	return at, away || a.Away || a.Idle != 0 && at+a.Idle.Milliseconds() <= now
}

// makeRoom keeps the device limit before a session is added.
func (u *User) makeRoom(now int64, out *Output) Reply {
	alive := 0
	for i := range u.sessions {
		if u.sessions[i].phase() == live {
			alive++
		}
	}
	if u.cfg.RejectDevices && alive >= u.cfg.Devices {
		return Reply{Code: DeviceLimit, Message: "too many devices"}
	}
	for len(u.sessions) >= u.cfg.Devices {
		i := slices.IndexFunc(u.sessions, func(s session) bool { return s.phase() == resumable })
		if i < 0 {
			i = slices.IndexFunc(u.sessions, func(s session) bool { return s.phase() == inGrace && s.id != "" })
		}
		if i < 0 {
			i = slices.IndexFunc(u.sessions, func(s session) bool { return s.phase() == live })
		}
		if i < 0 {
			break
		}
		u.end(now, i, Kicked, CloseConn{Code: CloseDeviceLimit, Reason: "device limit"}, out)
	}
	return Reply{}
}
