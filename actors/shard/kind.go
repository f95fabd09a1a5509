package shard

import (
	"iter"
	"maps"
	"sync/atomic"
	"time"

	"github.com/asynkron/protoactor-go/actor"

	"muster/actors/domain"
	"muster/actors/link"
	"muster/actors/row"
)

// KindSpec describes a kind of actor to a shard. A kind needs only the callbacks for the mechanisms that it uses.
type KindSpec struct {
	Name      string        // as in domain.Actor
	Placement string        // link.KindUser or link.KindRoom: how an ID selects a shard
	Active    *atomic.Int64 // the gauge that counts its activations
	Urgent    bool          // a client waits for transfers from or to this kind, so they are retried sooner
	FanOut    bool          // one actor sends transfers to very many others, so only a few are in flight at a time
	Patient   bool          // nobody waits for a large fan-out to this kind, so it yields to all other work
	Heavy     bool          // all shards get a costly transfer of this kind at once, so those yield to commands

	// OutlivesApp keeps the kind's actors running in a closed app, to finish their work outside the cluster.
	OutlivesApp bool

	// Lost is called after an activation was discarded, and when parking ends, so that its soft state can be rebuilt.
	Lost func(k domain.Key, now time.Time)
	// Expire is called when an actor's stored timer is due.
	Expire func(k domain.Key, now time.Time)

	// EncodeTransfer copies the content of a transfer to this kind into the message that carries it. It is not needed
	// for a message of package kernel.
	EncodeTransfer func(stored *row.Transfer, m *link.Transfer)
	// DecodeTransfer returns a function that gives an incoming transfer to its actor, or nil if it is malformed. The
	// actor's step must store row.Taken with the generation, and set Result.Outcome. If it does not, the source
	// retries.
	DecodeTransfer func(m *link.Up, generation uint64) (deliver func(now time.Time))
	// IgnoreLimit reports whether a transfer from this kind counts as delivered although its recipient was at a limit.
	IgnoreLimit func(t *Transfer) bool
	// Rejected is called for any other transfer that met a limit, so that its sender can undo its own part.
	Rejected func(t *Transfer, now time.Time)
}

// kind is a registered kind, whatever the type of its actors.
type kind struct {
	KindSpec
	durable bool
	table   interface {
		find(domain.Key) *Activation
		remove(domain.Key)
		stopAll()
	}
}

// unknownKind stands for a name that is not registered.
var unknownKind kind

func (s *Shard) kindNamed(name string) *kind {
	for _, k := range s.kinds {
		if k.Name == name {
			return k
		}
	}
	return &unknownKind
}

// findActivation returns nil if the actor is not active.
func (s *Shard) findActivation(of domain.Actor) *Activation {
	return s.kindNamed(of.Kind).table.find(of.Key)
}

// Kind holds a shard's active actors of one kind.
type Kind[A Actor] struct {
	shard  *Shard
	index  uint8 // in Shard.kinds
	active map[domain.Key]A
}

// Register adds a kind of actor to a shard, before the node starts.
func Register[A Actor](s *Shard, spec KindSpec) *Kind[A] {
	k := &Kind[A]{shard: s, index: uint8(len(s.kinds)), active: map[domain.Key]A{}}
	s.kinds = append(s.kinds, &kind{KindSpec: spec, table: k})
	return k
}

// Get returns an active actor, or the zero value.
func (k *Kind[A]) Get(key domain.Key) A { return k.active[key] }

// All iterates over the active actors, in no particular order.
func (k *Kind[A]) All() iter.Seq2[domain.Key, A] { return maps.All(k.active) }

// Len returns the number of active actors.
func (k *Kind[A]) Len() int { return len(k.active) }

// Activate starts an actor that is not active, as a child that the shard supervises. It is not added to protoactor's
// own set of children, which would duplicate the table at 74 bytes per actor.
func (k *Kind[A]) Activate(key domain.Key, instance A) A {
	s, a := k.shard, instance.activation()
	a.Key, a.shard, a.kind, a.actor = key, s, k.index, instance
	if q := s.Storage.Queue(a.Name()); q != nil {
		a.queue = q.commitQueue()
	}
	k.active[key] = instance
	s.kinds[k.index].Active.Add(1)
	s.spawning = a
	system := s.ctx.ActorSystem()
	pid, err := actor.DefaultSpawner(system, system.ProcessRegistry.NextId(), s.props, s.ctx)
	s.Must(err) // the ID is unique
	a.pid, s.spawning = pid, nil
	s.Stats.Spawned.Add(1)
	return instance
}

func (k *Kind[A]) find(key domain.Key) *Activation {
	if a, ok := k.active[key]; ok {
		return a.activation()
	}
	return nil
}

func (k *Kind[A]) remove(key domain.Key) { delete(k.active, key) }

func (k *Kind[A]) stopAll() {
	for _, a := range k.active {
		a.activation().Stop()
	}
	k.active = map[domain.Key]A{}
}
