package actors

import (
	"cmp"
	"fmt"
	"math/rand/v2"
	"time"

	"github.com/asynkron/protoactor-go/actor"
	"google.golang.org/protobuf/proto"

	"muster/actors/chat"
	"muster/actors/chat/receipts"
	"muster/actors/conversations"
	"muster/actors/core"
	"muster/actors/kernel"
	"muster/actors/link"
	"muster/actors/lobby"
	"muster/actors/lobby/seating"
	"muster/actors/match"
	"muster/actors/notify"
	"muster/actors/row"
	"muster/clients/wire"
)

// Actors that are shown their rows instead of being restored from all of them. They are cores of package chat.

var ownKinds = map[string]*kernel.Kind{
	chat.RoomKind: lobby.Rooms, chat.ListKind: conversations.Lists, lobby.CodeKind: lobby.Codes,
	notify.NotifierKind: notify.Notifiers, notify.TokenKind: notify.Tokens,
	seating.SeatsKind: match.UserSeats, seating.QueueKind: match.Queues(nil),
}

// placeOf says by whose shard an actor of a kind is found.
func placeOf(kind string) string {
	if kind == "" {
		return link.KindUser
	}
	switch k := ownKinds[kind]; {
	case k == nil:
		return ""
	case k.ByRoom:
		return link.KindRoom
	}
	return link.KindUser
}

func homeShard(a core.Actor) uint32 { return link.ShardOf(a.App, placeOf(a.Kind), a.User) }

// ownActor is one of them, in its activation.
type ownActor struct {
	kernel.Actor
	of string // its kind
}

func (o *ownActor) kind() string { return o.of }

func (o *ownActor) step(a *activation, ctx actor.Context, now time.Time, m any) {
	switch m := m.(type) {
	case *ownInput:
		a.stepOwn(ctx, now, m)
	case tick:
		a.out.actor.tickOwn(a, now)
	}
}

// stepped has nothing to do: such an actor goes by its deadline.
func (*ownActor) stepped(*activation, *stepResult, time.Time) {}

func (*ownActor) books(a *activation, in bool) {
	book(a.out.actor.own, &a.out.node.stats.Own, a.name(), a, in)
}

// ownInput is an input for such an actor. up is the message that asks for the answer, or nil.
type ownInput struct {
	in kernel.Input
	up *link.Up
}

// toOwn gives a command to its actor.
func (s *shardActor) toOwn(m *link.Up, act *link.Act, now time.Time) {
	of := core.Actor{Kind: chat.RoomKind, Key: core.Key{App: act.GetApp(), User: act.GetRoom()}}
	if act.GetList() {
		of = core.Actor{Kind: chat.ListKind, Key: core.Key{App: act.GetApp(), User: act.GetUser()}}
	}
	in, ok := ownCommand(act)
	of.Kind = cmp.Or(matchKind(in.Command), of.Kind)
	if !ok || !s.holds(of.Key, placeOf(of.Kind)) {
		s.node.stats.Malformed.Add(1)
		s.refuseAct(m, core.BadRequest, "no such command or room in this shard")
		return
	}
	if code, why := s.canTake(of, &in); code != link.Code_OK {
		s.refuseAct(m, core.Code(code), why)
		return
	}
	a := s.ownFor(of, now)
	if a == nil {
		s.refuseAct(m, core.Busy, "temporarily suspended after repeated internal errors")
		return
	}
	s.asSeeker(a, &in)
	a.PostUserMessage(&ownInput{in, m})
}

// tellOwn gives an actor what another one tells, or has not taken. If it cannot be kept now it comes again.
func (s *shardActor) tellOwn(of core.Actor, in *kernel.Input, m *link.Up, now time.Time) {
	if code, _ := s.canKeep(needsReserve); code != link.Code_OK {
		return
	}
	if a := s.ownFor(of, now); a != nil {
		a.PostUserMessage(&ownInput{*in, m})
	}
}

// toldInput is a transfer as an input for such an actor; nil if it is for a user.
func toldInput(t *link.Transfer) *kernel.Input {
	if kind := ownKinds[t.GetKind()]; kind != nil {
		if m := kind.DecodeMessage(t.GetTold()); m != nil {
			return &kernel.Input{From: t.GetFrom(), Message: m}
		}
	}
	return nil
}

// ownCommand is what a client, or the application, asks of such an actor.
func ownCommand(act *link.Act) (in kernel.Input, ok bool) {
	env := &lobby.Env{}
	in = kernel.Input{Command: act.GetCommand(), Env: env}
	in.User, in.Backend = act.GetUser(), act.GetSession() == ""
	env.NoConsent, env.Friends, env.Pages = act.GetUnwilling(), act.GetFriends(), int(act.GetPages())
	env.Party.Attributes, env.Party.Members = act.GetAttributes(), companions(act)
	if in.Command == nil {
		in.Command = &wire.Command{} // which every actor rejects as unknown
	}
	if v := act.GetViewers(); v != nil {
		env.Viewers = &receipts.Viewers{Everyone: v.Everyone, But: v.But, Invisible: v.Invisible}
	}
	copy(in.ClientID[:], act.GetId())
	once := true
	switch m := in.Command.Method.(type) {
	case *wire.Command_Send:
		in.Digest = digest(m.Send.Body)
	case *wire.Command_Edit:
		in.Digest = digest(fmt.Sprint(m.Edit.Offset, m.Edit.Body))
	default:
		if once = len(act.GetId()) > 0; once {
			in.Digest = digest(string((&wire.Command{Method: m}).AppendJSON(nil)))
		}
	}
	// The digest is of the original, so a retry is the same message whatever the moderation hook returns for it.
	if act.GetBody() != "" && wire.WrittenBy(in.Command) != nil {
		in.Command = proto.CloneOf(in.Command) // the edge node still holds the command, and may send it again
		w := wire.WrittenBy(in.Command)
		*w.Body, *w.Preview = act.Body, act.Preview
	}
	return in, !once || len(act.GetId()) == len(in.ClientID)
}

func (s *shardActor) refuseAct(m *link.Up, code core.Code, why string) {
	if d := acted(m, kernel.Reply{Code: code, Message: why}); d != nil {
		s.out.send(sender(m), d)
	}
}

// acted answers a command; nil if it asks for no answer.
func acted(m *link.Up, r kernel.Reply) *link.Down {
	act := m.GetAct()
	if act.GetCall() == 0 {
		return nil
	}
	out := &link.Acted{
		Call: act.Call, Conn: act.Conn, Code: link.Code(r.Code), Message: r.Message, WaitMs: uint64(r.WaitMs),
		Refused: r.Refused, Data: r.Data, Reply: r.Body,
	}
	return &link.Down{Body: &link.Down_Acted{Acted: out}}
}

// ownFor is an actor's activation, made from its rows if need be; nil while it is parked.
func (s *shardActor) ownFor(of core.Actor, now time.Time) *activation {
	a := s.own[of]
	if a != nil || s.parked(of, now) {
		return a
	}
	kind := ownKinds[of.Kind]
	if of.Kind == seating.QueueKind {
		kind = match.Queues(s.node.cfg.Pools)
	}
	restored := kind.Restore(of.User, ownRows{s, of}, s.generation)
	s.follows.forgetState(of)
	return s.start(of.Key, &ownActor{restored, of.Kind})
}

// stepOwn is stepUser for such an actor.
func (a *activation) stepOwn(ctx actor.Context, now time.Time, m *ownInput) {
	s := a.out.actor
	in := m.in
	switch a.kind() {
	case chat.RoomKind:
		env := kernel.EnvOf[lobby.Env](&in)
		env.Defaults = wire.DefaultsOf(s.node.cfg.RoomDefaults, wire.KindOf(a.key.User))
		in.Env, env.Push, env.Random = env, s.node.cfg.Push, rand.Uint64()
		a.prepareLobby(ctx, now, &in)
	case chat.ListKind:
		in.Env = &conversations.Env{Blocks: func(other string) bool { return s.lookAt(a.key, now).Blocks(other) }}
	case notify.NotifierKind:
		in.Env = s.reach(a.key, now)
	case seating.QueueKind:
		in.Env = &kernel.EnvOf[lobby.Env](&in).Party
	}
	out := a.own().Step(now, &in, ownRows{s, a.name()})
	owed := len(s.transfers.order)
	seq, err := s.keepOwn(a, m, &out, now)
	if err != nil {
		s.refuseAct(m.up, core.Code(link.Code_UNAVAILABLE), noRoom)
		panic(&crash{of: a, why: err, refused: true}) // it is read again: what it has changed is not so
	}
	a.setDeadline()
	if out.Unfinished {
		s.backlog.add(removal{a.name(), m.up}, now)
	}
	if out.Wait {
		s.waiting[a.name()] = append(s.waiting[a.name()], waitingInput{m, now})
	}
	result := &stepResult{of: a, seq: seq, to: sender(m.up)}
	if !out.Wait {
		result.reply = acted(m.up, out.Reply)
	}
	s.noteLobby(a, &out, result.reply)
	if out.Awaits() && result.reply != nil {
		s.hold(m.up, result.reply, owed, now)
		result.reply = nil
	}
	result.effects = s.ownEffects(a, m, &out)
	a.emit(ctx, result)
	if m.in.Command == nil && !out.Wait {
		s.resume(a)
	}
}

// ownEffects is what a step did besides; nil if nothing.
func (s *shardActor) ownEffects(a *activation, m *ownInput, out *kernel.Output) *effects {
	room := roomEffects(out)
	e := &effects{narrowed: room.RevokedAll, listing: room.Listing, lowered: room.Revoked, launch: room.Launch}
	for _, p := range out.Publishes {
		switch {
		case p.FetchRequired:
			e.said = append(e.said, &link.RoomSaid{App: a.key.App, Room: a.key.User, Withheld: true})
		case p.Users == nil:
			e.said = append(e.said, said(a, "", p.Push))
		default:
			personal := said(a, p.Users[0], p.Push)
			personal.Users = p.Users[1:]
			e.said = append(e.said, personal)
		}
	}
	if list, ok := out.Effects.(*conversations.Effects); ok {
		e.said = append(e.said, &link.RoomSaid{App: a.key.App, User: a.key.User, Joined: list.Joined})
	}
	if t := m.up.GetTransfer(); t != nil && !out.Redeliver {
		e.outcome = outcome(t, link.Code(out.Reply.Code))
	}
	if e.listing == nil && len(e.said) == 0 && e.outcome == nil && !e.narrowed && e.lowered == nil && e.launch == nil {
		return nil
	}
	return e
}

var noRoomEffects lobby.Effects

// roomEffects returns the effects of a room's step. They are empty for other actors.
func roomEffects(out *kernel.Output) *lobby.Effects {
	if e, ok := out.Effects.(*lobby.Effects); ok {
		return e
	}
	return &noRoomEffects
}

func said(a *activation, user string, p *wire.Push) *link.RoomSaid {
	m := &link.RoomSaid{App: a.key.App, User: user, Push: p}
	if r, ok := a.own().Actor.(*lobby.Room); ok {
		m.Room, m.Large = a.key.User, r.Large()
	}
	return m
}

// keepOwn makes what an actor changes of its rows durable, with what it tells others, and returns the proposal that
// what follows must wait for; 0: none.
func (s *shardActor) keepOwn(a *activation, m *ownInput, out *kernel.Output, now time.Time) (uint64, error) {
	writes := lobbyWrites(row.Puts(nil, a.name(), out.Writes), a.key, roomEffects(out))
	if t := m.up.GetTransfer(); t != nil && !out.Redeliver {
		writes = append(writes, row.Taken(t.GetSource(), s.transfers.dedupeGeneration(t), t.GetSeq(), out.Reply.Code))
	}
	if out.Timer.Cancel != 0 {
		writes = append(writes, Write{Key: row.ExpiryKey(out.Timer.Cancel, a.name())})
	}
	if out.Timer.At != 0 {
		writes = append(writes, row.Expiry(out.Timer.At, a.name()))
	}
	if len(writes)+len(roomEffects(out).Notices) == 0 {
		return 0, nil
	}
	p, u := &proposal{byCommand: true, whole: true, writes: writes}, &userRecords{queue: s.queueOf(a)}
	for _, t := range out.Messages {
		t.To.App = a.key.App
		s.proposeTold(p, a.name(), t.To, t.Body, now)
	}
	s.proposeRoomEvents(p, a.key, roomEffects(out).Entries)
	s.proposeLobby(p, a.name(), out, now)
	s.showUncommitted(p, 0)
	u.queue.proposed, p.users = append(u.queue.proposed, u), append(p.users, u)
	if err := s.propose(p, now); err != nil {
		return 0, err
	}
	return s.seq, nil
}

// tickOwn does what is due in an actor, or ends its activation if nobody has asked it for a while.
func (s *shardActor) tickOwn(a *activation, now time.Time) {
	s.due.set(a, now.Add(time.Second).UnixNano())
	if !a.own().Idle(now) {
		s.tellOwn(a.name(), &kernel.Input{Timer: true}, nil, now)
	} else if a.commitQueue == nil {
		s.passivate(a)
	}
}
