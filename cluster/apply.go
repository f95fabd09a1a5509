package cluster

import (
	"encoding/binary"
	"fmt"
	"hash/crc64"
	"slices"

	"go.etcd.io/raft/v3"
	"go.etcd.io/raft/v3/raftpb"
	"google.golang.org/protobuf/proto"

	"muster/persistence"
	"muster/persistence/packed"
)

// apply adds one update to the turn, with the rows and the group state that result from committed entries. It returns
// the last applied index.
func (g *group) apply(t *Turn, ms []*raftpb.Message) uint64 {
	g.applying = true
	a := groupApply{g: g, state: g.state}
	var entries []*raftpb.Entry
	for _, m := range ms {
		entries, a.responses = append(entries, m.GetEntries()...), append(a.responses, m.GetResponses()...)
	}
	var ops [][]persistence.Op // by entry
	for _, e := range entries {
		s := &a.state
		if e.GetIndex() != s.Applied+1 || e.GetTerm() < s.AppliedTerm {
			panic(fmt.Sprintf("cluster: I2: group %d: entry %d of term %d follows %d of term %d",
				g.id, e.GetIndex(), e.GetTerm(), s.Applied, s.AppliedTerm))
		}
		s.Applied, s.AppliedTerm, s.Hash = e.GetIndex(), e.GetTerm(), rollHash(s.Hash, e)
		switch {
		case e.GetType() != raftpb.EntryNormal:
			g.applyChange(s, e)
			t.Sync = !g.host.cfg.bugs.noSync // a reported configuration must survive a power loss
		case len(e.GetData()) > 0:
			ops = append(ops, g.applyCommand(&a, e))
		case g.open != 0 && e.GetTerm() == g.open:
			g.change = 0 // raft rejected the change and appended an empty entry instead
		case g.leading && g.open == 0 && e.GetTerm() == g.term: // I4: this leader's initial empty entry
			a.opens = true
		}
		if s.Applied%g.host.cfg.CompareEvery == 0 {
			g.checkpoints[1] = g.checkpoints[0]
			g.checkpoints[0] = checkpoint{s.Applied, s.Hash}
		}
	}
	u := persistence.Update{Group: g.id, Hard: g.hardStateCovering(a.state.Applied), Ops: mergeOps(ops),
		Truncate: g.planTruncation(&a.state)}
	u.State = &a.state
	g.log.truncateTo(a.state.Truncated, a.state.TruncatedTerm)
	t.applies, t.Updates = append(t.applies, &a), append(t.Updates, u)
	return a.state.Applied
}

// applyCommand returns an entry's ops. It drops a command whose term differs from its entry's.
func (g *group) applyCommand(a *groupApply, e *raftpb.Entry) []persistence.Op {
	c, err := decodeCommand(e.GetData())
	if err != nil {
		panic(fmt.Sprintf("cluster: I2: group %d: entry %d: %v", g.id, e.GetIndex(), err))
	}
	if c.term != e.GetTerm() && !g.host.cfg.bugs.noTermCheck {
		return nil
	}
	g.compareHash(c.checkpoint)
	a.state.At = max(a.state.At, c.at)
	if g.open != 0 && g.open == e.GetTerm() {
		a.events = append(a.events, Committed{Shard: g.shard(), Term: g.open, Seq: c.seq, Index: e.GetIndex()})
	}
	return c.ops
}

// compareHash panics if the leader's hash differs from this replica's at the same index. It checks nothing if this
// replica no longer has that checkpoint.
func (g *group) compareHash(m checkpoint) {
	for _, own := range g.checkpoints {
		if own.index == m.index && own.hash != m.hash {
			panic(fmt.Sprintf("cluster: I2: group %d: after entry %d the hash is %x here and %x at the leader",
				g.id, m.index, own.hash, m.hash))
		}
	}
}

var polynomial = crc64.MakeTable(crc64.ECMA)

func rollHash(hash uint64, e *raftpb.Entry) uint64 {
	var head [32]byte
	binary.BigEndian.PutUint64(head[0:], hash)
	binary.BigEndian.PutUint64(head[8:], e.GetIndex())
	binary.BigEndian.PutUint64(head[16:], e.GetTerm())
	binary.BigEndian.PutUint64(head[24:], uint64(e.GetType()))
	return crc64.Update(crc64.Update(hash, polynomial, head[:]), polynomial, e.GetData())
}

// restoreSnapshot builds this replica's state from a received snapshot. The applied state comes from the sender, but
// the replica keeps its own ID, term and vote.
func (g *group) restoreSnapshot(s *raftpb.Snapshot, own *raftpb.HardState) Ingest {
	base, from, err := decodeSnapshotData(s.GetData())
	if err != nil {
		panic(fmt.Sprintf("cluster: group %d: snapshot: %v", g.id, err))
	}
	index, term := s.GetMetadata().GetIndex(), s.GetMetadata().GetTerm()
	base.Applied, base.AppliedTerm, base.Truncated, base.TruncatedTerm = index, term, index, term
	base.Conf, base.Replica = s.GetMetadata().GetConfState(), g.state.Replica
	g.checkpoints = [2]checkpoint{}
	hard := &raftpb.HardState{Term: new(own.GetTerm()), Vote: new(own.GetVote()), Commit: new(index)}
	if g.host.cfg.bugs.senderHardState {
		hard.Term, hard.Vote = new(term), new(raft.None)
	}
	return Ingest{From: from, Index: index, Term: term, Update: persistence.Update{Group: g.id, Hard: hard, State: &base}}
}

// applyChange applies a configuration change and records the members that it adds.
func (g *group) applyChange(s *persistence.State, e *raftpb.Entry) {
	var cc raftpb.ConfChangeV2
	if err := proto.Unmarshal(e.GetData(), &cc); err != nil {
		panic(fmt.Sprintf("cluster: I2: group %d: entry %d: %v", g.id, e.GetIndex(), err))
	}
	s.Conf = g.raft.ApplyConfChange(&cc)
	if len(cc.GetContext()) > 0 {
		r := packed.Reader{Rest: cc.GetContext()}
		s.Members = append(slices.Clone(s.Members), readMembers(&r)...)
		if r.Bad {
			panic(fmt.Sprintf("cluster: I2: group %d: entry %d: bad context", g.id, e.GetIndex()))
		}
	}
	s.Members = remainingMembers(s.Members, s.Conf)
	if !isJoint(s.Conf) {
		g.change = 0
	}
}

func isJoint(c *raftpb.ConfState) bool { return len(c.GetVotersOutgoing()) > 0 }

// isSoleMember reports whether the configuration has one voter and no other members.
func isSoleMember(c *raftpb.ConfState) bool {
	return len(c.GetVoters()) == 1 && len(c.GetLearners()) == 0 && !isJoint(c)
}

func inConf(c *raftpb.ConfState, id uint64) bool {
	return slices.Contains(c.GetVoters(), id) || slices.Contains(c.GetLearners(), id) ||
		slices.Contains(c.GetVotersOutgoing(), id) || slices.Contains(c.GetLearnersNext(), id)
}

// remainingMembers drops the members that are not in conf. It keeps the highest replica ID, with node 0 if that member
// is gone, so that IDs are never reused (I5).
func remainingMembers(ms []persistence.Member, conf *raftpb.ConfState) []persistence.Member {
	var highest uint64
	var kept []persistence.Member
	for _, m := range ms {
		highest = max(highest, m.Replica)
		if inConf(conf, m.Replica) {
			kept = append(kept, m)
		}
	}
	if !slices.ContainsFunc(kept, func(m persistence.Member) bool { return m.Replica == highest }) {
		kept = append(kept, persistence.Member{Replica: highest})
	}
	return kept
}
