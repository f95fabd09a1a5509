// Package occupancyhost runs package occupancy in a shard, for rooms and for the channels of the Pusher protocol.
//
// Read host.go, route.go and room.go first. places.go stores the occupants for the next leader, and events.go reports
// them to the backend. channels.go and channelrows.go add channels, and offers.go the enters of a lobby join.
package occupancyhost

import (
	"cmp"
	"sync/atomic"
	"time"

	"google.golang.org/protobuf/proto"

	"muster/actors/domain"
	"muster/actors/internal/presencehost"
	"muster/actors/link"
	"muster/actors/occupancy"
	"muster/actors/row"
	"muster/actors/shard"
	"muster/clients/wire"
)

// Config is shared by the hosts of all shards of a node.
type Config struct {
	Room         occupancy.Config
	MaxEphemeral int           // occupants; beyond ListedOccupants, an ephemeral room reports only their count
	Events       []string      // the kinds of rooms that report arrivals and departures, Ephemeral, or "*"
	Channels     bool          // enables channels
	UserInfo     int           // bytes of a channel member's info; 0 selects the default
	Webhooks     []string      // the Pusher webhook events to store, such as member_added
	Active       *atomic.Int64 // the gauge that counts active rooms
}

// Hooks connect a room's occupancy to the persistent room with the same ID. All of them must be set.
type Hooks struct {
	// Admits reports whether a user may enter a persistent room or list its occupants.
	Admits func(room domain.Key, user string, now time.Time) bool
	// AdmitsStaff is Admits for a user whose roles let them read the room.
	AdmitsStaff func(room domain.Key, user string, now time.Time) bool
	// ShowsTyping reports whether a persistent room shows the typing indicator of an occupant.
	ShowsTyping func(room domain.Key, t *link.Typing, now time.Time) bool
	// TracksConnected reports whether a persistent room needs to know who is connected.
	TracksConnected func(room domain.Key) bool
	// ConnectedChanged is called for such a room when somebody has connected or disconnected.
	ConnectedChanged func(room domain.Key, now time.Time)
}

// Observer follows who enters and leaves some rooms.
type Observer interface {
	// Observes reports whether Moved must be called for a room.
	Observes(room domain.Key) bool
	// Moved is called when a user has become, or has stopped being, a visible occupant.
	Moved(room domain.Key, user string)
	// Rebuilt is called when the occupants of a room may have changed without a move.
	Rebuilt(room domain.Key)
}

// Host runs the occupancy of one shard's rooms.
//
// A room is active while it has places or unpublished changes. Its versions start above those of all rooms that have
// ended in this shard, because clients drop what is not newer.
type Host struct {
	On       Hooks
	Observer Observer // must be set

	cfg      *Config
	shard    *shard.Shard
	users    *presencehost.Host
	rooms    *shard.Kind[*room]
	offers   map[offerKey]offer
	places   placeStore
	floor    uint64 // the highest version of a room that has ended
	settling bool   // some places may not have been announced yet
}

// New adds occupancy to a shard.
func New(s *shard.Shard, cfg *Config, users *presencehost.Host) *Host {
	h := &Host{cfg: cfg, shard: s, users: users}
	h.rooms = shard.Register[*room](s, shard.KindSpec{
		Name: link.KindRoom, Placement: link.KindRoom, Active: cfg.Active, Lost: h.recoverRoom})
	s.On.Start.Add(h.start)
	s.On.Message.Add(h.handleMessage)
	s.On.Query.Add(h.answerQuery)
	s.On.Announced.Add(h.applyAnnouncement)
	s.On.Edge.Add(h.applyEdgeChange)
	s.On.AwaitClients.Add(h.awaitClients)
	s.On.ExtendGraces.Add(func(until, _ time.Time) { h.sendToAll(occupancy.AwaitClients{Until: until, All: true}) })
	s.On.Timers.Add(&h.places)
	s.On.Flush.Add(h.places.flush)
	s.On.HandOver.Add(h.handOver)
	s.On.TakeOver.Add(h.takeOver)
	s.On.Storm.Add(func(time.Time) { h.sendToAll(occupancy.Storm{}) })
	s.On.Minute.Add(h.endOldOffers)
	s.On.EndTurn.Add(h.endSettling)
	users.Erasures().On.Flush.Add(func(now time.Time) { h.places.flush(now) })
	users.On.Counts.Add(func(counts map[string]uint64) { counts["rooms"] = uint64(h.rooms.Len()) })
	return h
}

// Room returns a room's occupancy, or nil if it is not active. The caller must not step it.
func (h *Host) Room(k domain.Key) *occupancy.Room {
	if r := h.rooms.Get(k); r != nil {
		return r.state
	}
	return nil
}

// Settling reports whether rooms may lack occupants whom no edge node has announced yet.
func (h *Host) Settling() bool { return h.settling }

func (h *Host) start(start shard.Start, now time.Time) {
	h.offers = map[offerKey]offer{}
	h.settling = h.users.State().Settling()
	if start.NewTerm {
		h.places = newPlaceStore(h)
	}
	h.places.restore(row.AllDurable(row.PlacesKind), now)
	if h.cfg.Channels {
		h.restoreChannels(now)
	}
}

func roomActor(k domain.Key) domain.Actor { return domain.Actor{Kind: link.KindRoom, Key: k} }

// activate returns nil while the room is parked.
func (h *Host) activate(k domain.Key, now time.Time) *room {
	if r := h.rooms.Get(k); r != nil || h.shard.Parked(roomActor(k), now) {
		return r
	}
	cfg := h.roomConfig(k)
	cfg.TracksConnected = wire.ValidRoom(k.ID) && h.On.TracksConnected(k)
	r := &room{host: h, state: occupancy.New(cfg, h.floor, h.settling)}
	if name, ok := link.ChannelOf(k.ID); ok {
		r.channel = &channel{name: name}
	} else {
		r.hasEvents = h.cfg.hasEvents(k.ID)
	}
	return h.rooms.Activate(k, r)
}

func (h *Host) roomConfig(k domain.Key) occupancy.Config {
	cfg := h.cfg.Room
	if link.IsChannel(k.ID) {
		cfg.Channel, cfg.Places = true, 200_000
		cfg.Info, cfg.Occupants = h.cfg.UserInfo, link.ChannelMembers(h.cfg.UserInfo)
		return cfg
	}
	cfg.Stored = true
	listed := cmp.Or(cfg.Occupants, occupancy.ListedOccupants)
	switch {
	case wire.ValidRoom(k.ID): // a persistent room may have any size
		cfg.Grows = true
	case h.cfg.MaxEphemeral > listed:
		cfg.Grows = true
		cfg.Most = h.cfg.MaxEphemeral
		cfg.Names = listed // telling each visitor about all others would cost the square of their number
	}
	return cfg
}

func (h *Host) sendToAll(in occupancy.Input) {
	for _, r := range h.rooms.All() {
		r.send(in, nil)
	}
}

// recoverRoom asks for the whole shard again, because edge nodes cannot announce a single room.
func (h *Host) recoverRoom(k domain.Key, now time.Time) {
	h.places.restore(row.PlacesOf(k), now)
	h.Observer.Rebuilt(k)
	for _, e := range h.shard.Edges() {
		h.shard.RequestAnnouncement(e, domain.Key{})
	}
}

func (h *Host) applyEdgeChange(e domain.Edge, change shard.EdgeChange, now time.Time) {
	switch change {
	case shard.EdgeLost:
		h.cancelOffersOf(e)
		h.sendToAll(occupancy.EdgeLost{Edge: e})
	case shard.EdgeLate:
		h.sendToAll(occupancy.EdgeLate{Edge: e, Since: now.Add(-shard.LateAfter)})
	case shard.EdgeOnTime:
		h.sendToAll(occupancy.EdgeLate{Edge: e})
	}
}

func (h *Host) awaitClients(until, _ time.Time) {
	for _, r := range h.rooms.All() {
		if r.channel != nil && r.channel.awaited {
			r.channel.vacateAt = until
		}
		r.send(occupancy.AwaitClients{Until: until}, nil)
	}
}

// endSettling lets the rooms publish once presence has settled. Edge nodes announce their rooms last, so it also waits
// for the announcements that have begun.
func (h *Host) endSettling() {
	if h.settling && !h.users.State().Settling() && !h.shard.Announcing() {
		h.settling = false
		h.sendToAll(occupancy.Settled{MissedEdge: h.users.State().MissedEdge()})
	}
}

// handOver passes the places in grace to the shard's next leader.
func (h *Host) handOver(reserve func(proto.Message) *link.Handover, now time.Time) {
	h.places.flush(now)
	for k, r := range h.rooms.All() {
		for _, p := range r.state.Handovers() {
			place := encodePlace(k, p, now)
			m := reserve(place)
			m.Places = append(m.Places, place)
		}
	}
}

func (h *Host) takeOver(m *link.Handover, waited time.Duration, now time.Time) {
	for _, p := range m.GetPlaces() {
		c := p.GetEnter()
		if !h.shard.Holds(roomOf(c), link.KindRoom) || c.GetEnter() == nil {
			continue
		}
		if r := h.activate(roomOf(c), now); r != nil {
			place := decodePlace(p, now.Add(-waited))
			place.Until = h.shard.InheritDeadline(place.Until, now)
			r.send(place, nil)
		}
	}
}
