package cluster

import (
	"encoding/binary"
	"slices"
	"time"

	"go.etcd.io/raft/v3"
	"go.etcd.io/raft/v3/raftpb"
	"google.golang.org/protobuf/proto"

	"muster/persistence"
)

const (
	electionTicks  = 10
	heartbeatTicks = 1
)

// Host runs this node's replicas. It has no goroutine and no clock, and its only I/O is reading its Disk. The caller
// feeds it inputs, calls Turn to learn what to send and write, and calls Wrote when the writes are done. Inputs may
// arrive between Turn and Wrote, and Meanwhile returns the resulting work that needs no disk.
//
// A Host is deterministic, except for raft's election timeouts. Raft draws those from crypto/rand.Reader, which the
// simulator replaces.
type Host struct {
	cfg            HostConfig
	disk           Disk
	now            time.Duration
	groups         map[uint32]*group
	order          []*group // sorted by ID
	dirty          []*group
	tombstones     map[uint32]uint64 // group → the smallest replica ID allowed on this node
	suspects       map[uint64]bool
	silent         []uint64      // nodes to suspect once trustSilenceAt has passed
	trustSilenceAt time.Duration // after a stall of this loop, silence is ignored until then
	late           time.Duration // see Late
	refusing       string
	yield          bool
	quarantined    bool          // see Quarantine
	sinceApply     int           // ticks; see applyEvery
	stopping       bool          // incoming entries are dropped
	holdsBack      bool          // see HoldBack
	sawLowFollower bool          // a follower has reported low disk space at least once
	lastTransferAt time.Duration // when yielding last began a transfer
	budget         *budget
	nextUpdates    []persistence.Update // for the next append turn
	appends        *Turn                // the append turn that follows an apply turn
	writing        *Turn                // the turn between Turn and Wrote
	hasDeferred    bool                 // some group has writes that were deferred to a later turn
	sparesDisk     bool                 // see SpareDisk
	nextEvents     []Event              // for the next turn

	defersAppends bool // see DeferAppends
}

// NewHost loads all replicas. Sole voters have campaigned when it returns.
func NewHost(cfg HostConfig, disk Disk) (*Host, error) {
	cfg.setDefaults()
	retired, err := disk.Tombstones()
	if err != nil {
		return nil, err
	}
	if retired == nil {
		retired = map[uint32]uint64{}
	}
	h := &Host{
		cfg: cfg, disk: disk, groups: map[uint32]*group{}, tombstones: retired, suspects: map[uint64]bool{},
		budget: newBudget(cfg.ShardInFlight, cfg.TotalInFlight),
	}
	ids, err := disk.Groups()
	if err != nil {
		return nil, err
	}
	slices.Sort(ids)
	for _, id := range ids {
		hard, state, _, last, err := disk.Load(id)
		if err != nil {
			return nil, err
		}
		if _, err := h.addGroup(id, hard, state, last); err != nil {
			return nil, err
		}
	}
	return h, nil
}

func (h *Host) addGroup(id uint32, hard *raftpb.HardState, state persistence.State, last uint64) (*group, error) {
	g, err := newGroup(h, id, hard, state, last)
	if err != nil {
		return nil, err
	}
	h.groups[id] = g
	at, _ := slices.BinarySearchFunc(h.order, id, func(g *group, id uint32) int { return int(int64(g.id) - int64(id)) })
	h.order = slices.Insert(h.order, at, g)
	switch voters := state.Conf.GetVoters(); {
	case len(voters) == 1 && voters[0] == state.Replica && len(state.Conf.GetVotersOutgoing()) == 0:
		_ = g.raft.Campaign()
	case g.isVoter():
		g.campaignAt = h.now + campaignStart + g.rankDelay()
	}
	h.markDirty(g)
	return g, nil
}

// markDirty includes a group in the next turn.
func (h *Host) markDirty(g *group) {
	if !g.dirty {
		g.dirty = true
		h.dirty = append(h.dirty, g)
	}
}

// Tick advances raft's logical clock. Call it every 100 ms.
func (h *Host) Tick() {
	h.sinceApply = (h.sinceApply + 1) % applyEvery
	for _, g := range h.order {
		g.tick()
		if len(h.suspects) > 0 && h.suspects[g.node(g.raft.BasicStatus().Lead)] {
			g.forgetLeader()
		}
		g.trims, g.receiving = g.hasLeftovers(), false
		applies := len(g.unwritten.applies) > 0 && !g.defersApplies()
		if g.trims || len(g.batches) > 0 || applies || g.raft.HasReady() {
			h.markDirty(g)
		}
		g.trackCaughtUp()
		g.leaveJoint()
	}
	h.suspectSilent()
}

// Receive handles a message from another node. It drops messages from suspected nodes, and those addressed to a replica
// other than the local one.
func (h *Host) Receive(from uint64, group uint32, m *raftpb.Message) {
	g := h.groups[group]
	if g == nil || h.suspects[from] || m.GetTo() != g.state.Replica || !isPeerMessage(m.GetType()) ||
		g.detectLostEntries(m) {
		return
	}
	if h.stopping && len(m.GetEntries()) > 0 {
		return
	}
	if known := g.node(m.GetFrom()); known == 0 {
		g.peers[m.GetFrom()] = from
	} else if known != from {
		return
	}
	if m.GetType() == raftpb.MsgSnap {
		s := m.GetSnapshot()
		data := binary.AppendUvarint(slices.Clone(s.GetData()), from)
		if _, _, err := decodeSnapshotData(data); err != nil || h.refusing != "" {
			return
		}
		m = proto.Clone(m).(*raftpb.Message)
		m.Snapshot.Data = data
	}
	g.recordContact(m)
	g.receiving = len(m.GetEntries()) > 0
	if m.GetType() == raftpb.MsgTimeoutNow {
		g.acceptLeadership(m)
	} else {
		g.step(m)
	}
	h.markDirty(g)
}

// isPeerMessage reports whether nodes exchange messages of this type. Proposals and reads are never forwarded.
func isPeerMessage(t raftpb.MessageType) bool {
	switch t {
	case raftpb.MsgApp, raftpb.MsgAppResp, raftpb.MsgVote, raftpb.MsgVoteResp, raftpb.MsgPreVote, raftpb.MsgPreVoteResp,
		raftpb.MsgSnap, raftpb.MsgHeartbeat, raftpb.MsgHeartbeatResp, raftpb.MsgTimeoutNow:
		return true
	}
	return false
}

// Admit reserves in-flight budget for a proposal, which the caller must then pass to ProposeAdmitted. It is the only
// method of Host that is safe for concurrent use.
func (h *Host) Admit(shard uint32, ops []persistence.Op) error {
	size := sizeOf(ops)
	if size > maxCommand {
		return ErrTooLarge
	}
	return h.budget.reserve(shard, size)
}

// Propose adds a proposal to the shard's next entry. seq increases by 1 for each shard and term, and at is the
// proposal's time in Unix ms. The caller must not modify ops afterwards.
func (h *Host) Propose(shard uint32, term, seq uint64, at int64, ops []persistence.Op) error {
	if h.refusing != "" {
		return ErrNoRoom
	}
	if err := h.Admit(shard, ops); err != nil {
		return err
	}
	return h.ProposeAdmitted(shard, term, seq, at, ops)
}

// ProposeAdmitted is Propose for a proposal that has passed Admit. It never rejects one while the term is open, because
// later proposals may already be admitted and seq must have no gaps.
func (h *Host) ProposeAdmitted(shard uint32, term, seq uint64, at int64, ops []persistence.Op) error {
	g, size := h.groups[shard+1], sizeOf(ops)
	if g == nil || g.open == 0 || g.open != term {
		h.budget.release(shard, size)
		return ErrNotLeader
	}
	g.enqueue(seq, at, ops, size)
	h.markDirty(g)
	return nil
}

// Read requests a ReadReady event with this id, which is emitted once everything committed so far has been applied.
func (h *Host) Read(shard uint32, id uint64) error {
	g := h.groups[shard+1]
	if g == nil || g.open == 0 {
		return ErrNotLeader
	}
	g.reads.requested = append(g.reads.requested, id)
	h.markDirty(g)
	return nil
}

// SnapshotSent reports whether the last snapshot sent to a node's replica of the group was delivered.
func (h *Host) SnapshotSent(group uint32, node uint64, ok bool) {
	g := h.groups[group]
	if g == nil {
		return
	}
	status := raft.SnapshotFinish
	if !ok {
		status = raft.SnapshotFailure
	}
	for _, id := range g.replicas(node) {
		g.raft.ReportSnapshot(id, status)
	}
	h.markDirty(g)
}

// Status returns the status of the group's local replica.
func (h *Host) Status(group uint32) (Status, error) {
	g := h.groups[group]
	if g == nil {
		return Status{}, ErrNoGroup
	}
	b := g.raft.BasicStatus()
	s := Status{Term: b.GetTerm(), Leader: g.node(b.Lead), Open: g.open, Commit: b.GetCommit(), Last: g.log.last, State: g.state}
	if g.leading {
		s.Behind = map[uint64]uint64{}
		g.raft.WithProgress(func(id uint64, _ raft.ProgressType, p progress) {
			s.Behind[id] = g.log.last - min(p.Match, g.log.last)
			if g.caughtUp(id) {
				s.CaughtUp = append(s.CaughtUp, id)
			}
			if !g.isLive(id) {
				s.Silent = append(s.Silent, id)
			}
		})
	}
	return s, nil
}
