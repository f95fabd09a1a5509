package conformance

import (
	"slices"
	"sync/atomic"
)

// ledger records a run's calls, and checks against the server that each took effect once and in order.
type ledger struct {
	clock     atomic.Int64 // orders the starts and ends of calls
	calls     []*call
	variables []*variable
	effects   []*effect
}

// call is a command that a client or another device has started.
type call struct {
	id       int64
	text     string
	method   string
	sequence int // calls with the same sequence must take effect in order

	startedAt int64
	appliedAt int64 // when its effect was seen on the server, or 0
	result    atomic.Pointer[result]

	abandoned   bool   // its client has stopped, so no result will come
	cancelled   bool   // it must have no effect in the end
	failed      bool   // the SDK has reported its failure, so it must never have an effect
	doubtful    bool   // it may fail, or be discarded
	unconfirmed bool   // the SDK may report its end before the server has it
	harmless    string // an error that means that there was nothing to do
	wantError   string // the error that it must fail with
}

type result struct {
	at    int64
	err   object
	value object // only a query has one
}

// outcome is how often a call must have taken effect.
type outcome int

const (
	never outcome = iota
	atMostOnce
	once
)

func (l *ledger) newCall(sequence int, text string) *call {
	c := &call{text: text, sequence: sequence, startedAt: l.clock.Add(1)}
	l.calls = append(l.calls, c)
	return c
}

// finish records a call's result. Unlike the other methods, it can be called from any goroutine.
func (l *ledger) finish(c *call, value, err object) {
	c.result.Store(&result{l.clock.Add(1), err, value})
}

// doubtPending allows the calls of a sequence that have not ended to be discarded.
func (l *ledger) doubtPending(sequence int) {
	for _, c := range l.calls {
		if c.sequence == sequence && (c.result.Load() == nil || c.unconfirmed) {
			c.doubtful = true
		}
	}
}

func (c *call) outcome() outcome {
	res := c.result.Load()
	switch {
	case c.cancelled || c.wantError != "":
		return never
	case res != nil && res.err.num("code") > 0 && res.err.str("name") != c.harmless:
		if name := res.err.str("name"); name != "EXPIRED" && name != "ID_EXPIRED" && !res.err.flag("retryable") {
			return never
		}
		return atMostOnce
	case c.doubtful:
		return atMostOnce
	}
	return once
}

// precedes reports whether c must take effect before another call.
func (c *call) precedes(other *call) bool {
	if c.sequence == other.sequence {
		return c.startedAt < other.startedAt
	}
	if c.appliedAt != 0 && c.appliedAt < other.startedAt {
		return true
	}
	res := c.result.Load()
	return res != nil && res.err == nil && res.at < other.startedAt
}

// unfinished names a call whose result has yet to come.
func unfinished(calls []*call) string {
	for _, c := range calls {
		if c.result.Load() == nil && !c.abandoned {
			return c.text + " has not ended"
		}
	}
	return ""
}

func (c *call) wrongResult() string {
	res := c.result.Load()
	if res == nil || c.cancelled || c.doubtful {
		return ""
	}
	if c.wantError != "" {
		return when(res.err.str("name") != c.wantError, "%s should fail with %s, but its error is %s",
			c.text, c.wantError, encode(res.err))
	}
	return when(res.err != nil && (c.harmless == "" || res.err.str("name") != c.harmless),
		"%s failed with %s", c.text, encode(res.err))
}

// violations lists everything that contradicts the first promise now.
func (l *ledger) violations() string {
	if waiting := unfinished(l.calls); waiting != "" {
		return waiting
	}
	var problems []string
	for _, c := range l.calls {
		problems = append(problems, c.wrongResult())
	}
	return joinLines(append(problems, l.wrongState()))
}

// wrongState compares the server's state with the calls, whether or not they have ended. It returns what may yet become
// right, and ends the run for anything else.
func (l *ledger) wrongState() string {
	var problems []string
	for _, v := range l.variables {
		problems = append(problems, v.wrongValue())
	}
	type stream struct {
		log      string
		sequence int
	}
	latest, latestAt := map[stream]*effect{}, map[stream]int64{}
	for _, e := range l.effects {
		positions := e.positions()
		problems = append(problems, e.wrongCount(len(positions)))
		if e.log == "" || len(positions) == 0 {
			continue
		}
		s := stream{e.log, e.call.sequence}
		if earlier := latest[s]; earlier != nil {
			forbid(positions[0] < latestAt[s], "%s overtook %s", e.call.text, earlier.call.text)
		}
		latest[s], latestAt[s] = e, positions[0]
	}
	return joinLines(problems)
}

// checkpoint starts a new round after a successful check. Later steps may remove an effect, but it must never happen
// again.
func (l *ledger) checkpoint() {
	for _, e := range l.effects {
		e.call.doubtful = true
	}
	l.calls = nil
}

// variable is a value on the server that calls replace, such as a status or the text of a message.
type variable struct {
	name     string
	values   []string // at least two; nil if it can be any text
	command  func(value string) (method string, params object)
	read     func() string
	harmless string // see call
	doubtful bool   // something other than calls can change it

	backedUp    []string // one of these is in the backup
	initial     []string // it had one of these before the assignments
	latest      string
	assignments []assignment
}

type assignment struct {
	*call
	value string
}

// reset accepts the value that the server has now. A call from before a reload has no result, so it may be yet to come.
func (v *variable) reset() {
	v.assignments = slices.DeleteFunc(v.assignments, func(a assignment) bool { return a.result.Load() != nil })
	for _, a := range v.assignments {
		a.doubtful = true
	}
	v.initial = v.readOr(choose(v.backedUp != nil, v.backedUp, []string{""}))
	v.latest = v.initial[0]
}

// readOr returns the value that the server has now, or the candidates if it is unreadable.
func (v *variable) readOr(candidates []string) []string {
	if value := v.read(); value != unreadable {
		return []string{value}
	}
	return candidates
}

// unreadable is the status of a user while all their devices are in the failure grace. No query returns it then.
const unreadable = "(pending)"

// allowedValues returns the values that the calls so far can have left behind.
func (v *variable) allowedValues() (allowed []string) {
	if !slices.ContainsFunc(v.assignments, func(a assignment) bool { return a.outcome() == once }) {
		allowed = append(allowed, v.initial...)
	}
	for _, a := range v.assignments {
		replaces := func(later assignment) bool { return later.outcome() == once && a.precedes(later.call) }
		if a.outcome() != never && !slices.ContainsFunc(v.assignments, replaces) {
			allowed = append(allowed, a.value)
		}
	}
	return allowed
}

func (v *variable) wrongValue() string {
	if v.doubtful {
		return ""
	}
	got, allowed := v.read(), v.allowedValues()
	if got == unreadable {
		return ""
	}
	return when(!slices.Contains(allowed, got), "%s is %q, but should be one of %q", v.name, got, allowed)
}

// effect is something that one call adds to the server, such as a message.
type effect struct {
	call *call
	// positions returns one number for each time that the effect is there. Effects in the same log are ordered by it.
	positions func() []int64
	log       string
}

func (e *effect) wrongCount(n int) string {
	c := e.call
	outcome := c.outcome()
	forbid(n > 1, "%s took effect %d times", c.text, n)
	if outcome != never {
		return when(n == 0 && outcome == once, "%s did not take effect", c.text)
	}
	mayBeUndone := c.cancelled && !c.failed
	forbid(n > 0 && !mayBeUndone, "%s took effect, although it failed", c.text)
	return when(n > 0, "%s took effect, although it was cancelled", c.text)
}
