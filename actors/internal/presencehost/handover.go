package presencehost

import (
	"time"

	"google.golang.org/protobuf/proto"

	"muster/actors/domain"
	"muster/actors/link"
	"muster/actors/presence"
	"muster/actors/shard"
)

// handOver passes the sessions in grace to the shard's next leader.
func (h *Host) handOver(reserve func(proto.Message) *link.Handover, now time.Time) {
	for k, u := range h.users.All() {
		state, some := u.state.PrepareHandover(now)
		if !some {
			continue
		}
		handed := &link.HandedUser{App: k.App, User: k.ID, Live: state.Live || h.state.AwaitsAnnouncement(k)}
		handed.Sessions = shard.MapList(state.Sessions, func(to *link.HandedSession, s *presence.HandoverSession) {
			to.Attach, to.Edge, to.Incarnation = encodeAttach(&s.Attach), s.Attach.Conn.Edge, s.Attach.Conn.Incarnation
			to.Cause, to.AgoMs = link.Cause(s.Cause), now.Sub(s.Since).Milliseconds()
			to.LeftMs = s.Until.Sub(now).Milliseconds()
		})
		m := reserve(handed)
		m.Users = append(m.Users, handed)
	}
}

func encodeAttach(a *presence.Attach) *link.Attach {
	m := &link.Attach{
		Session: a.Session, Resume: a.Resume, Device: a.Device, Class: uint32(a.Class), Conn: a.Conn.ID,
		Attempt: a.Attempt, Away: a.Away, Inactive: a.Inactive, ActiveAt: domain.Millis(a.ActiveAt), Iat: a.IssuedAt,
		GraceMs: a.Grace.Milliseconds(), Jti: a.JTI, Client: a.Client, Claims: shard.MapList(a.Claims, encodeClaim),
	}
	if a.Grace < 0 {
		m.GraceMs = -1
	}
	return m
}

func (h *Host) takeOver(m *link.Handover, waited time.Duration, now time.Time) {
	for _, u := range m.GetUsers() {
		in := presence.Handover{Live: u.GetLive()}
		for _, s := range u.GetSessions() {
			in.Sessions = append(in.Sessions, presence.HandoverSession{
				Attach: decodeAttach(domain.Edge{Name: s.GetEdge(), Incarnation: s.GetIncarnation()}, s.GetAttach()),
				Cause:  Enum[presence.Cause](uint32(s.GetCause())),
				Since:  now.Add(-waited - Duration(s.GetAgoMs())),
				Until:  h.shard.InheritDeadline(now.Add(Duration(s.GetLeftMs())-waited), now),
			})
		}
		if k := (domain.Key{App: u.GetApp(), ID: u.GetUser()}); h.shard.Holds(k, link.KindUser) {
			h.send(k, in, now)
		}
	}
}
