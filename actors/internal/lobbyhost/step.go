package lobbyhost

import (
	"math/rand/v2"
	"time"

	"muster/actors/domain"
	"muster/actors/internal/directoryhost"
	"muster/actors/internal/roomhost"
	"muster/actors/kernel"
	"muster/actors/link"
	"muster/actors/lobby"
	"muster/actors/lobby/seating"
	"muster/actors/presence"
	"muster/actors/row"
	"muster/actors/row/userrow"
	"muster/actors/shard"
	"muster/clients/wire"
	"muster/internal/release"
)

// DiskNeed implements roomhost.Feature.DiskNeed.
func DiskNeed(_ string, c *wire.Command) shard.DiskNeed {
	return shard.ReserveIf(c.GetLobbyInvite().GetEnd() || c.GetLobbyReserve().GetEnd())
}

// admit gives seat changes priority under load. In a crowded shard a lobby rejects messages, and when it is crowded
// itself it rejects joins. A user who has a seat can leave, return and make a move under any load.
func (h *host) admit(k domain.Key, in *kernel.Input, code link.Code, why string) (link.Code, string) {
	c := in.Command
	if c.GetSend() != nil && h.shard.Storage.Status().InFlight >= roomhost.CrowdedShard && h.rooms.Peek(k).IsLobby() {
		return link.Code_BUSY, "the disk is overloaded; seat changes have priority over lobby messages"
	}
	joins := c.GetRoomJoin() != nil
	crowded := joins && code == link.Code_OK && h.rooms.Waiting(k) >= roomhost.CrowdedRoom
	cannotWait := joins || c.GetRoomQuit() != nil || c.GetLobbyMove() != nil
	if overloaded := code == link.Code_BUSY && cannotWait; !crowded && !overloaded {
		return code, why
	}
	switch room := h.rooms.Peek(k); {
	case room.Expects(in.User, h.rooms.Rows(k)):
		return link.Code_OK, ""
	case crowded && room.IsLobby():
		h.cfg.Stats.Lobbies[lobby.RejectedBusy].Add(1)
		return link.Code_BUSY, "too many users are waiting to join"
	}
	return code, why
}

// concernsLobby reports whether a room is a lobby or may become one. A chat message cannot make it one.
func concernsLobby(room *roomhost.Room, in *kernel.Input) bool {
	return room.IsLobby() || in.Command.GetSend() == nil
}

// PartyOf returns the party that the edge node has looked up for a command.
func PartyOf(step *shard.DurableStep) seating.Party {
	act := step.Cause.GetAct()
	party := seating.Party{Attributes: act.GetAttributes()}
	for _, c := range act.GetParty() {
		member := seating.Companion{
			User: c.User, Attributes: c.Attributes, Preferences: c.Preferences, Friends: c.Friends,
		}
		party.Members = append(party.Members, member)
	}
	return party
}

// prepare sets a lobby's environment, and first runs the steps that must precede the input.
func (h *host) prepare(step *roomhost.Step, now time.Time) {
	room, in, env, s := step.Room, &step.In, &step.Env, h.shard
	env.Party, env.Random = PartyOf(step.DurableStep), rand.Uint64()
	if given, ok := in.Env.(*lobby.Env); ok { // the creation for a quick-join, below, or a resumed command
		env.Creator, env.Founder = given.Creator, given.Founder
	}
	env.Level06 = s.Config.Level() < release.V07
	act := step.Cause.GetAct()
	env.SessionFull = act.GetSessionFull()
	env.HasAlternative = act.GetHasAlternative()
	if login := act.GetLogin(); login != nil {
		env.Login = &seating.Login{Jti: login.Jti, Iat: login.Iat}
	}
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
	if room.IsLobby() && !in.Timer && room.NeedsTimer(now) && !s.Storage.Status().Full {
		step.RunFirst(kernel.Input{Timer: true}, now)
	}
	occupied := h.Occupancy.Room(step.Key)
	opened, outage := s.Opened()
	env.World = seating.World{
		Name: step.Key.App + " " + step.Key.ID, Hook: h.cfg.Launcher() != nil, AdHoc: env.Defaults.GetLobby() == nil,
		Term: s.Term(), Opened: opened.UnixMilli(), Outage: outage.Milliseconds(),
		Here: func(user string) bool {
			return (occupied != nil && occupied.IsConnected(user)) || h.Occupancy.AwaitsEnter(step.Key, user)
		},
		Grace: s.Config.FailureGrace.Milliseconds(), ReturnBy: domain.Millis(s.ClientsReturnBy()),
	}
	if occupied != nil {
		env.World.InterruptedSince = occupied.InterruptedSince
		env.World.Dropped = occupied.HasDropped
		env.World.InBackground = occupied.InBackground
	}
}

func appendIndexes(step *roomhost.Step, writes []row.Write) (all []row.Write, force bool) {
	e := step.Change.Effects
	if e.Listing != nil {
		writes = directoryhost.AppendIndex(writes, step.Key, e.Listing)
	}
	if e.Awake != nil {
		writes = append(writes, row.Awake(step.Key, *e.Awake))
	}
	return writes, len(e.Notices) > 0
}

// addNotices adds a lobby's notices for the outboxes of users.
func (h *host) addNotices(step *roomhost.Step, p *shard.Proposal, now time.Time) {
	k := step.Key
	for _, n := range step.Change.Effects.Notices {
		kind := presence.LobbyEntry
		if n.EndsRing {
			kind = presence.RingEndEntry
		} else if n.Ring {
			kind = presence.RingEntry
		}
		entry := userrow.EncodeTransfer(presence.Publish{
			Type: kind, Sender: n.From, Cause: n.Cause, Body: n.Body, Class: presence.Normal,
			TTL: time.Duration(n.TTLMs) * time.Millisecond, Collapse: wire.RoomName("lobby", k.ID),
		})
		p.AddTransfer(h.rooms.Actor(k), domain.Actor{Key: domain.Key{App: k.App, ID: n.To}}, entry, now)
	}
}

func (h *host) finish(step *roomhost.Step, reply *link.Result) {
	e := step.Change.Effects
	for _, c := range e.Counters {
		h.cfg.Stats.Lobbies[c].Add(1)
	}
	if reply != nil && e.FullForAll { // lets the edge node reject the joins of all other users itself
		step.Room.EachExpected(func(user string) { reply.Inside = append(reply.Inside, link.UserHash(user)) })
	}
	if act := step.Cause.GetAct(); act.GetEnter() != nil && act.Call != 0 {
		h.enterWithReply(step)
	}
}

func (h *host) publish(c *roomhost.Change) {
	if c.Effects.Listing != nil {
		h.Directory.Announce(c.Room, c.Effects.Listing)
	}
	if launch := h.cfg.Launcher(); c.Effects.Launch != nil && launch != nil {
		launch(c.Room.App, c.Effects.Launch)
	}
}
