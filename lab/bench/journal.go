package bench

import (
	"cmp"
	"slices"
	"time"
)

// timelyLimit is the latency up to which an operation counts as served.
const timelyLimit = time.Second

// journal records every operation of an open-loop run, in the order of their scheduled times.
type journal struct {
	operations []operation
	reasons    []string // the distinct reasons for failures
	open       int      // operations that have neither completed nor failed
}

// operation holds no pointers, so that millions of them cost the generator's garbage collector nothing.
type operation struct {
	due, done int64 // on the engine's clock; done is 0 until it completes
	failed    int64 // when it failed, or 0. After an ambiguous error it can still complete.
	reason    int   // an index into reasons, if it failed
}

// begin records a new operation and returns its number.
func (j *journal) begin(due int64) int {
	j.operations = append(j.operations, operation{due: due})
	j.open++
	return len(j.operations) - 1
}

func (j *journal) complete(n int, now int64) { j.resolve(n).done = now }

func (j *journal) fail(n int, now int64, reason string) {
	if !slices.Contains(j.reasons, reason) {
		j.reasons = append(j.reasons, reason)
	}
	op := j.resolve(n)
	op.failed, op.reason = now, slices.Index(j.reasons, reason)
}

func (j *journal) resolve(n int) *operation {
	op := &j.operations[n]
	if op.done == 0 && op.failed == 0 {
		j.open--
	}
	return op
}

// period is a half-open interval on the engine's clock.
type period struct{ from, to int64 }

func (p period) contains(t int64) bool { return p.from <= t && t < p.to }

func (p period) seconds() float64 { return time.Duration(p.to - p.from).Seconds() }

// outcomes summarizes some operations.
type outcomes struct {
	offered   int
	timely    int             // completed within timelyLimit
	latencies []time.Duration // of all that completed, sorted
	failures  map[string]int  // by reason
}

func (j *journal) dueIn(p period) []operation {
	search := func(t int64) int {
		i, _ := slices.BinarySearchFunc(j.operations, t, func(op operation, t int64) int {
			return cmp.Compare(op.due, t)
		})
		return i
	}
	return j.operations[search(p.from):search(p.to)]
}

// scheduledIn summarizes the operations that were due in p, whenever they ended.
func (j *journal) scheduledIn(p period) outcomes {
	return j.summarize(j.dueIn(p), p, func(t int64) bool { return t != 0 })
}

// endedIn summarizes the operations that ended in p, whenever they were due. Rates must come from here: a server that
// works off a backlog after p would otherwise seem faster than it is.
func (j *journal) endedIn(p period) outcomes {
	return j.summarize(j.operations, p, func(t int64) bool { return t != 0 && p.contains(t) })
}

func (j *journal) summarize(operations []operation, p period, counts func(end int64) bool) outcomes {
	o := outcomes{offered: len(j.dueIn(p)), failures: map[string]int{}}
	failures := make([]int, len(j.reasons))
	for _, op := range operations {
		if counts(op.done) {
			o.latencies = append(o.latencies, time.Duration(op.done-op.due))
		}
		if counts(op.failed) {
			failures[op.reason]++
		}
	}
	for reason, n := range failures {
		if n > 0 {
			o.failures[j.reasons[reason]] = n
		}
	}
	slices.Sort(o.latencies)
	o.timely = o.within(timelyLimit)
	return o
}

// within returns how many operations completed with at most the given latency.
func (o outcomes) within(limit time.Duration) int {
	n, _ := slices.BinarySearch(o.latencies, limit+1)
	return n
}

// percentile returns a latency of the completed operations, or 0 if there are none.
func (o outcomes) percentile(percent int) time.Duration {
	if len(o.latencies) == 0 {
		return 0
	}
	return o.latencies[(len(o.latencies)-1)*percent/100]
}

const (
	recoveryWindow = 250 * time.Millisecond
	recoveryHold   = 2 * time.Second
)

// findRecovery returns how long after the start of p latency became normal. It is normal once, in every recoveryWindow
// for recoveryHold, nine of ten operations complete within limit. If p ends too early for that, after is a lower bound.
func (j *journal) findRecovery(p period, limit time.Duration) (after time.Duration, found bool) {
	since := p.from
	for end := p.from + int64(recoveryWindow); end <= p.to; end += int64(recoveryWindow) {
		o := j.scheduledIn(period{end - int64(recoveryWindow), end})
		if o.within(limit)*10 < o.offered*9 {
			since = end
		} else if end-since >= int64(recoveryHold) {
			return time.Duration(since - p.from), true
		}
	}
	return time.Duration(since - p.from), false
}
