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
}

// said passes on what a room that lasts, or a list of conversations, has to say.
func (h *hub) said(n uint32, m *link.RoomSaid) {
	push := &wire.Push{}
	_ = proto.Unmarshal(m.Push, push) // a core writes it
	key := presence.Key{App: m.App, User: m.Room}
	switch {
	case m.Room == "":
		h.listSaid(m, push)
		return
	case len(push.Cast) > 0:
		h.cast(n, key, push.Cast[0])
		return
	case m.User != "":
		h.say(key)
		own, cast := func(s *socket) bool { return s.user.key.User == m.User }, newBroadcast(push)
		h.tellFollowers(key, cast, own)
		if len(push.Messages) > 0 { // the rest is for those who want to know of conversations
			h.tellSeats(key, cast, own)
		}
		return
	}
	b := h.batches[key]
	b.messages, b.bytes = append(b.messages, push.Messages...), b.bytes+len(m.Push)
	if len(h.batches) == 0 {
		h.sayLater()
	}
	h.batches[key] = b
	if b.bytes > frameSoft {
		h.say(key)
	}
	for _, e := range push.Messages {
		for _, c := range e.Members {
			if c.Role == "" {
				h.say(key) // while it may still hear it
				h.expel(key, c.User)
			}
		}
		if e.Ended {
			h.expel(key, "")
		}
	}
}

// sayAll passes on what rooms have said since the last time: of each room one frame, made once, whatever has come together.
// Much of a busy hub's time is the kernel's for each frame, so that more comes together the less time is left.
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
	list := h.batches[key].messages
	if len(list) == 0 {
		return
	}
	if delete(h.batches, key); len(h.batches) == 0 {
		h.sayAt = 0
	}
	cast, all := newBroadcast(&wire.Push{Messages: list}), func(*socket) bool { return true }
	h.tellFollowers(key, cast, all)
	h.tellSeats(key, cast, all)
	if f := h.shards[roomShard(key)].followed[key]; f != nil {
		f.head = max(f.head, list[len(list)-1].Offset)
	}
}

func (h *hub) tellFollowers(key presence.Key, cast *broadcast, which func(*socket) bool) {
	if f := h.shards[roomShard(key)].followed[key]; f != nil {
		for _, s := range f.sockets {
			if which(s) {
				h.tellOfRoom(key, s, cast)
			}
		}
	}
}

// tellSeats tells those who are in a room and do not follow it.
func (h *hub) tellSeats(key presence.Key, cast *broadcast, which func(*socket) bool) {
	if r := h.shards[roomShard(key)].rooms[key]; r != nil {
		for _, seat := range r.seats {
			s := h.edge.sockets.byConn(seat.conn)
			if s != nil && seat.subscribe && which(s) && !slices.Contains(h.follows[s], key) {
				h.tellOfRoom(key, s, cast)
			}
		}
	}
}

// tellOfRoom writes to a session, unless it does not keep up: then it is told how the room stands when it does again, and reads the log.
func (h *hub) tellOfRoom(key presence.Key, s *socket, cast *broadcast) {
	switch {
	case s.phase() != live && s.phase() != opening:
	case s.out.busy() || len(h.behind[s]) > 0:
		if !slices.Contains(h.behind[s], key) {
			h.behind[s] = append(h.behind[s], key)
		}
		if s.out.ready(h.bit) { // else it wakes the hub
			h.catchUp(s)
		}
	case h.pend[s.idx].answers(): // one write with what else there is, such as the answer to who has said it
		h.post(s, cast.frame())
	default:
		cast.to(s)
	}
}

// catchUp tells a session how the rooms stand of which it has missed something.
func (h *hub) catchUp(s *socket) {
	keys := h.behind[s]
	if len(keys) == 0 {
		return
	}
	delete(h.behind, s)
	m := &following{s: s}
	for _, key := range keys {
		m.rooms = append(m.rooms, key.User)
	}
	h.askHeads(m)
}

// listSaid takes what a user's list of conversations says: a new one is followed by those sessions that want to know of them.
func (h *hub) listSaid(m *link.RoomSaid, push *wire.Push) {
	u := h.edge.users.get(userShard(presence.Key{App: m.App, User: m.User}), presence.Key{App: m.App, User: m.User})
	if u == nil {
		return
	}
	cast := newBroadcast(push)
	for _, s := range u.conns() {
		switch {
		case !s.has(isConversing) || s.phase() >= closing:
		case m.Joined != "":
			h.pass(h.roomHub(s, m.Joined), &following{s: s, rooms: []string{m.Joined}})
		default:
			cast.to(s)
		}
	}
}
