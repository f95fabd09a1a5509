// Package lobbyhost runs lobbies in a shard. Every persistent room can be a lobby, so this package registers the kind
// of rooms and adds to package chathost: priority under load, timers that survive a failover, listings, notices and
// codes.
//
// A lobby stays in memory while somebody is connected or a timer is near. An index lists these lobbies, so that the
// next leader wakes them without being asked, and tells them how long the shard had no leader.
package lobbyhost

import (
	"sync/atomic"
	"time"

	"muster/actors/chat/unread"
	"muster/actors/core"
	"muster/actors/internal/cataloghost"
	"muster/actors/internal/chathost"
	"muster/actors/internal/directoryhost"
	"muster/actors/internal/occupancyhost"
	"muster/actors/internal/presencehost"
	"muster/actors/kernel"
	"muster/actors/link"
	"muster/actors/lobby"
	"muster/actors/lobby/seating"
	"muster/actors/presence"
	"muster/actors/row"
	"muster/actors/shard"
	"muster/clients/wire"
)

// Config is shared by the hosts of all shards of a node.
type Config struct {
	Launch func(app string, lobby *wire.RoomState)
	Stats  *LobbyStats
}

// LobbyStats counts what the lobbies of a node have done.
type LobbyStats struct {
	Lobbies      [lobby.NumCounters]atomic.Uint64
	CodesLimited atomic.Uint64 // code lookups rejected after too many wrong codes
}

// Neighbors are the other hosts of the shard that lobbies use.
type Neighbors struct {
	Users     *presencehost.Host
	Occupancy *occupancyhost.Host
	Chat      *chathost.Host
	Directory *directoryhost.Host
	Catalog   *cataloghost.Host
}

type host struct {
	Neighbors
	cfg      *Config
	shard    *shard.Shard
	rooms    *shard.DurableKind
	codes    *shard.DurableKind
	attempts map[core.Key][]time.Time // recent wrong codes, by user
	marked   uint64                   // the last proposal that markTime knows of
}

// Register adds lobbies, and with them the kind of all persistent rooms, to a shard.
func Register(s *shard.Shard, cfg *Config, neighbors Neighbors) {
	h := &host{Neighbors: neighbors, cfg: cfg, shard: s}
	h.rooms = h.Chat.Register(shard.DurableSpec{
		Kind: lobby.Rooms, Admit: h.admit, Prepare: h.prepare, Index: h.index, Propose: h.propose, Finish: h.finish})
	h.codes = shard.RegisterDurable(s, shard.DurableSpec{Kind: lobby.Codes, Urgent: true})
	s.On.Start.Add(h.start)
	s.On.Query.Add(h.answerQuery)
	s.On.Flush.Add(h.markTime)
	s.On.Minute.Add(h.forgetAttempts)
	h.Occupancy.On.TracksConnected = func(k core.Key) bool { return h.peek(k).IsLobby() }
	h.Occupancy.On.ConnectedChanged = h.markDirty
	h.Users.On.Message.Add(decodeJoinable)
	h.Users.Erasures().On.Retracting.Add(func() bool {
		return h.rooms.AnyActive(func(a kernel.Actor) bool {
			head := a.(*lobby.Room).Head()
			return unread.Retracts(head) || head.Search.GetStale()
		})
	})
}

func (h *host) peek(k core.Key) *lobby.Room { return h.Chat.Peek(k).(*lobby.Room) }

func (h *host) start(start shard.Start, now time.Time) {
	h.attempts = map[core.Key][]time.Time{}
	if start.NewTerm {
		h.marked = 0
	}
	for _, k := range h.shard.Storage.ScanIndex(row.AllAwake(), row.ParseAwake) {
		h.markDirty(k, now)
	}
}

// markDirty has a lobby check who is connected. All changes of one turn cost it one step.
func (h *host) markDirty(k core.Key, now time.Time) {
	h.rooms.Wake(k, func(a kernel.Actor) {
		if room := a.(*lobby.Room); room.IsLobby() {
			room.MarkDirty()
		}
	}, now)
}

// markTime writes to an otherwise quiet shard while a lobby's timer runs, because the next leader takes the time since
// the last write for the outage.
func (h *host) markTime(time.Time) (busy bool) {
	hasTimer := func(a kernel.Actor) bool { return a.(*lobby.Room).IsLobby() && a.(*lobby.Room).HasNearTimer() }
	if seq := h.shard.Storage.Status().Seq; seq != h.marked || !h.rooms.AnyActive(hasTimer) {
		busy, h.marked = seq != h.marked, seq
		return busy
	}
	h.shard.Storage.Defer(row.Awake(core.Key{}, false)) // changes no row
	h.marked++
	return true
}

// decodeJoinable decodes a lobby's message that others can join a user there, or no longer can.
func decodeJoinable(t *link.Transfer) presence.Transferred {
	m, _ := lobby.Codes.DecodeMessage(t.GetActorMessage()).(*seating.Message)
	if joinable, ok := m.GetWhat().(*seating.Message_Joinable); ok {
		return presence.Joinable{On: joinable.Joinable}
	}
	return nil
}
