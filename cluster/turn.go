package cluster

import (
	"slices"

	"go.etcd.io/raft/v3/raftpb"

	"muster/persistence"
)

// Turn says what to do, in this order: tell Closed, send Before, ingest Ingests, write
// Updates as one batch, synced if Sync, call Wrote, send After, tell Events. A MsgSnap in
// Before stands for the rows as they are on the disk at that moment.
//
// Rows never wait for a sync: when entries are to be applied and others to be appended, the
// applies are a turn of their own, which asks for no sync unless a configuration changes, and the appends are the next.
type Turn struct {
	Before  []Message // they say nothing of what is on the own disk
	Closed  []Event   // Closed and LeaderChanged
	Ingests []Ingest
	Updates []persistence.Update
	Sync    bool

	After  []Message // set by Wrote, as are Events
	Events []Event

	applies []*groupApply
	appends []*groupAppend
}

// Ingest replaces all a replica has by a received snapshot: its rows by those received from From,
// the rest by what Update says.
type Ingest struct {
	From        uint64 // node
	Index, Term uint64
	Update      persistence.Update // Hard and State alone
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
	hard      *raftpb.HardState  // nil: unchanged
	restored  *persistence.State // by a snapshot
	responses []*raftpb.Message
}

func (t *Turn) empty() bool {
	return len(t.Before) == 0 && len(t.Closed) == 0 && len(t.Ingests) == 0 && len(t.Updates) == 0 &&
		len(t.applies) == 0 && len(t.appends) == 0 && len(t.After) == 0 && len(t.Events) == 0
}

// Busy says that Turn has something to do; until Wrote, that Meanwhile has.
func (h *Host) Busy() bool {
	return len(h.dirty) > 0 || h.writing == nil && (h.appends != nil || len(h.nextUpdates) > 0 || h.waits)
}

// Turn collects what all groups that changed want. Wrote must follow.
func (h *Host) Turn() *Turn {
	if h.writing != nil {
		panic("cluster: Turn before Wrote")
	}
	h.writing, h.appends = h.appends, nil
	if h.writing == nil {
		h.resume()
		h.writing = h.collect()
	}
	return h.writing
}

// changed takes the groups to which something happened.
func (h *Host) changed() (list []*group) {
	list, h.dirty = h.dirty, nil
	for _, g := range list {
		g.dirty = false
	}
	return list
}

func (h *Host) collect() *Turn {
	first, second := &Turn{}, &Turn{Updates: h.nextUpdates, Sync: len(h.nextUpdates) > 0}
	first.Events, h.nextEvents, h.nextUpdates = h.nextEvents, nil, nil
	for _, g := range h.changed() {
		if g.gone {
			h.drop(g, first, second)
			continue
		}
		g.reads.ask(g)
		g.flush()
		g.accept(first)
		g.store(first, second)
	}
	if len(first.applies) == 0 {
		second.Before = append(first.Before, second.Before...) // second's: only of a bug
		second.Closed, second.Events = first.Closed, append(first.Events, second.Events...)
		return second
	}
	if !second.empty() {
		h.appends = second
	}
	return first
}

// drop forgets a replica whose destruction the turns at hand write.
func (h *Host) drop(g *group, first, second *Turn) {
	g.close(first)
	delete(h.groups, g.id)
	h.order = slices.DeleteFunc(h.order, func(o *group) bool { return o == g })
	second.Events = append(second.Events, Removed{Group: g.id, Replica: g.state.Replica})
}

// accept takes one Ready. Closed comes first, so that nothing of an ended term is
// acknowledged by the entries applied with it.
func (g *group) accept(t *Turn) {
	if !g.raft.HasReady() {
		return
	}
	rd := g.raft.Ready()
	g.follow(t, rd.HardState, rd.SoftState != nil)
	for _, s := range rd.ReadStates {
		g.reads.confirmed(s)
	}
	g.reads.ready(g, &t.Events)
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
			m.Index = new(g.state.Truncated) // raft has no use for this field
			g.send(&t.Before, m)
		case raftpb.MsgHeartbeatResp:
			if g.host.yield {
				m.Reject = new(true) // nor for this one: it says that the node wants to lead nothing
			}
			if g.host.refusing != "" {
				reportLowSpace(m)
			}
			g.send(&t.Before, m)
		default:
			if !g.tellsCommit(m) {
				g.trimRepeatedProbe(m)
				g.send(&t.Before, m)
			}
		}
	}
	g.answered = false
}

// tellsCommit reports an append that only says how far a shard's log is committed. Followers answer no reads,
// so that is left to the next append or heartbeat: it would double the messages and the turns of a commit. One that
// follows the answer to a heartbeat looks for entries that were lost; and members learn at once who they are.
func (g *group) tellsCommit(m *raftpb.Message) bool {
	changes := g.change != 0 || len(g.state.Conf.GetVotersOutgoing()) > 0 || g.shard() == MetaShard
	return m.GetType() == raftpb.MsgApp && len(m.GetEntries()) == 0 && !g.answered && !changes
}

// store puts what raft wants of the disk into the turns: rows into the first, all else into the second. A snapshot takes the place
// of the log: what comes before it, and what comes after it, are in other turns.
func (g *group) store(first, second *Turn) {
	if g.shard() != MetaShard && g.mayWait() { // a node with a full disk must still learn that it may drop replicas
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
		if hasSnapshot(m) && second.updates(g.id) || i > 0 && hasSnapshot(g.unwritten.appends[i-1]) {
			g.unwritten.appends, g.host.waits = g.unwritten.appends[i:], true
			return
		}
		g.append(second, m, applied, g.unwritten.sync && !g.host.cfg.bugs.noSync)
	}
	for _, m := range g.unwritten.votes {
		g.send(&second.After, m)
	}
	g.unwritten = unwritten{applies: g.unwritten.applies}
}

// defersApplies reports whether committed entries wait for the next heartbeat or tick. A follower's rows answer no
// reads, and applying many entries at once writes its state and its commit index once for all of them.
func (g *group) defersApplies() bool {
	return g.receiving && !g.leading && g.campaignAt == 0 && g.timeoutNow == nil && g.shard() != MetaShard &&
		!slices.ContainsFunc(g.unwritten.appends, hasSnapshot)
}

// hasSnapshot says that a snapshot is to be stored.
func hasSnapshot(m *raftpb.Message) bool { return m.GetSnapshot().GetMetadata().GetIndex() != 0 }

func (t *Turn) updates(group uint32) bool {
	return slices.ContainsFunc(t.Updates, func(u persistence.Update) bool { return u.Group == group })
}

// append takes entries, hard state and snapshot to the disk; what depends on them waits for Wrote. A
// commit index alone is not written if an apply covers it, in this turn or a deferred one.
func (g *group) append(t *Turn, m *raftpb.Message, applied uint64, sync bool) {
	u := persistence.Update{Group: g.id, Entries: m.GetEntries()}
	a := groupAppend{g: g, entries: m.GetEntries(), responses: m.GetResponses()}
	commits := m.GetCommit() > max(applied, g.hard.GetCommit()) && !g.defersApplies()
	if m.Term != nil && (m.GetTerm() != g.hard.GetTerm() || m.GetVote() != g.hard.GetVote() || commits) {
		u.Hard = &raftpb.HardState{Term: m.Term, Vote: m.Vote, Commit: new(max(m.GetCommit(), applied, g.hard.GetCommit()))}
		a.hard = u.Hard
	}
	if hasSnapshot(m) {
		in := g.restore(m.GetSnapshot(), or(u.Hard, g.hard))
		a.restored = in.Update.State
		t.Ingests = append(t.Ingests, in)
		sync = true
	}
	if g.host.cfg.bugs.answerBeforeSync {
		a.responses = g.answer(&t.Before, a.responses)
	}
	t.appends = append(t.appends, &a)
	if u.Hard != nil || len(u.Entries) > 0 {
		t.Updates = append(t.Updates, u)
		t.Sync = t.Sync || sync
	}
}

// answer sends what is for others and returns what is for the replica itself.
func (g *group) answer(to *[]Message, responses []*raftpb.Message) (own []*raftpb.Message) {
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

// Wrote says that the turn's writes are done: synced if asked, readable in any case.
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
		a.g.hard = a.g.covering(a.state.Applied)
		a.g.setState(a.state)
		a.g.applying = false
	}
	for _, a := range t.applies {
		if a.opens && a.g.leading && a.g.term == a.state.AppliedTerm { // else the term has ended meanwhile
			t.Events = append(t.Events, a.g.opened())
		}
		for _, c := range a.events {
			if c.Term == a.g.open {
				t.Events = append(t.Events, c)
				a.g.releaseBudget(c.Seq)
			}
		}
		a.g.done(a.responses)
		if a.g.timeoutNow != nil && !a.g.gone {
			a.g.takeLeadership(a.g.timeoutNow)
		}
	}
	for _, a := range t.appends {
		a.g.done(a.g.answer(&t.After, a.responses))
	}
	for _, a := range t.applies {
		a.g.reads.ready(a.g, &t.Events)
	}
}

// done hands raft's own responses back to it.
func (g *group) done(own []*raftpb.Message) {
	if g.gone {
		return
	}
	for _, m := range own {
		_ = g.raft.Step(m)
	}
	if g.raft.HasReady() {
		g.host.touch(g)
	}
}

// covering is the hard state on the disk with a commit index that covers what is applied. raft's
// newest may name entries that are not on the disk yet.
func (g *group) covering(applied uint64) *raftpb.HardState {
	return &raftpb.HardState{Term: g.hard.Term, Vote: g.hard.Vote, Commit: new(max(g.hard.GetCommit(), applied))}
}
