package hooks

import (
	"context"
	"errors"
	"net/http"
	"sync"
	"time"
)

// Gate lets requests go to one receiver: not too many at once, and none while it wants to be left alone.
type Gate struct {
	slots    chan struct{}
	endpoint endpoint
}

// NewGate makes a gate for so many requests at once.
func NewGate(parallel int) *Gate { return &Gate{slots: make(chan struct{}, parallel)} }

// Pass makes a request, unless that is Held; either way it says how long the receiver wants to be left alone. id is the
// same at each try.
func (g *Gate) Pass(
	ctx context.Context, id string, request func() (retryAfter time.Duration, err error),
) (retryAfter time.Duration, err error) {
	select {
	case g.slots <- struct{}{}:
		defer func() { <-g.slots }()
	case <-ctx.Done():
		return 0, ctx.Err()
	}
	pass, rest, err := g.endpoint.enter(ctx)
	if err != nil {
		return rest, err
	}
	defer func() { g.endpoint.leave(pass, id, err, retryAfter, cap(g.slots)) }()
	return request()
}

// Held reports that a request was not made, because of how another one ended.
func Held(err error) bool { return errors.As(err, new(held)) }

// endpoint is what is known of the receiver as a whole. An answer that means it, and not the one request, holds for
// all: 410 for good, others for a time. When that is over one request goes alone, and the others follow unless it is
// refused in the same way.
type endpoint struct {
	mu       sync.Mutex
	gone     bool
	last     error           // for which it is left alone
	refusals int             // so many times, one after another
	until    time.Time       // at least so long
	alone    chan struct{}   // closed when the request that goes alone has ended; nil: there is none
	failing  map[string]bool // ids that were not taken, since one was
}

// held is how another request ended: this one was not sent.
type held struct{ error }

func (h held) Unwrap() error { return h.error }

// Without Retry-After it is left alone for firstRest, then for twice as long each time.
const firstRest = time.Second

// enter lets a request go, or says how another one ended and how long to wait. Of a request that went leave must be
// told, with the number that it was given.
func (e *endpoint) enter(ctx context.Context) (refusals int, rest time.Duration, err error) {
	e.mu.Lock()
	defer e.mu.Unlock()
	for {
		switch rest := time.Until(e.until); {
		case e.gone:
			return 0, giveUp, held{e.last}
		case e.refusals == 0:
			return 0, 0, nil
		case rest > 0:
			return 0, rest, held{e.last}
		case e.alone == nil:
			e.alone = make(chan struct{})
			return e.refusals, 0, nil
		}
		alone := e.alone
		e.mu.Unlock()
		select {
		case <-alone:
		case <-ctx.Done():
			err = ctx.Err()
		}
		e.mu.Lock()
		if err != nil {
			return 0, 0, err
		}
	}
}

// leave takes in how the request with an id ended, and how long the receiver wants to be left alone. most is how many
// others may fail, for whatever reason, until it is the receiver that fails.
func (e *endpoint) leave(refusals int, id string, err error, retryAfter time.Duration, most int) {
	e.mu.Lock()
	defer e.mu.Unlock()
	if refusals > 0 {
		close(e.alone)
		e.alone = nil
	}
	answer := (*refused)(nil)
	errors.As(err, &answer)
	if err == nil {
		clear(e.failing)
	} else if len(e.failing) <= most && !errors.Is(err, context.Canceled) {
		if e.failing == nil {
			e.failing = map[string]bool{}
		}
		e.failing[id] = true
	}
	current := refusals == e.refusals // else it began before the last refusal, and tells nothing new
	switch {
	case answer != nil && answer.status == http.StatusGone:
		e.gone, e.last = true, err
	case retryAfter > 0 || answer != nil && overloaded(answer.status) || len(e.failing) > most:
		if current {
			e.last, e.until = err, time.Now().Add(min(firstRest<<min(e.refusals, 10), longPause))
			e.refusals++
		}
		if until := time.Now().Add(min(retryAfter, giveUp)); until.After(e.until) {
			e.until = until
		}
	case current && !errors.Is(err, context.Canceled):
		e.refusals = 0
	}
}

// overloaded reports that an answer asks for fewer requests, whatever they are.
func overloaded(status int) bool {
	switch status {
	case http.StatusTooManyRequests, http.StatusBadGateway, http.StatusServiceUnavailable, http.StatusGatewayTimeout:
		return true
	}
	return false
}

// resume lets requests go again, after a 410 too.
func (e *endpoint) resume() {
	e.mu.Lock()
	defer e.mu.Unlock()
	e.gone, e.until = false, time.Time{}
}
