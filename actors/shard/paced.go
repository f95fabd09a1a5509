package shard

import (
	"runtime"
	"slices"
	"sync"
	"time"

	"muster/actors/link"
)

// paced is the flow control for large fan-outs to a KindSpec.Patient kind. Unlike fanOut, it has no deadline, so the
// backlog of a burst stays in this queue and not in the mailboxes, where every other transfer would wait behind it.
//
// A node's shards take turns, and send one batch in each. A short queue leaves as lazy transfers, in turns of
// lazyTurn, which leaves the processors to others in between. Otherwise it ends when the batch is answered.
// A queued transfer is already the first of its line, so this never changes the order.
type paced struct {
	unsent [link.Shards][]*Transfer // by target, because the transfers for one target share a log entry
	count  int
	target int         // where the next batch begins
	batch  []*Transfer // whose outcomes end the turn; nil if it lasts lazyTurn
	until  time.Time   // when the turn ends at the latest; zero between turns
}

const (
	pacedBatch   = 2 * maxGroup
	turnsPerCore = 2
	maxTurn      = 250 * time.Millisecond // bounds the wait for a slow or unreachable target
	lazyTurn     = 20 * time.Millisecond
	maxSpread    = 16 * pacedBatch // a longer queue would take too long in lazy turns
)

func (p *paced) add(t *Transfer) {
	t.queued, p.unsent[t.target] = true, append(p.unsent[t.target], t)
	p.count++
}

// step ends the shard's turn if its batch is answered or overdue, and sends a batch if it has the next turn.
func (p *paced) step(ts *transfers, now time.Time) {
	node, id := ts.shard.node, ts.shard.ID
	for {
		if !p.until.IsZero() {
			isAnswered := p.batch != nil && !slices.ContainsFunc(p.batch, ts.inFlight)
			if now.Before(p.until) && !isAnswered {
				return
			}
			p.batch, p.until = nil, time.Time{}
			node.endTurn(id)
		}
		if p.count == 0 || !node.turns.request(id) {
			return
		}
		p.sendBatch(ts, now)
	}
}

// sendBatch begins a turn.
func (p *paced) sendBatch(ts *transfers, now time.Time) {
	allLazy := p.count <= maxSpread && ts.canSendLazily(p.count)
	batch := slices.DeleteFunc(p.takeBatch(), func(t *Transfer) bool {
		return !t.queued || ts.open[t.seq] != t // it was hurried, or a copy from an earlier term was answered
	})
	if allLazy {
		p.until = now.Add(lazyTurn)
		for _, t := range batch {
			ts.sendFirst(t, now)
		}
		return
	}
	p.batch = batch
	p.until = now.Add(maxTurn)
	for i, t := range batch {
		// The last transfer to a target makes that commit those before it, all in one proposal.
		ts.setLazy(t, i+1 < len(batch) && batch[i+1].target == t.target)
		ts.transmit(t, now)
	}
}

func (p *paced) takeBatch() (batch []*Transfer) {
	for ; p.count > 0 && len(batch) <= pacedBatch-maxGroup; p.target = (p.target + 1) % link.Shards {
		waiting := p.unsent[p.target]
		n := min(len(waiting), maxGroup)
		batch, p.count = append(batch, waiting[:n]...), p.count-n
		if p.unsent[p.target] = waiting[n:]; n == len(waiting) {
			p.unsent[p.target] = nil
		}
	}
	return batch
}

// turns is the line of a node's shards that have paced transfers. The first few of them may send.
type turns struct {
	mu   sync.Mutex
	line []uint32
}

func concurrentTurns() int { return turnsPerCore * runtime.GOMAXPROCS(0) }

// request puts a shard in line, unless it is there already, and reports whether it has a turn.
func (t *turns) request(shard uint32) bool {
	t.mu.Lock()
	defer t.mu.Unlock()
	i := slices.Index(t.line, shard)
	if i < 0 {
		i, t.line = len(t.line), append(t.line, shard)
	}
	return i < concurrentTurns()
}

// leave takes a shard out of line, and returns the shard that gets its turn, if there is one.
func (t *turns) leave(shard uint32) (next uint32, ok bool) {
	t.mu.Lock()
	defer t.mu.Unlock()
	i, last := slices.Index(t.line, shard), concurrentTurns()-1
	if i < 0 {
		return 0, false
	}
	if t.line = slices.Delete(t.line, i, i+1); i > last || last >= len(t.line) {
		return 0, false
	}
	return t.line[last], true
}

func (n *Node) endTurn(shard uint32) {
	if next, ok := n.turns.leave(shard); ok {
		n.post(next, Tick{})
	}
}
