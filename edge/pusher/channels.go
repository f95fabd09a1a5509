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
	retryDelay  = 250 * time.Millisecond // jitter may double it
	callTimeout = 10 * time.Second       // longer than a shard takes to elect a leader and settle

	infoTimeout = 5 * time.Second // how long a new subscriber waits for the list to show their user_info
)

// shard holds one shard's channels that have subscribers on this node. Like all state in this file, it is accessed only
// in turns of the shard's hub.
type shard struct {
	channels  map[string]*channel
	delivered recentIDs
}

type channel struct {
	name    string
	subs    map[*subscription]bool
	waiting []*subscription          // accepted by the core, but not yet in the member list
	members map[string]encodedMember // by user; nil until the core sends the list
	success []byte                   // the cached subscription_succeeded frame; nil after the members change
}

// encodedMember is a member as it appears in subscription_succeeded: JSON that is escaped for use inside a string.
type encodedMember struct{ id, info string }

func encodeMember(user, info string) encodedMember {
	return encodedMember{escapeJSON(toJSON(user)), escapeJSON(string(infoOf(info)))}
}

func escapeJSON(json string) string {
	quoted := toJSON(json)
	return quoted[1 : len(quoted)-1]
}

// subscription is one socket's subscription to a channel.
type subscription struct {
	client     *client
	channel    string
	shard      uint32
	user, info string // set in presence channels

	ready bool               // the client has been sent subscription_succeeded
	stale encodedMember      // the member's previous entry, while the subscription waits for it to change
	last  *link.ChannelEvent // a cache channel's last event, held until the subscription is ready
}

func (sub *subscription) caller() request.Caller {
	c := sub.client
	from := c.server.caller(cmp.Or(sub.user, c.id))
	from.Session, from.Conn = c.id, c.out.ID
	return from
}

func (sub *subscription) subscribeRequest() *link.Up {
	return request.Subscribe(sub.caller(), sub.channel, sub.user != "", sub.info)
}

// channelOf returns a subscription's channel, or nil if the subscription has ended.
func (s *Server) channelOf(sub *subscription) *channel {
	if ch := s.shards[sub.shard].channels[sub.channel]; ch != nil && ch.subs[sub] {
		return ch
	}
	return nil
}

// startSubscription starts a subscription. If old is not nil, it replaces that subscription of the same socket and
// channel. It may be called from any goroutine, as may endSubscription and relayClientEvent.
func (s *Server) startSubscription(sub, old *subscription) {
	s.inTurn(sub.shard, func(h *hub.Hub) {
		switch {
		case old == nil:
		case old.user == sub.user && s.channelOf(old) != nil: // the core is not told, so nobody sees the member leave
			sub.ready = old.ready
			s.forgetSubscription(s.channelOf(old), old)
		default:
			s.dropSubscription(h, old, link.Cause_BYE)
		}
		all := s.shards[sub.shard].channels
		if all[sub.channel] == nil {
			all[sub.channel] = &channel{name: sub.channel, subs: map[*subscription]bool{}}
		}
		all[sub.channel].subs[sub] = true
		s.subscriptions.Inc()
		s.subscribeOnCore(h, sub)
	})
}

// subscribeOnCore sends a subscription to the core. It retries until the core accepts or rejects it, because Pusher
// clients do not retry.
func (s *Server) subscribeOnCore(h *hub.Hub, sub *subscription) {
	if s.channelOf(sub) == nil {
		return
	}
	h.CallNow(sub.shard, sub.subscribeRequest(), nil, func(d *link.Down) {
		switch ch, r := s.channelOf(sub), d.GetRoom(); {
		case ch == nil:
		case r == nil || publish.ShouldRetry(r.Code):
			time.AfterFunc(retryDelay+rand.N(retryDelay), func() {
				s.inTurn(sub.shard, func(h *hub.Hub) { s.subscribeOnCore(h, sub) })
			})
		case r.Code == link.Code_OK:
			sub.last, ch.waiting = r.Last, append(ch.waiting, sub)
			s.awaitInfo(ch, sub)
			ch.confirmWaiting()
		default:
			s.dropSubscription(h, sub, link.Cause_BYE)
			sub.client.forgetRejected(sub)
			sub.client.write(refusalOf(sub.channel, r))
		}
	})
}

// awaitInfo delays subscription_succeeded while the member list still has the user's previous info, because the core
// publishes changes in batches. The wait is bounded, because another of the user's sockets may restore that info within
// the batch.
func (s *Server) awaitInfo(ch *channel, sub *subscription) {
	m, is := ch.members[sub.user]
	if !is || sub.ready || sub.info == "" || m == encodeMember(sub.user, sub.info) {
		return
	}
	sub.stale = m
	time.AfterFunc(infoTimeout, func() {
		s.inTurn(sub.shard, func(*hub.Hub) {
			sub.stale = (encodedMember{})
			if s.channelOf(sub) != nil {
				ch.confirmWaiting()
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

func (s *Server) endSubscription(sub *subscription, cause link.Cause) {
	s.inTurn(sub.shard, func(h *hub.Hub) { s.dropSubscription(h, sub, cause) })
}

func (s *Server) dropSubscription(h *hub.Hub, sub *subscription, cause link.Cause) {
	ch := s.channelOf(sub)
	if ch == nil {
		return
	}
	s.forgetSubscription(ch, sub)
	if len(ch.subs) == 0 {
		delete(s.shards[sub.shard].channels, ch.name)
	}
	h.Notify(sub.shard, request.Unsubscribe(sub.caller(), sub.channel, cause))
}

// forgetSubscription removes a subscription without notifying the core.
func (s *Server) forgetSubscription(ch *channel, sub *subscription) {
	s.subscriptions.Dec()
	delete(ch.subs, sub)
	ch.waiting = slices.DeleteFunc(ch.waiting, func(other *subscription) bool { return other == sub })
}

// relayClientEvent sends a client event to the core, which forwards it to the edge nodes.
func (s *Server) relayClientEvent(from *subscription, e *link.ChannelEvent) {
	s.inTurn(from.shard, func(h *hub.Hub) {
		if s.channelOf(from) == nil || !from.ready {
			from.client.sendError(0, "client events require a successful subscription")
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
			c := sub.subscribeRequest().GetRoom()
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
		ch.applyChange(m.GetRoomChange())
		ch.confirmWaiting()
	case e.Name == link.MemberErased:
		ch.disconnectUser(e.User)
	case e.Id == 0 || sh.delivered.addIfNew(e.Id, time.Now()):
		ch.broadcast(eventFrame(name, e), e.Except)
		for _, sub := range ch.waiting {
			if e.Id != 0 && link.IsCacheChannel(name) {
				sub.last = e
			}
		}
	}
	return true
}

// broadcast writes frames to all ready subscribers, except for the socket with the given ID.
func (ch *channel) broadcast(frames []byte, except string) {
	for sub := range ch.subs {
		if sub.ready && sub.client.id != except {
			sub.client.write(frames)
		}
	}
}

// disconnectUser closes a member's sockets, with a code that tells the clients not to reconnect.
func (ch *channel) disconnectUser(user string) {
	for sub := range ch.subs {
		if sub.user == user {
			sub.client.out.Fail(wire.CloseRevoked)
		}
	}
}

// applyChange applies the core's change to the member list, and notifies the subscribers.
func (ch *channel) applyChange(c *link.RoomChange) {
	if ch.members == nil && !c.All { // a late change, meant for subscribers who have since left
		return
	}
	gone := map[string]encodedMember{}
	ch.success = nil
	if c.All {
		gone, ch.members = ch.members, make(map[string]encodedMember, len(c.Enter))
	}
	var frames []byte
	for _, o := range slices.Concat(c.Enter, c.Update) {
		before, known := ch.members[o.User]
		if !known {
			before, known = gone[o.User]
		}
		now := encodeMember(o.User, o.Info)
		if known && before != now {
			// The protocol has no event for changed info, and many clients list a member twice if they are added twice.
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
		ch.broadcast(frames, "")
	}
}

func (ch *channel) removedFrame(user string) []byte {
	return frame("pusher_internal:member_removed", ch.name, object{"user_id": user})
}

func infoOf(info string) json.RawMessage { return json.RawMessage(cmp.Or(info, "null")) }

// confirmWaiting sends subscription_succeeded to each waiting subscriber that no longer needs to wait for the member
// list.
func (ch *channel) confirmWaiting() {
	ch.waiting = slices.DeleteFunc(ch.waiting, func(sub *subscription) bool {
		if m, is := ch.members[sub.user]; sub.user != "" && (!is || m == sub.stale) {
			return false
		}
		sub.client.write(ch.successFrame())
		if sub.last != nil {
			sub.client.write(eventFrame(ch.name, sub.last))
		} else if link.IsCacheChannel(ch.name) {
			sub.client.write(eventFrame(ch.name, &link.ChannelEvent{Name: "pusher:cache_miss"}))
		}
		sub.ready, sub.last = true, nil
		return true
	})
}

// successFrame returns the subscription_succeeded frame. It is cached, because encoding the member list for each of
// thousands of simultaneous joins would stall the hub.
func (ch *channel) successFrame() []byte {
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

// recentIDs holds the IDs of recent events, which a retry may deliver again.
type recentIDs struct {
	now, before map[uint64]bool
	since       time.Time
}

// addIfNew records an ID, and reports whether it is new.
func (r *recentIDs) addIfNew(id uint64, now time.Time) bool {
	if now.Sub(r.since) > 2*callTimeout {
		*r = recentIDs{now: map[uint64]bool{}, before: r.now, since: now}
	}
	known := r.now[id] || r.before[id]
	r.now[id] = true
	return !known
}
