package muster

import (
	"context"
	"errors"
	"sync"
	"time"

	"muster/clients/wire"
)

// pacer keeps commands within the server's rate limit, which the client does not know. The server disconnects a client
// that ignores RATE_LIMITED, so the pacer limits the commands in flight and spaces them out after a rejection. The
// interval grows with each further rejection and shrinks with each other reply.
type pacer struct {
	slots    chan struct{} // a semaphore for the commands in flight
	overload *overload

	mu           sync.Mutex
	interval     time.Duration // the time between commands; 0 for no spacing
	next         time.Time     // the earliest time for the next command
	slowedUntil  time.Time     // until then, rejections are for earlier commands and do not raise the interval
	unackedUntil time.Time     // when the token bucket of allowUnacked is full again
}

const (
	maxInFlight = 40                    // a server allows a burst of 50
	minInterval = 55 * time.Millisecond // a server allows one more command every 50 ms
	resetAfter  = 10 * time.Second      // the idle time after which a full burst is allowed again
)

func newPacer(backoff Backoff) *pacer {
	return &pacer{slots: make(chan struct{}, maxInFlight), overload: newOverload(backoff)}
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
		<-p.slots // another backoff has begun meanwhile
	}
}

// enterExempt is enter for a command that does not wait for an overload to end.
func (p *pacer) enterExempt(ctx context.Context, stop <-chan struct{}) bool {
	select {
	case p.slots <- struct{}{}:
	case <-ctx.Done():
		return false
	case <-stop:
		return false
	}
	if wait := p.reserveTurn(); wait > 0 && !sleep(ctx, wait, stop) {
		<-p.slots
		return false
	}
	return true
}

// enterNow is like enter, but returns false instead of waiting.
func (p *pacer) enterNow() bool {
	p.mu.Lock()
	defer p.mu.Unlock()
	if _, calm := p.overload.state(); p.interval > 0 || !calm {
		return false
	}
	select {
	case p.slots <- struct{}{}:
		return true
	default:
		return false
	}
}

// allowUnacked reports whether a command without a reply may be sent now. It assumes the server's default rate limit.
func (p *pacer) allowUnacked() bool {
	p.mu.Lock()
	defer p.mu.Unlock()
	ahead := max(time.Until(p.unackedUntil), 0)
	if ahead >= maxInFlight*minInterval {
		return false
	}
	p.unackedUntil = time.Now().Add(ahead + minInterval)
	return true
}

// reserveTurn reserves the next time to send, and returns how long to wait for it.
func (p *pacer) reserveTurn() time.Duration {
	p.mu.Lock()
	defer p.mu.Unlock()
	now := time.Now()
	if now.Sub(p.next) > resetAfter {
		p.interval = 0
	}
	if p.interval == 0 {
		return 0
	}
	if p.next.Before(now) {
		p.next = now
	}
	wait := p.next.Sub(now)
	p.next = p.next.Add(p.interval)
	return wait
}

// skip is leave for a command that was not sent after all.
func (p *pacer) skip() {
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
