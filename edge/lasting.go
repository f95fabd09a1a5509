package edge

import (
	"slices"

	"google.golang.org/protobuf/proto"

	"muster/actors/link"
	"muster/actors/presence"
	"muster/clients/wire"
)

// roomBatch is what a room that lasts has said in this turn.
type roomBatch struct {
	messages []*wire.RoomMessage
	bytes    int
	large    bool
	traced   []*fanout
}

// said passes on what a room that lasts, or a list of conversations, has to say.
func (h *hub) said(n uint32, m *link.RoomSaid) {
	push := m.Push
	key := presence.Key{App: m.App, User: m.Room}
	switch {
	case m.Room == "":
		h.listSaid(m, push)
	case len(push.GetCast()) > 0:
		h.cast(n, key, push.Cast[0])
	case len(push.GetAppend()) > 0:
		h.say(key)
		h.showPiece(n, key, push)
	case m.Withheld:
		h.say(key)
		h.eachHearer(key, m.Large, func(s *socket) []byte {
			h.fallBehind(key, s)
			return nil
		})
	case m.User != "":
		h.say(key)
		cast := newBroadcast(push)
		for _, user := range append(slices.Clip(m.Users), m.User) {
			h.sayAlone(key, user, cast)
		}
	default:
		h.batch(key, m, push.GetMessages())
	}
}

// sayAlone tells the sessions of one user that hear the room; of a conversation only those that follow it.
func (h *hub) sayAlone(key presence.Key, user string, cast *broadcast) {
	f := h.followedRoom(key)
	for _, s := range h.edge.sessionsOf(presence.Key{App: key.App, User: user}) {
		if seated := h.seated(key, s); h.follower(f, s).hears() || len(cast.push.Conversations) == 0 && seated {
			s.show(h.entriesFor(key, s, cast))
		}
	}
}

// batch adds entries to those that go out together.
func (h *hub) batch(key presence.Key, m *link.RoomSaid, entries []*wire.RoomMessage) {
	if len(h.batches) == 0 {
		h.sayLater()
	}
	b := h.batches[key]
	b = roomBatch{append(b.messages, entries...), b.bytes + proto.Size(m.Push), m.Large, b.traced}
	if h.traces.fanout != nil {
		b.traced = append(b.traced, h.traces.fanout)
	}
	if h.batches[key] = b; b.bytes > frameSoft {
		h.say(key)
	}
	if f := h.followedRoom(key); f != nil {
		for _, e := range entries {
			if h.dismiss(f, e); m.Large {
				h.tellMentioned(f, e)
			}
		}
	}
}

// sayAll passes on what rooms have said since the last time: of each room one frame, made once, whatever has come
// together. Much of a busy hub's time is the kernel's for each frame, so that more comes together the less time is
// left.
func (h *hub) sayAll() {
	for key := range h.batches {
		h.say(key)
	}
}

// sayLater has what comes now said in this turn, or by the clock.
func (h *hub) sayLater() {
	w := h.load.window()
	if w == 0 {
		h.flushSoon()
		return
	}
	h.sayAt = h.edge.clock() + w
	h.sooner(h.sayAt)
}

func (h *hub) say(key presence.Key) {
	b, some := h.batches[key]
	if !some {
		return
	}
	if delete(h.batches, key); len(h.batches) == 0 {
		h.sayAt = 0
	}
	cast := newBroadcast(&wire.Push{Messages: b.messages})
	h.eachHearer(key, b.large, func(s *socket) []byte {
		for _, f := range b.traced {
			h.willWrite(f, s)
		}
		return h.entriesFor(key, s, cast)
	})
}

func (f *follower) hears() bool { return f != nil && f.admitted }

// eachHearer tells the sessions that are to hear at once what a room says, each once.
func (h *hub) eachHearer(key presence.Key, large bool, frame func(*socket) []byte) {
	sh := h.shards[roomShard(key)]
	switch f := sh.followed[key]; {
	case f == nil:
	case large:
		h.tellInTurn(f)
	default:
		for _, who := range f.followers {
			if who.admitted {
				who.s.show(frame(who.s))
			}
		}
	}
	if r, f := sh.rooms[key], sh.followed[key]; r != nil {
		h.tellSeats(r, func(_ *seat, s *socket) []byte {
			if !large && h.follower(f, s).hears() {
				return nil
			}
			return frame(s)
		})
	}
}

// seated reports that a session has entered a room, and hears it. It has then had what all were told before.
func (h *hub) seated(key presence.Key, s *socket) bool {
	t := h.seatOf(h.shards[roomShard(key)].rooms[key], s.conn)
	return t != nil && t.hears()
}

// entriesFor is the frame to write to a session now; nil if it does not keep up, or gets it with something else.
func (h *hub) entriesFor(key presence.Key, s *socket, cast *broadcast) []byte {
	switch {
	case s.phase() >= closing:
	case s.out.busy() || len(h.behind[s]) > 0:
		h.fallBehind(key, s)
	case h.pend[s.idx].answers(): // one write with what else there is, such as the answer to who has said it
		h.post(s, cast.frame())
	default:
		return cast.frame()
	}
	return nil
}

// fallBehind notes that a session has missed something of a room. It is told so when it takes frames, and reads the
// log.
func (h *hub) fallBehind(key presence.Key, s *socket) {
	if s.phase() >= closing {
		return
	}
	if !slices.Contains(h.behind[s], key) {
		h.behind[s] = append(h.behind[s], key)
	}
	if s.out.ready(h.bit) { // else it wakes the hub
		h.catchUp(s)
	}
}

// catchUp tells a session of which rooms it has missed something, and of its conversations how they stand.
func (h *hub) catchUp(s *socket) {
	var follows, entered []string
	for _, key := range h.behind[s] {
		if h.follower(h.followedRoom(key), s) != nil {
			follows = append(follows, key.User)
		} else {
			entered = append(entered, key.User)
		}
	}
	if delete(h.behind, s); entered != nil {
		s.push(&wire.Push{Missed: entered})
	}
	if follows != nil {
		h.followHere(&following{s: s, rooms: follows})
	}
}

// admission takes what a core says of the places in a room that lasts.
func (h *hub) admission(n uint32, m *link.Admission) {
	key := presence.Key{App: m.App, User: m.Room}
	r := h.shards[n].rooms[key]
	if r == nil {
		return
	}
	h.say(key)
	for _, user := range m.Expelled {
		for _, t := range h.seatsOf(r, presence.Key{App: m.App, User: user}) {
			h.expel(n, key, t)
		}
	}
	if len(m.Admitted) == 0 {
		return
	}
	admitted, back := visibleSet(m.Admitted), map[*seat]bool{}
	for _, t := range r.seats {
		if t.unchecked && admitted[t.user] {
			h.serve(r, t)
			t.unchecked, back[t] = false, true
		}
	}
	h.tellSeats(r, func(t *seat, s *socket) []byte {
		if back[t] {
			h.fallBehind(key, s)
		}
		return nil
	})
}

func (h *hub) expel(n uint32, key presence.Key, t *seat) {
	if s := h.edge.sockets.byConn(t.conn); s != nil {
		h.vacate(key, t.conn)
		h.pass(s.home(), &notEntered{s, key.User, t.enter})
		h.up(n, &link.Up{Body: &link.Up_Room{Room: t.leave(key, link.Cause_BYE)}})
		s.push(&wire.Push{Expelled: []string{key.User}})
	}
}
