package meta

import (
	"slices"
	"time"
)

// Progress describes all moves that are in flight or still to begin.
type Progress struct {
	Moves       int     `json:"moves"`
	Bytes       uint64  `json:"bytes"`                  // still to copy, as stored on disk
	Done        float64 `json:"done"`                   // fraction of the work since the backlog was largest
	RemainingMs int64   `json:"remaining_ms,omitempty"` // 0: unknown
}

// moveOverhead is the cost of a move apart from its data, in bytes that could be copied in the same time. It makes
// the estimate work for empty shards too.
const moveOverhead = 4 << 20

func (b Progress) work() uint64 { return b.Bytes + uint64(b.Moves)*moveOverhead }

// backlog returns the Moves and Bytes that remain. It plans without the limits on concurrent moves, and leaves the
// planner unfit for further planning.
func (p *planner) backlog() (left Progress) {
	add := func(v *groupView, replicas int) {
		left.Moves++
		left.Bytes += uint64(float64(p.size(v)) * float64(replicas) * (1 - p.copied(v)))
	}
	for i := range p.groups {
		v := &p.groups[i]
		if v.g.Move != nil {
			add(v, len(v.g.Move.Add))
		}
		v.busy = v.busy || v.leader == nil
	}
	p.unlimited = true
	p.placeReplicas()
	for _, step := range p.steps {
		if move, ok := step.(BeginMove); ok {
			add(&p.groups[move.Group], len(move.Nodes))
		}
	}
	return left
}

// size is the disk space of one replica of the group.
func (p *planner) size(v *groupView) uint64 {
	if v.leader == nil {
		return 0
	}
	return v.leader.Bytes
}

// copied is the fraction of a move's data that its new replicas have received.
func (p *planner) copied(v *groupView) (fraction float64) {
	if v.g.Move == nil {
		return 0
	}
	for _, id := range v.g.Move.Add {
		switch own := p.report(v.id, *v.g.find(id)); {
		case own == nil:
		case own.Applied > 0:
			fraction++
		case p.size(v) > 0:
			fraction += min(0.99, float64(own.Staged)/float64(p.size(v))) // the size is an estimate
		}
	}
	return fraction / float64(max(1, len(v.g.Move.Add)))
}

// estimator derives the remaining time from how fast the backlog has shrunk since its peak.
type estimator struct {
	peak   uint64
	peakAt time.Time
}

// update returns the current backlog with Done and RemainingMs filled in, or nil if it is empty.
func (e *estimator) update(left Progress, now time.Time) *Progress {
	work := left.work()
	if work == 0 || work > e.peak {
		e.peak, e.peakAt = work, now
	}
	if work == 0 {
		return nil
	}
	done := e.peak - work
	if left.Done = float64(done) / float64(e.peak); left.Done >= 0.01 { // less is too little to estimate a rate
		left.RemainingMs = int64(float64(now.Sub(e.peakAt).Milliseconds()) * float64(work) / float64(done))
	}
	return &left
}

// updateProgress recomputes what View reports as Progress.
func (d *director) updateProgress(s State, reports Reports, now time.Time) {
	p := newPlanner(s, reports, now)
	p.observeGroups()
	left := p.backlog()
	d.mu.Lock()
	defer d.mu.Unlock()
	d.progress = d.estimate.update(left, now)
}

func (d *director) lastProgress() *Progress {
	d.mu.Lock()
	defer d.mu.Unlock()
	return d.progress
}

// trackActivity sets when each replica of a report last advanced, by comparing it with the node's previous report.
func (r *Report) trackActivity(previous Report) {
	for i := range r.Replicas {
		now := &r.Replicas[i]
		j := slices.IndexFunc(previous.Replicas, func(old ReplicaReport) bool { return old.Group == now.Group })
		if j < 0 || previous.Replicas[j].ID != now.ID {
			now.appliedAt = r.Asked
			continue
		}
		old := &previous.Replicas[j]
		now.appliedAt, now.stagedAt = old.appliedAt, old.stagedAt
		if now.Applied > old.Applied {
			now.appliedAt = r.Asked
		}
		if now.Staged > old.Staged {
			now.stagedAt = r.Asked
		}
	}
}

// stalled reports whether a learner has made no progress for stuckFor. A leader sends only a few snapshots at a time,
// so a learner also counts as progressing while any snapshot from the same node does.
func (p *planner) stalled(v *groupView, learner *Replica) bool {
	recent := func(t time.Time) bool { return p.now.Sub(t) <= stuckFor }
	last := p.reports[learner.Node]
	if recent(time.UnixMilli(v.g.Move.Since)) || last.Incarnation == 0 && recent(last.Asked) {
		return false // too early to tell, or a new leader of group 0 has not heard from the node yet
	}
	for node, report := range p.reports {
		for _, r := range report.Replicas {
			own := node == learner.Node && r.Group == v.id && r.ID == learner.ID
			if own && recent(r.appliedAt) || (own || r.Leader == v.node) && recent(r.stagedAt) {
				return false
			}
		}
	}
	return true
}
