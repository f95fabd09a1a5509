package actors

import (
	"time"

	"github.com/asynkron/protoactor-go/actor"

	"muster/actors/chat"
	"muster/actors/core"
	"muster/actors/kernel"
	"muster/actors/lobby"
	"muster/actors/lobby/seating"
	"muster/actors/row"
)

// A lobby stays in memory while somebody is connected or a timer is near. An index says which do, so that a new leader
// wakes them without being asked.

// lobbyOf is the lobby of an activation; nil if it is none.
func lobbyOf(a *activation) *lobby.Room {
	if r, ok := a.own().Actor.(*lobby.Room); ok && r.IsLobby() {
		return r
	}
	return nil
}

// wakeLobbies gives the lobbies of the index an activation.
func (s *shardActor) wakeLobbies(now time.Time) {
	var all []core.Key
	span := row.AllAwake()
	s.must(s.node.store.Scan(s.shard, span.From, span.To, func(key, _ []byte) bool {
		k, err := row.ParseAwake(key)
		s.must(err)
		all = append(all, k)
		return true
	}))
	for _, k := range all {
		s.stir(k, now)
	}
}

// stir has a lobby look who is there. Those who come and go in one turn cost it one step.
func (s *shardActor) stir(k core.Key, now time.Time) {
	a := s.ownFor(roomOf(k), now)
	if a == nil {
		return
	}
	if l := lobbyOf(a); l != nil {
		l.MarkDirty()
	}
	a.setDeadline()
}

// prepareLobby shows a room what it must know if it is a lobby, or becomes one. What was due goes before the input.
func (a *activation) prepareLobby(ctx actor.Context, now time.Time, in *kernel.Input) {
	s, l := a.out.actor, lobbyOf(a)
	if l == nil && (a.kind() != chat.RoomKind || in.Command.GetSend() != nil) {
		return
	}
	if l != nil && !in.Timer && l.NeedsTimer(now) && !s.full {
		a.stepOwn(ctx, now, &ownInput{in: kernel.Input{Timer: true}})
	}
	here := s.rooms[a.key]
	kernel.EnvOf[lobby.Env](in).World = seating.World{
		Name: a.key.App + " " + a.key.User, Hook: s.node.cfg.Launch != nil,
		Term: s.term, Opened: s.opening.UnixMilli(), Outage: s.outage.Milliseconds(),
		Here: func(user string) bool { return here != nil && here.room().IsConnected(user) },
	}
}

// markTime writes to a shard that is quiet while a timer of a lobby runs: the next leader takes the time since the last
// write for the outage.
func (s *shardActor) markTime() {
	if s.seq == s.marked {
		for _, a := range s.own {
			if l := lobbyOf(a); l != nil && l.HasNearTimer() {
				s.obsolete = append(s.obsolete, row.Awake(core.Key{}, false)) // which changes no row
				s.marked++
				return
			}
		}
	}
	s.marked = s.seq
}
