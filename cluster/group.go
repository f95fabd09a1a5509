package cluster

import (
	"fmt"
	"slices"
	"time"

	"go.etcd.io/raft/v3"
	"go.etcd.io/raft/v3/raftpb"

	"muster/persistence"
)

// group is this node's replica of one Raft group.
type group struct {
	host        *Host
	id          uint32
	raft        *raft.RawNode
	log         *log
	state       persistence.State // as stored on disk
	hard        *raftpb.HardState // as stored on disk
	peers       map[uint64]uint64 // replica → node, for senders that are not in State.Members
	initialConf *raftpb.ConfState // the configuration at startup
	dirty       bool
	destroyed   bool // Destroy was called

	unwritten       unwritten
	applying        bool   // rows are being written
	receiving       bool   // the last message since the last tick brought entries; see defersApplies
	trims           bool   // the next turn truncates the log, even if it applies nothing
	leaderTruncated uint64 // the leader's truncation index, from its last heartbeat
	expired         uint64 // see Host.ExpireLogs
	answered        bool   // a heartbeat response arrived since the last Ready; see isCommitOnly
	rest            rest

	lead          uint64          // the leader's replica ID, as last reported by LeaderChanged
	leading       bool            // this replica is the leader of term
	term          uint64          // raft's current term
	open          uint64          // the term of the last Opened; 0 if closed
	transferTerm  uint64          // the term in which this replica leads if a transfer to it succeeds
	timeoutNow    *raftpb.Message // a MsgTimeoutNow that arrived before this replica could campaign
	retainUntil   time.Duration   // see retainLeadership
	timesRetained int
	campaignAt    time.Duration // 0 if no campaign is scheduled
	campaigns     int           // campaigns since a leader was last known

	lastResponse  map[uint64]time.Duration // replica → time of its last response in this term
	yields        map[uint64]bool          // replica → whether its node is yielding leadership
	caughtUpSince map[uint64]time.Duration // learner → since when it has been nearly caught up
	appended      map[uint64]lastAppend    // replica → the last append sent to it in this term
	leaseEnd      time.Duration            // when the leader's lease expires
	pending       pendingTransfer

	lowOnSpace map[uint64]bool // replica → its disk is low

	confirmedUntil map[uint64]time.Duration // replica → until when its last beat replaces heartbeats
	lastAtTick     uint64                   // the log's last index at the previous tick

	seq            uint64             // seq of the last proposal in the open term
	batches        []*batch           // not yet proposed; each becomes one entry
	inFlight       []inFlightProposal // proposed, not yet applied
	reads          reads
	change         uint64 // nonzero while a configuration change is in flight
	checkpoints    [2]checkpoint
	lastCheckpoint uint64 // index of the last checkpoint that was proposed
}

// batch collects the proposals for one entry.
type batch struct {
	seq  uint64
	at   int64
	ops  []persistence.Op
	size int64
}

type inFlightProposal struct {
	seq  uint64
	size int64
}

func newGroup(h *Host, id uint32, hard *raftpb.HardState, state persistence.State, last uint64) (*group, error) {
	if hard == nil {
		hard = &raftpb.HardState{}
	}
	hard = &raftpb.HardState{Term: new(hard.GetTerm()), Vote: new(hard.GetVote()), Commit: new(hard.GetCommit())}
	if state.Replica < h.tombstones[id] && !h.cfg.bugs.reuseReplica {
		return nil, fmt.Errorf("cluster: group %d: replica %d is behind the tombstone %d", id, state.Replica, h.tombstones[id]) // I5
	}
	g := &group{host: h, id: id, state: state, initialConf: state.Conf, hard: hard, term: hard.GetTerm(),
		peers: map[uint64]uint64{}}
	g.log = newLog(g, last)
	var err error
	g.raft, err = raft.NewRawNode(&raft.Config{
		ID: state.Replica, ElectionTick: electionTicks, HeartbeatTick: heartbeatTicks,
		Storage: g.log, Applied: state.Applied, AsyncStorageWrites: true,
		MaxSizePerMsg: 256 << 10, MaxCommittedSizePerReady: 4 << 20, MaxInflightMsgs: 64, MaxInflightBytes: 1 << 20,
		MaxUncommittedEntriesSize: uint64(2 * h.cfg.ShardInFlight), // Admit's limit is reached first
		CheckQuorum:               true, PreVote: true, ReadOnlyOption: raft.ReadOnlySafe,
		DisableProposalForwarding: true, StepDownOnRemoval: true, Logger: h.cfg.Logger,
	})
	return g, err
}

func (g *group) shard() uint32 { return g.id - 1 }

// node returns the node that holds a replica, or 0 if it is unknown.
func (g *group) node(replica uint64) uint64 {
	for _, m := range g.state.Members {
		if m.Replica == replica {
			return m.Node
		}
	}
	return g.peers[replica]
}

func (g *group) replicas(node uint64) (ids []uint64) {
	for _, m := range g.state.Members {
		if m.Node == node && node != 0 {
			ids = append(ids, m.Replica)
		}
	}
	return ids
}

func (g *group) isVoter() bool {
	return slices.Contains(g.state.Conf.GetVoters(), g.state.Replica) ||
		slices.Contains(g.state.Conf.GetVotersOutgoing(), g.state.Replica)
}

// trackLeadership records raft's current term and leader, and closes the shard if this node no longer leads it.
func (g *group) trackLeadership(t *Turn, hard *raftpb.HardState, soft bool) {
	before := g.term
	if !raft.IsEmptyHardState(hard) {
		if hard.GetTerm() < g.term {
			panic(fmt.Sprintf("cluster: I3: group %d: term went from %d to %d", g.id, g.term, hard.GetTerm()))
		}
		g.term = hard.GetTerm()
	}
	if !soft && g.term == before {
		return
	}
	status := g.raft.BasicStatus()
	led := g.leading
	g.leading = status.RaftState == raft.StateLeader
	if !led && g.leading {
		g.beginLease()
	}
	if led && (!g.leading || g.term != before) {
		g.close(t)
	}
	if g.leading && g.host.cfg.bugs.openEarly {
		t.Events = append(t.Events, g.openTerm())
	}
	if status.Lead != raft.None {
		g.campaignAt, g.campaigns = 0, 0
	}
	if status.Lead != g.lead || g.term != before {
		g.lead = status.Lead
		t.Closed = append(t.Closed, LeaderChanged{Group: g.id, Term: g.term, Node: g.node(g.lead)})
	}
}

func (g *group) openTerm() Event {
	g.open, g.seq = g.term, 0
	given := g.term == g.transferTerm
	if given {
		g.retainLeadership()
	}
	return Opened{Shard: g.shard(), Term: g.term, Generation: g.state.Generation, At: g.state.At, Given: given}
}

// close ends this node's leadership of the term. The outcome of proposals in flight is unknown.
func (g *group) close(t *Turn) {
	if g.open != 0 {
		t.Closed = append(t.Closed, Closed{Shard: g.shard(), Term: g.open})
	}
	for _, b := range g.batches {
		g.host.budget.release(g.shard(), b.size)
	}
	for _, f := range g.inFlight {
		g.host.budget.release(g.shard(), f.size)
	}
	g.open, g.leading, g.batches, g.inFlight, g.change, g.pending = 0, false, nil, nil, 0, pendingTransfer{}
	g.reads.fail(g, &t.Events)
}

func (g *group) enqueue(seq uint64, at int64, ops []persistence.Op, size int64) {
	if seq != g.seq+1 {
		panic(fmt.Sprintf("cluster: shard %d: proposal %d of term %d follows %d", g.shard(), seq, g.open, g.seq))
	}
	g.seq = seq
	n := len(g.batches)
	if n == 0 || g.batches[n-1].size+size > maxGrouped {
		g.batches = append(g.batches, &batch{})
		n++
	}
	b := g.batches[n-1]
	if g.host.cfg.bugs.ackBeforeCommit {
		g.host.nextEvents = append(g.host.nextEvents, Committed{Shard: g.shard(), Term: g.open, Seq: seq, Index: g.log.last + 1})
	}
	b.seq, b.at, b.size, b.ops = seq, max(b.at, at), b.size+size, joinOps(b.ops, ops)
}

// flush proposes the queued batches, except during a leadership transfer, when raft would drop them.
func (g *group) flush() {
	g.reads.sendRound(g)
	if len(g.batches) == 0 {
		return
	}
	status := g.raft.BasicStatus()
	if status.RaftState != raft.StateLeader || status.GetTerm() != g.open || status.LeadTransferee != raft.None {
		return // trackLeadership closes the shard, or flush runs again after the transfer
	}
	for i, b := range g.batches {
		c := command{term: g.open, at: max(b.at, g.state.At), seq: b.seq, ops: b.ops}
		if m := g.checkpoints[0]; m.index > g.lastCheckpoint {
			c.checkpoint, g.lastCheckpoint = m, m.index
		}
		if err := g.raft.Propose(g.host.encodeEntry(&c)); err != nil {
			g.batches = g.batches[i:] // this replica was removed from the configuration, so its term is ending
			return
		}
		g.inFlight = append(g.inFlight, inFlightProposal{b.seq, b.size})
	}
	g.batches = nil
}

// releaseBudget releases the budget of the proposals up to seq, which have been applied.
func (g *group) releaseBudget(seq uint64) {
	n := 0
	for n < len(g.inFlight) && g.inFlight[n].seq <= seq {
		g.host.budget.release(g.shard(), g.inFlight[n].size)
		n++
	}
	g.inFlight = g.inFlight[n:]
}

func (g *group) setState(s persistence.State) {
	if s.Applied < g.state.Applied {
		panic(fmt.Sprintf("cluster: I2: group %d: applied went from %d to %d", g.id, g.state.Applied, s.Applied))
	}
	g.state = s
	g.log.truncateTo(s.Truncated, s.TruncatedTerm)
	for _, m := range s.Members {
		delete(g.peers, m.Replica)
	}
}
