package muster

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"muster/clients/wire"
)

// stableAfter is how long a socket must stay open to reset the backoff.
const stableAfter = 10 * time.Second

// connectFirst opens the initial connection for Dial.
func (c *Client) connectFirst(ctx context.Context) (*socket, error) {
	var last error // why the previous attempt failed
	for n := 0; ; n++ {
		s, err := c.connect(ctx, nil)
		if err != nil && ctx.Err() != nil && last != nil {
			return nil, errors.Join(err, last)
		}
		mayRenew := c.o.Token != "" || !closedWith(err, wire.CloseRevoked)
		if c.dropToken(err) && n == 0 && c.renewable() && mayRenew { // Options.Token was rejected; try TokenFunc at once
			s, err = c.connect(ctx, nil)
			c.dropToken(err)
		}
		if err == nil || !c.o.Wait || ctx.Err() != nil || isPermanent(err, c.renewable()) {
			return s, err
		}
		wait := c.o.Backoff.random(n, retryAfter(err))
		c.reportFailure(err)
		c.reportConnection(Connection{Err: err, RetryIn: wait})
		last = err
		if !sleep(ctx, wait, nil) {
			return nil, err
		}
	}
}

// run keeps the session alive until the client ends.
func (c *Client) run(awake context.Context, s *socket) {
	c.stayConnected(awake, s)
	for c.ctx.Err() == nil {
		if c.outbox != nil {
			c.outbox.stop()
		}
		c.reportConnection(Connection{Err: ErrBackground})
		if awake := c.lifecycle.awaitResume(); c.ctx.Err() == nil {
			c.stayConnected(awake, c.redial(awake, nil, 0))
		}
	}
	c.endViews()
	close(c.closed)
	if c.outbox != nil {
		c.outbox.stop()
	}
	c.queue.stop()
	var storeErr error
	if c.ending() == signedOut {
		storeErr = c.queue.discardStored(c.identity())
	}
	c.background.Wait()
	if closedWith(c.Err(), wire.CloseRevoked) {
		storeErr = errors.Join(storeErr, c.login.endSignOut(true))
	}
	c.callbacks.stop()
	if f := c.o.OnError; f != nil && storeErr != nil {
		f(storeErr)
	}
	if err := c.Err(); err != ErrClosed {
		if f := c.o.OnError; f != nil {
			f(err)
		}
		if f := c.o.OnConnection; f != nil {
			f(Connection{Err: err})
		}
	}
	close(c.done)
}

// stayConnected replaces each lost socket until awake ends, because the client stops or is suspended.
func (c *Client) stayConnected(awake context.Context, s *socket) {
	for s != nil {
		select {
		case <-awake.Done():
			if c.ctx.Err() == nil {
				c.prepareToSuspend(s)
			}
			s = c.abandon(s)
		case <-s.done:
			s = c.redial(awake, s, 0)
		case <-s.stalled:
			s = c.redial(awake, s, 0)
		case move := <-s.reconnect:
			c.o.Logger.Info("muster: the server requested a reconnect", "reason", move.GetReason())
			s = c.redial(awake, s, max(millis(move.GetRetryAfterMs()), 1))
		}
	}
}

// redial opens and returns the next socket, or nil if awake ends. If the server has requested the reconnect, wait
// is its delay, and old stays in use until the new socket is ready. If old dies meanwhile, redial handles that like any
// lost connection. If old has only stalled, and recovers before another socket opens, redial returns old.
func (c *Client) redial(awake context.Context, old *socket, wait time.Duration) *socket {
	redialed := false // a newer socket has been dialed
	requested := wait > 0
	for {
		if old != nil && isDone(old.done) {
			if c.stopIfPermanent(old.err, redialed) {
				c.retireSocket(old)
				return nil
			}
			if isProtocolClose(old.err) {
				c.report(old.err)
			}
			c.failures++
			if time.Since(old.openedAt) >= stableAfter {
				c.failures = 0
			}
			wait = max(wait, c.o.Backoff.random(c.failures, retryAfter(old.err)))
			c.retireSocket(old)
			c.reportConnection(Connection{Err: old.err, RetryIn: wait})
			old = nil
		}
		if !c.pause(awake, wait, old) {
			continue // old has died
		}
		if awake.Err() != nil {
			return c.abandon(old)
		}
		var spare *socket
		if old != nil {
			spare = c.openSpare(awake, old)
			if spare == nil && !requested && !redialed {
				return old
			}
		}
		s, err := c.reconnect(awake, spare)
		if err == nil {
			if old != nil {
				old.drop(errLost)
				<-old.done
			}
			return s
		}
		redialed = true
		if awake.Err() != nil || c.stopIfPermanent(err, false) {
			return c.abandon(old)
		}
		wait = c.o.Backoff.random(c.failures, retryAfter(err))
		c.failures++
		c.reportFailure(err)
		if old == nil {
			c.reportConnection(Connection{Err: err, RetryIn: wait})
		} else {
			c.o.Logger.Info("muster: could not reconnect yet", "error", err, "retry_in", wait)
		}
	}
}

// reconnect is connect for a running client. A new token may no longer allow the session's rooms or watches, which must
// not cost it the session.
func (c *Client) reconnect(ctx context.Context, spare *socket) (*socket, error) {
	s, err := c.connect(ctx, spare)
	if err != nil && spare != nil {
		spare.drop(err)
		<-spare.done
	}
	if mayBlameSubscriptions(err) && len(c.allRooms())+len(c.view.watched()) > 0 {
		c.bare = true
		s, err = c.connect(ctx, nil)
		c.bare = false
	}
	return s, err
}

// reportFailure reports why an attempt to connect has failed, unless the last attempt failed in the same way.
func (c *Client) reportFailure(err error) {
	if err.Error() != c.lastFailure {
		c.lastFailure = err.Error()
		c.report(err)
	}
}

// pause sleeps for wait, or until awake ends, the client is resumed or old stalls. It returns false if old dies first.
func (c *Client) pause(awake context.Context, wait time.Duration, old *socket) bool {
	var died, stalled <-chan struct{}
	if old != nil {
		died = old.done
		stalled = old.stalled
	}
	select {
	case <-died:
		return awake.Err() != nil
	case <-stalled:
	case <-time.After(wait):
	case <-c.lifecycle.resumed:
	case <-awake.Done():
	}
	return true
}

func (c *Client) abandon(old *socket) *socket {
	if old != nil {
		old.goAway()
		c.retireSocket(old)
	}
	return nil
}

// stopIfPermanent stops the client if err is permanent, and reports whether the client is stopping. newer means that
// this client has dialed another socket since the one that failed.
func (c *Client) stopIfPermanent(err error, newer bool) bool {
	if newer && isReplaced(err) {
		return false // this client's own newer socket replaced it
	}
	c.dropToken(err)
	if c.isLeaving() {
		<-c.ctx.Done() // Bye is about to close the client
		return true
	}
	if isReplaced(err) && c.o.ShareDevice {
		c.deriveDeviceID()
	} else if isPermanent(err, c.renewable()) {
		c.o.Logger.Warn("muster: gave up", "error", err)
		c.shutDown(err)
		return true
	}
	return c.ctx.Err() != nil
}

// isLeaving reports whether Bye is ending the session.
func (c *Client) isLeaving() bool {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.leaving
}

// retireSocket marks the client as disconnected if s is its current socket.
func (c *Client) retireSocket(s *socket) {
	c.mu.Lock()
	current := c.socket == s
	if current {
		c.socket = nil
		c.up = make(chan struct{})
		close(s.retired)
	}
	c.mu.Unlock()
	c.view.dropSource(s)
	if current {
		c.markViewsStale()
	}
}

func (c *Client) reportConnection(e Connection) {
	if e.Up {
		c.lastFailure = ""
		c.o.Logger.Info("muster: connected",
			"user", e.Session.User, "node", e.Session.Node, "resumed", e.Session.Resumed)
	} else {
		c.o.Logger.Info("muster: no connection", "error", e.Err, "retry_in", e.RetryIn)
	}
	if f := c.o.OnConnection; f != nil {
		c.callbacks.run(func() { f(e) })
	}
}

func (c *Client) renewable() bool { return c.o.TokenFunc != nil }

// dropToken discards the token if err means that the server rejected it, and reports whether it did.
func (c *Client) dropToken(err error) bool {
	if !isTokenError(err) {
		return false
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	c.token = ""
	return true
}

// connectToken returns the token for the next connect, renewing it if necessary.
func (c *Client) connectToken(ctx context.Context) (string, error) {
	c.mu.Lock()
	token, expires := c.token, c.expires
	c.mu.Unlock()
	if c.renewable() && (token == "" || !expires.IsZero() && time.Until(expires) < time.Second) {
		return c.renewToken(ctx)
	}
	if token == "" {
		token = c.o.Token
	}
	return token, nil
}

func (c *Client) renewToken(ctx context.Context) (string, error) {
	token, err := c.fetchToken(ctx)
	if err != nil {
		return "", err
	}
	c.mu.Lock()
	c.token, c.expires = token, time.Time{}
	c.mu.Unlock()
	return token, nil
}

// fetchToken calls TokenFunc. It rejects a result that cannot be a token, such as the HTML of a captive portal.
func (c *Client) fetchToken(ctx context.Context) (string, error) {
	var token string
	result := make(chan error, 1)
	go func() { // it may ignore ctx
		var err error
		token, err = c.o.TokenFunc(ctx)
		result <- err
	}()
	select {
	case err := <-result:
		if err == nil &&
			(token == "" || len(token) > maxToken || strings.ContainsFunc(strings.TrimSpace(token), notInToken)) {
			err = errors.New("muster: TokenFunc did not return a token")
		}
		return token, err
	case <-ctx.Done():
		return "", fmt.Errorf("muster: TokenFunc did not return in time: %w", ctx.Err())
	}
}

const maxToken = 8 << 10 // the server's limit, in bytes

func notInToken(r rune) bool { return r <= ' ' || r > '~' || r == '<' || r == '{' }

// keepTokenFresh refreshes the token on s after 90% of its remaining lifetime, but no earlier than a minute before it
// expires.
func (c *Client) keepTokenFresh(s *socket) {
	for n := 0; ; {
		c.mu.Lock()
		expires := c.expires
		c.mu.Unlock()
		left := time.Until(expires)
		wait := max(left-min(left/10, time.Minute), time.Second)
		if n > 0 {
			wait = c.o.Backoff.random(n, time.Second)
		}
		if expires.IsZero() || !sleep(s.ctx, wait, s.retired) {
			return
		}
		ctx, cancel := context.WithTimeout(s.ctx, c.o.Timeout)
		token, err := c.fetchToken(ctx)
		cancel()
		if err == nil {
			err = c.refresh(s.ctx, s, token)
		}
		n++
		if err == nil {
			n = 0
		} else if s.ctx.Err() == nil {
			c.report(fmt.Errorf("muster: cannot renew the token: %w", err))
		}
	}
}

func (c *Client) refresh(ctx context.Context, s *socket, token string) error {
	cmd := &wire.Command{Method: &wire.Command_Refresh{Refresh: &wire.Refresh{Token: token}}}
	err := s.start(ctx, cmd, func(r *wire.Reply) bool {
		c.mu.Lock()
		c.token = token
		c.setExpiry(r.GetRefresh().GetExpAt())
		lost := c.applyDenied(s, r.GetRefresh().GetDenied())
		c.mu.Unlock()
		c.failDeniedViews(s, lost)
		return true
	}).wait(ctx)
	// The token is for another user or device. The next connect finds out which.
	if errors.Is(err, &Error{Code: wire.CodePermissionDenied}) {
		c.mu.Lock()
		c.token, c.expires = token, time.Time{}
		c.mu.Unlock()
		s.drop(errors.New("muster: the new token is for another user or device"))
	}
	return err
}

// failDeniedViews empties the views whose subscriptions a new token has ended. The server expels rooms by itself.
func (c *Client) failDeniedViews(s *socket, lost []string) {
	for _, name := range lost {
		err := serverError(wire.CodePermissionDenied.Error("the new token does not allow "+name, 0))
		switch name {
		case "conversations":
			c.report(err)
			c.list.fail(s, err)
		case "watch":
			c.report(err)
			c.view.fail(err)
		}
	}
}

// applyDenied records the subscriptions that a refreshed token does not allow. Once a token allows all needed
// subscriptions again, the client reconnects to restore them. It returns the needed ones that have just been lost. c.mu
// is held.
func (c *Client) applyDenied(s *socket, denied []string) (lost []string) {
	for _, r := range c.rooms {
		r.enterSoon()
	}
	if c.socket == s {
		c.profiles.watchOn(s, false)
	}
	needed := func(name string) bool {
		return name == "conversations" && c.o.Conversations || name == "room.enter" && len(c.rooms) > 0 ||
			name == "watch" && (c.o.Contacts || len(c.view.watched()) > 0)
	}
	regained := func(name string) bool { return !slices.Contains(denied, name) }
	if slices.ContainsFunc(c.denied, regained) && !slices.ContainsFunc(denied, needed) {
		select {
		case s.reconnect <- &wire.ReconnectPush{Reason: "the new token allows more"}:
		default: // a reconnect is already pending
		}
	}
	for _, name := range denied {
		if !slices.Contains(c.denied, name) {
			if c.denied = append(c.denied, name); needed(name) {
				lost = append(lost, name)
			}
		}
	}
	return lost
}

// setExpiry records when the token expires, converted to the local clock. c.mu is held.
func (c *Client) setExpiry(at uint64) {
	c.expires, c.session.Expires = time.Time{}, instant(at)
	if at != 0 {
		c.expires = instant(at).Add(-c.clockOffset)
	}
}

func isDone(done <-chan struct{}) bool {
	select {
	case <-done:
		return true
	default:
		return false
	}
}

// sleep waits for d. It returns false if ctx ends or stop is closed first.
func sleep(ctx context.Context, d time.Duration, stop <-chan struct{}) bool {
	t := time.NewTimer(d)
	defer t.Stop()
	select {
	case <-t.C:
		return true
	case <-ctx.Done():
		return false
	case <-stop:
		return false
	}
}
