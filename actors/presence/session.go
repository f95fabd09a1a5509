package presence

import (
	"cmp"
	"slices"

	"muster/actors/domain"
	"muster/clients/wire"
)

// session is a device's logical connection, which continues across reconnects. A session with an empty id is presumed:
// it stands in for sessions that no edge node has announced yet. See Presume.
type session struct {
	id, device  string
	jti, client string
	conn        Conn // the current connection, or the last one
	attempt     uint64
	detachedAt  int64 // Unix ms; 0 while the session is live
	graceEnd    int64 // Unix ms; set while the session is detached, and with returnedAt
	iat         int64
	grace       int32  // the grace period that the client requested, in ms; negative for the default
	inputSecond uint32 // the last user input that was reported, in Unix seconds; see inputAt
	returnedAt  uint32 // when its device last returned from a failure, in Unix seconds, or 0; see domain.ReturnTrial
	inputTenth  uint8
	class       Class
	cause       Cause
	flags       sessionFlags
}

type sessionFlags uint8

const (
	flagAway sessionFlags = 1 << iota
	flagInactive
	flagEnded      // the grace period is over, but the session can still be resumed
	flagNotResumed // the reply to the current connection had Resumed false
)

type phase uint8

const (
	live      phase = iota // has a connection
	inGrace                // is detached, but still counts as present
	resumable              // no longer counts as present, but can be resumed
)

func (s *session) phase() phase {
	switch {
	case s.detachedAt == 0:
		return live
	case s.flags&flagEnded == 0:
		return inGrace
	}
	return resumable
}

func (s *session) resumeEnd(cfg *Config) int64 {
	return max(s.graceEnd, s.detachedAt+cfg.Resumable.Milliseconds())
}

func (s *session) setFlag(flag sessionFlags, on bool) {
	s.flags &^= flag
	if on {
		s.flags |= flag
	}
}

// graceOf returns the session's grace period, in ms, if its connection ends with cause c.
func (s *session) graceOf(cfg *Config, c Cause) int64 {
	if c.Goodbye() {
		return 0
	}
	grace, most := cfg.GraceSilence, cfg.MaxGrace
	if c == Gone {
		grace = cfg.GraceGone
	}
	if s.class == Mobile && s.flags&flagInactive != 0 {
		grace, most = max(grace, cfg.GraceInactive), max(most, cfg.MaxGraceInactive)
	}
	ms := grace.Milliseconds()
	if s.grace >= 0 {
		ms = min(int64(s.grace), most.Milliseconds())
	}
	switch c { // a client cannot shorten these, because it has not caused them
	case Drain:
		ms = max(ms, cfg.GraceDrain.Milliseconds())
	case NodeLost:
		ms = max(ms, cfg.GraceNodeLost.Milliseconds())
	}
	return ms
}

func (u *User) sessionByID(id string) int {
	return slices.IndexFunc(u.sessions, func(s session) bool { return s.id == id && id != "" })
}

func (u *User) sessionByDevice(device string) int {
	return slices.IndexFunc(u.sessions, func(s session) bool { return s.device == device && s.id != "" })
}

// findAttached returns the index of the live session with the given ID and connection, or -1.
func (u *User) findAttached(id string, conn Conn) int {
	i := u.sessionByID(id)
	if i < 0 || u.sessions[i].phase() != live || u.sessions[i].conn != conn {
		return -1
	}
	return i
}

var notAttached = Reply{Code: NotAttached, Message: "this is not the session's current connection"}

func badRequest(message string) Reply { return Reply{Code: BadRequest, Message: message} }

// validID reports whether an ID is 1 to 128 bytes long.
func validID(id string) bool { return id != "" && len(id) <= 128 }

// endSession removes the session at index i immediately. Unless out is nil, it also closes the session's connection.
func (u *User) endSession(now int64, i int, why Cause, order CloseConn, out *Output) {
	s := &u.sessions[i]
	if out != nil {
		out.noteEnding(now, s, order)
	}
	if s.phase() == live {
		u.lastConnected = now
		if out != nil {
			order.Conn = s.conn
			out.Closes = append(out.Closes, order)
		}
		if order.Code == CloseRevoked {
			u.signOutDevice(s.device, out)
		}
	}
	if s.phase() != resumable {
		u.endCause = why
	}
	u.endClaimsOf(s.id)
	u.sessions = slices.Delete(u.sessions, i, i+1)
	u.dirty = max(u.dirty, dirtyCounts)
	u.logTransition(now, didEnd, why)
}

func (u *User) detachConn(now int64, d *Detach) Reply {
	i := u.sessionByID(d.Session)
	if i < 0 {
		u.detachUnannounced(now, d)
		return notAttached
	}
	s := &u.sessions[i]
	if s.phase() == inGrace && d.Attempt > s.attempt {
		u.detachMissed(now, s, d)
		return notAttached
	}
	if s.phase() != live || s.conn != d.Conn || s.attempt != d.Attempt {
		return notAttached
	}
	s.setFlag(flagAway, d.Away)
	s.setFlag(flagInactive, d.Inactive)
	u.noteInput(s, d.ActiveAt.UnixMilli(), now)
	u.detach(now, i, d.Cause)
	return Reply{}
}

// detachUnannounced handles the detach of a session that ended before it was announced. If the user has a presumed
// session, that gets the detached session's grace period.
func (u *User) detachUnannounced(now int64, d *Detach) {
	if d.Cause == NodeLost { // it only confirms the failure whose grace is running
		return
	}
	if slices.ContainsFunc(u.sessions, func(s session) bool { return s.id == "" && s.phase() == inGrace }) {
		u.presume(now, now+(&session{grace: -1}).graceOf(u.cfg, d.Cause))
	}
}

// detachMissed handles the end of a connection that a session in its grace period made without this activation knowing,
// as after the previous leader had sent its handover. It can only extend the grace period.
func (u *User) detachMissed(now int64, s *session, d *Detach) {
	if end := now + s.graceOf(u.cfg, d.Cause); end > max(s.graceEnd, now) {
		s.attempt = d.Attempt // an announcement may repeat the detach
		s.cause = d.Cause
		s.detachedAt = now
		s.graceEnd = end
		u.dirty = max(u.dirty, dirtyCounts)
		u.logTransition(now, didDetach, d.Cause)
	}
}

// detach starts the grace period of the live session at index i. After a goodbye, it ends the session instead.
func (u *User) detach(now int64, i int, c Cause) {
	s := &u.sessions[i]
	u.dirty = max(u.dirty, dirtyCounts)
	u.lastConnected = now
	if c.Goodbye() {
		u.endSession(now, i, c, CloseConn{}, nil)
		return
	}
	end := now + s.graceOf(u.cfg, c)
	onTrial := now < int64(s.returnedAt)*1000+domain.ReturnTrial.Milliseconds()
	if c == Gone && onTrial && s.graceEnd > end {
		c = NodeLost
		end = s.graceEnd
	}
	if !c.Interrupts() {
		u.dropped = true
	}
	s.detachedAt, s.cause = now, c
	s.graceEnd = end
	u.logTransition(now, didDetach, c)
	if s.graceEnd <= now {
		u.endGrace(now, s)
	}
}

// endGrace ends a session's grace period. The session can still be resumed.
func (u *User) endGrace(now int64, s *session) {
	s.flags |= flagEnded
	u.endCause = s.cause
	u.dirty = max(u.dirty, dirtyCounts)
	u.endClaimsOf(s.id)
	u.logTransition(now, didOffline, s.cause)
}

// expireSessions ends the grace periods that are over, the earliest first, and removes the sessions that can no longer
// be resumed.
func (u *User) expireSessions(now int64) {
	for {
		var first *session
		for i := range u.sessions {
			s := &u.sessions[i]
			if s.phase() == inGrace && s.graceEnd <= now && (first == nil || s.graceEnd < first.graceEnd) {
				first = s
			}
		}
		if first == nil {
			break
		}
		u.endGrace(now, first)
	}
	kept := len(u.sessions)
	u.sessions = slices.DeleteFunc(u.sessions, func(s session) bool {
		return s.phase() == resumable && (s.id == "" || s.resumeEnd(u.cfg) <= now)
	})
	if len(u.sessions) < kept {
		u.logTransition(now, didForget, NoCause)
	}
	if len(u.sessions) == 0 {
		u.sessions = nil
	}
}

func (u *User) edgeLost(now int64, e Edge) {
	for i := range u.sessions {
		if s := &u.sessions[i]; s.phase() == live && s.conn.Holder() == e {
			u.detach(now, i, NodeLost)
		}
	}
}

// interruptDropped treats the sessions that were dropped as if a failure had ended their connections, unless that would
// give them no more time.
func (u *User) interruptDropped() {
	for i := range u.sessions {
		s := &u.sessions[i]
		end := s.detachedAt + u.cfg.GraceNodeLost.Milliseconds()
		if s.phase() == inGrace && s.cause.Drops() && s.graceEnd < end {
			s.cause, s.graceEnd = NodeLost, end
		}
	}
}

// awaitClients extends the grace periods of interrupted and presumed sessions, or of all.
func (u *User) awaitClients(in AwaitClients) {
	for i := range u.sessions {
		if s := &u.sessions[i]; s.phase() == inGrace && (in.All || s.cause.Interrupts()) {
			s.graceEnd = max(s.graceEnd, in.Until.UnixMilli())
		}
	}
}

func (u *User) presume(now, until int64) {
	p := -1
	for i := range u.sessions {
		if u.sessions[i].phase() == live {
			return
		}
		if u.sessions[i].id == "" {
			p = i
		}
	}
	if until <= now {
		u.assumeOnline(now, NodeLost)
		return
	}
	if p < 0 {
		u.sessions = append(u.sessions, session{detachedAt: now, cause: NodeLost, grace: -1})
		p = len(u.sessions) - 1
	}
	u.sessions[p].graceEnd = max(u.sessions[p].graceEnd, until)
	if u.lastInputAt == 0 {
		u.lastInputAt = now
	}
	u.dirty = max(u.dirty, dirtyCounts)
	u.logTransition(now, didPresume, NodeLost)
}

// replaceSessions replaces the user's sessions on one edge node with those that the node has announced. It closes any
// announced connection that is not its session's newest, because the first CloseConn may have been lost.
func (u *User) replaceSessions(now int64, in *EdgeSessions, out *Output) {
	for k := range in.Sessions {
		a := &in.Sessions[k]
		i, r := u.checkAttach(now, a)
		if r.Code == OK && i >= 0 && u.superseded(&u.sessions[i], a) {
			r.Code = StaleAttempt
		}
		if r.Code == OK && i < 0 {
			r = u.enforceDeviceLimit(now, out)
		}
		switch r.Code {
		case OK:
			known := i >= 0 && u.sessions[i].phase() == live && u.sessions[i].conn == a.Conn
			u.bindConn(now, i, a, out)
			if !known {
				u.adoptClaims(now, a)
			}
		case banned.Code:
			u.signOutBanned(a, out)
			out.closeAnnounced(now, a, CloseRevoked, "banned")
		case RevokedToken:
			out.closeAnnounced(now, a, CloseRevoked, "revoked")
		case DeviceLimit:
			out.Closes = append(out.Closes, CloseConn{a.Conn, CloseDeviceLimit, "device limit"})
		default:
			out.Closes = append(out.Closes, CloseConn{a.Conn, CloseReplaced, "replaced"})
		}
	}
	for i := 0; i < len(u.sessions); i++ {
		s := &u.sessions[i]
		held := slices.ContainsFunc(in.Sessions, func(a Attach) bool { return a.Conn == s.conn })
		if s.phase() == live && s.conn.Holder() == in.Edge && !held {
			u.detach(now, i, NodeLost) // the cause is unknown, and the link has failed
		}
	}
	u.dirty = max(u.dirty, dirtyCounts)
}

// superseded reports whether the session has another live connection that is at least as new as the announced one.
func (u *User) superseded(s *session, a *Attach) bool {
	return s.phase() == live && s.conn != a.Conn && a.Attempt <= s.attempt
}

// kick ends the sessions that k selects.
func (u *User) kick(now int64, k *Kick, out *Output) Reply {
	order := CloseConn{Code: cmp.Or(k.Close, CloseRevoked), Reason: cmp.Or(k.Reason, "kicked")}
	if n := u.endSessions(now, Kicked, order, out, func(s *session) bool {
		return (k.Device == "" || wire.OfDevice(s.device, k.Device)) && (k.Session == "" || s.id == k.Session)
	}); n == 0 {
		return Reply{Code: NotFound, Message: "no such session"}
	}
	return Reply{}
}

func (u *User) endSessions(now int64, why Cause, order CloseConn, out *Output, which func(*session) bool) (n int) {
	for i := 0; i < len(u.sessions); {
		if !which(&u.sessions[i]) {
			i++
			continue
		}
		u.endSession(now, i, why, order, out)
		n++
	}
	if len(u.sessions) == 0 {
		u.sessions = nil
	}
	return n
}

func insertEdge(edges []Edge, e Edge) []Edge {
	i, found := slices.BinarySearchFunc(edges, e, Edge.Compare)
	if found {
		return edges
	}
	return slices.Insert(edges, i, e)
}
