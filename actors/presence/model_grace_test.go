package presence

import (
	"slices"
	"time"
)

func (m *model) detach(now time.Time, s *modelSession, c Cause) {
	if c == Bye || c == Kicked || c == Revoked {
		m.end(s, c)
		return
	}
	if c == Gone && now.Before(s.trialEnd) && s.failureEnd.After(now.Add(m.grace(s, c))) {
		s.phase, s.off, s.end, s.cause = "grace", now, s.failureEnd, NodeLost
		return
	}
	s.phase, s.off, s.cause = "grace", now, c
	d := m.grace(s, c)
	if s.end = now.Add(d); d == 0 {
		m.over(s)
	}
}

func (m *model) detachMissed(now time.Time, in Detach) {
	for _, s := range m.sessions {
		end := now.Add(m.grace(s, in.Cause))
		missed := s.a.Session == in.Session && s.phase == "grace" && in.Attempt > s.a.Attempt
		if missed && end.After(s.end) && end.After(now) {
			s.a.Attempt = in.Attempt
			s.cause = in.Cause
			s.off = now
			s.end = end
		}
	}
}

func (m *model) grace(s *modelSession, c Cause) time.Duration {
	if c == Bye || c == Kicked || c == Revoked {
		return 0
	}
	d := map[Cause]time.Duration{Gone: m.cfg.GraceGone, NodeLost: m.cfg.GraceNodeLost}[c]
	if c != Gone && c != NodeLost {
		d = m.cfg.GraceSilence
	}
	most := m.cfg.MaxGrace
	if s.a.Class == Mobile && s.a.Inactive {
		d, most = max(d, m.cfg.GraceInactive), m.cfg.MaxGraceInactive
	}
	if s.a.Grace >= 0 {
		d = min(s.a.Grace, most)
	}
	if c == NodeLost {
		d = max(d, m.cfg.GraceNodeLost)
	}
	if c == Drain {
		d = max(d, m.cfg.GraceDrain)
	}
	return d
}

func (m *model) over(s *modelSession) {
	s.phase, m.why = "over", s.cause
	m.endClaims(s.a.Session)
}

func (m *model) presume(now, until time.Time) {
	for _, s := range m.sessions {
		if s.phase == "live" {
			return
		}
	}
	if !until.After(now) {
		m.recall(now, NodeLost)
		return
	}
	s := m.sessions[""]
	if s == nil {
		m.born++
		s = &modelSession{phase: "grace", born: m.born, off: now, cause: NodeLost}
		m.sessions[""] = s
	}
	if until.After(s.end) {
		s.end = until
	}
	if m.active.IsZero() {
		m.active = now
	}
}

func (m *model) announced(now time.Time, in EdgeSessions) (r result) {
	for _, a := range in.Sessions {
		was := m.sessions[a.Device]
		known := was != nil && was.phase == "live" && was.a.Conn == a.Conn
		one := m.attach(now, a, true)
		switch one.code {
		case OK:
			r.closes = append(r.closes, one.closes...)
			r.items = append(r.items, one.items...)
		case RevokedToken:
			r.closes = append(r.closes, CloseConn{a.Conn, CloseRevoked, "revoked"})
		case DeviceLimit:
			r.closes = append(r.closes, CloseConn{a.Conn, CloseDeviceLimit, "device limit"})
		default:
			r.closes = append(r.closes, CloseConn{a.Conn, CloseReplaced, "replaced"})
		}
		if one.code != OK || known {
			continue
		}
		for _, c := range a.Claims {
			if _, have := m.claims[c.ID]; !have && (c.ID == Manual || len(m.claims) < m.cfg.Claims) {
				m.serial++
				h := modelClaim{Claim: complete(c), session: a.Session, serial: m.serial}
				if c.TTL > 0 {
					h.until = now.Add(c.TTL)
				}
				m.claims[c.ID] = h
			}
		}
	}
	for _, s := range m.ordered() {
		held := slices.ContainsFunc(in.Sessions, func(a Attach) bool { return a.Conn == s.a.Conn })
		if s.phase == "live" && s.a.Conn.Holder() == in.Edge && !held {
			m.detach(now, s, NodeLost)
		}
	}
	return r
}
