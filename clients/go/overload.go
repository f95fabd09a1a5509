package muster

import (
	"cmp"
	"context"
	"errors"
	"sync"
	"time"

	"muster/clients/wire"
)

const (
	maxOverloadLevel = 4           // for a jitter of up to 3.2 s with the default Backoff
	probeFor         = time.Second // how long an unanswered probe holds up the next one
	rampFor          = time.Second // how long commands are spaced out after a backoff
)

// overload makes the client back off as a whole: after a BUSY, commands wait for one deadline, and then go one at a
// time until the server accepts one. See "Back off together" in docs/internals/writing-an-sdk.md.
type overload struct {
	backoff Backoff
	line    chan struct{} // held by the command that goes next, so that none is passed over
	changed chan struct{} // wakes that command

	mu      sync.Mutex
	round   int // counts the waits; commands sent before the last one began say nothing new about the server
	probing bool
	level   int
	jitter  time.Duration
	suspect string    // the scope whose BUSY began the last wait
	until   time.Time // the shared deadline
	next    time.Time // when a command may follow the last one
	rampEnd time.Time
}

func newOverload(backoff Backoff) *overload {
	return &overload{backoff: backoff, line: make(chan struct{}, 1), changed: make(chan struct{}, 1)}
}

// isExempt reports whether a command never waits for an overload to end. Its answer says nothing about one either.
func isExempt(cmd *wire.Command) bool {
	rule := wire.SpecOf(cmd.Name()).GetOverload()
	return rule == wire.CommandSpec_ADMITTED || rule == wire.CommandSpec_DROPPED
}

func isBusy(err error) bool {
	refused, ok := errors.AsType[*Error](err)
	return ok && refused.Code == wire.CodeBusy
}

// scopeOf returns what a BUSY for a command may be limited to: its room, or else its method.
func scopeOf(cmd *wire.Command) (room string) {
	if m, ok := messageOf(cmd).(interface{ GetRoom() string }); ok {
		room = m.GetRoom()
	}
	return cmp.Or(room, cmd.Name())
}

// state returns the current round, and whether commands may go as they come.
func (o *overload) state() (round int, calm bool) {
	o.mu.Lock()
	defer o.mu.Unlock()
	return o.round, !o.probing && !time.Now().Before(o.rampEnd)
}

// await waits until a command may go, and returns the round in which it may. ok is false if ctx or stop ended first.
func (o *overload) await(ctx context.Context, stop <-chan struct{}) (round int, ok bool) {
	if round, calm := o.state(); calm {
		return round, true
	}
	select {
	case o.line <- struct{}{}:
		defer func() { <-o.line }()
	case <-ctx.Done():
		return 0, false
	case <-stop:
		return 0, false
	}
	for {
		round, wait := o.admit()
		if wait <= 0 {
			return round, true
		}
		select {
		case <-time.After(wait):
		case <-o.changed:
		case <-ctx.Done():
			return 0, false
		case <-stop:
			return 0, false
		}
	}
}

// admit lets one command go, or returns how long it must wait.
func (o *overload) admit() (round int, wait time.Duration) {
	o.mu.Lock()
	defer o.mu.Unlock()
	now := time.Now()
	if wait = max(o.until.Sub(now), o.next.Sub(now)); wait > 0 {
		return 0, wait
	}
	if o.probing {
		o.next = now.Add(probeFor)
	} else if now.Before(o.rampEnd) {
		o.next = now.Add(minInterval)
	}
	return o.round, 0
}

// skip passes on the turn of a command that was not sent after all.
func (o *overload) skip() {
	o.mu.Lock()
	defer o.mu.Unlock()
	o.next = time.Time{}
	signal(o.changed)
}

// lift ends a backoff, for the last commands of a client that signs out.
func (o *overload) lift() {
	o.mu.Lock()
	defer o.mu.Unlock()
	o.probing, o.until, o.next, o.rampEnd = false, time.Time{}, time.Time{}, time.Time{}
	signal(o.changed)
}

// record takes the answer to a command that was sent in the given round. e is nil for a reply.
func (o *overload) record(round int, scope string, e *wire.Error) {
	o.mu.Lock()
	defer o.mu.Unlock()
	now := time.Now()
	switch code := wire.Code(e.GetCode()); {
	case code == wire.CodeBusy:
		if round == o.round && (o.probing || scope != o.suspect) {
			o.round++
			o.probing, o.suspect, o.next = true, scope, time.Time{}
			o.jitter = o.backoff.random(o.level, 0)
			o.level = min(o.level+1, maxOverloadLevel)
			signal(o.changed)
		}
		if until := now.Add(millis(e.RetryAfterMs)).Add(o.jitter); o.probing && until.After(o.until) {
			o.until = until
		}
	case round == o.round && code != wire.CodeRateLimited:
		if o.probing {
			o.probing, o.until, o.next, o.rampEnd = false, time.Time{}, now.Add(minInterval), now.Add(rampFor)
			signal(o.changed)
		}
		o.level = max(o.level-1, 0)
		if scope == o.suspect {
			o.suspect = ""
		}
	}
}
