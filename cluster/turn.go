package cluster

import (
	"slices"

	"go.etcd.io/raft/v3/raftpb"

	"muster/persistence"
)

// Turn is the work that the caller must do, in this order: deliver Closed, send Before, ingest Ingests, write Updates
// as one batch (synced if Sync is set), call Wrote, send After, and deliver Events. A MsgSnap in Before refers to the
// rows as they are on disk at that moment.
//
// Applying never waits for the sync of new entries. If there are entries both to apply and to append, the applies get
// their own turn, which needs no sync unless a configuration changes. The appends follow in the next turn.
type Turn struct {
	Before  []Message // messages that do not depend on this turn's writes
	Closed  []Event   // Closed and LeaderChanged
	Ingests []Ingest
	Updates []persistence.Update
	Sync    bool

	After  []Message // set by Wrote, as are Events
	Events []Event

	applies []*groupApply
	appends []*groupAppend
}

// Ingest replaces a replica's state with a received snapshot. The rows are those staged from node From, and the rest of
// the state is in Update.
type Ingest struct {
	From        uint64 // node ID
	Index, Term uint64
	Update      persistence.Update // only Hard and State are set
}

// groupApply is what one group applies in a turn.
type groupApply struct {
	g         *group
	state     persistence.State
	responses []*raftpb.Message
	events    []Committed
	opens     bool
}

// groupAppend is what one group appends in a turn.
type groupAppend struct {
	g         *group
	entries   []*raftpb.Entry
	hard      *raftpb.HardState  // nil if unchanged
	restored  *persistence.State // the state from a snapshot, if any
	responses []*raftpb.Message
}

func (t *Turn) empty() bool {
	return len(t.Before) == 0 && len(t.Closed) == 0 && len(t.Ingests) == 0 && len(t.Updates) == 0 &&
		len(t.applies) == 0 && len(t.appends) == 0 && len(t.After) == 0 && len(t.Events) == 0
}

// Busy reports whether Turn has work to return. Between Turn and Wrote, it reports whether Meanwhile has.
func (h *Host) Busy() bool {
	return len(h.dirty) > 0 || h.writing == nil && (h.appends != nil || len(h.nextUpdates) > 0 || h.hasDeferred)
}

// Turn collects the work of all dirty groups. The caller must call Wrote before the next Turn.
func (h *Host) Turn() *Turn {
	if h.writing != nil {
		panic("cluster: Turn before Wrote")
	}
	h.writing, h.appends = h.appends, nil
	if h.writing == nil {
		h.resumeDeferred()
		h.writing = h.collectTurn()
	}
	return h.writing
}

// takeDirty returns the dirty groups and marks them clean.
func (h *Host) takeDirty() (list []*group) {
	list, h.dirty = h.dirty, nil
	for _, g := range list {
		g.dirty = false
	}
	return list
}

func (h *Host) collectTurn() *Turn {
	first, second := &Turn{}, &Turn{Updates: h.nextUpdates, Sync: len(h.nextUpdates) > 0}
	first.Events, h.nextEvents, h.nextUpdates = h.nextEvents, nil, nil
	for _, g := range h.takeDirty() {
		if g.destroyed {
			h.removeGroup(g, first, second)
			continue
		}
		g.reads.sendRound(g)
		g.flush()
		g.processReady(first)
		g.collectWrites(first, second)
	}
	if len(first.applies) == 0 {
		second.Before = append(first.Before, second.Before...) // second.Before is set only by an injected bug
		second.Closed, second.Events = first.Closed, append(first.Events, second.Events...)
		return second
	}
	if !second.empty() {
		h.appends = second
	}
	return first
}

// removeGroup forgets a destroyed replica. The second turn deletes it from the disk.
func (h *Host) removeGroup(g *group, first, second *Turn) {
	g.close(first)
	delete(h.groups, g.id)
	h.order = slices.DeleteFunc(h.order, func(o *group) bool { return o == g })
	second.Events = append(second.Events, Removed{Group: g.id, Replica: g.state.Replica})
}

// processReady handles one raft Ready. It emits Closed first, so that entries applied in the same Ready acknowledge
// nothing of a term that has ended.
func (g *group) processReady(t *Turn) {
	if !g.raft.HasReady() {
		return
	}
	rd := g.raft.Ready()
	g.trackLeadership(t, rd.HardState, rd.SoftState != nil)
	for _, s := range rd.ReadStates {
		g.reads.confirmRound(s)
	}
	g.reads.emitReady(g, &t.Events)
	for _, m := range rd.Messages {
		switch m.GetType() {
		case raftpb.MsgStorageAppend:
			g.unwritten.addAppend(m)
			g.unwritten.sync = g.unwritten.sync || rd.MustSync
		case raftpb.MsgStorageApply:
			g.unwritten.applies = append(g.unwritten.applies, m)
		case raftpb.MsgVote, raftpb.MsgPreVote:
			g.unwritten.addVote(m)
		case raftpb.MsgHeartbeat:
			m.Index = new(g.state.Truncated) // raft does not use this field in heartbeats
			g.send(&t.Before, m)
		case raftpb.MsgHeartbeatResp:
			if answersPulse(m) {
				continue
			}
			if g.host.yield || g.host.quarantined {
				m.Reject = new(true) // also unused by raft; here it means that the node is yielding
			}
			if g.host.refusing != "" {
				reportLowSpace(m)
			}
			g.send(&t.Before, m)
		default:
			if !g.isCommitOnly(m) {
				g.trimRepeatedProbe(m)
				g.send(&t.Before, m)
			}
		}
	}
	g.answered = false
}

// isCommitOnly reports whether m is an empty append that only announces a shard's commit index, and can be dropped.
// Followers serve no reads, so they can wait for the next append or heartbeat; sending it would double the messages and
// turns of each commit. An empty append is still sent after a heartbeat response, where it probes for lost entries, and
// in the meta group or during a configuration change, where followers must learn of commits promptly.
func (g *group) isCommitOnly(m *raftpb.Message) bool {
	changes := g.change != 0 || len(g.state.Conf.GetVotersOutgoing()) > 0 || g.shard() == MetaShard
	return m.GetType() == raftpb.MsgApp && len(m.GetEntries()) == 0 && !g.answered && !changes
}

// collectWrites adds the group's queued writes to the turns: applies to first, and everything else to second. A
// snapshot replaces the log, so the appends before and after it go into other turns.
func (g *group) collectWrites(first, second *Turn) {
	// The meta group never defers: a node with a full disk must still learn that it may drop replicas.
	if g.shard() != MetaShard && g.mayDeferWrites() {
		return
	}
	var applied uint64
	if !g.defersApplies() && (len(g.unwritten.applies) > 0 || g.trims) {
		applied = g.apply(first, g.unwritten.applies)
		g.unwritten.applies, g.trims = nil, false
	}
	if g.host.defersAppends {
		return
	}
	for i, m := range g.unwritten.appends {
		if hasSnapshot(m) && second.hasUpdate(g.id) || i > 0 && hasSnapshot(g.unwritten.appends[i-1]) {
			g.unwritten.appends, g.host.hasDeferred = g.unwritten.appends[i:], true
			return
		}
		g.append(second, m, applied, g.unwritten.sync && !g.host.cfg.bugs.noSync)
	}
	for _, m := range g.unwritten.votes {
		g.send(&second.After, m)
	}
	g.unwritten = unwritten{applies: g.unwritten.applies}
}

// hasSnapshot reports whether a storage message contains a snapshot.
func hasSnapshot(m *raftpb.Message) bool { return m.GetSnapshot().GetMetadata().GetIndex() != 0 }

func (t *Turn) hasUpdate(group uint32) bool {
	return slices.ContainsFunc(t.Updates, func(u persistence.Update) bool { return u.Group == group })
}

// append adds a storage message's entries, hard state and snapshot to the turn. The responses that depend on them wait
// for Wrote. A change of only the commit index is not written if an apply covers it, in this turn or a deferred one.
func (g *group) append(t *Turn, m *raftpb.Message, applied uint64, sync bool) {
	u := persistence.Update{Group: g.id, Entries: m.GetEntries()}
	a := groupAppend{g: g, entries: m.GetEntries(), responses: m.GetResponses()}
	commits := m.GetCommit() > max(applied, g.hard.GetCommit()) && !g.defersApplies()
	if m.Term != nil && (m.GetTerm() != g.hard.GetTerm() || m.GetVote() != g.hard.GetVote() || commits) {
		u.Hard = &raftpb.HardState{Term: m.Term, Vote: m.Vote, Commit: new(max(m.GetCommit(), applied, g.hard.GetCommit()))}
		a.hard = u.Hard
	}
	if hasSnapshot(m) {
		in := g.restoreSnapshot(m.GetSnapshot(), or(u.Hard, g.hard))
		a.restored = in.Update.State
		t.Ingests = append(t.Ingests, in)
		sync = true
	}
	if g.host.cfg.bugs.answerBeforeSync {
		a.responses = g.sendResponses(&t.Before, a.responses)
	}
	t.appends = append(t.appends, &a)
	if u.Hard != nil || len(u.Entries) > 0 {
		t.Updates = append(t.Updates, u)
		t.Sync = t.Sync || sync
	}
}

// sendResponses sends the responses for other replicas, and returns those for this one.
func (g *group) sendResponses(to *[]Message, responses []*raftpb.Message) (own []*raftpb.Message) {
	for _, m := range responses {
		if m.GetTo() == g.state.Replica {
			own = append(own, m)
		} else {
			g.send(to, m)
		}
	}
	return own
}

func (g *group) send(to *[]Message, m *raftpb.Message) {
	node := g.node(m.GetTo())
	if node == 0 || node == g.host.cfg.Node {
		return
	}
	*to = append(*to, Message{Group: g.id, From: g.host.cfg.Node, To: node, Raft: m})
}

// Wrote reports that the turn's writes are readable, and synced if Sync was set.
func (h *Host) Wrote(t *Turn) {
	if h.writing != t {
		panic("cluster: Wrote of another turn")
	}
	h.writing = nil
	for _, a := range t.appends {
		if a.restored != nil {
			a.g.log.reset(a.restored.Truncated, a.restored.TruncatedTerm)
			a.g.setState(*a.restored)
		}
		a.g.log.append(a.entries)
		a.g.hard = or(a.hard, a.g.hard)
	}
	for _, a := range t.applies {
		a.g.hard = a.g.hardStateCovering(a.state.Applied)
		a.g.setState(a.state)
		a.g.applying = false
	}
	for _, a := range t.applies {
		if a.opens && a.g.leading && a.g.term == a.state.AppliedTerm { // otherwise the term ended during the write
			t.Events = append(t.Events, a.g.openTerm())
		}
		for _, c := range a.events {
			if c.Term == a.g.open {
				t.Events = append(t.Events, c)
				a.g.releaseBudget(c.Seq)
			}
		}
		a.g.stepLocal(a.responses)
		if a.g.timeoutNow != nil && !a.g.destroyed {
			a.g.acceptLeadership(a.g.timeoutNow)
		}
	}
	for _, a := range t.appends {
		a.g.stepLocal(a.g.sendResponses(&t.After, a.responses))
	}
	for _, a := range t.applies {
		a.g.reads.emitReady(a.g, &t.Events)
	}
}

// stepLocal passes raft the storage responses that are addressed to this replica.
func (g *group) stepLocal(own []*raftpb.Message) {
	if g.destroyed {
		return
	}
	for _, m := range own {
		_ = g.raft.Step(m)
	}
	if g.raft.HasReady() {
		g.host.markDirty(g)
	}
}

// hardStateCovering returns the stored hard state with its commit index raised to applied. Raft's latest hard state
// cannot be used, because it may refer to entries that are not on disk yet.
func (g *group) hardStateCovering(applied uint64) *raftpb.HardState {
	return &raftpb.HardState{Term: g.hard.Term, Vote: g.hard.Vote, Commit: new(max(g.hard.GetCommit(), applied))}
}
