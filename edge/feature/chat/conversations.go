package chat

import (
	"slices"

	"muster/actors/link"
	"muster/clients/wire"
	"muster/edge/feature/rooms"
	"muster/edge/hub"
	"muster/edge/request"
	"muster/edge/transport/conn"
	"muster/internal/release"
)

// followsConversations marks a socket that follows all conversations of its user.
var followsConversations = conn.NewFlag()

// NoTickets marks a socket whose token does not allow it to see its user's matchmaking tickets.
var NoTickets = conn.NewFlag()

// Conversations collects the state of a user's conversations for a reply. Each hub writes only the rows of its own
// shards, and nothing reads them until the gather is done.
type Conversations struct {
	gather       *hub.Gather
	allowPartial bool
	startedAt    int64 // Unix ms
	list         List
	err          *wire.Error
}

// result returns the conversations once they are gathered.
func (c *Conversations) result() (List, *wire.Error) {
	c.list.finish()
	if c.err == nil && c.list.Missing != 0 && !c.allowPartial {
		c.err = wire.CodeMoving.Error("", request.RetryDelay)
	}
	return c.list, c.err
}

// Page returns one page of the conversations once they are gathered. It returns nil if c is nil or has failed.
func (c *Conversations) Page(m *wire.Conversations, level func() release.Level) *wire.ConversationsReply {
	if c == nil {
		return nil
	}
	list, err := c.result()
	if err != nil {
		return nil
	}
	byRoom := make(map[string]*wire.Conversation, len(list.Rows))
	for _, row := range list.Rows {
		byRoom[row.Room] = row.Conversation()
	}
	page := request.Page(m, byRoom, level, c.startedAt)
	if page.Partial = list.Missing != 0; !page.Partial {
		page.Unread = request.TotalOfKind(m, byRoom, c.startedAt)
	}
	return page
}

// ConversationsCommand runs the command conversations.
func (sv *Service) ConversationsCommand(s *conn.Socket, c *wire.Command, level func() release.Level) {
	g := &hub.Gather{Socket: s}
	g.Add()
	list := sv.FollowConversations(g, c.GetConversations().Partial)
	g.Then = func() {
		page := list.Page(c.GetConversations(), level)
		if page == nil {
			s.Reject(c.Id, list.err)
			return
		}
		s.ReplyPage(c, &wire.Reply{Id: c.Id, Body: &wire.Reply_Conversations{Conversations: page}})
	}
	g.Done(sv.hub)
}

// FollowConversations makes g's socket follow its user's conversations from now on. g waits for their state. With
// allowPartial, it does not wait for a shard that has no leader. The next leader pushes that shard's conversations.
func (sv *Service) FollowConversations(g *hub.Gather, allowPartial bool) *Conversations {
	list := &Conversations{gather: g, allowPartial: allowPartial, startedAt: sv.hub.Conns.ToUnix(sv.hub.Now())}
	g.Socket.Set(followsConversations, true)
	g.Add()
	sv.fetchList(g.Socket, func(all []*wire.Conversation, err *wire.Error) {
		g.Socket.ChargeWork(min(link.WorkPerRoom*len(all), request.MaxListWork))
		list.list, list.err = newList(g.Socket.User.Key.App, all), err
		for _, peer := range sv.peers {
			g.Add()
			sv.hub.Pass(uint32(peer.hub.Index), func() {
				peer.followList(list)
				g.Done(peer.hub)
			})
		}
		g.Done(sv.hub)
	})
	return list
}

// followList follows the conversations in this hub's shards, and fills in their state.
func (sv *Service) followList(c *Conversations) {
	s, call := c.gather.Socket, sv.hub.Call
	if !sv.canFollow(s) {
		return
	}
	if c.allowPartial {
		call = sv.hub.CallNow
	}
	for shard, rows := range c.list.byShard() {
		if !sv.hub.Owns(shard) {
			continue
		}
		ids := listedRooms(rows)
		sv.addFollowers(shard, s, ids)
		c.gather.Add()
		call(shard, sv.followRequest(s, ids), nil, func(d *link.Down) {
			states := d.GetFollowing().GetPush().GetConversations()
			sv.admitFollower(shard, s, states)
			if len(states) == len(rows) {
				for i := range rows {
					rows[i].State = states[i]
				}
			}
			c.gather.Done(sv.hub)
		})
	}
}

// FollowForSync is FollowConversations for the command sync. It calls then in the socket's home hub.
func (sv *Service) FollowForSync(s *conn.Socket, then func(List, *wire.Error)) {
	for i, peer := range sv.peers {
		sv.hub.Pass(uint32(i), func() {
			if !s.Closing() {
				peer.syncing[s] = true
			}
		})
	}
	g := &hub.Gather{Socket: s}
	g.Add()
	list := sv.FollowConversations(g, true)
	g.Then = func() { then(list.result()) }
	g.Done(sv.hub)
}

// UnfollowConversations makes g's socket stop following its user's conversations. g waits until that has taken effect.
func (sv *Service) UnfollowConversations(g *hub.Gather) {
	s := g.Socket
	if !s.Is(followsConversations) {
		return
	}
	s.Set(followsConversations, false)
	for i, peer := range sv.peers {
		g.Add()
		sv.hub.Pass(uint32(i), func() {
			peer.unfollowRooms(s)
			g.Done(peer.hub)
		})
	}
}

// reloadConversations makes up for changes of a user's list that were lost with a link.
func (sv *Service) reloadConversations(s *conn.Socket) {
	if !s.Is(followsConversations) || s.Closing() {
		return
	}
	sv.fetchList(s, func(all []*wire.Conversation, err *wire.Error) {
		if err != nil {
			sv.hub.After(request.RetryDelay, func() { sv.reloadConversations(s) })
		}
		if len(all) > 0 && s.Is(followsConversations) {
			s.Push(&wire.Push{Conversations: all})
		}
		ids := roomsOf(all)
		for _, peer := range sv.peers {
			sv.hub.Pass(uint32(peer.hub.Index), func() { peer.follow(s, peer.unfollowed(s, ids)) })
		}
	})
}

// fetchList reads the user's conversations and their settings, without those that the socket's token excludes.
func (sv *Service) fetchList(s *conn.Socket, then func([]*wire.Conversation, *wire.Error)) {
	sv.hub.Call(s.User.Shard, request.ListOf(s.User.Key.App, s.User.Key.ID), nil, func(d *link.Down) {
		allowed := rooms.GrantsOf(s)
		excluded := func(c *wire.Conversation) bool { return !allowed.Covers(c.Room) }
		then(slices.DeleteFunc(request.Listed(d), excluded), request.SocketRefusal(d))
	})
}

// deliverListChange passes on a push that is addressed to a user and not to a room: a new conversation, changed
// settings or scheduled messages of one, their notification settings, or their seats and tickets.
func (sv *Service) deliverListChange(m *link.RoomEntries) {
	room := m.Joined
	for _, c := range m.Push.GetConversations() {
		room = c.Room
	}
	for _, id := range m.Push.GetScheduled() {
		room = id
	}
	for _, s := range sv.socketsOf(m.App, m.User) {
		switch allowed := rooms.GrantsOf(s); {
		case s.Closing():
		case len(m.Push.GetStale()) > 0 && m.Push.Stale[0].Command == "conversations": // the closed ones
			if s.Is(followsConversations) && allowed.Covers(m.Push.Stale[0].Room) {
				s.Push(m.Push)
			}
		case len(m.Push.GetStale()) > 0 && m.Push.Stale[0].Command == "threads.unread":
			if s.Is(listsUnreadThreads) && allowed.Covers(m.Push.Stale[0].Room) {
				s.Push(m.Push)
			}
		case len(m.Push.GetStale()) > 0 && s.Is(holdsTickets) && allowed.Allows("lobby.mine"):
			s.Push(m.Push) // also to a guest, because it names no room
		case m.Push.GetTicket() != nil || len(m.Push.GetStale()) > 0: // from the user's seats
			if !s.Is(NoTickets) {
				s.Set(holdsTickets, true)
				s.Push(m.Push)
			}
		case !sv.receivesListChange(s, m.Push) || !allowed.Covers(room) && m.Push.GetNotifications() == nil:
		case m.Joined != "":
			key := rooms.KeyFor(s, room)
			sv.hub.Pass(key.Shard(), func() { sv.peers.Of(key.Shard()).followJoined(s, key) })
		default:
			s.Push(m.Push)
		}
	}
}

// receivesListChange reports whether a socket follows its user's conversations, or may read what a push is about.
func (sv *Service) receivesListChange(s *conn.Socket, p *wire.Push) bool {
	allowed := rooms.GrantsOf(s)
	return s.Is(followsConversations) || p.GetNotifications() != nil && allowed.Allows("notifications") ||
		len(p.GetScheduled()) > 0 && allowed.Allows("scheduled")
}

// followJoined makes a socket follow a room that has been added to its user's list. A socket that still follows it has
// missed the end of the earlier membership, and with it that the settings were reset.
func (sv *Service) followJoined(s *conn.Socket, key rooms.Key) {
	if sv.followed[key.Shard()][key].follower(s) != nil {
		s.Push(&wire.Push{Conversations: []*wire.Conversation{{Room: key.ID, Settings: &wire.ConversationSettings{}}}})
	}
	sv.follow(s, []string{key.ID})
	sv.alertJoined(s, key)
}
