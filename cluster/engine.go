package cluster

import (
	"fmt"
	"io"
	"log/slog"
	"math/rand/v2"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"muster/persistence"
)

// Leading receives the events of the shards that this node leads. The engine's goroutine makes all calls, in order, and
// they must not block. After Closed returns, the receiver must send no more output of that term.
type Leading interface {
	Opened(shard uint32, term, generation uint64, at int64)
	Closed(shard uint32, term uint64)
	Committed(shard uint32, term, seq, index uint64)
}

// nopLeading is the default EngineConfig.Meta. It ignores all events.
type nopLeading struct{}

func (nopLeading) Opened(uint32, uint64, uint64, int64)     {}
func (nopLeading) Closed(uint32, uint64)                    {}
func (nopLeading) Committed(uint32, uint64, uint64, uint64) {}

// EngineConfig configures Start. Transport may be nil for a single node.
type EngineConfig struct {
	Node      uint64
	Store     *persistence.Store
	Transport Transport
	Leading   Leading
	Meta      Leading                        // receives the events of MetaShard; optional
	Tick      time.Duration                  // default: 100 ms
	Hang      time.Duration                  // the disk counts as hung if a write takes longer; default: 2 s
	Window    time.Duration                  // the minimum time between two syncs; default: none
	Logger    *slog.Logger                   // default: slog.Default()
	Clock     *Clock                         // default: a clock without peers
	Fatal     func(error)                    // called once on a disk error; must end the process; default: panic
	FreeSpace func() (free uint64, low bool) // default: Store.FreeSpace
	Host      HostConfig                     // limits; Node, Rand and Logger are set by Start
	Failpoint func(Failpoint) bool           // for tests: returning true crashes the engine at that point
}

// Failpoint is a point at which a test can crash an engine.
type Failpoint string

const (
	BeforeAppend          Failpoint = "beforeAppend"
	AfterAppendBeforeSend Failpoint = "afterAppendBeforeSend"
	AfterCommitBeforeAck  Failpoint = "afterCommitBeforeAck"
	MidSnapshotIngest     Failpoint = "midSnapshotIngest"
	BeforeTransfer        Failpoint = "beforeTransfer"
)

const (
	maxInbox        = 1 << 14 // batches of messages; raft resends what is dropped
	maxStreams      = 2       // concurrent snapshots in each direction; more are rejected
	stallThreshold  = 500 * time.Millisecond
	spaceCheckTicks = 10 // ticks between two checks of free disk space
	stallReportTime = 5 * time.Second

	maxListedShards = 10 // the most shards that NotReady lists
)

// Engine runs a Host in a goroutine, and connects it to a store and a transport.
type Engine struct {
	cfg   EngineConfig
	host  *Host
	start time.Time
	log   *slog.Logger

	mu           sync.Mutex
	inbox        []func()
	inboxBatches int // batches of messages in the inbox
	wake         chan struct{}
	stop         chan struct{}
	loopDone     chan struct{} // closed when the loop stops running posted functions
	ended        chan struct{}
	once         sync.Once

	// Only the engine's goroutine uses these fields.
	spareInbox   []func()
	reads        map[uint64]func(error)
	lastRead     uint64
	staged       map[uint32]*persistence.Staged
	sending      int
	opened       map[uint32]uint64
	ticks        int
	dead         bool
	firstPeerAt  time.Time // when the first peer connected
	clockChecked bool      // the clock is verified, or cannot be: the node may campaign
	writing      *write    // the disk write in progress, or nil
	diskTimer    *time.Timer
	nextSync     time.Duration   // relative to start; see applyWindow
	diskProbes   []chan struct{} // they wait for the next sync
	quickSyncAt  time.Time       // when the last quick sync began

	writes  chan *write // one at a time
	written chan error

	streams        sync.WaitGroup // snapshot transfers in both directions, and watchStore
	receiving      atomic.Int32
	shards         sync.Map               // shard → *shardView
	lowSpaceReason atomic.Pointer[string] // the reason, while the disk is low
	diskFull       atomic.Bool            // see hardFloor
	clockProblem   atomic.Pointer[string] // the reason, while the clock is wrong
	leaving        atomic.Bool
	served         atomic.Bool  // NotReady has seen a leader for every local replica at least once
	stalledAt      atomic.Int64 // Unix ns
	behind         atomic.Bool  // the store is falling behind
	writeStartedAt atomic.Int64 // when the current write began, in Unix ns; 0 if none
	quarantined    atomic.Bool
	failovers      atomic.Uint64
}

// shardView is the part of a shard's state that other goroutines may read.
type shardView struct {
	open   atomic.Uint64 // the open term, or 0
	leader atomic.Pointer[LeaderChanged]

	followersLow atomic.Bool // see LowOnSpace
}

// Start loads the replicas of the store and runs them until Stop. Leading may be called before Start returns.
func Start(cfg EngineConfig) (*Engine, error) {
	if cfg.Tick == 0 {
		cfg.Tick = 100 * time.Millisecond
	}
	if cfg.Hang == 0 {
		cfg.Hang = 2 * time.Second
	}
	if cfg.Logger == nil {
		cfg.Logger = slog.Default()
	}
	alone := cfg.Clock == nil || cfg.Transport == nil
	if cfg.Clock == nil {
		cfg.Clock = NewClock(time.Now, cfg.Logger)
	}
	if cfg.Fatal == nil {
		cfg.Fatal = func(err error) { panic(err) }
	}
	if cfg.FreeSpace == nil {
		cfg.FreeSpace = cfg.Store.FreeSpace
	}
	if cfg.Meta == nil {
		cfg.Meta = nopLeading{}
	}
	cfg.Host.Node = cfg.Node
	cfg.Host.Compress = cfg.Store.AllowsCompressedEntries
	_, cfg.Host.TransferWaits = cfg.Leading.(Leaver)
	cfg.Host.Rand = rand.New(rand.NewPCG(rand.Uint64(), cfg.Node))
	if cfg.Host.Logger == nil {
		cfg.Host.Logger = raftLog{log: cfg.Logger}
	}
	host, err := NewHost(cfg.Host, cfg.Store)
	if err != nil {
		return nil, err
	}
	e := &Engine{
		cfg: cfg, host: host, start: time.Now(), log: cfg.Logger,
		wake: make(chan struct{}, 1), stop: make(chan struct{}),
		loopDone: make(chan struct{}), ended: make(chan struct{}),
		writes: make(chan *write, 1), written: make(chan error, 1), diskTimer: time.NewTimer(diskWait),
		reads: map[uint64]func(error){}, staged: map[uint32]*persistence.Staged{}, opened: map[uint32]uint64{},
	}
	e.clockChecked = alone
	host.HoldBack(!e.clockChecked)
	for _, g := range host.order {
		e.shards.Store(g.id-1, &shardView{})
	}
	if cfg.Transport != nil {
		cfg.Transport.Start(e)
	}
	e.streams.Go(e.watchStore)
	go e.run()
	return e, nil
}

// view returns a shard's view, or nil if this node has no replica of it.
func (e *Engine) view(shard uint32) *shardView {
	v, _ := e.shards.Load(shard)
	view, _ := v.(*shardView)
	return view
}

// Stop closes every open shard and stops the engine, which writes nothing afterwards. The store stays open. Stop must
// not be called from a method of Leading.
func (e *Engine) Stop() {
	e.once.Do(func() { close(e.stop) })
	<-e.ended
	e.streams.Wait()
}

// post queues f to run on the engine's goroutine.
func (e *Engine) post(f func()) {
	e.mu.Lock()
	e.inbox = append(e.inbox, f)
	e.mu.Unlock()
	select {
	case e.wake <- struct{}{}:
	default:
	}
}

// Propose adds ops to the shard's next entry, and Leading.Committed reports the commit. Propose never blocks. The
// caller must not modify ops afterwards. seq starts at 1 and increases by 1 for each shard and term, and at is the
// current time in Unix ms.
//
// It can fail with ErrNotLeader, ErrBusy, ErrNoRoom or ErrTooLarge. Even if it returns nil, the outcome is unknown if
// the term ends before Committed.
func (e *Engine) Propose(shard uint32, term, seq uint64, at int64, ops []persistence.Op) error {
	if e.diskFull.Load() && e.isOpen(shard, term) {
		return ErrNoRoom
	}
	return e.ProposeInReserve(shard, term, seq, at, ops)
}

func (e *Engine) isOpen(shard uint32, term uint64) bool {
	v := e.view(shard)
	return v != nil && term != 0 && v.open.Load() == term
}

// ProposeInReserve is like Propose, but may use the space that is kept free on a full disk.
func (e *Engine) ProposeInReserve(shard uint32, term, seq uint64, at int64, ops []persistence.Op) error {
	if !e.isOpen(shard, term) {
		return ErrNotLeader
	}
	if err := e.host.Admit(shard, ops); err != nil {
		return err
	}
	e.post(func() {
		_ = e.host.ProposeAdmitted(shard, term, seq, at, ops) // fails only if the term ended, which Closed reports
	})
	return nil
}

// ReadIndex calls done, on the engine's goroutine, when a read of the shard's rows is linearizable.
func (e *Engine) ReadIndex(shard uint32, done func(error)) {
	e.post(func() {
		e.lastRead++
		if err := e.host.Read(shard, e.lastRead); err != nil {
			done(err)
			return
		}
		e.reads[e.lastRead] = done
	})
}

// Leader returns the shard's leader as far as this node knows, or node 0 if it knows none.
func (e *Engine) Leader(shard uint32) (node, term uint64) {
	v := e.view(shard)
	if v == nil {
		return 0, 0
	}
	if l := v.leader.Load(); l != nil {
		return l.Node, l.Term
	}
	return 0, 0
}

// Failovers returns how often this node became a shard's leader other than by a transfer: the previous leader had
// failed or was unreachable, or there was none yet.
func (e *Engine) Failovers() uint64 { return e.failovers.Load() }

// Transfer starts to transfer the shard's leadership to node, or to the best voter if node is 0.
func (e *Engine) Transfer(shard uint32, node uint64) error {
	return e.call(func() error {
		if e.crashAt(BeforeTransfer) {
			return ErrNotLeader
		}
		return e.host.Transfer(shard, node)
	})
}

// Change proposes a configuration change; see Host.Change.
func (e *Engine) Change(group uint32, c Change) error {
	return e.call(func() error { return e.host.Change(group, c) })
}

// Create creates an empty replica that waits for its leader's snapshot.
func (e *Engine) Create(group uint32, replica uint64) error {
	return e.call(func() error {
		err := e.host.Create(group, replica)
		if err == nil {
			e.shards.LoadOrStore(group-1, &shardView{})
		}
		return err
	})
}

// Destroy removes the local replica and rejects replica IDs below min from then on.
func (e *Engine) Destroy(group uint32, min uint64) error {
	return e.call(func() error { e.host.Destroy(group, min); return nil })
}

// Status returns the status of the group's local replica.
func (e *Engine) Status(group uint32) (s Status, err error) {
	err = e.call(func() (err error) { s, err = e.host.Status(group); return err })
	return s, err
}

// Ping calls pong on the engine's goroutine, so pong must not block. If the disk is hung, pong is not called, and the
// node appears dead to its peers.
func (e *Engine) Ping(pong func()) {
	e.post(func() {
		if !e.diskHung() {
			pong()
		}
	})
}

// call runs f on the engine's goroutine and returns its result.
func (e *Engine) call(f func() error) error {
	answer := make(chan error, 1)
	e.post(func() { answer <- f() })
	select {
	case err := <-answer:
		return err
	case <-e.loopDone: // not e.ended, which follows Transport.Stop, which waits for callers of this method
	}
	select {
	case err := <-answer:
		return err
	default:
		return ErrNotLeader
	}
}

// YieldReason returns why the node is yielding leadership, as a phrase to follow the node's name. It returns "" if the
// node is not yielding.
func (e *Engine) YieldReason() string {
	why := e.Impairment()
	if why == "" && e.quarantined.Load() {
		return "is quarantined"
	}
	return why
}

// Impairment is like YieldReason, but returns only what the node has found out by itself.
func (e *Engine) Impairment() string {
	switch {
	case e.leaving.Load():
		return "is shutting down"
	case e.lowSpaceReason.Load() != nil:
		return "is low on disk space"
	case e.clockProblem.Load() != nil:
		return "has a clock that is out of sync"
	}
	return ""
}

// NotReady returns the reasons why the node should not receive clients, if any. After startup, any leaderless shard is
// a reason, so that a rolling restart waits for elections. Once all shards have had a leader, leaderless shards count
// only if they are at least half of the local ones. With fewer, the node still serves most users, and other nodes may
// do no better.
func (e *Engine) NotReady() (why []string) {
	select {
	case <-e.ended:
		return []string{"cluster: stopped"}
	default:
	}
	if r := e.lowSpaceReason.Load(); r != nil {
		why = append(why, *r)
	}
	if w := e.clockProblem.Load(); w != nil {
		why = append(why, *w)
	}
	if e.leaving.Load() {
		why = append(why, "cluster: the node is shutting down")
	}
	if at := e.stalledAt.Load(); at != 0 && time.Since(time.Unix(0, at)) < stallReportTime {
		why = append(why, "cluster: the Raft loop stalled because the disk or the CPU is too slow")
	}
	shards, held := e.leaderless()
	if len(shards) == 0 {
		e.served.Store(true)
	}
	if e.served.Load() && 2*len(shards) < held {
		return why
	}
	if n := len(shards); n > 0 && shards[n-1] == MetaShard {
		why, shards = append(why, "cluster: the meta group has no leader"), shards[:n-1]
	}
	if n := len(shards); n > 0 {
		list := strings.Trim(fmt.Sprint(shards[:min(n, maxListedShards)]), "[]")
		if n > maxListedShards {
			list += " …"
		}
		why = append(why, fmt.Sprintf("cluster: %d shards have no leader: %s", n, list))
	}
	return why
}

// Leaderless returns the local shards that cannot accept writes, because no leader is known or because this node leads
// them but has not opened them yet. The list is sorted, so MetaShard comes last.
func (e *Engine) Leaderless() []uint32 {
	shards, _ := e.leaderless()
	return shards
}

// leaderless is like Leaderless, but also returns the number of local replicas.
func (e *Engine) leaderless() (shards []uint32, held int) {
	e.shards.Range(func(shard, view any) bool {
		held++
		v := view.(*shardView)
		if l := v.leader.Load(); l == nil || l.Node == 0 || l.Node == e.cfg.Node && v.open.Load() == 0 {
			shards = append(shards, shard.(uint32))
		}
		return true
	})
	slices.Sort(shards)
	return shards, held
}

// Receive queues messages from the transport. It drops them if the inbox is full.
func (e *Engine) Receive(from uint64, ms []Message) {
	e.mu.Lock()
	if e.inboxBatches >= maxInbox {
		e.mu.Unlock()
		return
	}
	e.inboxBatches++
	e.mu.Unlock()
	e.post(func() {
		for _, m := range ms {
			e.host.Receive(from, m.Group, m.Raft)
		}
	})
}

// ReceiveSnapshot stages a snapshot's rows and then passes its MsgSnap to raft. It blocks while it reads r. If it
// rejects the snapshot with ErrBusy or ErrNoRoom, the sender retries after its next heartbeat.
func (e *Engine) ReceiveSnapshot(from uint64, m Message, r io.Reader) error {
	e.streams.Add(1)
	defer e.streams.Done()
	defer e.receiving.Add(-1)
	if e.receiving.Add(1) > maxStreams {
		return fmt.Errorf("%w: node %d is already receiving %d snapshots", ErrBusy, e.cfg.Node, maxStreams)
	}
	if why := e.lowSpaceReason.Load(); why != nil {
		return fmt.Errorf("%w: %s", ErrNoRoom, *why)
	}
	staged, err := e.cfg.Store.Receive(r)
	if err != nil {
		return err
	}
	err = e.call(func() error {
		if staged.Group != m.Group || staged.State.Applied != m.Raft.GetSnapshot().GetMetadata().GetIndex() {
			return staged.Discard()
		}
		if e.staged[m.Group] != nil {
			return ErrBusy // raft may already have accepted the staged one
		}
		e.staged[m.Group] = staged
		e.host.Receive(from, m.Group, m.Raft)
		return nil
	})
	if err != nil {
		_ = staged.Discard()
	}
	return err
}

// Reset reports that the stream from a node broke and a redial was refused.
func (e *Engine) Reset(node uint64) {
	e.post(func() { e.host.Suspect(node) })
}

// Silent reports that a node has not answered pings for 700 ms.
func (e *Engine) Silent(node uint64) {
	e.post(func() { e.host.Silent(node) })
}

// Connected reports a new stream from a node, or that a silent node is responding again.
func (e *Engine) Connected(node uint64) {
	e.post(func() {
		if e.firstPeerAt.IsZero() {
			e.firstPeerAt = time.Now()
		}
		e.host.Trust(node)
	})
}
