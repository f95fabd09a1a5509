package muster

import (
	"cmp"
	"context"
	"errors"
	"sync"
	"time"

	"muster/clients/wire"
)

// Client is the session of one user on one device. Create it with Dial.
type Client struct {
	url       string
	o         Options
	view      *View
	callbacks *callbacks
	pace      *pacer
	patience  patience
	queue     *queue
	casts     castLine
	saved     savedWindows
	typists   *typists
	stale     staleFeeds
	profiles  Profiles
	lifecycle lifecycle
	login     login
	logTurn   chan struct{} // see fetchPageInTurn

	outbox *Outbox           // nil without Options.Outbox
	list   *ConversationList // nil without Options.Conversations

	ctx    context.Context // canceled when the client stops; it is passive
	stop   context.CancelFunc
	done   chan struct{} // closed when all of the client's goroutines have exited
	closed chan struct{} // closed when the client has stopped receiving, and its views have their final state

	mu            sync.Mutex
	err           error
	socket        *socket       // nil while disconnected
	up            chan struct{} // closed when socket is set
	session       Session
	device        string // the device ID for the next connect
	attempt       uint64
	token         string
	app           string // the app of session.User
	subNamesUser  bool   // the claim sub had the user's ID in the token of the last connect
	rooms         map[string]*Room
	lobbies       map[string]*Lobby // the newest Lobby for each room ID
	threadLists   map[*UnreadThreadList]struct{}
	listeners     map[*func(*wire.Push)]struct{}
	logPushes     uint64 // counts the pushes that affect any room's log
	self          Self
	denied        []string // the subscriptions that a refreshed token no longer allows
	inactive      bool
	lastInput     time.Time     // when the user last gave input; zero if the client started without them
	away          bool          // SetAway was called, with no input since
	activitySent  time.Time     // the time of the last input that was reported
	lateReport    *time.Timer   // for a later input, or nil
	nextInfo      time.Time     // when a room's info may be sent again
	expires       time.Time     // the token's expiry by the local clock; zero if never or unknown
	clockOffset   time.Duration // how far the server's clock is ahead of the local one
	serverClock   time.Time     // the server's time at the local time serverClockAt
	serverClockAt time.Time
	sessionClaims map[string]*sessionClaim // by claim ID
	leaving       bool                     // Bye was called

	// These belong to the goroutine that connects.
	dialed      bool   // the first connect has succeeded
	failures    int    // consecutive failed connections
	lastFailure string // the last error of this outage that was reported
	bare        bool   // connect leaves rooms and watches to catchUp, so that each can fail by itself

	background sync.WaitGroup
}

// Dial connects and starts a session. url has the form ws(s)://host[:port][/v1/ws]. When Dial returns, the view holds
// the state of up to 1,000 watched users. Further users, and rooms with a large Info, follow shortly. With
// Options.Conversations, the list holds at least the first 100 conversations.
//
// ctx applies only to Dial itself. The error is an *Error, a *CloseError, a *HandshakeError, ErrServerTooOld or a
// network error.
func Dial(ctx context.Context, url string, options Options) (*Client, error) {
	o, err := options.withDefaults()
	if err = cmp.Or(err, checkURL(socketURL(url))); err != nil {
		return nil, err
	}
	c := &Client{
		url: socketURL(url), o: o, done: make(chan struct{}), closed: make(chan struct{}), up: make(chan struct{}),
		token: o.Token, rooms: map[string]*Room{}, sessionClaims: map[string]*sessionClaim{},
		inactive: o.Inactive, lastInput: o.firstInput(), logTurn: make(chan struct{}, 1),
	}
	if o.Outbox != nil {
		if c.outbox, err = newOutbox(ctx, c, o.Outbox); err != nil {
			return nil, err
		}
	}
	if o.Conversations {
		c.list = newList(c)
	}
	c.ctx, c.stop = context.WithCancel(passive(context.Background()))
	c.lifecycle.start(c.ctx, o.Timeout)
	c.login.c, c.login.stored = c, storedSignOuts{o.Queue}
	c.device = o.DeviceID
	c.lobbies, c.listeners = map[string]*Lobby{}, map[*func(*wire.Push)]struct{}{}
	c.threadLists = map[*UnreadThreadList]struct{}{}
	c.view = newView(c.closed)
	c.view.withContacts = o.Contacts
	c.view.watch(o.Watch)
	for _, r := range o.Rooms {
		c.rooms[r.Room] = newRoom(c, r)
	}
	c.callbacks, c.pace, c.queue, c.typists = newCallbacks(), newPacer(o.Backoff), newQueue(c), newTypists(c)
	c.casts.c, c.casts.wake = c, make(chan struct{}, 1)
	c.stale.feeds = feedSet[struct{}]{}
	c.profiles.c, c.profiles.feeds, c.profiles.listed = c, feedSet[Profile]{}, map[string]*wire.Profile{}
	s, err := c.connectFirst(ctx)
	if err != nil {
		c.shutDown(err)
		close(c.closed)
		c.callbacks.stop()
		close(c.done)
		return nil, err
	}
	go c.run(c.lifecycle.awaitResume(), s)
	if err := c.queue.restore(ctx); err != nil {
		c.Close()
		return nil, err
	}
	return c, nil
}

// View returns the presence of the watched users.
func (c *Client) View() *View { return c.view }

// Outbox returns the user's outbox, or nil without Options.Outbox.
func (c *Client) Outbox() *Outbox { return c.outbox }

// ConversationList returns the live list of the user's conversations, or nil without Options.Conversations.
func (c *Client) ConversationList() *ConversationList { return c.list }

// Session returns the session as of the last successful connect.
func (c *Client) Session() Session {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.session
}

// App returns the ID of the user's app, which is "default" for a token without the claim app.
func (c *Client) App() string { return c.identity().app }

// Self returns the user's own presence, as of the last update.
func (c *Client) Self() Self {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.self
}

// Connected reports whether the client is currently connected.
func (c *Client) Connected() bool {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.socket != nil
}

// Done returns a channel that is closed when the client has stopped permanently.
func (c *Client) Done() <-chan struct{} { return c.done }

// Err returns why the client stopped, or nil while it is running. After Bye or Close, it returns ErrClosed.
func (c *Client) Err() error {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.err
}

// Bye signs out and closes the client. The device goes offline immediately and loses its push token. Bye waits for the
// server until ctx ends, and closes the client either way. It returns ErrNotConnected if it could not notify the
// server. Queued read positions and changes to the user are sent first. All other queued commands are discarded, and
// so is everything that the client has loaded, even if it had stopped already.
//
// Options.Queue keeps a sign-out that the server has not confirmed, for CompleteSignOuts or the next Dial. After
// ErrStorageFailed, call Bye again.
func (c *Client) Bye(ctx context.Context) error {
	ctx, end := c.lifecycle.beginCall(ctx)
	defer end()
	if c.lifecycle.inBackground() {
		limited, cancel := context.WithTimeout(ctx, c.o.Timeout)
		_, _ = c.awaitSocket(limited) // without one, Bye returns ErrNotConnected
		cancel()
	}
	if c.Connected() {
		limited, cancel := context.WithTimeout(ctx, shortTimeout)
		c.pace.overload.lift()
		c.queue.flush(limited)
		cancel()
	}
	_ = c.login.beginSignOut() // endSignOut repeats it if necessary
	c.mu.Lock()
	s := c.socket
	c.leaving = true
	c.mu.Unlock()
	err := ErrNotConnected
	if s != nil {
		if c.outbox != nil {
			c.outbox.ack()
		}
		err = s.start(ctx, &wire.Command{Method: &wire.Command_Bye{Bye: &wire.Bye{}}}, ignoreReply).wait(ctx)
	}
	isConfirmed := err == nil
	if errors.Is(err, errLost) {
		err = nil // the server may close the socket instead of replying
	}
	stopped := c.Err() != nil
	c.Close()
	if storeErr := c.login.endSignOut(isConfirmed); storeErr != nil {
		err = errors.Join(err, storeErr)
	}
	if stopped {
		c.endViews()
		if storeErr := c.queue.discardStored(c.identity()); storeErr != nil {
			return errors.Join(err, storeErr)
		}
	}
	return err
}

// Close disconnects without signing out, so the device stays online until its grace period ends. It returns after the
// client has fully stopped. Queued commands end with ErrClosed, and also ErrKept if they stay in Options.Queue. Views
// keep what they show, as stale.
func (c *Client) Close() {
	c.shutDown(ErrClosed)
	<-c.done
}

// shutDown begins to stop the client. Only the first cause is recorded.
func (c *Client) shutDown(cause error) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.err != nil {
		return
	}
	c.err = cause
	c.stop()
}

// awaitSocket returns the current socket, waiting for one if the client is disconnected.
func (c *Client) awaitSocket(ctx context.Context) (*socket, error) {
	for {
		c.mu.Lock()
		s, up, err := c.socket, c.up, c.err
		c.mu.Unlock()
		if err != nil {
			return nil, err
		}
		if s != nil {
			return s, nil
		}
		select {
		case <-up:
		case <-ctx.Done():
			return nil, ctx.Err()
		case <-c.closed:
			return nil, c.Err()
		}
	}
}

// maxDecodeCloses is how often a command is sent if the server closes the socket each time because it cannot decode it.
const maxDecodeCloses = 3

// hasOwnLimit reports whether a command's retry delay comes from a limit that must not delay other commands: a room's
// slow mode, the limit on wrong join codes, or the budget for searches.
func hasOwnLimit(cmd *wire.Command, delay time.Duration) bool {
	return (cmd.GetSend() != nil || cmd.GetRoomJoin().GetCode() != "") && delay >= time.Second ||
		cmd.GetSearch() != nil && delay > 0
}

// call sends a command and waits for its reply. It sends the command again after a reconnect or RATE_LIMITED. on
// receives each part of the reply, and reports whether it was the last.
func (c *Client) call(ctx context.Context, cmd *wire.Command, on func(*wire.Reply) bool) error {
	enter := c.pace.enter
	if cmd.GetAck() != nil {
		enter = c.pace.enterAck
	} else if isExempt(cmd) {
		enter = c.pace.enterExempt
	}
	return c.callPaced(ctx, enter, func() *wire.Command { return cmd }, on)
}

// callWith is like call, but gets the command from next just before each transmission. If next returns nil, callWith
// returns nil without sending.
func (c *Client) callWith(ctx context.Context, next func() *wire.Command, on func(*wire.Reply) bool) error {
	return c.callPaced(ctx, c.pace.enter, next, on)
}

// callWhileBusy is like callWith, but also retries after BUSY. The server can accept later commands meanwhile, so next
// must build the command from the current state.
func (c *Client) callWhileBusy(ctx context.Context, next func() *wire.Command, on func(*wire.Reply) bool) error {
	ctx, end := c.lifecycle.beginCall(ctx)
	defer end()
	for n := 0; ; n++ {
		err := c.callWith(ctx, next, on)
		if !isBusy(err) {
			return err
		}
		if !sleep(ctx, c.o.Backoff.random(n, retryAfter(err)), c.closed) {
			return cmp.Or(ctx.Err(), c.Err())
		}
	}
}

// subscribe retries a command that starts a subscription, which lasts until lost is closed.
func (c *Client) subscribe(
	ctx context.Context, cmd *wire.Command, on func(*wire.Reply) bool,
) (lost <-chan struct{}, _ error) {
	ctx, end := c.lifecycle.beginCall(ctx)
	defer end()
	s, err := c.awaitSocket(ctx)
	if err != nil {
		return nil, err
	}
	return s.retired, c.retry(ctx, func(ctx context.Context) error { return c.call(ctx, cmd, on) })
}

// unsubscribe is callWhileBusy for a command that ends a subscription which the client has already forgotten. Nothing
// else would resend it, so it continues in the background if ctx ends first.
func (c *Client) unsubscribe(ctx context.Context, next func() *wire.Command, on func(*wire.Reply) bool) error {
	result := make(chan error, 1)
	go func() { result <- c.callWhileBusy(context.WithoutCancel(ctx), next, on) }()
	select {
	case err := <-result:
		return err
	case <-ctx.Done():
		return ctx.Err()
	}
}

// callPaced implements callWith. It calls enter before each transmission to wait for the pacer.
func (c *Client) callPaced(
	ctx context.Context, enter enterFunc, next func() *wire.Command, on func(*wire.Reply) bool,
) error {
	ctx, end := c.lifecycle.beginCall(ctx)
	defer end()
	for closed := 0; ; {
		s, err := c.awaitSocket(ctx)
		if err != nil {
			return err
		}
		if !enter(ctx, s.retired) {
			if ctx.Err() != nil {
				return ctx.Err()
			}
			continue
		}
		cmd := next()
		if cmd == nil {
			c.pace.skip()
			return nil
		}
		limited, cancel := context.WithTimeout(ctx, replyTimeout)
		err = s.start(limited, cmd, on).wait(limited)
		cancel()
		if hasOwnLimit(cmd, retryAfter(err)) {
			c.pace.leave(nil)
			return err
		}
		if c.pace.leave(err) {
			continue
		}
		if !errors.Is(err, errLost) {
			return err
		}
		if isDecodeClose(s.err) {
			closed++
			if closed == maxDecodeCloses {
				return s.err
			}
		}
		select { // wait until the client has retired the socket
		case <-s.retired:
		case <-ctx.Done():
			return ctx.Err()
		case <-c.closed:
			return c.Err()
		}
	}
}

// send sends a transient command that has no reply, and reports whether it did. It drops the command if the client is
// disconnected or at its rate limit.
func (c *Client) send(cmd *wire.Command) bool {
	return c.pace.allowUnacked() && c.trySend(cmd.AppendJSON(nil))
}

// sendInBackground retries a command on the current socket until the server replies or the socket is retired. It does
// nothing while disconnected. next returns nil when the command is no longer needed.
func (c *Client) sendInBackground(next func() *wire.Command) {
	c.mu.Lock()
	s := c.socket
	c.mu.Unlock()
	if s != nil {
		c.retryOn(s, func() (*wire.Command, func(*wire.Reply) bool) { return next(), ignoreReply })
	}
}

// trySend queues a frame without blocking, for transient data that is not worth waiting for. It returns false if the
// client is disconnected, the frame is too large or the socket's queue is full.
func (c *Client) trySend(frame []byte) bool {
	c.mu.Lock()
	s := c.socket
	c.mu.Unlock()
	if s == nil || len(frame) > wire.MaxFrame {
		return false
	}
	select {
	case s.out <- frame:
		return true
	default:
		return false
	}
}

// pongFrame returns the response to a ping on s. The server accepts any frame, so it is a pending outbox ack if there
// is one.
func (c *Client) pongFrame(s *socket) []byte {
	c.mu.Lock()
	current := c.socket == s
	c.mu.Unlock()
	if current && c.outbox != nil {
		if frame := c.outbox.takeAckFrame(); frame != nil {
			return frame
		}
	}
	return []byte(wire.PingFrame)
}

// ignoreReply is the reply handler for commands whose reply has no content.
func ignoreReply(*wire.Reply) bool { return true }
