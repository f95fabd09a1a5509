package chathost

import (
	"slices"
	"time"

	"muster/actors/chat"
	"muster/actors/core"
	"muster/actors/kernel"
	"muster/actors/link"
	"muster/actors/shard"
	"muster/clients/wire"
)

// subscription lists the edge nodes on which members subscribe to a room.
type subscription struct {
	edges  []core.Edge
	cached kernel.Actor // the room as stored, while it is inactive; nil if it has not been read
}

func (h *Host) handleMessage(m *link.Up, _ time.Time) bool {
	f, ok := m.GetBody().(*link.Up_Follow)
	if ok {
		h.subscribe(shard.Sender(m), f.Follow)
	}
	return ok
}

// subscribe adds an edge node to some rooms and answers with their state for a user. From that answer on, the edge node
// forwards a room's pushes if the user is a member. A request without a user unsubscribes, and has no answer.
func (h *Host) subscribe(e core.Edge, f *link.Follow) {
	var states []*wire.Conversation
	uncommitted := false
	for _, id := range f.GetRooms() {
		switch k := (core.Key{App: f.App, ID: id}); {
		case !h.shard.Holds(k, link.KindRoom):
			h.shard.Stats.Malformed.Add(1)
		case f.User == "":
			h.unsubscribe(k, e)
		default:
			var room Room
			if f.Once {
				room = h.Peek(k).(Room)
			} else {
				room = h.peek(k, h.addSubscriber(k, e)).(Room)
			}
			c := room.Conversation(f.User, h.rooms.Rows(k))
			states = append(states, c)
			if c.Unread+c.UnreadVisible > 0 && room.LacksIndexes() {
				defer h.buildIndexes(k)
			}
			uncommitted = uncommitted || h.shard.Storage.Queue(h.rooms.Actor(k)) != nil
		}
	}
	if f.GetUser() == "" {
		return
	}
	answer := &link.Down{Body: &link.Down_Following{Following: &link.Following{
		Call: f.Call, App: f.App, User: f.User, Push: &wire.Push{Conversations: states}}}}
	if uncommitted {
		h.shard.Storage.SendAfterCommit(e, answer)
	} else {
		h.shard.Send(e, answer)
	}
}

// buildIndexes has a room of an earlier release index its deletions. Under load, that is left to a later request.
func (h *Host) buildIndexes(k core.Key) {
	if h.shard.Storage.KeepsUp() {
		h.rooms.FireTimer(k, h.shard.Now())
	}
}

func (h *Host) addSubscriber(k core.Key, e core.Edge) *subscription {
	sub := h.subscriptions[k]
	if sub == nil {
		sub = &subscription{}
		h.subscriptions[k] = sub
	}
	if !slices.Contains(sub.edges, e) {
		sub.edges = append(sub.edges, e)
		delete(h.vacant, k)
	}
	return sub
}

// A shard keeps up to maxVacant cached rooms for at least keepVacant after their last subscriber, who is often about to
// reconnect.
const (
	maxVacant  = 256
	keepVacant = 30 * time.Second
)

func (h *Host) unsubscribe(k core.Key, e core.Edge) {
	sub := h.subscriptions[k]
	if sub == nil || len(sub.edges) == 0 {
		return
	}
	switch sub.edges = slices.DeleteFunc(sub.edges, func(other core.Edge) bool { return other == e }); {
	case len(sub.edges) > 0:
	case sub.cached != nil && len(h.vacant) < maxVacant:
		h.vacant[k] = h.shard.Now()
	default:
		delete(h.subscriptions, k)
	}
}

func (h *Host) expireVacant(now time.Time) {
	for k, since := range h.vacant {
		if now.Sub(since) >= keepVacant {
			delete(h.subscriptions, k)
			delete(h.vacant, k)
		}
	}
}

func (h *Host) applyAnnouncement(e core.Edge, part *link.Announce, _ time.Time) {
	for _, f := range part.Follows {
		h.subscribe(e, f)
	}
}

// dropUnannounced unsubscribes an edge node from the rooms that its announcement does not list.
func (h *Host) dropUnannounced(e core.Edge, all *link.Announce, _ time.Time) {
	announced := map[core.Key]bool{}
	for _, f := range all.GetFollows() {
		for _, id := range f.GetRooms() {
			announced[core.Key{App: f.App, ID: id}] = true
		}
	}
	for k := range h.subscriptions {
		if !announced[k] {
			h.unsubscribe(k, e)
		}
	}
}

func (h *Host) applyEdgeChange(e core.Edge, change shard.EdgeChange, now time.Time) {
	if change == shard.EdgeLost {
		h.dropUnannounced(e, nil, now)
	}
}

// Pushes returns the pushes of a room's step, for Publish.
func Pushes(step *shard.DurableStep) []*link.RoomEntries {
	pushes := step.Pushes()
	for _, m := range pushes {
		// An edge node of the previous release would send a chunk for one user to everyone in the room that it names.
		if m.User == "" || len(m.Push.GetAppend()) == 0 {
			m.Room, m.Large = step.Key.ID, !m.FetchRequired && step.Actor.(Room).Large()
		}
	}
	return pushes
}

// Publish sends the pushes of a committed step to the edge nodes with subscribers or occupants. It then expels the
// occupants who have lost access.
func (h *Host) Publish(k core.Key, pushes []*link.RoomEntries, effects *chat.Effects) {
	var edges []core.Edge
	if sub := h.subscriptions[k]; sub != nil {
		edges = sub.edges
	}
	if occupied := h.occupancy.Room(k); occupied != nil && len(pushes) > 0 {
		for _, e := range occupied.Edges() {
			if !slices.Contains(edges, e) {
				edges = append(slices.Clip(edges), e)
			}
		}
	}
	room, active := h.rooms.Active(k).(Room)
	for _, m := range pushes {
		if active && m.User == "" && room.PrecedesListener(m.Push) {
			m = &link.RoomEntries{App: k.App, Room: k.ID, FetchRequired: true}
		}
		for _, e := range edges {
			h.shard.Send(e, &link.Down{Body: &link.Down_Entries{Entries: m}})
		}
	}
	h.occupancy.Expel(k, effects.Revoked, effects.RevokedAll)
}
