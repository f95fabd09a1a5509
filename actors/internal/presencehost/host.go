package presencehost

import (
	"sync/atomic"
	"time"

	"muster/actors/domain"
	"muster/actors/internal/erasurehost"
	"muster/actors/inventory"
	"muster/actors/link"
	"muster/actors/presence"
	"muster/actors/row"
	"muster/actors/shard"
)

// Config is shared by the hosts of all shards of a node.
type Config struct {
	Presence *presence.Config
	Names    *presence.Names
	Stats    *UserStats
	Linger   time.Duration
	Graph    func(app string, users []string, done func(contacts map[string][]string, err error))
	Audit    func(shard uint32, term, index uint64, clientID string)
}

// UserStats counts what the users of a node have done.
type UserStats struct {
	Users       atomic.Int64  // gauge: active users
	Loads       atomic.Uint64 // users read from the store
	ResumeAhead atomic.Uint64 // devices that resumed beyond the end of their outbox: acknowledged data was lost

	ReadBackIn    [len(readBackBuckets) + 1]atomic.Uint64 // activations, by how long it took to read the user
	ReadBackNanos atomic.Uint64                           // the sum of those times
}

var readBackBuckets = [...]float64{5e-6, 10e-6, 20e-6, 50e-6, 100e-6, 200e-6, 500e-6, 1e-3, 5e-3, 20e-3}

// ReadBackBuckets returns the upper bounds of ReadBackIn, in seconds. The last bucket has none.
func (*UserStats) ReadBackBuckets() []float64 { return readBackBuckets[:] }

// Hooks let other features take part in a user's steps. Those with a proposal commit together with the user's change.
type Hooks struct {
	// Erased notifies a feature's actors of a user's erasure. With messages, what the user has written goes too. The
	// rows that package inventory declares WithOwner are deleted afterwards.
	Erased shard.Hook[func(p *shard.Proposal, k domain.Key, messages bool, now time.Time)]
	// Removed removes what a feature shows of a user in a room, or in the whole app if room is empty. It is called in
	// any shard, and returns false if the request must be repeated.
	Removed shard.Hook[func(k domain.Key, room string, now time.Time) (done bool)]
	// Record sees each of a user's records as it is added to a proposal.
	Record shard.Hook[func(p *shard.Proposal, k domain.Key, r presence.Record, now time.Time)]
	// ReceiptsHidden adds to the proposal with which a user begins to hide their receipts from everyone.
	ReceiptsHidden shard.Hook[func(p *shard.Proposal, k domain.Key, now time.Time)]
	// BlockHops returns the hops by which a user's block or unblock of others reaches a feature's actors that enforce
	// it. The command succeeds only after that.
	BlockHops shard.Hook[func(k domain.Key, others []string) []shard.Hop]
	// RestrictionHops does the same for a user's ban, mute or revocation.
	RestrictionHops shard.Hook[func(k domain.Key, now time.Time) []shard.Hop]
	// Stepped follows each step. lessActive is true if the step has lowered User.ActiveUntil.
	Stepped shard.Hook[func(k domain.Key, lessActive bool, records []presence.Record, now time.Time)]
	// ProfileAudience is called once it may have changed who can see a user's profile.
	ProfileAudience shard.Hook[func(k domain.Key)]
	// Published follows each committed step that may have changed a user's view or audience.
	Published shard.Hook[func(k domain.Key)]
	// ContactsFetched follows each answer of the backend about contacts, and each failure to get one.
	ContactsFetched shard.Hook[func(now time.Time)]
	// Attached follows the step in which a session has connected or refreshed its token.
	Attached shard.Hook[func(k domain.Key, session *link.Attach, now time.Time)]
	// Message decodes a message from a durable actor to a user. It returns nil for another feature's message.
	Message shard.Hook[func(t *link.Transfer) presence.Transferred]
	// Explain and Counts add to the answers to these queries.
	Explain shard.Hook[func(k domain.Key, x *Explanation)]
	Counts  shard.Hook[func(counts map[string]uint64)]
	// PushEnabled is set if push tokens are in use.
	PushEnabled bool
	// PushSettingsChanged, if it is set, is called after a user has muted or archived a room, or it was closed.
	PushSettingsChanged func(k domain.Key, now time.Time)
}

// Host runs the users of one shard.
//
// Every input for a user passes through state, which counts it, so that a user is never passivated with an input on its
// way. A user's changes reach state, and through it the watchers, only after their records are committed.
type Host struct {
	On Hooks

	cfg        *Config
	shard      *shard.Shard
	storage    *shard.Storage
	users      *shard.Kind[*user]
	state      *presence.Shard // nil while the shard is closed
	version    uint64          // of state after its last step; versions continue from it after a restart
	records    records
	returns    returns
	graph      graph
	mustSearch bool // the row at row.ReferencesKnownKey is deleted, or is about to be

	roomChanges map[domain.Key]*roomChange

	erasures *erasurehost.Host
	swept    sweptOutbox
}

// New adds presence to a shard.
func New(s *shard.Shard, cfg *Config, erasures *erasurehost.Host) *Host {
	h := &Host{cfg: cfg, shard: s, storage: &s.Storage, erasures: erasures}
	erasures.Handle(inventory.OutboxEntry, h.sweepOutbox)
	erasures.Handle(inventory.SenderFloor, h.sweepOutbox)
	erasures.On.RecordsImported.Add(h.applyErasures)
	erasures.On.UserNeedsTimer = h.needsTimer
	h.users = shard.Register[*user](s, shard.KindSpec{
		Placement: link.KindUser, Active: &cfg.Stats.Users, Lost: h.recoverUser, Expire: h.wakeIfInactive,
		EncodeTransfer: encodeTransfer, DecodeTransfer: h.decodeTransfer,
		IgnoreLimit: h.noteUnknownReference, Rejected: h.deliverRejection,
	})
	s.On.Start.Add(h.start)
	s.On.Stop.Add(h.stop)
	s.On.Message.Add(h.handleMessage)
	s.On.Query.Add(h.answerQuery)
	s.On.Announce.Add(h.applyAnnouncement)
	s.On.Edge.Add(h.applyEdgeChange)
	s.On.AwaitClients.Add(h.awaitClients)
	s.On.ExtendGraces.Add(h.extendGraces)
	s.On.HandOver.Add(h.handOver)
	s.On.TakeOver.Add(h.takeOver)
	s.On.AppClosed.Add(h.endAppSessions)
	s.On.Storm.Add(h.interruptDropped)
	s.On.Second.Add(h.reportSessions)
	s.On.Second.Add(h.tickRoomChanges)
	s.On.Timers.Add(h)
	s.On.Timers.Add(&h.returns)
	s.On.Lazy.Add(&h.records)
	if cfg.Graph != nil {
		s.On.Minute.Add(h.graph.dropStale)
		s.On.EndTurn.Add(h.graph.sendRequests)
	}
	return h
}

// State returns the shard's presence. The caller must not step it.
func (h *Host) State() *presence.Shard { return h.state }

// Erasures returns the host of the shard's tombstones.
func (h *Host) Erasures() *erasurehost.Host { return h.erasures }

// Config returns the rules of presence.
func (h *Host) Config() *presence.Config { return h.cfg.Presence }

// Connection is presence.User.Connection. It reads no rows, because a user with sessions is always active.
func (h *Host) Connection(k domain.Key) (connected, inGrace bool) {
	if u := h.users.Get(k); u != nil {
		return u.state.Connection()
	}
	return false, false
}

func (h *Host) start(start shard.Start, _ time.Time) {
	if start.NewTerm {
		h.version, h.mustSearch, h.records = 0, false, records{host: h}
		h.markReferencesKnown()
	}
	if start.NewTerm || start.ClockWentBack {
		h.graph = graph{host: h}
	}
	h.roomChanges = map[domain.Key]*roomChange{}
	h.returns = returns{storage: h.storage}
	online := h.storage.ScanIndex(row.AllOnline(), row.ParseOnline)
	now := h.shard.Now() // after the scan, which may take a while
	h.state = presence.NewShard(h.cfg.Presence, h.cfg.Names, presence.Open{At: now, Term: h.shard.Term(),
		Barrier: start.Awaited, BarrierIncomplete: !start.AllKnown, Online: online, Version: h.version})
	for _, e := range start.Linked {
		h.state.Step(now, presence.EdgeUp{Edge: e})
	}
}

func (h *Host) stop() {
	if h.state != nil {
		h.state.Close()
	}
	h.state, h.records = nil, records{}
}

// step steps the shard's presence and carries out its effects. cause, which may be nil, is the message that a
// presence.Deliver came from. Its user answers it.
func (h *Host) step(in presence.ShardInput, cause *link.Up, now time.Time) {
	effects := h.state.Step(now, in)
	h.version = h.state.Version()
	for _, m := range effects.Edges {
		h.shard.Send(m.Edge, encodeMessage(m.Message))
	}
	if report, ok := in.(presence.StepReport); ok && report.Publish != nil {
		for _, published := range h.On.Published {
			published(report.Key)
		}
	}
	asked, _ := in.(presence.Deliver)
	for _, u := range effects.Users {
		if u.Key == asked.Key {
			h.deliver(u, cause, now)
			cause = nil
		} else {
			h.deliver(u, nil, now)
		}
	}
	for _, k := range effects.Stop {
		if u := h.users.Get(k); u != nil {
			u.Passivate()
		}
	}
}

// send gives a user an input that expects no reply.
func (h *Host) send(k domain.Key, in presence.Input, now time.Time) {
	h.step(presence.Deliver{Key: k, In: in}, nil, now)
}

// Deadline implements shard.Timer.
func (h *Host) Deadline() (time.Time, bool) { return h.state.Deadline() }

// Fire implements shard.Timer.
func (h *Host) Fire(now time.Time) {
	tick := func() { h.step(presence.Tick{}, nil, now) }
	if h.state.Settling() { // the end of settling loads all users who have not been announced
		h.shard.RunRecovery(tick)
	} else {
		tick()
	}
}

func (h *Host) applyEdgeChange(e domain.Edge, change shard.EdgeChange, now time.Time) {
	switch change {
	case shard.EdgeUp:
		h.step(presence.EdgeUp{Edge: e}, nil, now)
	case shard.EdgeUnreachable:
		h.step(presence.EdgeDown{Edge: e}, nil, now)
	case shard.EdgeLost:
		h.resendRoomChanges()
	case shard.EdgeDead:
		h.step(presence.EdgeDead{Edge: e}, nil, now)
	}
}

func (h *Host) awaitClients(until, now time.Time) {
	h.step(presence.AwaitClients{Until: until}, nil, now)
}

func (h *Host) extendGraces(until, now time.Time) {
	h.sendToDetached(presence.AwaitClients{Until: until, All: true}, now)
}

// sendToDetached gives an input to the users who have a session in its grace period. It asks the users themselves,
// because state learns of a disconnect only once it is published.
func (h *Host) sendToDetached(in presence.Input, now time.Time) {
	for k, u := range h.users.All() {
		if _, inGrace := u.state.Connection(); inGrace {
			h.send(k, in, now)
		}
	}
}

// recoverUser asks the edge nodes to announce a user whose activation was discarded.
func (h *Host) recoverUser(k domain.Key, now time.Time) {
	h.step(presence.ActivationLost{Key: k}, nil, now)
	if h.storage.Waiting(domain.Actor{Key: k}) > 0 {
		h.wakeIfInactive(k, now) // to publish the effect of the steps that are still in flight
	}
}

// wakeIfInactive lets a user process what has expired. An active user has a deadline for that.
func (h *Host) wakeIfInactive(k domain.Key, now time.Time) {
	if h.users.Get(k) == nil {
		h.send(k, presence.Wake{}, now)
	}
}

// Publisher returns a function that sends pushes to the edge nodes with sessions of a user, or nil if there are none.
func (h *Host) Publisher(k domain.Key, pushes []*link.RoomEntries) func() {
	if len(pushes) == 0 {
		return nil
	}
	return func() {
		for _, m := range pushes {
			for _, e := range h.state.Edges(k) {
				h.shard.Send(e, &link.Down{Body: &link.Down_Entries{Entries: m}})
			}
		}
	}
}
