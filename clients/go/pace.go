package muster

import (
	"context"
	"errors"
	"sync"
	"time"

	"muster/clients/wire"
)

// pace keeps commands to the server's rate, which only the server knows. It closes the socket of a client that goes on
// in spite of refusals. So few commands are under way at once, and after a refusal one follows the other: more slowly
// with each further refusal, sooner with each answer.
type pace struct {
	places   chan struct{} // one for each command that waits for its answer
	overload *overload

	mu     sync.Mutex
	each   time.Duration // from one command to the next; 0: as they come
	next   time.Time     // not before
	slowed time.Time     // until then refusals are of commands that went before
	spared time.Time     // when as many that cannot wait may go at once again
}

const (
	maxUnderWay = 40                    // of the 50 that a server takes at once
	slowly      = 55 * time.Millisecond // of the 50 ms in which it takes one more
	rested      = 10 * time.Second      // after which it takes as many at once again
)

func newPace(backoff Backoff) *pace {
	return &pace{places: make(chan struct{}, maxUnderWay), overload: newOverload(backoff)}
}

// enter waits for the turn of a command; false when ctx or stop ended first. After true, leave or skip must follow.
func (p *pace) enter(ctx context.Context, stop <-chan struct{}) bool {
	for {
		round, ok := p.overload.await(ctx, stop)
		if !ok || !p.enterExempt(ctx, stop) {
			return false
		}
		if now, _ := p.overload.state(); now == round {
			return true
		}
		<-p.places // another backoff has begun meanwhile
	}
}

// enterExempt is enter for a command that does not wait for an overload to end.
func (p *pace) enterExempt(ctx context.Context, stop <-chan struct{}) bool {
	select {
	case p.places <- struct{}{}:
	case <-ctx.Done():
		return false
	case <-stop:
		return false
	}
	if wait := p.turn(); wait > 0 && !sleep(ctx, wait, stop) {
		<-p.places
		return false
	}
	return true
}

// enterNow is enter for a command that would have to wait otherwise.
func (p *pace) enterNow() bool {
	p.mu.Lock()
	defer p.mu.Unlock()
	if _, calm := p.overload.state(); p.each > 0 || !calm {
		return false
	}
	select {
	case p.places <- struct{}{}:
		return true
	default:
		return false
	}
}

// spare reports that there is room for a command that neither waits nor is answered, at the usual rate of servers.
func (p *pace) spare() bool {
	p.mu.Lock()
	defer p.mu.Unlock()
	ahead := max(time.Until(p.spared), 0)
	if ahead >= maxUnderWay*slowly {
		return false
	}
	p.spared = time.Now().Add(ahead + slowly)
	return true
}

// turn gives a command its time, as the wait until then.
func (p *pace) turn() time.Duration {
	p.mu.Lock()
	defer p.mu.Unlock()
	now := time.Now()
	if now.Sub(p.next) > rested {
		p.each = 0
	}
	if p.each == 0 {
		return 0
	}
	if p.next.Before(now) {
		p.next = now
	}
	wait := p.next.Sub(now)
	p.next = p.next.Add(p.each)
	return wait
}

// skip is leave for a command that was not sent after all.
func (p *pace) skip() {
	p.leave(nil)
	p.overload.skip()
}

// leave takes the answer to a command. It tells whether the server refused it only for coming too soon.
func (p *pace) leave(err error) (limited bool) {
	<-p.places
	p.mu.Lock()
	defer p.mu.Unlock()
	var refused *Error
	if !errors.As(err, &refused) || refused.Code != wire.CodeRateLimited {
		p.each -= p.each / 32
		return false
	}
	now := time.Now()
	if again := now.Add(refused.RetryAfter); p.next.Before(again) {
		p.next = again
	}
	if now.After(p.slowed) {
		p.each = min(max(p.each*3/2, slowly), time.Second)
		p.slowed = now.Add(max(refused.RetryAfter, p.each))
	}
	return true
}
