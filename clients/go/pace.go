package muster

import (
	"context"
	"errors"
	"sync"
	"time"

	"muster/clients/wire"
)

// pacer keeps commands within the rate limits that the server has announced. Those are not the whole truth: the user's
// connections share further budgets. The pacer therefore also limits the commands in flight, and spaces them out after
// a RATE_LIMITED. That interval grows with each further rejection and shrinks with each other reply.
type pacer struct {
	slots    chan struct{} // a semaphore for the commands in flight
	bulk     chan struct{} // held by the one bulk command that competes with the other commands
	overload *overload

	mu                    sync.Mutex
	limits                *wire.SessionLimits // nil before the first connect
	commands, casts, acks tokenBucket

	interval    time.Duration // the time between commands; 0 for no spacing
	next        time.Time     // the earliest time for the next command
	slowedUntil time.Time     // until then, rejections are for earlier commands and do not raise the interval
}

const (
	maxInFlight = 40                    // a server allows a burst of 50 by default
	minInterval = 55 * time.Millisecond // and one more command every 50 ms
	resetAfter  = 10 * time.Second      // the idle time after which a full burst is allowed again

	typingSlack = time.Second
)

// tokenBucket holds up to burst tokens, and gains one in each interval. The zero value has no limit.
type tokenBucket struct {
	interval time.Duration
	burst    int64
	full     time.Time // when it is full again
}

// newTokenBucket leaves slack, because the network can bring commands closer together.
func newTokenBucket(m *wire.RateLimit) tokenBucket {
	interval := time.Duration(min(m.GetIntervalUs(), uint64(time.Hour/time.Microsecond))) * time.Microsecond
	return tokenBucket{interval: interval * 10 / 9, burst: max(int64(min(m.GetBurst(), 1<<20))*8/10, 1)}
}

// wait returns how long it takes until the bucket has a token.
func (b *tokenBucket) wait() time.Duration {
	return max(max(time.Until(b.full), 0)-time.Duration(b.burst-1)*b.interval, 0)
}

// take removes a token, even if the bucket has none.
func (b *tokenBucket) take() { b.full = time.Now().Add(max(time.Until(b.full), 0) + b.interval) }

// tryTake removes a token if the bucket has one. Otherwise it returns how long to wait for it.
func (b *tokenBucket) tryTake() (wait time.Duration) {
	if wait = b.wait(); wait == 0 {
		b.take()
	}
	return wait
}

// enterFunc is one of the pacer's enter methods.
type enterFunc func(ctx context.Context, stop <-chan struct{}) bool

func newPacer(backoff Backoff) *pacer {
	return &pacer{slots: make(chan struct{}, maxInFlight), bulk: make(chan struct{}, 1), overload: newOverload(backoff)}
}

// setLimits starts the buckets of a new connection.
func (p *pacer) setLimits(m *wire.SessionLimits) {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.limits = m
	p.commands, p.casts = newTokenBucket(m.GetCommands()), newTokenBucket(m.GetCasts())
	p.acks = newTokenBucket(m.GetAcks())
}

// announced returns the server's limits, or nil.
func (p *pacer) announced() *wire.SessionLimits {
	p.mu.Lock()
	defer p.mu.Unlock()
	return p.limits
}

// typingGap returns the minimum time between two typing indicators for one target.
func (p *pacer) typingGap() time.Duration {
	return min(millis(p.announced().GetTypingMs()), time.Hour) + typingSlack
}

// enter waits until a command may be sent. It returns false if ctx ends or stop is closed first. After true, the caller
// must call leave or skip.
func (p *pacer) enter(ctx context.Context, stop <-chan struct{}) bool {
	for {
		round, ok := p.overload.await(ctx, stop)
		if !ok || !p.enterExempt(ctx, stop) {
			return false
		}
		if now, _ := p.overload.state(); now == round {
			return true
		}
		p.refund() // another backoff has begun meanwhile
		<-p.slots
	}
}

// enterBulk is enter for a command that must not delay the others. Only one such command waits among them at a time.
func (p *pacer) enterBulk(ctx context.Context, stop <-chan struct{}) bool {
	select {
	case p.bulk <- struct{}{}:
		defer func() { <-p.bulk }()
		return p.enter(ctx, stop)
	case <-ctx.Done():
	case <-stop:
	}
	return false
}

// enterExempt is enter for a command that does not wait for an overload to end.
func (p *pacer) enterExempt(ctx context.Context, stop <-chan struct{}) bool {
	if !p.takeSlot(ctx, stop) {
		return false
	}
	if wait := p.reserveTurn(); wait > 0 && !sleep(ctx, wait, stop) {
		p.refund()
		<-p.slots
		return false
	}
	return true
}

// enterAck is enter for an ack, which has a limit of its own.
func (p *pacer) enterAck(ctx context.Context, stop <-chan struct{}) bool {
	for wait := p.tryAck(); wait > 0; wait = p.tryAck() {
		if !sleep(ctx, wait, stop) {
			return false
		}
	}
	return p.takeSlot(ctx, stop)
}

func (p *pacer) takeSlot(ctx context.Context, stop <-chan struct{}) bool {
	select {
	case p.slots <- struct{}{}:
		return true
	case <-ctx.Done():
	case <-stop:
	}
	return false
}

// enterNow is like enter, but returns false instead of waiting.
func (p *pacer) enterNow() bool {
	p.mu.Lock()
	defer p.mu.Unlock()
	if _, calm := p.overload.state(); p.interval > 0 || !calm || p.commands.wait() > 0 {
		return false
	}
	select {
	case p.slots <- struct{}{}:
		p.commands.take()
		return true
	default:
		return false
	}
}

// allowUnacked reports whether a transient command without a reply may be sent now.
func (p *pacer) allowUnacked() bool {
	p.mu.Lock()
	defer p.mu.Unlock()
	return p.commands.tryTake() == 0
}

// tryAck takes the turn for an ack, or returns how long to wait for it.
func (p *pacer) tryAck() time.Duration {
	p.mu.Lock()
	defer p.mu.Unlock()
	return p.acks.tryTake()
}

// tryCast takes the turn for a cast, or returns how long to wait for it.
func (p *pacer) tryCast() time.Duration {
	p.mu.Lock()
	defer p.mu.Unlock()
	return p.casts.tryTake()
}

// refund returns the token of a command that was not sent.
func (p *pacer) refund() {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.commands.full = p.commands.full.Add(-p.commands.interval)
}

// reserveTurn reserves the next time to send, and returns how long to wait for it.
func (p *pacer) reserveTurn() time.Duration {
	p.mu.Lock()
	defer p.mu.Unlock()
	now, wait := time.Now(), p.commands.wait()
	p.commands.take()
	if now.Sub(p.next) > resetAfter {
		p.interval = 0
	}
	if p.interval == 0 {
		return wait
	}
	wait = max(wait, p.next.Sub(now))
	p.next = now.Add(wait + p.interval)
	return wait
}

// skip is leave for a command that was not sent after all.
func (p *pacer) skip() {
	p.refund()
	p.leave(nil)
	p.overload.skip()
}

// leave releases a command's slot and adjusts the interval to its result. It reports whether that was RATE_LIMITED.
func (p *pacer) leave(err error) (limited bool) {
	<-p.slots
	p.mu.Lock()
	defer p.mu.Unlock()
	var refused *Error
	if !errors.As(err, &refused) || refused.Code != wire.CodeRateLimited {
		p.interval -= p.interval / 32
		return false
	}
	now := time.Now()
	if again := now.Add(refused.RetryAfter); p.next.Before(again) {
		p.next = again
	}
	if now.After(p.slowedUntil) {
		p.interval = min(max(p.interval*3/2, minInterval), time.Second)
		p.slowedUntil = now.Add(max(refused.RetryAfter, p.interval))
	}
	return true
}
