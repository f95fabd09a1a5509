// Package chathost runs persistent rooms in a shard: their admission, their subscribers and their events. Package
// lobbyhost registers the kind, because every room can be a lobby, and calls this package for what all rooms share.
package chathost

import (
	"time"

	"muster/actors/chat"
	"muster/actors/chat/locks"
	"muster/actors/chat/receipts"
	"muster/actors/chat/schema"
	"muster/actors/chat/search/query"
	"muster/actors/core"
	"muster/actors/files"
	"muster/actors/internal/occupancyhost"
	"muster/actors/kernel"
	"muster/actors/shard"
	"muster/clients/wire"
)

// Config is shared by the hosts of all shards of a node.
type Config struct {
	Defaults map[string]*wire.RoomSettings // by kind of room
	Locks    locks.Kinds
	Search   query.Kinds
	Events   []string // the kinds of rooms whose entries are events; "*" for all
	Push     bool

	NamedUsers int // see chat.Env
}

// Room is what the host needs from a room's state machine.
type Room interface {
	Admits(now time.Time, user string, rows core.Rows) bool
	AddListener(user string, rows core.Rows)
	PrecedesListener(p *wire.Push) bool
	ShowsTyping(now time.Time, user string, rows core.Rows) bool
	Conversation(user string, rows core.Rows) *wire.Conversation
	Lists(user string, rows core.Rows) bool
	Shown(viewer string, users []string, rows core.Rows) []string
	LacksIndexes() bool
	Large() bool
	AuthorizeUpload(now time.Time, in *kernel.Input, rows core.Rows) kernel.Reply
	Head() *schema.Head
}

// Host runs the persistent rooms of one shard.
//
// Subscriptions are soft state that edge nodes announce, and they do not activate a room. A subscription caches its
// room only while that is inactive, so the cache is never stale.
type Host struct {
	Config  *Config
	Uploads *shard.DurableKind // set by package fileshost

	shard         *shard.Shard
	occupancy     *occupancyhost.Host
	rooms         *shard.DurableKind
	subscriptions map[core.Key]*subscription
	vacant        map[core.Key]time.Time // since when a subscription has had no edge node
}

// New adds persistent rooms to a shard. Register must follow.
func New(s *shard.Shard, cfg *Config, occupancy *occupancyhost.Host) *Host {
	h := &Host{Config: cfg, shard: s, occupancy: occupancy}
	s.On.Start.Add(func(shard.Start, time.Time) {
		h.subscriptions, h.vacant = map[core.Key]*subscription{}, map[core.Key]time.Time{}
	})
	s.On.Minute.Add(h.expireVacant)
	s.On.Message.Add(h.handleMessage)
	s.On.Announce.Add(h.applyAnnouncement)
	s.On.Announced.Add(h.dropUnannounced)
	s.On.Edge.Add(h.applyEdgeChange)
	occupancy.On.Admits = h.admit
	occupancy.On.ShowsTyping = func(k core.Key, user string, now time.Time) bool {
		return h.Peek(k).(Room).ShowsTyping(now, user, h.rooms.Rows(k))
	}
	return h
}

// Register registers the kind of rooms, whose actors must implement Room. The hooks of spec must call Env, AddEvents
// and Publish.
func (h *Host) Register(spec shard.DurableSpec) *shard.DurableKind {
	spec.Default, spec.FanOut, spec.Limit = true, true, "conversations"
	spec.Events = func(id string) bool { return h.Config.HasEvents(wire.KindOf(id)) }
	spec.Activated = func(k core.Key) {
		if sub := h.subscriptions[k]; sub != nil {
			sub.cached = nil
		}
	}
	h.rooms = shard.RegisterDurable(h.shard, spec)
	if len(h.Config.Search) > 0 {
		registerIndexSweep(h)
	}
	return h.rooms
}

// Peek returns a room's current state without activating it. The caller must not step it.
func (h *Host) Peek(k core.Key) kernel.Actor { return h.peek(k, h.subscriptions[k]) }

// peek is Peek for a caller who has the room's subscription, which may be nil.
func (h *Host) peek(k core.Key, sub *subscription) kernel.Actor {
	if sub != nil && sub.cached != nil {
		return sub.cached
	}
	if active := h.rooms.Active(k); active != nil {
		return active
	}
	room := h.rooms.Restore(k)
	if sub != nil {
		sub.cached = room
	}
	return room
}

// admit reports whether a user may be in a room. If so, the room's unpublished steps must expect them as a listener.
func (h *Host) admit(k core.Key, user string, now time.Time) bool {
	rows := h.rooms.Rows(k)
	if !h.Peek(k).(Room).Admits(now, user, rows) {
		return false
	}
	if room, active := h.rooms.Active(k).(Room); active {
		room.AddListener(user, rows)
	}
	return true
}

// Shown returns those of some sorted users whom a viewer can see in a room, and whether they may see its occupants.
func (h *Host) Shown(k core.Key, viewer string, users []string, now time.Time) (shown []string, admitted bool) {
	room, rows := h.Peek(k).(Room), h.rooms.Rows(k)
	if admitted = room.Admits(now, viewer, rows); admitted || room.Lists(viewer, rows) {
		shown = room.Shown(viewer, users, rows)
	}
	return shown, admitted
}

// Env returns what a room needs to know for a step.
func (h *Host) Env(step *shard.DurableStep) chat.Env {
	act := step.Cause.GetAct()
	env := chat.Env{NoConsent: act.GetNoConsent(), Friends: act.GetFriends(), Pages: int(act.GetPages()),
		Defaults: wire.DefaultsOf(h.Config.Defaults, wire.KindOf(step.Key.ID)), Push: h.Config.Push,
		NamedUsers: h.Config.NamedUsers, RoomsExhausted: act.GetRoomsExhausted(),
		LobbiesExhausted: act.GetLobbiesExhausted(), Locked: h.Config.Locks.Of(wire.KindOf(step.Key.ID))}
	env.Unsent = files.Unsent{Actors: h.Uploads, Room: step.Key}
	if env.Search = h.Config.Search.Of(wire.KindOf(step.Key.ID)); env.Search != nil {
		env.LowDisk = h.shard.Storage.LowOnSpace()
	}
	if v := act.GetViewers(); v != nil {
		env.Viewers = &receipts.Viewers{Everyone: v.Everyone, But: v.But, Invisible: v.Invisible}
	}
	return env
}

// DiskNeed classifies a command for the room with an ID.
func DiskNeed(id string, c *wire.Command) shard.DiskNeed {
	switch m := c.Method.(type) {
	case nil: // a batch of an import
		return shard.NeedsSpace
	case *wire.Command_Ack: // nobody waits for its rows
		return shard.NeedsNothing
	case *wire.Command_Read:
		if m.Read.GetOffset() == 0 {
			return shard.NeedsNothing
		}
	case *wire.Command_RoomEnd, *wire.Command_Delete, *wire.Command_RoomRemove, *wire.Command_RoomQuit,
		*wire.Command_RoomMute, *wire.Command_DeleteAll:
		return shard.NeedsReserve
	case *wire.Command_RoomAdd: // this is how a moderator is demoted
		return shard.ReserveIf(m.RoomAdd.GetRole() == "member")
	case *wire.Command_RoomSet: // retention and access are settings
		return shard.ReserveIf(m.RoomSet.GetDocument() == nil)
	case *wire.Command_React:
		return shard.ReserveIf(m.React.GetEnd())
	case *wire.Command_Send, *wire.Command_RoomCreate: // the action log records the others, and has a small limit
		return shard.ReserveIf(wire.KindOf(id) == wire.ActionsKind)
	}
	return shard.DeclaredNeed(c)
}
