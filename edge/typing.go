package edge

import (
	"slices"
	"time"

	"muster/actors/link"
	"muster/actors/presence"
	"muster/clients/wire"
	"muster/edge/request"
)

const (
	typingEvery = 3000 // ms between two for one target
	typingTTL   = 6000 // ms it is shown unless renewed
)

// typist is somebody, or a room, that is told that the user is composing.
type typist struct {
	user, room string
	until      int64 // clock ms
}

// typingAsked goes to the hub of the user who is to be told, to see whether the typist watches it,
// and back to the typist's.
type typingAsked struct {
	s       *socket
	c       *wire.Command
	watched bool
}

func (h *hub) commandTyping(s *socket, c *wire.Command) *request.Fault {
	m := c.GetTyping()
	if m.Room != "" {
		if s.session.rare == nil || !slices.ContainsFunc(s.session.rare.rooms, func(r roomSeat) bool { return r.room == m.Room && r.occupy }) {
			s.refuse(c.Id, wire.CodePermissionDenied, "typing: this session has not entered the room", 0)
			return nil
		}
		h.startTyping(s, c, m)
		return nil
	}
	to := h.edge.hubOf(link.ShardOf(s.user.key.App, link.KindUser, m.User))
	h.pass(to, &typingAsked{s: s, c: c})
	return nil
}

// checkTyping sees whether the typist watches the one to be told.
func (h *hub) checkTyping(m *typingAsked) {
	user := m.c.GetTyping().User
	n := link.ShardOf(m.s.user.key.App, link.KindUser, user)
	if ref, ok := h.lookup(n, presence.Key{App: m.s.user.key.App, User: user}); ok {
		m.watched = h.entry(ref).row(m.s.idx) != nil
	}
	if !m.watched {
		m.s.refuse(m.c.Id, wire.CodePermissionDenied, "typing: this session does not watch the user", 0)
		return
	}
	h.pass(m.s.home(), m)
}

func (h *hub) startTyping(s *socket, c *wire.Command, m *wire.Typing) {
	now := h.edge.clock()
	x := s.session.extra()
	x.typing = slices.DeleteFunc(x.typing, func(t typist) bool { return t.until <= now })
	i := slices.IndexFunc(x.typing, func(t typist) bool { return t.user == m.User && t.room == m.Room })
	switch {
	case m.Stop && i < 0:
	case m.Stop:
		x.typing = slices.Delete(x.typing, i, i+1)
		h.sendTyping(s, m.User, m.Room, m.Kind, true)
	case i >= 0 && x.typing[i].until-typingTTL+typingEvery > now:
		wait := x.typing[i].until - typingTTL + typingEvery - now
		s.refuse(c.Id, wire.CodeRateLimited, "", time.Duration(wait)*time.Millisecond)
		return
	default:
		if i >= 0 {
			x.typing = slices.Delete(x.typing, i, i+1)
		}
		x.typing = append(x.typing, typist{m.User, m.Room, now + typingTTL})
		h.sendTyping(s, m.User, m.Room, m.Kind, false)
	}
	s.reply(request.Of(c).Done(c))
}

// stopTyping clears what a session has shown in a room that it is about to leave; room "": what it has shown anywhere, as
// it ends.
func (h *hub) stopTyping(s *socket, room string) {
	if s.session.rare == nil {
		return
	}
	now := h.edge.clock()
	s.session.rare.typing = slices.DeleteFunc(s.session.rare.typing, func(t typist) bool {
		over := room == "" || t.room == room
		if over && t.until > now {
			h.sendTyping(s, t.user, t.room, "", true)
		}
		return over
	})
}

func (h *hub) sendTyping(s *socket, user, room, kind string, stop bool) {
	m := &link.Up{Body: &link.Up_Typing{Typing: &link.Typing{
		App: s.user.key.App, User: s.user.key.User, Conn: s.conn, To: user, Room: room, Kind: kind, Stop: stop,
	}}}
	if room == "" {
		h.up(s.user.shard, m)
		return
	}
	n := roomShard(presence.Key{App: s.user.key.App, User: room})
	h.pass(h.edge.hubOf(n), &relayed{n, m})
}

// relayed is a message of a session for a shard of another hub.
type relayed struct {
	shard uint32
	up    *link.Up
}

// typingOut shows that a user is composing: to one watcher, or to a room.
func (h *hub) typingOut(n uint32, t *link.TypingOut) {
	p := &wire.TypingPush{User: t.User, Room: t.Room, Kind: t.Kind, Stop: t.Stop, TtlMs: typingTTL}
	if t.Stop {
		p.TtlMs = 0
	}
	cast := newBroadcast(&wire.Push{Typing: []*wire.TypingPush{p}})
	shows := func(s *socket) bool { return s.phase() == live && !s.has(isInactive) && !s.out.busy() }
	if t.Room != "" {
		if r := h.shards[n].rooms[presence.Key{App: t.App, User: t.Room}]; r != nil {
			h.tellSeats(r, func(seat *seat, s *socket) []byte {
				known, unlike := seat.sees[t.User]
				if seat.user == t.User || unlike && !known.Typing() || !shows(s) {
					return nil
				}
				return cast.frame()
			})
		}
		return
	}
	key := presence.Key{App: t.App, User: t.To}
	u := h.edge.users.get(userShard(key), key)
	ref, ok := h.lookup(n, presence.Key{App: t.App, User: t.User})
	if u == nil || !ok {
		return
	}
	e := h.entry(ref)
	for _, s := range u.conns() {
		if r := e.row(s.idx); r != nil && r.mask()&uint32(presence.FieldTyping) != 0 && shows(s) {
			cast.to(s)
		}
	}
}

// broadcast is a push for many sockets, encoded once.
type broadcast struct {
	push    *wire.Push
	encoded []byte
}

func newBroadcast(p *wire.Push) *broadcast { return &broadcast{push: p} }

func (c *broadcast) to(s *socket) { s.deliver(c.frame(), true) }

func (c *broadcast) frame() []byte {
	if c.encoded == nil {
		c.encoded = replyFrame(&wire.Reply{Body: &wire.Reply_Push{Push: c.push}})
	}
	return c.encoded
}
