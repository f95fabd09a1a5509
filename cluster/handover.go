package cluster

import (
	"context"
	"fmt"
	"time"

	"go.etcd.io/raft/v3"
	"go.etcd.io/raft/v3/raftpb"
)

const (
	maxTransfers  = 4                      // at a time, when a node gives away all it leads
	giveAwayEvery = 50 * time.Millisecond  // one begins: who takes a shard has work to do before it is open
	leftTimeout   = 100 * time.Millisecond // a transfer waits so long for Left
	changeTimeout = time.Second            // and so long for a change of the members to end
	keepGivenFor  = 10 * time.Second       // a node without room keeps what it is given, twice as long each time
	maxTimesKept  = 5                      // times at most
)

// pendingTransfer is a transfer that waits for Left, and for a change of the members to end; to 0: there is none.
type pendingTransfer struct {
	to    uint64 // replica
	by    time.Duration
	until time.Duration // it does not wait for the change any more
}

// Transfer begins to give the shard's leadership to a node, or to the best one for node 0. With
// HostConfig.TransferWaits it waits for Left first. From then on proposals wait, a second at most.
func (h *Host) Transfer(shard uint32, node uint64) error {
	g := h.groups[shard+1]
	if g == nil || g.open == 0 {
		return ErrNotLeader
	}
	return g.transfer(node)
}

// Left says that nothing more need be done before the shard's leadership goes.
func (h *Host) Left(shard uint32, term uint64) {
	if g := h.groups[shard+1]; g != nil && g.open == term && g.pending.to != 0 {
		g.startTransfer()
	}
}

// Yield has the node give away all that it leads, four groups at a time and 20 a second, and campaign last, until it
// is told otherwise.
func (h *Host) Yield(on bool) {
	h.yield = on
	h.giveAway()
}

// Refuse stops Propose (but not ProposeAdmitted) and received snapshots, and yields in haste, while a reason is set;
// "" resumes.
func (h *Host) Refuse(reason string) {
	h.refusing = reason
	if reason == "" {
		for _, g := range h.order {
			g.keepUntil, g.timesKept = 0, 0
		}
	}
	h.giveAway()
}

func (h *Host) yielding() bool { return h.yield || h.refusing != "" }

// Led counts the groups that this node leads and that another voter could lead.
func (h *Host) Led() (n int) {
	for _, g := range h.order {
		if g.leading && len(g.state.Conf.GetVoters()) > 1 {
			n++
		}
	}
	return n
}

// giveAway goes on with transfers: those that waited long enough, and, while the node yields, new ones.
func (h *Host) giveAway() {
	for _, g := range h.order {
		if g.pending.to != 0 && h.now >= g.pending.by {
			g.startTransfer()
		}
	}
	if !h.yielding() {
		return
	}
	under := 0
	for _, g := range h.order {
		if g.transferring() {
			under++
		}
	}
	for _, g := range h.order {
		if under < maxTransfers && g.open != 0 && !g.transferring() && g.mayTransfer() && g.transfer(0) == nil {
			under++
			h.gaveAwayAt = h.now
		}
	}
}

// mayTransfer says whether the group's transfer may begin now. A node that can write nothing does not wait for its
// turn, but keeps what it was given.
func (g *group) mayTransfer() bool {
	h := g.host
	if h.refusing != "" && (h.yield || g.keepUntil == 0) {
		return true
	}
	return h.now >= max(h.gaveAwayAt+giveAwayEvery, g.keepUntil)
}

// keepGiven has a node without room keep a group that it was given: the others may have none either, and the leadership
// would go round without end.
func (g *group) keepGiven() {
	if g.host.refusing != "" {
		g.keepUntil = g.host.now + keepGivenFor<<g.timesKept
		g.timesKept = min(g.timesKept+1, maxTimesKept)
	}
}

func (g *group) transferring() bool {
	return g.leading && (g.pending.to != 0 || g.raft.BasicStatus().LeadTransferee != raft.None)
}

// transfer gives the leadership to a node's voter, or to the live one with the longest log. Who names a node may not
// know yet that it is about to end: proposals would wait for it for seconds.
func (g *group) transfer(node uint64) error {
	var best, match uint64
	g.raft.WithProgress(func(id uint64, typ raft.ProgressType, p progress) {
		if id == g.state.Replica || typ != raft.ProgressTypePeer || !g.live(id) ||
			node != 0 && (g.node(id) != node || g.yields[id]) {
			return
		}
		if best == 0 || p.Match > match || p.Match == match && g.host.cfg.Rand.IntN(2) == 0 {
			best, match = id, p.Match
		}
	})
	if best == 0 {
		return ErrNoTarget
	}
	if g.pending.to != 0 {
		return nil // one is under way
	}
	g.pending = pendingTransfer{to: best, by: g.host.now + leftTimeout, until: g.host.now + changeTimeout}
	if !g.host.cfg.TransferWaits {
		g.startTransfer()
		return nil
	}
	g.host.nextEvents = append(g.host.nextEvents, Leaving{Shard: g.shard(), Term: g.open, To: g.node(best)})
	g.host.touch(g)
	return nil
}

// startTransfer has raft transfer the leadership. While the members change raft would not end the change, and a replica
// that has not applied it does not campaign.
func (g *group) startTransfer() {
	if (g.change != 0 || joint(g.state.Conf)) && g.host.now < g.pending.until {
		g.pending.by = g.host.now // giveAway tries again
		return
	}
	g.flush()
	g.raft.TransferLeader(g.pending.to)
	g.pending = pendingTransfer{}
	g.host.touch(g)
}

// takeLeadership takes the leadership that was given. A replica that knows of a change of the members and has not
// applied it does not campaign: it does once it has. So does a node that holds back.
func (g *group) takeLeadership(m *raftpb.Message) {
	if g.host.holdsBack {
		g.timeoutNow = m
		return
	}
	g.timeoutNow, g.given = nil, m.GetTerm()+1
	_ = g.raft.Step(m)
	if s := g.raft.BasicStatus(); s.RaftState == raft.StateFollower && s.GetTerm() == m.GetTerm() {
		g.timeoutNow = m
	}
}

// Leaver is a Leading that has something to send before a leadership goes.
type Leaver interface {
	// Leaving says that the shard's leadership is to go to a node. The transfer begins when ready is called, by
	// any goroutine, or after 100 ms; until Closed the shard is open as before. A transfer that fails is
	// followed by another Leaving of the same term, or by none.
	Leaving(shard uint32, term, to uint64, ready func())
}

// handOverPoll is how often HandOver looks.
const handOverPoll = 10 * time.Millisecond

// HandOver gives all leaderships away, 20 a second, and returns when this node leads no group that another
// voter could lead, or when ctx is over. The node takes no part in leading afterwards: Stop is to follow.
func (e *Engine) HandOver(ctx context.Context) error {
	poll := time.NewTicker(handOverPoll)
	defer poll.Stop()
	for left := 0; ; {
		err := e.ask(func() error {
			if !e.leaving.Swap(true) {
				e.yield()
			}
			left = e.host.Led()
			return nil
		})
		if err != nil || left == 0 {
			return err
		}
		select {
		case <-poll.C:
		case <-ctx.Done():
			return fmt.Errorf("cluster: leadership of %d groups was not transferred: %w", left, ctx.Err())
		}
	}
}

// yield tells the host whether there is a reason to lead nothing.
func (e *Engine) yield() { e.host.Yield(e.leaving.Load() || e.wrong.Load() != nil) }

// tellLeaving passes Leaving on.
func (e *Engine) tellLeaving(ev Leaving) {
	ready := func() { e.post(func() { e.host.Left(ev.Shard, ev.Term) }) }
	if l, ok := e.cfg.Leading.(Leaver); ok && ev.Shard != MetaShard {
		l.Leaving(ev.Shard, ev.Term, ev.To, ready)
		return
	}
	ready()
}
