package pusher

import (
	"cmp"
	"encoding/json"
	"fmt"
	"maps"
	"math/rand/v2"
	"net/http"
	"slices"
	"strings"
	"time"

	"muster/actors/link"
	"muster/clients/wire"
	"muster/edge/hub"
	"muster/edge/publish"
	"muster/edge/request"
)

const (
	askAgain = 250 * time.Millisecond // up to twice as long
	askFor   = 10 * time.Second       // longer than a shard is without a leader, and settles

	infoTimeout = 5 * time.Second // how long a new subscriber waits for the list to show their user_info
)

// shard is the channels of one shard that have subscribers here. It belongs to the shard's turns, as all here does.
type shard struct {
	channels map[string]*channel
	passed   recent
}

type channel struct {
	name    string
	subs    map[*subscription]bool
	waiting []*subscription   // have their place, and wait to be among the members
	members map[string]listed // by user; nil: the core has not said yet
	success []byte            // the frame that lists them; nil: not made since they have changed
}

// listed is a member as it stands in that frame: as JSON within a string.
type listed struct{ id, info string }

func listing(user, info string) listed {
	return listed{within(text(user)), within(string(infoOf(info)))}
}

func within(json string) string {
	quoted := text(json)
	return quoted[1 : len(quoted)-1]
}

// subscription is a socket's place in a channel.
type subscription struct {
	client     *client
	channel    string
	shard      uint32
	user, info string // of a member

	ready bool               // it was told that it has succeeded
	stale listed             // its member's previous listing, while it waits for that to change
	last  *link.ChannelEvent // of a cache channel, until then
}

func (sub *subscription) caller() request.Caller {
	c := sub.client
	from := c.server.caller(cmp.Or(sub.user, c.id))
	from.Session, from.Conn = c.id, c.out.ID
	return from
}

func (sub *subscription) place() *link.Up {
	return request.Subscribe(sub.caller(), sub.channel, sub.user != "", sub.info)
}

// channelOf is nil if the subscription has ended.
func (s *Server) channelOf(sub *subscription) *channel {
	if ch := s.shards[sub.shard].channels[sub.channel]; ch != nil && ch.subs[sub] {
		return ch
	}
	return nil
}

// enter begins a subscription, which replaces the socket's old one for that channel unless that is nil. It may be
// called from anywhere, as may leave and relay.
func (s *Server) enter(sub, old *subscription) {
	s.inTurn(sub.shard, func(h *hub.Hub) {
		switch {
		case old == nil:
		case old.user == sub.user && s.channelOf(old) != nil: // it keeps the place, so nobody sees it leave
			sub.ready = old.ready
			s.remove(s.channelOf(old), old)
		default:
			s.drop(h, old, link.Cause_BYE)
		}
		all := s.shards[sub.shard].channels
		if all[sub.channel] == nil {
			all[sub.channel] = &channel{name: sub.channel, subs: map[*subscription]bool{}}
		}
		all[sub.channel].subs[sub] = true
		s.subscriptions.Inc()
		s.askPlace(h, sub)
	})
}

// askPlace asks until a core has decided: a client does not ask twice.
func (s *Server) askPlace(h *hub.Hub, sub *subscription) {
	if s.channelOf(sub) == nil {
		return
	}
	h.CallNow(sub.shard, sub.place(), nil, func(d *link.Down) {
		switch ch, r := s.channelOf(sub), d.GetRoom(); {
		case ch == nil:
		case r == nil || publish.Unsettled(r.Code):
			time.AfterFunc(askAgain+rand.N(askAgain), func() {
				s.inTurn(sub.shard, func(h *hub.Hub) { s.askPlace(h, sub) })
			})
		case r.Code == link.Code_OK:
			sub.last, ch.waiting = r.Last, append(ch.waiting, sub)
			s.awaitInfo(ch, sub)
			ch.welcome()
		default:
			s.drop(h, sub, link.Cause_BYE)
			sub.client.forget(sub)
			sub.client.write(refusalOf(sub.channel, r))
		}
	})
}

// awaitInfo delays a member's success while the list has their previous info, because the core publishes changes in
// batches. The wait is bounded, because another of their sockets may restore that info within the batch.
func (s *Server) awaitInfo(ch *channel, sub *subscription) {
	m, is := ch.members[sub.user]
	if !is || sub.ready || sub.info == "" || m == listing(sub.user, sub.info) {
		return
	}
	sub.stale = m
	time.AfterFunc(infoTimeout, func() {
		s.inTurn(sub.shard, func(*hub.Hub) {
			sub.stale = (listed{})
			if s.channelOf(sub) != nil {
				ch.welcome()
			}
		})
	})
}

func refusalOf(channel string, r *link.RoomReply) []byte {
	if r.Code == link.Code_LIMIT {
		return overLimit(channel, r.Message)
	}
	return refusalFrame(channel, "ServerError", http.StatusInternalServerError, r.Message)
}

func (s *Server) leave(sub *subscription, cause link.Cause) {
	s.inTurn(sub.shard, func(h *hub.Hub) { s.drop(h, sub, cause) })
}

func (s *Server) drop(h *hub.Hub, sub *subscription, cause link.Cause) {
	ch := s.channelOf(sub)
	if ch == nil {
		return
	}
	s.remove(ch, sub)
	if len(ch.subs) == 0 {
		delete(s.shards[sub.shard].channels, ch.name)
	}
	h.Notify(sub.shard, request.Unsubscribe(sub.caller(), sub.channel, cause))
}

// remove forgets a subscription without notifying the core.
func (s *Server) remove(ch *channel, sub *subscription) {
	s.subscriptions.Dec()
	delete(ch.subs, sub)
	ch.waiting = slices.DeleteFunc(ch.waiting, func(other *subscription) bool { return other == sub })
}

// relay gives a client's event to the core, which gives it to the edges.
func (s *Server) relay(from *subscription, e *link.ChannelEvent) {
	s.inTurn(from.shard, func(h *hub.Hub) {
		if s.channelOf(from) == nil || !from.ready {
			from.client.complain(0, "client events require a successful subscription")
			return
		}
		s.events.WithLabelValues("client").Inc()
		h.Notify(from.shard, request.Trigger(app, e))
	})
}

// announce lists the subscriptions of a shard for its new leader.
func (s *Server) announce(a *hub.Announcement) {
	if !a.Whole() {
		return
	}
	for _, ch := range s.shards[a.Shard].channels {
		for sub := range ch.subs {
			c := sub.place().GetRoom()
			m := a.Reserve(128 + len(c.Room) + len(c.User) + len(c.Session) + len(c.GetEnter().GetInfo()))
			m.Rooms = append(m.Rooms, c)
		}
	}
}

// receive handles an event or a change of members in a channel. It returns false for any other message.
func (s *Server) receive(m *link.Down) bool {
	sh, e := &s.shards[m.Shard], m.GetChannelEvent()
	name, ok := link.ChannelOf(cmp.Or(e.GetRoom(), m.GetRoomChange().GetRoom()))
	if !ok && e == nil {
		return false
	}
	switch ch := sh.channels[name]; {
	case ch == nil:
	case e == nil:
		ch.change(m.GetRoomChange())
		ch.welcome()
	case e.Name == link.MemberErased:
		ch.close(e.User)
	case e.Id == 0 || sh.passed.first(e.Id, time.Now()):
		ch.tell(eventFrame(name, e), e.Except)
		for _, sub := range ch.waiting {
			if e.Id != 0 && link.IsCacheChannel(name) {
				sub.last = e
			}
		}
	}
	return true
}

// tell writes frames to the subscribers, but for one socket.
func (ch *channel) tell(frames []byte, except string) {
	for sub := range ch.subs {
		if sub.ready && sub.client.id != except {
			sub.client.write(frames)
		}
	}
}

// close ends the sockets of a member, for good.
func (ch *channel) close(user string) {
	for sub := range ch.subs {
		if sub.user == user {
			sub.client.out.Fail(wire.CloseRevoked)
		}
	}
}

// change takes over what the core says of the members.
func (ch *channel) change(c *link.RoomChange) {
	if ch.members == nil && !c.All { // of subscribers who have gone since
		return
	}
	gone := map[string]listed{}
	ch.success = nil
	if c.All {
		gone, ch.members = ch.members, make(map[string]listed, len(c.Enter))
	}
	var frames []byte
	for _, o := range slices.Concat(c.Enter, c.Update) {
		before, known := ch.members[o.User]
		if !known {
			before, known = gone[o.User]
		}
		now := listing(o.User, o.Info)
		if known && before != now {
			// The protocol has no event for new info, and many clients would list a member twice who is added twice.
			frames = append(frames, ch.removedFrame(o.User)...)
		}
		if before != now {
			frames = append(frames, frame("pusher_internal:member_added", ch.name,
				object{"user_id": o.User, "user_info": infoOf(o.Info)})...)
		}
		ch.members[o.User] = now
		delete(gone, o.User)
	}
	for _, o := range c.Leave {
		if member, is := ch.members[o.User]; is {
			gone[o.User] = member
			delete(ch.members, o.User)
		}
	}
	for _, user := range slices.Sorted(maps.Keys(gone)) {
		frames = append(frames, ch.removedFrame(user)...)
	}
	if frames != nil {
		ch.tell(frames, "")
	}
}

func (ch *channel) removedFrame(user string) []byte {
	return frame("pusher_internal:member_removed", ch.name, object{"user_id": user})
}

func infoOf(info string) json.RawMessage { return json.RawMessage(cmp.Or(info, "null")) }

// welcome tells those who wait, and need not any more, that they have succeeded.
func (ch *channel) welcome() {
	ch.waiting = slices.DeleteFunc(ch.waiting, func(sub *subscription) bool {
		if m, is := ch.members[sub.user]; sub.user != "" && (!is || m == sub.stale) {
			return false
		}
		sub.client.write(ch.succeeded())
		if sub.last != nil {
			sub.client.write(eventFrame(ch.name, sub.last))
		} else if link.IsCacheChannel(ch.name) {
			sub.client.write(eventFrame(ch.name, &link.ChannelEvent{Name: "pusher:cache_miss"}))
		}
		sub.ready, sub.last = true, nil
		return true
	})
}

// succeeded is the frame subscription_succeeded. When thousands join at once, to encode the list for each of them would
// hold up all else in this shard's turns.
func (ch *channel) succeeded() []byte {
	if ch.success != nil {
		return ch.success
	}
	data := "{}"
	if isPresence(ch.name) {
		var ids, hash []string
		for _, user := range slices.Sorted(maps.Keys(ch.members)) {
			m := ch.members[user]
			ids, hash = append(ids, m.id), append(hash, m.id+":"+m.info)
		}
		data = fmt.Sprintf(`{\"presence\":{\"count\":%d,\"hash\":{%s},\"ids\":[%s]}}`,
			len(ids), strings.Join(hash, ","), strings.Join(ids, ","))
	}
	ch.success = eventFrame(ch.name,
		&link.ChannelEvent{Name: "pusher_internal:subscription_succeeded", Data: `"` + data + `"`})
	return ch.success
}

// recent is the ids of events that may yet come again.
type recent struct {
	now, before map[uint64]bool
	since       time.Time
}

// first notes an id, and reports whether it is new.
func (r *recent) first(id uint64, now time.Time) bool {
	if now.Sub(r.since) > 2*askFor {
		*r = recent{now: map[uint64]bool{}, before: r.now, since: now}
	}
	known := r.now[id] || r.before[id]
	r.now[id] = true
	return !known
}
