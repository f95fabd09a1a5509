package lobbyhost

import (
	"math/rand/v2"
	"slices"
	"time"

	"muster/actors/chat/schema"
	"muster/actors/core"
	"muster/actors/internal/chathost"
	"muster/actors/internal/conversationshost"
	"muster/actors/internal/directoryhost"
	"muster/actors/kernel"
	"muster/actors/link"
	"muster/actors/lobby"
	"muster/actors/lobby/seating"
	"muster/actors/presence"
	"muster/actors/row"
	"muster/actors/row/userrow"
	"muster/actors/shard"
	"muster/clients/wire"
)

const (
	// MaxJoins is the number of waiting commands from which a lobby rejects joins.
	MaxJoins = 1024
	// maxInFlightForChat is the number of a shard's proposals from which its lobbies reject messages, but not joins.
	maxInFlightForChat = shard.MaxInFlight * 3 / 4
)

// DiskNeed classifies a command for the room with an ID.
func DiskNeed(id string, c *wire.Command) shard.DiskNeed {
	if c.GetLobbyInvite().GetEnd() || c.GetLobbyReserve().GetEnd() {
		return shard.NeedsReserve
	}
	return chathost.DiskNeed(id, c)
}

// admit decides whether a room is given a command now. A user who has a seat can leave and return under any load.
func (h *host) admit(k core.Key, in *kernel.Input) (link.Code, string) {
	c, st := in.Command, &h.shard.Storage
	if c.GetSend() != nil && st.Status().InFlight >= maxInFlightForChat && h.peek(k).IsLobby() {
		return link.Code_BUSY, "the disk is overloaded; seat changes have priority over lobby messages"
	}
	code, why := st.Admit(DiskNeed(k.ID, c))
	joins := c.GetRoomJoin() != nil
	crowded := joins && code == link.Code_OK && h.rooms.Waiting(k) >= MaxJoins
	if overloaded := code == link.Code_BUSY && (joins || c.GetRoomQuit() != nil); !crowded && !overloaded {
		return code, why
	}
	switch room := h.peek(k); {
	case room.Expects(in.User, h.rooms.Rows(k)):
		return link.Code_OK, ""
	case crowded && room.IsLobby():
		h.cfg.Stats.Lobbies[lobby.RejectedBusy].Add(1)
		return link.Code_BUSY, "too many users are waiting to join"
	}
	return code, why
}

// PartyOf returns the party that the edge node has looked up for a command.
func PartyOf(step *shard.DurableStep) seating.Party {
	act := step.Cause.GetAct()
	party := seating.Party{Attributes: act.GetAttributes()}
	for _, c := range act.GetParty() {
		party.Members = append(party.Members, seating.Companion{User: c.User, Attributes: c.Attributes})
	}
	return party
}

// prepare sets a room's environment, and first runs the steps that must precede the input.
func (h *host) prepare(step *shard.DurableStep, now time.Time) {
	room, in, s := step.Actor.(*lobby.Room), &step.In, h.shard
	env := &lobby.Env{Env: h.Chat.Env(step), Party: PartyOf(step), Random: rand.Uint64()}
	if given, ok := in.Env.(*lobby.Env); ok { // the creation for a quick-join, below, or a resumed command
		env.Creator, env.Founder = given.Creator, given.Founder
	}
	if batch := step.Cause.GetAct().GetImportBatch(); batch != nil {
		in.Command, in.Message = nil, &schema.Message{What: &schema.Message_ImportBatch{ImportBatch: batch}}
	}
	env.SessionFull = step.Cause.GetAct().GetSessionFull()
	if join := in.Command.GetRoomJoin(); join != nil && !in.Resumed {
		if join.Quick != nil && env.SessionFull && in.Veto.OK() {
			in.Veto = lobby.RejectFullSession() // before it creates a lobby
		}
		// The first quick-join to arrive creates the lobby.
		env.Founder = join.Quick.GetCreate() != nil && room.Unused() && !env.LobbiesExhausted && in.Veto.OK()
		if env.Founder {
			create := lobby.NewQuickCreate(join.Room, join.Quick, in.Backend, env.Defaults, env.Locked)
			kernel.EnvOf[lobby.Env](create).Creator = in.User
			step.RunFirst(*create, now)
		}
		in.Backend = in.Backend && !join.Seeks() // a join that searched for its lobby has only its user's rights
	}
	if in.Command.GetThreads() != nil && !in.Resumed && room.LacksIndexes() && !s.Storage.Status().Full {
		step.RunFirst(kernel.Input{Timer: true}, now)
	}
	in.Env = env
	if !room.IsLobby() && in.Command.GetSend() != nil {
		return // a message cannot make it a lobby
	}
	if room.IsLobby() && !in.Timer && room.NeedsTimer(now) && !s.Storage.Status().Full {
		step.RunFirst(kernel.Input{Timer: true}, now)
	}
	occupied := h.Occupancy.Room(step.Key)
	opened, outage := s.Opened()
	env.World = seating.World{
		Name: step.Key.App + " " + step.Key.ID, Hook: h.cfg.Launch != nil,
		Term: s.Term(), Opened: opened.UnixMilli(), Outage: outage.Milliseconds(),
		Here: func(user string) bool { return occupied != nil && occupied.IsConnected(user) },
	}
}

func effectsOf(step *shard.DurableStep) *lobby.Effects {
	return kernel.EffectsOf[lobby.Effects](&step.Out)
}

func (h *host) index(step *shard.DurableStep, writes []row.Write) (all []row.Write, force bool) {
	e := effectsOf(step)
	writes = conversationshost.AppendIndex(writes, step.Key, e.Index)
	writes = row.Puts(writes, h.Chat.Uploads.Actor(step.Key), e.Uploads)
	if e.Listing != nil {
		writes = directoryhost.AppendIndex(writes, step.Key, e.Listing)
	}
	if e.Awake != nil {
		writes = append(writes, row.Awake(step.Key, *e.Awake))
	}
	return writes, len(e.Notices) > 0
}

// propose adds a room's events, and its notices for the outboxes of users.
func (h *host) propose(step *shard.DurableStep, p *shard.Proposal, now time.Time) {
	e, k := effectsOf(step), step.Key
	h.Chat.AddEvents(p, k, e.Entries)
	for _, n := range e.Notices {
		entry := userrow.EncodeTransfer(presence.Publish{
			Type: presence.LobbyEntry, Sender: n.From, Body: n.Body, Class: presence.Normal,
			TTL: time.Duration(n.TTLMs) * time.Millisecond, Collapse: wire.RoomName("lobby", k.ID),
		})
		p.AddTransfer(h.rooms.Actor(k), core.Actor{Key: core.Key{App: k.App, ID: n.To}}, entry, now)
	}
}

func (h *host) finish(step *shard.DurableStep, reply *link.Result) func() {
	e, k, pushes := effectsOf(step), step.Key, chathost.Pushes(step)
	for _, m := range pushes {
		if e.Redacted != nil && m.User == "" && len(m.Push.GetMessages()) > 0 {
			m.Redacted, m.Insiders = &wire.Push{Messages: e.Redacted}, e.Insiders
		}
	}
	for _, c := range e.Counters {
		h.cfg.Stats.Lobbies[c].Add(1)
	}
	if reply != nil && e.FullForAll { // lets the edge node reject the joins of all other users itself
		room := step.Actor.(*lobby.Room)
		room.EachExpected(func(user string) { reply.Inside = append(reply.Inside, link.UserHash(user)) })
	}
	if act := step.Cause.GetAct(); act.GetEnter() != nil && act.Call != 0 {
		h.enterWithReply(step)
	}
	newSettings := slices.ContainsFunc(step.Out.Writes, func(p core.Put) bool { return p.Kind == schema.OfSettings })
	return func() {
		h.Chat.Publish(k, pushes, &e.Effects)
		if newSettings {
			h.Catalog.SettingsChanged(k)
		}
		if e.Listing != nil {
			h.Directory.Announce(k, e.Listing)
		}
		if e.Launch != nil && h.cfg.Launch != nil {
			h.cfg.Launch(k.App, e.Launch)
		}
	}
}
