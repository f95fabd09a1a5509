package muster

import (
	"context"
	"errors"
	"sync"
	"time"

	"muster/clients/wire"
)

// ErrBackground is the Connection.Err with which a client reports that it has disconnected because of SetBackground.
var ErrBackground = errors.New("muster: disconnected while the application is in the background")

const (
	finishWithin = 5 * time.Second        // how long calls can keep a client in the background connected
	lingerFor    = 250 * time.Millisecond // after the last call, so that a series of calls shares one connection
	awayTimeout  = 500 * time.Millisecond // for the reply to the last command before a disconnect
)

// SetBackground ties the client to your application's life cycle. Call it whenever the application moves to the
// background or returns. It does not block.
//
// In the background, the device is away and inactive at once. The client finishes its calls for at most 5 seconds, and
// then disconnects without ending the session, which Options.OnConnection reports with ErrBackground. A later call
// connects, finishes and disconnects again. A call that cannot finish in time waits for the next connection.
//
// In the foreground, the client reconnects at once, and the user counts as active.
func (c *Client) SetBackground(background bool) {
	c.mu.Lock()
	if c.err != nil || background == c.lifecycle.inBackground() {
		c.mu.Unlock()
		return
	}
	c.inactive, c.away = background, background
	if !background {
		c.lastInput = time.Now().Round(0)
	}
	c.markInputReported(time.Time{})
	c.lifecycle.setBackground(background)
	c.mu.Unlock()
	c.sendInBackground(c.activityCommand)
	c.sendInBackground(func() *wire.Command {
		m := &wire.ClientState{Inactive: c.isInactive()}
		return &wire.Command{Method: &wire.Command_ClientState{ClientState: m}}
	})
	if !background {
		c.stale.wakeReaders()
		for _, r := range c.allRooms() {
			r.eachTimeline(func(t *Timeline) { signal(t.wake) })
		}
	}
}

// activityCommand returns the command that reports an input, or in the background that the device is away.
func (c *Client) activityCommand() *wire.Command {
	return &wire.Command{Method: &wire.Command_Activity{Activity: &wire.Activity{Away: c.lifecycle.inBackground()}}}
}

// prepareToSuspend sends the last commands on s before the client disconnects in the background.
func (c *Client) prepareToSuspend(s *socket) {
	if c.outbox != nil {
		c.outbox.ack()
	}
	ctx, cancel := context.WithTimeout(c.ctx, awayTimeout)
	defer cancel()
	_ = s.start(ctx, c.activityCommand(), ignoreReply).wait(ctx) // the server has counted the last writes as input
}

// lifecycle decides when the client wants a connection: always in the foreground, and in the background from the start
// of a call until all calls have ended or their time is up. Only the start of a call resumes a suspended client, so one
// that cannot finish does not keep it awake.
type lifecycle struct {
	client      context.Context // ends when the client stops
	connectTime time.Duration   // the extra time for a call that must connect first
	resumed     chan struct{}   // ends a suspension or a backoff

	mu         sync.Mutex
	background bool
	calls      int
	deadline   time.Time       // for the calls in the background
	timer      *time.Timer     // suspends the client; nil unless it is running
	awake      context.Context // ends when the client is suspended or stops
	suspend    context.CancelFunc
}

// start puts a new client into the foreground.
func (l *lifecycle) start(client context.Context, connectTime time.Duration) {
	l.client, l.connectTime, l.resumed = client, connectTime, make(chan struct{}, 1)
	l.awake, l.suspend = context.WithCancel(client)
}

func (l *lifecycle) inBackground() bool {
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.background
}

func (l *lifecycle) setBackground(background bool) {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.background, l.deadline = background, time.Now().Add(finishWithin)
	if !background {
		l.resume()
	}
	l.schedule()
}

// resume makes a client without a connection connect now. l.mu is held.
func (l *lifecycle) resume() {
	if l.awake.Err() != nil {
		l.awake, l.suspend = context.WithCancel(l.client)
	}
	signal(l.resumed)
}

// schedule sets when the client is suspended. l.mu is held.
func (l *lifecycle) schedule() {
	if l.timer != nil {
		l.timer.Stop()
		l.timer = nil
	}
	if !l.background || l.awake.Err() != nil {
		return
	}
	wait := time.Until(l.deadline)
	if l.calls == 0 {
		wait = min(wait, lingerFor)
	}
	var timer *time.Timer
	timer = time.AfterFunc(wait, func() {
		l.mu.Lock()
		defer l.mu.Unlock()
		if l.timer == timer {
			l.timer = nil
			l.suspend()
		}
	})
	l.timer = timer
}

// awaitResume blocks while the client is suspended. It returns a context that ends with the next suspension, and has
// ended already if the client has stopped.
func (l *lifecycle) awaitResume() context.Context {
	for {
		l.mu.Lock()
		awake := l.awake
		l.mu.Unlock()
		if awake.Err() == nil || l.client.Err() != nil {
			return awake
		}
		select {
		case <-l.resumed:
		case <-l.client.Done():
		}
	}
}

// forgetResume drops a signal that a connection has made pointless, so that it does not shorten a later backoff.
func (l *lifecycle) forgetResume() {
	select {
	case <-l.resumed:
	default:
	}
}

type passiveKey struct{}

// passive returns a context whose calls wait for a connection, but neither open nor keep one in the background. It is
// for the work that the client starts by itself.
func passive(ctx context.Context) context.Context { return context.WithValue(ctx, passiveKey{}, true) }

// beginCall keeps the client connected in the background until end is called. The returned context is for the parts of
// the call, so that its retries don't count as new calls.
func (l *lifecycle) beginCall(ctx context.Context) (_ context.Context, end func()) {
	if ctx.Value(passiveKey{}) != nil || ctx.Err() != nil {
		return ctx, func() {}
	}
	l.mu.Lock()
	defer l.mu.Unlock()
	l.calls++
	if l.background {
		deadline := time.Now().Add(finishWithin)
		if l.awake.Err() != nil {
			deadline = deadline.Add(l.connectTime)
			l.resume()
		}
		if deadline.After(l.deadline) {
			l.deadline = deadline
		}
		l.schedule()
	}
	return passive(ctx), l.endCall
}

func (l *lifecycle) endCall() {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.calls--
	l.schedule()
}
