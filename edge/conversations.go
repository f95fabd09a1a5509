package edge

import (
	"slices"
	"time"

	"muster/actors/link"
	"muster/actors/presence"
	"muster/clients/wire"
	"muster/edge/request"
)

// conversations collects how a user's conversations stand, for a connect or a command.
type conversations struct {
	*collector
	list map[string]*wire.Conversation // by room; only those that the rooms have answered have an epoch
	bad  *wire.Error
}

// converse lists the user's conversations, which the session follows from then on. The collector waits for them.
func (h *hub) converse(s *socket, g *collector) *conversations {
	c := &conversations{collector: g}
	s.set(isConversing, true)
	g.add()
	h.askList(s, func(list []*wire.Conversation, bad *wire.Error) {
		c.list, c.bad = make(map[string]*wire.Conversation, len(list)), bad
		for _, v := range list {
			c.list[v.Room] = v
		}
		h.followRooms(following{s: s, gather: c}, list)
		g.done(h)
	})
	return c
}

// converseAgain makes up for what a user's list has said while its shard was not heard.
func (h *hub) converseAgain(s *socket) {
	if !s.has(isConversing) || s.phase() >= closing {
		return
	}
	h.askList(s, func(list []*wire.Conversation, bad *wire.Error) {
		if bad != nil {
			time.AfterFunc(retryMoving, func() { h.tell(&listDue{s}) })
		}
		if len(list) > 0 {
			s.push(&wire.Push{Conversations: list})
		}
		h.followRooms(following{s: s, onlyNew: true}, list)
	})
}

type listDue struct{ s *socket }

// askList asks which conversations a session may know of, and how its user keeps them.
func (h *hub) askList(s *socket, then func([]*wire.Conversation, *wire.Error)) {
	call := h.expect(s.user.shard, long, func(d *link.Down) {
		beyond := func(c *wire.Conversation) bool { return !s.confined().Has(c.Room) }
		then(slices.DeleteFunc(request.Listed(d), beyond), refusalOf(d))
	})
	ask := request.ListOf(s.user.key.App, s.user.key.User)
	setCall(ask, call)
	h.upSoon(s.user.shard, call, ask)
}

// followRooms gives each hub its part of some conversations.
func (h *hub) followRooms(m following, list []*wire.Conversation) {
	parts := map[*hub][]string{}
	for _, c := range list {
		to := h.roomHub(m.s, c.Room)
		parts[to] = append(parts[to], c.Room)
	}
	for to, rooms := range parts {
		if m.rooms = rooms; m.gather != nil {
			m.gather.add()
		}
		h.pass(to, new(m))
	}
}

// take adds what a shard has answered; nil: it has not.
func (c *conversations) take(h *hub, list []*wire.Conversation) {
	c.mu.Lock()
	if request.Stand(c.list, list); list == nil {
		c.bad = wire.CodeMoving.Error("", retryMoving)
	}
	c.mu.Unlock()
	c.done(h)
}

// reply is a page of the list; nil if not all rooms could say how they stand.
func (c *conversations) reply(m *wire.Conversations) *wire.ConversationsReply {
	if c == nil || c.bad != nil {
		return nil
	}
	return request.Page(m, c.list)
}

func (h *hub) commandConversations(s *socket, c *wire.Command) *request.Fault {
	if !h.edge.cfg.AnyUser() {
		return request.NotUpgraded("conversations")
	}
	g := &collector{s: s}
	var all *conversations
	g.then = func(h *hub) {
		if all.bad != nil {
			s.refuseAs(c.Id, all.bad)
			return
		}
		s.reply(&wire.Reply{Id: c.Id, Body: &wire.Reply_Conversations{Conversations: all.reply(c.GetConversations())}})
	}
	g.add()
	all = h.converse(s, g)
	g.done(h)
	return nil
}

// listSaid takes what a user's list says of a conversation: that it is new, or how it is kept.
func (h *hub) listSaid(m *link.RoomSaid, push *wire.Push) {
	room := m.Joined
	for _, c := range push.GetConversations() {
		room = c.Room
	}
	for _, s := range h.edge.sessionsOf(presence.Key{App: m.App, User: m.User}) {
		switch {
		case push.GetTicket() != nil && s.confined() == nil && s.phase() < closing:
			s.push(push)
		case !s.has(isConversing) || s.phase() >= closing || !s.confined().Has(room):
		case m.Joined != "":
			h.pass(h.roomHub(s, room), &following{s: s, rooms: []string{room}})
		default:
			s.push(push)
		}
	}
}
