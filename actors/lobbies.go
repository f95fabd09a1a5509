package actors

import (
	"encoding/json"
	"time"

	"muster/actors/chat"
	"muster/actors/conversations"
	"muster/actors/core"
	"muster/actors/kernel"
	"muster/actors/link"
	"muster/actors/lobby"
	"muster/actors/match"
	"muster/actors/notify"
	"muster/actors/presence"
	"muster/actors/row"
	"muster/clients/wire"
)

// What a shard does for lobbies beyond what it does for all rooms that last.

// maxJoins is how many commands may wait for a lobby before it takes no more joins.
const maxJoins = 1024

// maxTalk is the number of a shard's proposals in flight from which its lobbies take no messages, and still joins.
const maxTalk = maxInFlight * 3 / 4

// canTake says whether an actor is given a command now, and why not. Who has a seat leaves and comes back under any
// load.
func (s *shardActor) canTake(of core.Actor, in *kernel.Input) (link.Code, string) {
	if in.Command.GetSend() != nil && len(s.inFlight) >= maxTalk && s.lastingRoom(of.Key).IsLobby() {
		return link.Code_BUSY, "the disk is overloaded; seat changes have priority over lobby messages"
	}
	code, why := s.canKeep(commandNeed(of.User, in.Command))
	joins, waiting := in.Command.GetRoomJoin() != nil, len(s.waiting[of])
	if q := s.commitQueues[of]; q != nil {
		waiting += len(q.results)
	}
	crowded := joins && code == link.Code_OK && waiting >= maxJoins
	if !crowded && (code != link.Code_BUSY || !joins && in.Command.GetRoomQuit() == nil) || of.Kind != chat.RoomKind {
		return code, why
	}
	switch room := s.lastingRoom(of.Key); {
	case room.Expects(in.User, ownRows{s, of}):
		return link.Code_OK, ""
	case crowded && room.IsLobby():
		s.node.stats.Lobbies[lobby.RejectedBusy].Add(1)
		return link.Code_BUSY, "too many users are waiting to join"
	}
	return code, why
}

// noteLobby counts what a step has done, and lets an edge answer for a lobby that is full.
func (s *shardActor) noteLobby(a *activation, out *kernel.Output, reply *link.Down) {
	for _, c := range roomEffects(out).Counters {
		s.node.stats.Lobbies[c].Add(1)
	}
	if e, ok := out.Effects.(*match.Effects); ok {
		s.node.stats.Lobbies[lobby.BrokenGroup].Add(uint64(e.GroupViolations))
	}
	if r := reply.GetActed(); r != nil && roomEffects(out).FullForAll {
		a.own().Actor.(*lobby.Room).EachExpected(func(user string) { r.Inside = append(r.Inside, link.Mark(user)) })
	}
}

// lobbyWrites appends what a step changes in the shard's indexes of lobbies.
func lobbyWrites(writes []Write, room core.Key, out *lobby.Effects) []Write {
	writes = listedWrites(indexed(writes, room, out.Index), room, out.Listing)
	if out.Awake != nil {
		writes = append(writes, row.Awake(room, *out.Awake))
	}
	return writes
}

// proposeLobby adds what a lobby, or a queue, has to tell users and the application.
func (s *shardActor) proposeLobby(p *proposal, from core.Actor, out *kernel.Output, now time.Time) {
	s.proposeLetters(p, from, roomEffects(out).Notices, now)
	if e, ok := out.Effects.(*match.Effects); ok {
		s.proposeTickets(p, from.Key, e.Tickets, now)
	}
	for _, e := range out.Events {
		if push := from.Kind == notify.NotifierKind; push && s.node.cfg.Push ||
			!push && s.node.hasEvents(wire.KindOf(from.User)) {
			data, _ := json.Marshal(e.Data)
			k := core.Key{App: from.App, User: e.User}
			s.proposeEvent(p, k, presence.Event{Type: e.Type, At: now, JSON: string(data)})
		}
	}
}

// proposeLetters sends entries to the outboxes of users.
func (s *shardActor) proposeLetters(p *proposal, from core.Actor, letters []lobby.Notice, now time.Time) {
	for _, l := range letters {
		s.proposeTransfer(p, row.StoredTransfer{
			From: from, To: core.Actor{Key: core.Key{App: from.App, User: l.To}}, At: now,
			What: presence.Publish{
				Type: presence.LobbyEntry, Sender: l.From, Body: l.Body, Class: presence.Normal,
				TTL: time.Duration(l.TTLMs) * time.Millisecond, Collapse: wire.RoomName("lobby", from.User),
			},
		})
	}
}

// indexed appends whom a brief room names. That is the row which the user's list would have, but in the room's shard:
// it costs no transfer, and an erasure asks all shards.
func indexed(writes []Write, room core.Key, index []chat.IndexEntry) []Write {
	for _, n := range index {
		put := conversations.IndexWrite(room.User, n.Named)
		writes = row.Puts(writes, listOf(core.Key{App: room.App, User: n.User}), []core.Put{put})
	}
	return writes
}

// askErased has this shard's lobbies and channels forget a user, and answers when that is sure to happen.
func (s *shardActor) askErased(e core.Edge, answer *link.Answer, app string, m *link.Erased, now time.Time) {
	k, p := core.Key{App: app, User: m.GetUser()}, &proposal{byCommand: true}
	if !s.forgetMember(answer, k) {
		s.answer(e, answer)
		return
	}
	if !s.holds(k, link.KindUser) { // there, the erasure itself has done it
		if answer.Code, answer.Message = s.canKeep(needsReserve); answer.Code == link.Code_OK {
			s.forgetRooms(p, k, m.GetMessages(), now)
		}
	}
	if len(p.writes) == 0 {
		s.answer(e, answer)
	} else if s.propose(p, now) != nil {
		answer.Code, answer.Message = link.Code_UNAVAILABLE, noRoom
		s.answer(e, answer)
	} else {
		s.reads = append(s.reads, heldRead{s.seq, e, &link.Down{Body: &link.Down_Answer{Answer: answer}}})
	}
}

// askLobby answers how a lobby stands, and why.
func (s *shardActor) askLobby(answer *link.Answer, k core.Key, now time.Time) {
	if !s.holds(k, link.KindRoom) {
		answer.Code, answer.Message = link.Code_BAD_REQUEST, "no such room in this shard"
		return
	}
	x, refused := s.lastingRoom(k).Explain(now, s.rowsOf(k))
	if answer.Code, answer.Message = link.Code(refused.Code), refused.Message; x == nil {
		return
	}
	withJSON(answer, struct {
		Node     string `json:"node"`
		Shard    uint32 `json:"shard"`
		Term     uint64 `json:"term"`
		Resident bool   `json:"resident"`
		*lobby.Explanation
	}{s.node.cfg.Name, s.shard, s.core.Term(), s.own[roomOf(k)] != nil, x})
}
