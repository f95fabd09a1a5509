package actors

import (
	"errors"
	"sync/atomic"
	"time"

	"github.com/asynkron/protoactor-go/actor"

	"muster/actors/core"
	"muster/actors/link"
	"muster/actors/occupancy"
	"muster/actors/presence"
	"muster/clients/wire"
)

var errNotCrash = errors.New("a panic outside a turn")

// deliver gives an input to a user's activation, which is made if there is none.
func (s *shardActor) deliver(u presence.ToUser, up *link.Up, now time.Time) {
	a := s.users[u.Key]
	if a == nil {
		if a = s.activate(u.Key, now); a == nil {
			s.refuse(u.Key, up)
			return
		}
		s.feedGraph(u.Key, now)
	}
	in, err := s.complete(a, u.In, now)
	if err != nil {
		s.forget(a)
		s.ctx.Stop(a.pid)
		s.park(u.Key, err, now)
		s.refuse(u.Key, up)
		return
	}
	a.PostUserMessage(&userInput{in, up})
}

// roomFor is the activation of a room; made if there is none, unless it is parked.
func (s *shardActor) roomFor(k presence.Key, now time.Time) *activation {
	a, of := s.rooms[k], core.Actor{Kind: link.KindRoom, Key: k}
	if a != nil || s.parked(of, now) {
		return a
	}
	var settle time.Time
	if s.settling || s.failures[of] != nil {
		settle = now.Add(s.node.cfg.Presence.Settle)
	}
	cfg := s.roomConfig(k)
	cfg.TracksConnected = cfg.Grows && s.lastingRoom(k).IsLobby()
	return s.start(k, &roomState{Room: occupancy.New(cfg, s.floor, settle), channel: newChannel(k.User)})
}

// roomConfig lets rooms that last have any size.
func (s *shardActor) roomConfig(k presence.Key) occupancy.Config {
	cfg := s.node.cfg.Room
	if link.IsChannel(k.User) {
		return channelConfig(cfg)
	}
	cfg.Grows = wire.ValidRoom(k.User)
	return cfg
}

// start spawns an activation as a child that fails to the shard actor. It is not in
// protoactor's own set of children, which would cost 74 bytes each and say what users
// and rooms say.
func (s *shardActor) start(k core.Key, r resident) *activation {
	a := &activation{key: k, out: s.out, resident: r}
	a.commitQueue = s.commitQueues[a.name()]
	a.books(a, true)
	s.spawn = a
	system := s.ctx.ActorSystem()
	pid, err := actor.DefaultSpawner(system, system.ProcessRegistry.NextId(), s.props, s.ctx)
	if err != nil {
		panic(err) // the id is unique
	}
	a.pid, s.spawn = pid, nil
	s.node.stats.Spawned.Add(1)
	return a
}

// enqueue gives a room an input; it counts.
func (s *shardActor) enqueue(a *activation, in *roomInput) {
	a.room().routed++
	a.PostUserMessage(in)
}

// takeResult takes an activation's note: what it publishes, whether it may go, and what
// leaves after that. Notes of activations that are gone already are void but for the reply.
func (s *shardActor) takeResult(m *stepResult, now time.Time) {
	a := m.of
	if a.out.term != s.term {
		return
	}
	if m.trace != nil {
		s.trace = m.trace
		defer s.untrace()
	}
	if a.out == s.out && s.resident(a.name()) == a {
		a.stepped(a, m, now)
	}
	if self := m.reply.GetAttached().GetSelf(); self != nil {
		self.Version = s.core.ViewFor(now, a.key, presence.Watcher{}).Version
	}
	if m.effects != nil {
		s.sendEffects(a, m)
	} else if m.reply != nil {
		s.out.send(m.to, m.reply)
	}
}

// passivate lets an activation go when it has handled its mailbox.
func (s *shardActor) passivate(a *activation) {
	if a == nil {
		return
	}
	s.forget(a)
	s.node.stats.Passivated.Add(1)
	s.ctx.Poison(a.pid)
}

// forget takes an activation off the books.
func (s *shardActor) forget(a *activation) {
	s.due.set(a, 0)
	a.books(a, false)
}

// book enters an activation in a map and its count, or takes it out.
func book[K comparable](all map[K]*activation, count *atomic.Int64, k K, a *activation, in bool) {
	if in {
		all[k] = a
		count.Add(1)
		return
	}
	delete(all, k)
	count.Add(-1)
}

// failures is what panicked of late.
type failures struct {
	of     core.Actor
	at     []time.Time // of the last panics within a minute
	parked time.Time   // until; zero: not parked
}

const (
	maxFailures   = 3 // panics …
	failureWindow = time.Minute
)

// resident is who is on the books under a name; nil if nobody is.
func (s *shardActor) resident(of core.Actor) *activation {
	switch of.Kind {
	case "":
		return s.users[of.Key]
	case link.KindRoom:
		return s.rooms[of.Key]
	}
	return s.own[of]
}

// HandleFailure is the supervision of activations: what panicked is dropped, and the
// edges announce what they hold of it.
func (s *shardActor) HandleFailure(_ *actor.ActorSystem, supervisor actor.Supervisor, child *actor.PID,
	_ *actor.RestartStatistics, reason, _ any) {
	supervisor.StopChildren(child)
	c, ok := reason.(*crash)
	if !ok {
		s.node.cfg.Logger.Error(errNotCrash.Error(), "shard", s.shard, "panic", reason)
		return
	}
	defer s.containPanic()
	n, a, now := s.node, c.of, s.now()
	if c.stack != nil {
		n.stats.Panics.Add(1)
		n.cfg.Logger.Error("actor panicked", "shard", s.shard, "app", a.key.App, "id", a.key.User,
			"room", a.kind() == link.KindRoom, "panic", c.why, "stack", string(c.stack))
	}
	if s.resident(a.name()) != a {
		return
	}
	s.forget(a)
	if c.refused {
		s.askAnnouncement(&failures{of: a.name()}, now)
		s.arm()
		return
	}
	f := s.failures[a.name()]
	if f == nil {
		f = &failures{of: a.name()}
		s.failures[f.of] = f
	}
	if f.at = append(within(f.at, now), now); len(f.at) >= maxFailures {
		f.parked = now.Add(n.cfg.Parking)
		n.stats.Parked.Add(1)
		n.cfg.Logger.Error("actor suspended", "shard", s.shard, "app", a.key.App, "id", a.key.User, "until", f.parked)
	}
	if a.kind() == link.KindRoom {
		s.floor = max(s.floor, a.room().Version())
	}
	s.askAnnouncement(f, now)
	s.arm()
}

// askAnnouncement asks the edges to announce an activation that is gone: a user, or for a room
// the shard.
func (s *shardActor) askAnnouncement(f *failures, now time.Time) {
	if k := f.of.Key; f.of.Kind == "" {
		s.step(presence.ActivationLost{Key: k}, nil, now)
		if gate := s.commitQueues[f.of]; gate != nil && len(gate.results) > 0 && s.users[k] == nil {
			s.step(presence.Deliver{Key: k, In: presence.Wake{}}, nil, now) // to show what those in flight did
		}
		return
	}
	if f.of.Kind != link.KindRoom {
		return // edges hold nothing of it
	}
	for _, e := range s.node.edges() {
		s.out.send(e, announceAgain(presence.Key{}))
	}
}

func within(at []time.Time, now time.Time) []time.Time {
	for len(at) > 0 && now.Sub(at[0]) >= failureWindow {
		at = at[1:]
	}
	return at
}

// parked reports whether an activation may not be made now.
func (s *shardActor) parked(of core.Actor, now time.Time) bool {
	if len(s.failures) == 0 {
		return false
	}
	f := s.failures[of]
	return f != nil && now.Before(f.parked)
}

// endParking ends parking, whose activation is then announced again, and forgets panics
// that are a minute old.
func (s *shardActor) endParking(now time.Time) {
	for key, f := range s.failures {
		switch {
		case now.Before(f.parked):
		case !f.parked.IsZero():
			f.parked, f.at = time.Time{}, nil
			s.askAnnouncement(f, now)
		case len(within(f.at, now)) == 0:
			delete(s.failures, key)
		}
	}
}

// refuse answers a command for a parked user.
func (s *shardActor) refuse(k presence.Key, up *link.Up) {
	if d := userReply(k, up, presence.Reply{Code: presence.Code(link.Code_BUSY), Message: "temporarily suspended after repeated internal errors"}); d != nil {
		s.out.send(sender(up), d)
	}
}
