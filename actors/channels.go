package actors

import (
	"encoding/json"
	"slices"
	"strings"
	"time"

	"muster/actors/core"
	"muster/actors/link"
	"muster/actors/occupancy"
	"muster/actors/presence"
	"muster/actors/row"
)

// A channel of Pusher's protocol is a room with events. What edges ask of one is here, its rows in channelrows.go.

// Channels is what a core that has channels must know.
type Channels struct {
	Webhooks []string // Pusher's names of what becomes an event, such as member_added
}

const (
	cacheFor  = 30 * time.Minute
	missEvery = 10 * time.Second // between two events that say that a cache is empty

	noChannels = "a core node was started without --pusher"
)

// channelConfig is the room that a channel is.
func channelConfig(cfg occupancy.Config) occupancy.Config {
	cfg.Channel, cfg.Occupants, cfg.Places = true, link.MaxChannelMembers, 200_000
	return cfg
}

// askChannels answers how channels stand.
func (s *shardActor) askChannels(answer *link.Answer, app string, q *link.ChannelQuery) {
	if s.refuseChannels(answer, q.GetRoom()) {
		return
	}
	if q.GetRoom() != "" {
		answer.Channels = []*link.Channel{s.channelInfo(core.Key{App: app, User: q.Room}, q.GetMembers())}
		return
	}
	for k, a := range s.rooms {
		name, ok := link.ChannelOf(k.User)
		if !ok || k.App != app || !strings.HasPrefix(name, q.GetPrefix()) || link.IsUserChannel(name) ||
			!a.room().inUse() {
			continue
		}
		if answer.More = len(answer.Channels) == link.MaxChannelsListed; answer.More {
			return
		}
		answer.Channels = append(answer.Channels, s.channelInfo(k, false))
	}
}

// refuseChannels says in the answer why nothing can be said of channels now, if that is so.
func (s *shardActor) refuseChannels(answer *link.Answer, id string) bool {
	switch {
	case s.node.cfg.Channels == nil:
		answer.Code, answer.Message = link.Code_BAD_REQUEST, noChannels
	case id != "" && !link.IsChannel(id):
		answer.Code, answer.Message = link.Code_BAD_REQUEST, "no such channel"
	case s.settling && answer.Call != 0: // not all subscribers are known. Who wants no answer would not try again
		answer.Code, answer.Message = link.Code_UNAVAILABLE, settles
	}
	return answer.Code != link.Code_OK
}

func (s *shardActor) channelInfo(k core.Key, members bool) *link.Channel {
	c := &link.Channel{Room: k.User}
	if a := s.rooms[k]; a != nil {
		users, subscriptions := a.room().Counts()
		c.Users, c.Subscriptions = uint32(users), uint32(subscriptions)
		if members && users > 0 {
			c.Members = a.room().Users()
		}
	}
	return c
}

// trigger gives an event to the edges with subscribers of its channel. That of a client has no call, and no answer.
func (s *shardActor) trigger(e core.Edge, answer *link.Answer, app string, m *link.ChannelEvent, now time.Time) {
	k := core.Key{App: app, User: m.GetRoom()}
	name, _ := link.ChannelOf(k.User)
	byClient := answer.Call == 0
	cached := !byClient && link.IsCacheChannel(name)
	switch {
	case s.refuseChannels(answer, k.User):
	case !s.holds(k, link.KindRoom):
		answer.Code, answer.Message = link.Code_BAD_REQUEST, "no such channel in this shard"
	case cached:
		answer.Code, answer.Message = s.cache(k, m, now)
	}
	if a := s.rooms[k]; a != nil && answer.Code == link.Code_OK {
		s.tellChannel(a, m)
	}
	answer.Channels = []*link.Channel{s.channelInfo(k, false)}
	switch {
	case byClient:
		s.keepHook(k, clientHook(m), now)
	case cached && answer.Code == link.Code_OK:
		s.whenDurable(func(err error) {
			if err != nil {
				answer.Code, answer.Message = link.Code_UNAVAILABLE, err.Error()
			}
			s.answer(e, answer)
		})
	default:
		s.answer(e, answer)
	}
}

func (s *shardActor) tellChannel(a *activation, m *link.ChannelEvent) {
	for _, to := range a.room().Edges() {
		s.out.send(to, &link.Down{Body: &link.Down_ChannelEvent{ChannelEvent: m}})
	}
}

// forgetMember takes a user who is erased out of this shard's presence channels, and so out of their rows. Its sockets
// need not have signed in, so only the channels know them. false: the answer says why not now.
func (s *shardActor) forgetMember(answer *link.Answer, user core.Key) bool {
	if s.node.cfg.Channels == nil {
		return true
	}
	if s.refuseChannels(answer, "") {
		return false
	}
	for k, a := range s.rooms {
		if k.App == user.App && link.IsChannel(k.User) && a.room().Occupies(user.User) {
			s.tellChannel(a, &link.ChannelEvent{Room: k.User, Name: link.MemberErased, User: user.User})
			s.enqueue(a, &roomInput{in: occupancy.Evict{User: user.User}})
		}
	}
	return true
}

// cache makes an event the last one of its channel.
func (s *shardActor) cache(k core.Key, m *link.ChannelEvent, now time.Time) (link.Code, string) {
	if code, why := s.canKeep(needsSpace); code != link.Code_OK {
		return code, why
	}
	a, until := s.roomFor(k, now), now.Add(cacheFor)
	if a == nil {
		return link.Code_BUSY, "temporarily suspended after repeated internal errors"
	}
	last := &link.ChannelEvent{Name: m.Name, Data: m.Data, Until: until.UnixMilli()}
	if s.proposeChannel(k, []core.Put{{Row: cacheRow, Value: last}}, nil, now) != nil {
		s.enqueue(a, &roomInput{in: occupancy.Update{}}) // changes nothing, and lets it go if it is idle
		return link.Code_UNAVAILABLE, noRoom
	}
	c := a.room().channel
	c.cached, c.missed = until, time.Time{}
	a.setDeadline()
	return link.Code_OK, ""
}

// lastEvent is what a new subscriber of a cache channel is given; nil: there is none, and the application is told so.
func (s *shardActor) lastEvent(a *activation, now time.Time) *link.ChannelEvent {
	c, last := a.room().channel, &link.ChannelEvent{}
	switch {
	case !link.IsCacheChannel(c.name):
	case now.Before(c.cached) && (ownRows{s, row.Channel(a.key)}).Get(cacheRow, last):
		return last
	case now.Sub(c.missed) >= missEvery:
		c.missed = now
		s.keepHook(a.key, hook{Name: "cache_miss"}, now)
	}
	return nil
}

// hook is an event as Pusher's webhooks have it.
type hook struct {
	Name    string `json:"name"`
	Channel string `json:"channel"`
	Event   string `json:"event,omitempty"`
	Data    string `json:"data,omitempty"`
	Socket  string `json:"socket_id,omitempty"`
	User    string `json:"user_id,omitempty"`
}

func clientHook(m *link.ChannelEvent) hook {
	return hook{Name: "client_event", Event: m.GetName(), Data: m.GetData(), Socket: m.GetExcept(), User: m.GetUser()}
}

// wanted reports whether the application wants to hear of something in a channel.
func (s *shardActor) wanted(k core.Key, what string) bool {
	name, _ := link.ChannelOf(k.User)
	c := s.node.cfg.Channels
	return c != nil && slices.Contains(c.Webhooks, what) && !link.IsUserChannel(name)
}

// keepHook stores an event that changes nothing. It is lost while the disk does not keep up.
func (s *shardActor) keepHook(k core.Key, h hook, now time.Time) {
	if s.wanted(k, h.Name) && (!s.keepsUp() || s.lowOnSpace() || s.proposeChannel(k, nil, []hook{h}, now) != nil) {
		s.node.stats.EventsLost.Add(1)
	}
}

// proposeChannel stores what has changed of a channel together with the events that say so.
func (s *shardActor) proposeChannel(k core.Key, puts []core.Put, hooks []hook, now time.Time) error {
	p := &proposal{byCommand: true, writes: row.Puts(nil, row.Channel(k), puts)}
	s.showUncommitted(p, 0)
	for _, h := range hooks {
		if s.wanted(k, h.Name) {
			h.Channel, _ = link.ChannelOf(k.User)
			text, _ := json.Marshal(h) // of texts alone
			s.proposeEvent(p, k, presence.Event{Type: link.ChannelEventType + h.Name, At: now, JSON: string(text)})
		}
	}
	return s.propose(p, now)
}

// ChannelEvents are the events as Pusher's webhook reads them, with a cursor of its own.
type ChannelEvents struct{ PushEvents }

// NewChannelEvents reads those of a node.
func NewChannelEvents(n *Node) ChannelEvents { return ChannelEvents{PushEvents{n, "#pusher"}} }

// SetHookCursor is as Node.SetHookCursor.
func (c ChannelEvents) SetHookCursor(shard uint32, seq uint64, _ []*link.Event) error {
	if upgraded := c.Node.cfg.Upgraded; upgraded != nil && !upgraded() { // no such row yet, and no channels
		return nil
	}
	return c.Node.write(shard, []Write{{Key: row.PushCursorKey(c.Service), Value: row.EncodeCursor(seq)}})
}
