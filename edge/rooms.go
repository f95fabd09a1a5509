package edge

import (
	"slices"
	"strings"

	"muster/actors/link"
	"muster/actors/presence"
	"muster/clients/wire"
	"muster/edge/publish"
	"muster/edge/request"
)

// roomSeat is a session's place in a room, as its home hub knows it.
type roomSeat struct {
	room   string
	occupy bool   // or it did: an enter that is to change that may fail
	enter  uint64 // the last one
}

// roomHere is a room that sessions of this edge are in, of the hub of its shard.
type roomHere struct {
	seats []*seat
	steps []step // that wait, in order
}

type seat struct {
	conn      uint64
	attempt   uint64
	enter     uint64 // by which it was taken
	user      string
	session   string
	info      string
	infoAt    int64 // since when it says that, as the core says, Unix ms: the next core is told it
	occupy    bool
	subscribe bool
	unchecked bool                 // the room lasts, and its core has not said yet that the user may be there
	state     *link.Occupant       // as everyone sees the user
	since     int64                // when the user entered, as the core says, Unix ms: the next core is told it
	sees      map[string]lastSight // occupants who are not seen alike by all; nil for most
	blind     uint32               // of these, those whom it does not see at all
	listed    bool                 // it was told who is there: sees and blind hold
	before    *seat                // until the core has answered: what the session has if the enter fails
}

// hears reports that the session is told what happens in the room.
func (t *seat) hears() bool { return t.subscribe && !t.unchecked }

func roomShard(k presence.Key) uint32 { return link.ShardOf(k.App, link.KindRoom, k.User) }

// What the hub of a room's shard is asked by the home hub of a session.
type (
	entering struct {
		s      *socket
		id     uint64 // of the command; 0: no reply
		room   string
		seat   seat
		gather *collector // of the connect that enters; nil: a command
	}
	notEntered struct { // goes back to the home hub
		s     *socket
		room  string
		enter uint64
	}
	leaving struct {
		s     *socket
		c     *wire.Command // nil: the session ends
		room  string
		cause link.Cause
		grace *link.SessionGrace // nil: only by the cause
	}
	listing struct {
		s    *socket
		id   uint64
		room string
	}
	showing struct { // an occupant's public state has changed
		s     *socket
		room  string
		state *link.Occupant
	}
)

func (h *hub) roomHub(s *socket, room string) *hub {
	return h.edge.hubOf(roomShard(presence.Key{App: s.user.key.App, User: room}))
}

// commandEnter lets the session into a room, as occupant, subscriber or both.
func (h *hub) commandEnter(s *socket, c *wire.Command) *request.Fault {
	m := c.GetRoomEnter()
	x := s.session.extra()
	if len(x.rooms) >= wire.MaxRooms && !slices.ContainsFunc(x.rooms, func(r roomSeat) bool { return r.room == m.Room }) {
		return request.Over("room.enter: more than 100 rooms in one session")
	}
	h.enterRoom(s, m, nil, c.Id)
	return nil
}

func (h *hub) enterRoom(s *socket, m *wire.RoomEnter, g *collector, id uint64) {
	x := s.session.extra()
	i := slices.IndexFunc(x.rooms, func(r roomSeat) bool { return r.room == m.Room })
	if i < 0 {
		i = len(x.rooms)
		x.rooms = append(x.rooms, roomSeat{room: m.Room})
	}
	r := &x.rooms[i]
	r.occupy, r.enter = r.occupy || !m.SubscribeOnly, h.edge.calls.Add(1)
	if g != nil {
		g.add()
	}
	h.pass(h.roomHub(s, m.Room), &entering{s: s, id: id, room: m.Room, gather: g, seat: seat{
		conn: s.conn, attempt: s.session.attempt, enter: r.enter, user: s.user.key.User, session: s.session.id, info: m.Info,
		occupy: !m.SubscribeOnly, subscribe: !m.EnterOnly, state: s.user.occupant(),
	}})
}

// occupant is the user as everyone may see it.
func (u *local) occupant() *link.Occupant {
	sight := u.shown.sight
	if sight != 0 { // who could not ask the leader before asks the next one
		sight += u.shown.term * 8
	}
	return &link.Occupant{User: u.key.User, State: u.shown.state, Term: u.shown.term, Version: u.shown.version, Hidden: u.invisible, Sight: sight}
}

func (t *seat) command(app, room string, call uint64) *link.RoomCommand {
	o := t.state
	return &link.RoomCommand{
		Call: call, App: app, Room: room, User: t.user, Session: t.session, Conn: t.conn, Attempt: t.attempt,
		What: &link.RoomCommand_Enter{Enter: &link.RoomEnter{
			Occupy: t.occupy, Subscribe: t.subscribe, Info: t.info, InfoAt: t.infoAt, Announced: call == 0,
			Occupant: &link.Occupant{User: o.User, State: o.State, Term: o.Term, Version: o.Version, Hidden: o.Hidden, Sight: o.Sight, EnteredAt: t.since},
		}},
	}
}

// enter takes a session's seat in the hub of the room's shard.
func (h *hub) enterHere(m *entering) {
	key := presence.Key{App: m.s.user.key.App, User: m.room}
	n := roomShard(key)
	sh := h.shards[n]
	r := sh.rooms[key]
	if r == nil {
		r = &roomHere{}
		sh.rooms[key] = r
	}
	t := m.seat
	r.take(&t)
	t.unchecked = wire.ValidRoom(m.room) && (t.before == nil || t.before.unchecked)
	call := h.expect(n, long, func(d *link.Down) {
		if _, err := roomReply(m.room, d); err != nil {
			h.giveBack(m.s, key, &t)
		} else {
			h.say(key) // what it has said before is not for this session
			t.unchecked = false
		}
		t.before = nil
		t.infoAt = d.GetRoom().GetInfoAt()
		t.learn(d.GetRoom().GetOccupants())
		h.listTo(m.s, r, m.room, d, func(reply *wire.RoomWindowReply, err *wire.Error, known map[string]lastSight) {
			if reply.Ver != nil {
				t.sees, t.blind = known, blocked(known)
			}
			t.listed = true
			h.entered(m, reply, err)
		})
	})
	if !h.up(n, &link.Up{Body: &link.Up_Room{Room: t.command(key.App, m.room, call)}}) {
		h.answered(call, nil)
	}
}

// entered answers an enter, or adds the room to the answer to connect.
func (h *hub) entered(m *entering, reply *wire.RoomWindowReply, err *wire.Error) {
	room := &wire.RoomEnterReply{Room: m.room, Ver: reply.Ver, Occupants: reply.Occupants, Count: reply.Count, Error: err}
	switch {
	case m.gather != nil:
		m.gather.entered(room)
		m.gather.done(h)
	case err != nil:
		m.s.send(&wire.Reply{Id: m.id, Body: &wire.Reply_Error{Error: err}})
	default:
		m.s.reply(&wire.Reply{Id: m.id, Body: &wire.Reply_RoomEnter{RoomEnter: room}})
	}
}

// roomReply is what a client is told of a room; or the error.
func roomReply(room string, d *link.Down) (*wire.RoomWindowReply, *wire.Error) {
	w := &wire.RoomWindowReply{Room: room}
	r := d.GetRoom()
	if r == nil {
		return w, wire.CodeMoving.Error("", retryMoving)
	}
	if r.Code != link.Code_OK {
		return w, publish.Refusal(r.Code).Error(r.Message, 0)
	}
	if r.Partial {
		return w, nil // the client keeps what it knows until the push that lists everybody
	}
	w.Ver, w.Occupants, w.Count = []uint64{d.Term, r.Version}, occupantsOf(r.Occupants), r.Count
	return w, nil
}

func occupantsOf(list []*link.Occupant) []*wire.Occupant {
	out := make([]*wire.Occupant, 0, len(list))
	for _, o := range list {
		if !o.Hidden {
			out = append(out, &wire.Occupant{User: o.User, State: stateOf(o.State), Info: o.Info, EnteredAt: millis(o.EnteredAt)})
		}
	}
	return out
}

func (g *collector) entered(r *wire.RoomEnterReply) {
	g.mu.Lock()
	defer g.mu.Unlock()
	g.rooms = append(g.rooms, r)
}

func (r *roomHere) of(conn uint64) int {
	return slices.IndexFunc(r.seats, func(t *seat) bool { return t.conn == conn })
}

// take puts a session in a seat instead of the one it has, if any.
func (r *roomHere) take(t *seat) {
	if i := r.of(t.conn); i >= 0 {
		if t.before, r.seats[i], t.sees, t.blind = r.seats[i], t, r.seats[i].sees, r.seats[i].blind; t.before.occupy {
			t.since = t.before.since
		}
		t.listed = t.before.listed && t.before.subscribe
		return
	}
	r.seats = append(r.seats, t)
}

// learn notes when the user entered, if the list, which is by user, says so.
func (t *seat) learn(all []*link.Occupant) {
	i, ok := slices.BinarySearchFunc(all, t.user, func(o *link.Occupant, user string) int { return strings.Compare(o.User, user) })
	if ok {
		t.since = all[i].EnteredAt
	}
}

// giveBack undoes an enter that has failed. The core may have let the session in and not have said so in time, so it is told
// what holds.
func (h *hub) giveBack(s *socket, key presence.Key, t *seat) {
	r := h.shards[roomShard(key)].rooms[key]
	if r == nil {
		return
	}
	i := r.of(t.conn)
	if i < 0 {
		return // it has left since
	}
	if r.seats[i] != t { // it has entered again since: that one fails back to what was before this one
		for later := r.seats[i]; later != nil; later = later.before {
			if later.before == t {
				later.before = t.before
			}
		}
		return
	}
	c := t.leave(key, link.Cause_BYE)
	if t.before == nil {
		h.vacate(key, t.conn)
		h.pass(s.home(), &notEntered{s, key.User, t.enter})
	} else {
		t.before.state, t.before.unchecked, r.seats[i] = t.state, t.unchecked, t.before
		c = t.before.command(key.App, key.User, 0)
	}
	h.up(roomShard(key), &link.Up{Body: &link.Up_Room{Room: c}})
}

// vacate drops a seat, and the room with its last one. It returns nil if there was none.
func (h *hub) vacate(key presence.Key, conn uint64) *seat {
	sh := h.shards[roomShard(key)]
	r := sh.rooms[key]
	if r == nil {
		return nil
	}
	i := r.of(conn)
	if i < 0 {
		return nil
	}
	t := r.seats[i]
	if r.seats = slices.Delete(r.seats, i, i+1); len(r.seats) == 0 {
		delete(sh.rooms, key)
	}
	return t
}

// forgetRoom takes a room that did not let the session in off its list, unless it is asked again.
func (m *notEntered) forgetRoom() {
	x := m.s.session.extra()
	x.rooms = slices.DeleteFunc(x.rooms, func(r roomSeat) bool { return r.room == m.room && r.enter == m.enter })
}

func (t *seat) leave(key presence.Key, cause link.Cause) *link.RoomCommand {
	return &link.RoomCommand{
		App: key.App, Room: key.User, User: t.user, Session: t.session, Conn: t.conn, Attempt: t.attempt,
		What: &link.RoomCommand_Leave{Leave: cause},
	}
}

func (h *hub) commandLeave(s *socket, c *wire.Command) *request.Fault {
	room := c.GetRoomLeave().Room
	h.stopTyping(s, room)
	x := s.session.extra()
	x.rooms = slices.DeleteFunc(x.rooms, func(r roomSeat) bool { return r.room == room })
	h.pass(h.roomHub(s, room), &leaving{s: s, c: c, room: room, cause: link.Cause_BYE})
	return nil
}

// leaveRooms takes a session that ends out of its rooms.
func (h *hub) leaveRooms(s *socket, cause link.Cause) {
	if s.session.rare == nil {
		return
	}
	var grace *link.SessionGrace
	if cause != link.Cause_CAUSE_UNSPECIFIED && cause != link.Cause_REPLACED { // else it may go on, and enter from elsewhere
		grace = &link.SessionGrace{Class: uint32(s.session.class), Inactive: s.has(isInactive), GraceMs: int64(s.session.graceMs)}
	}
	for _, r := range s.session.rare.rooms {
		h.pass(h.roomHub(s, r.room), &leaving{s: s, room: r.room, cause: cause, grace: grace})
	}
	s.session.rare.rooms = nil
}

// leaveAfterGoodbye leaves the rooms when the user's core has told the watchers. That is the way that hiding takes, and
// who watches the user in a room would tell the two apart by their order. A detach has no answer, so an act follows it
// that changes nothing: the end of a claim that nobody can have.
func (h *hub) leaveAfterGoodbye(s *socket) {
	if s.session.rare == nil || len(s.session.rare.rooms) == 0 {
		return
	}
	call := h.expect(s.user.shard, short, func(*link.Down) { h.leaveRooms(s, link.Cause_BYE) })
	act := &link.Act{Call: call, App: s.user.key.App, User: s.user.key.User, What: &link.Act_EndClaim{}}
	if !h.up(s.user.shard, &link.Up{Body: &link.Up_Act{Act: act}}) {
		h.answered(call, nil)
	}
}

func (h *hub) leaveHere(m *leaving) {
	key := presence.Key{App: m.s.user.key.App, User: m.room}
	delete(h.late, m.s)
	t := h.vacate(key, m.s.conn)
	if t == nil && m.c != nil { // the session may have a place still that it entered by an earlier conn
		t = &seat{user: m.s.user.key.User, session: m.s.session.id, attempt: m.s.session.attempt}
	}
	if t != nil {
		c := t.leave(key, m.cause)
		c.Grace = m.grace
		h.up(roomShard(key), &link.Up{Body: &link.Up_Room{Room: c}})
	}
	if m.c != nil {
		m.s.reply(request.Of(m.c).Done(m.c))
	}
}

func (h *hub) commandWindow(s *socket, c *wire.Command) *request.Fault {
	room := c.GetRoomWindow().Room
	h.pass(h.roomHub(s, room), &listing{s, c.Id, room})
	return nil
}

func (h *hub) listHere(m *listing) {
	key := presence.Key{App: m.s.user.key.App, User: m.room}
	call := h.expect(roomShard(key), long, func(d *link.Down) {
		h.listTo(m.s, &roomHere{}, m.room, d, func(reply *wire.RoomWindowReply, err *wire.Error, _ map[string]lastSight) {
			if err != nil {
				m.s.send(&wire.Reply{Id: m.id, Body: &wire.Reply_Error{Error: err}})
				return
			}
			m.s.reply(&wire.Reply{Id: m.id, Body: &wire.Reply_RoomWindow{RoomWindow: reply}})
		})
	})
	up := &link.Up{Body: &link.Up_Room{Room: &link.RoomCommand{
		Call: call, App: key.App, Room: m.room, User: m.s.user.key.User, Conn: m.s.conn, What: &link.RoomCommand_List{List: true},
	}}}
	if !h.up(roomShard(key), up) {
		h.answered(call, nil)
	}
}

// relay tells the rooms a user is in what everyone may now see of it.
func (h *hub) relay(u *local) {
	told := make(map[string]bool)
	for _, s := range u.conns() {
		if s.session.rare == nil || !s.has(isAttached) {
			continue
		}
		for _, r := range s.session.rare.rooms {
			if r.occupy && !told[r.room] {
				told[r.room] = true
				h.pass(h.roomHub(s, r.room), &showing{s, r.room, u.occupant()})
			}
		}
	}
}

func (h *hub) showHere(m *showing) {
	key := presence.Key{App: m.s.user.key.App, User: m.room}
	n := roomShard(key)
	r := h.shards[n].rooms[key]
	if r == nil {
		return
	}
	var by *seat
	for _, t := range r.seats {
		if t.user == m.state.User && t.occupy {
			t.state, by = m.state, t
		}
	}
	if by == nil {
		return
	}
	h.up(n, &link.Up{Body: &link.Up_Room{Room: &link.RoomCommand{
		App: key.App, Room: m.room, User: by.user, Session: by.session, Conn: by.conn, Attempt: by.attempt,
		What: &link.RoomCommand_Update{Update: m.state},
	}}})
}

// roomChange tells the subscribers here what changed in a room.
func (h *hub) roomChange(n uint32, term uint64, c *link.RoomChange) {
	r := h.shards[n].rooms[presence.Key{App: c.App, User: c.Room}]
	if r == nil {
		return
	}
	h.next(c.App, r, step{unlike(c.Enter, c.Update), func() []looker { return h.lookers(r) }, func(found sights) { h.tellRoom(term, r, c, found) }})
}
