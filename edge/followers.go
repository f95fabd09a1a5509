package edge

import (
	"slices"

	"muster/actors/link"
	"muster/actors/presence"
	"muster/clients/wire"
	"muster/edge/request"
)

// Who follows which room that lasts. A follow is a claim: the session hears the room from when the room's core has said
// that its user is a member, in the same stream as what the room says, and again so after each announcement.

// followed is a room that sessions here follow, of the hub of its shard.
type followed struct {
	key       presence.Key
	shard     uint32
	turn      uint8 // of a large room: whose it is to be told how it stands, …
	turns     uint8 // … and how many are to come
	followers []follower
}

type follower struct {
	s        *socket
	admitted bool
}

// followKey finds the place of a session among the followers of a room.
type followKey struct {
	room *followed
	s    *socket
}

func (h *hub) followedRoom(key presence.Key) *followed { return h.shards[roomShard(key)].followed[key] }

// follower is good until one is added or dropped; nil: the session is none.
func (h *hub) follower(f *followed, s *socket) *follower {
	if i, ok := h.followerAt[followKey{f, s}]; ok {
		return &f.followers[i]
	}
	return nil
}

// followersOf are the sessions of a user that follow a room.
func (h *hub) followersOf(f *followed, user string) (list []*socket) {
	if f == nil {
		return nil
	}
	for _, s := range h.edge.sessionsOf(presence.Key{App: f.key.App, User: user}) {
		if h.follower(f, s) != nil {
			list = append(list, s)
		}
	}
	return list
}

func (e *Edge) sessionsOf(user presence.Key) []*socket {
	if u := e.users.get(userShard(user), user); u != nil {
		return u.conns()
	}
	return nil
}

// addFollower notes that a session follows a room; false: it did already.
func (h *hub) addFollower(n uint32, key presence.Key, s *socket) bool {
	f := h.shards[n].followed[key]
	if f == nil {
		f = &followed{key: key, shard: n}
		h.shards[n].followed[key] = f
	} else if h.follower(f, s) != nil {
		return false
	}
	h.followerAt[followKey{f, s}] = int32(len(f.followers))
	h.follows[s], f.followers = append(h.follows[s], f), append(f.followers, follower{s: s})
	return true
}

// dropFollower is its end. The core is told with the last one.
func (h *hub) dropFollower(f *followed, s *socket) {
	i, last := h.followerAt[followKey{f, s}], len(f.followers)-1
	f.followers[i] = f.followers[last]
	h.followerAt[followKey{f, f.followers[i].s}] = i
	delete(h.followerAt, followKey{f, s})
	if f.followers = slices.Delete(f.followers, last, last+1); last == 0 {
		delete(h.shards[f.shard].followed, f.key)
		h.up(f.shard, &link.Up{
			Body: &link.Up_Follow{Follow: &link.Follow{App: f.key.App, Rooms: []string{f.key.User}}},
		})
	}
}

// unfollow is dropFollower for a session that goes on.
func (h *hub) unfollow(f *followed, s *socket) {
	h.follows[s] = slices.DeleteFunc(h.follows[s], func(other *followed) bool { return other == f })
	h.dropFollower(f, s)
}

// unfollowAll forgets a session that ends.
func (h *hub) unfollowAll(s *socket) {
	for _, f := range h.follows[s] {
		h.dropFollower(f, s)
	}
	delete(h.follows, s)
	delete(h.behind, s)
}

// following has a session follow rooms, and asks how they stand.
type following struct {
	s       *socket
	rooms   []string
	gather  *conversations // nil: the session is told by a push, …
	onlyNew bool           // … and not of those that it follows already
}

// followHere follows rooms of this hub's shards.
func (h *hub) followHere(m *following) {
	var by [shards][]string
	for _, room := range m.rooms {
		key := presence.Key{App: m.s.user.key.App, User: room}
		if n := roomShard(key); m.s.phase() < closing && (h.addFollower(n, key, m.s) || !m.onlyNew) {
			by[n] = append(by[n], room)
		}
	}
	for n, rooms := range by {
		if rooms != nil {
			h.askFollow(uint32(n), m, rooms)
		}
	}
	if m.gather != nil {
		m.gather.done(h)
	}
}

func (h *hub) askFollow(n uint32, m *following, rooms []string) {
	if m.gather != nil {
		m.gather.add()
	}
	call := h.expect(n, long, func(d *link.Down) {
		list := request.Followed(d.GetFollowing())
		h.admitFollower(n, m.s, list)
		switch {
		case m.gather != nil:
			m.gather.take(h, list)
		case list != nil:
			m.s.push(&wire.Push{Conversations: list})
		default:
			h.followHere(&following{s: m.s, rooms: rooms})
		}
	})
	h.upSoon(n, call, &link.Up{Body: &link.Up_Follow{Follow: &link.Follow{
		Call: call, App: m.s.user.key.App, User: m.s.user.key.User, Rooms: rooms,
	}}})
}

// admitFollower takes what a core says of a session's follows.
func (h *hub) admitFollower(n uint32, s *socket, list []*wire.Conversation) {
	for _, c := range list {
		key := presence.Key{App: s.user.key.App, User: c.Room}
		h.say(key) // what it has said before is not for a new follower, and no hole to an old one
		f := h.shards[n].followed[key]
		switch who := h.follower(f, s); {
		case who != nil && c.Gone:
			h.unfollow(f, s)
		case who != nil:
			who.admitted = true
		case !c.Gone: // its user was removed, and added again
			h.followHere(&following{s: s, rooms: []string{c.Room}})
		}
	}
}

// announced takes how the rooms stand that a user here follows, as their new core says. That shows what was stored and
// never told.
func (h *hub) announced(n uint32, m *link.Following) {
	for _, s := range h.edge.sessionsOf(presence.Key{App: m.App, User: m.User}) {
		list := slices.DeleteFunc(request.Followed(m), func(c *wire.Conversation) bool {
			return h.follower(h.followedRoom(presence.Key{App: m.App, User: c.Room}), s) == nil
		})
		if len(list) > 0 {
			h.admitFollower(n, s, list)
			s.push(&wire.Push{Conversations: list})
		}
	}
}

// dismiss ends the follows of those whom an entry leaves without this conversation. They still hear the entry.
func (h *hub) dismiss(f *followed, e *wire.RoomMessage) {
	var out []*socket
	for _, c := range e.Members {
		if c.Role == "" {
			out = append(out, h.followersOf(f, c.User)...)
		}
	}
	if e.Ended || e.RoomChange.GetSettings().GetClosed() {
		for _, who := range f.followers {
			out = append(out, who.s)
		}
	}
	for _, s := range out {
		if h.follower(f, s).admitted { // else its own answer is yet to come
			h.say(f.key)
			h.unfollow(f, s)
			s.push(&wire.Push{Conversations: []*wire.Conversation{{Room: f.key.User, Gone: true}}})
		}
	}
}
