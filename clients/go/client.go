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
	pace      *pace
	queue     *queue
	typists   *typists
	stale     staleFeeds
	profiles  Profiles

	outbox *Outbox           // nil if it is not read
	list   *ConversationList // nil if it is not kept

	ctx    context.Context // ends with the client
	stop   context.CancelFunc
	done   chan struct{} // closed when nothing of the client runs any more
	closed chan struct{} // closed when the client has begun to end

	mu            sync.Mutex
	err           error
	socket        *socket       // nil while there is none
	up            chan struct{} // closed when socket is set
	session       Session
	device        string // for the next connect
	attempt       uint64
	token         string
	rooms         map[string]*Room
	lobbies       map[string]*Lobby // the latest of each room
	listeners     map[*func(*wire.Push)]struct{}
	logPushes     uint64 // counts the pushes that concern the log of any room
	self          Self
	revision      uint32   // of the server's protocol
	denied        []string // the subscriptions that a refresh has ended
	inactive      bool
	active        time.Time     // the user's last input
	away          bool          // by SetAway, and no input since
	reported      time.Time     // last activity command
	expires       time.Time     // of the token, by the local clock; zero if never or not known
	ahead         time.Duration // how far the server's clock is ahead
	clock         time.Time     // the server's when the socket was made, which was at learned
	learned       time.Time
	sessionClaims map[string]*sessionClaim // claims of this session, by id
	leaving       bool                     // bye was called

	tries   int // of connecting in a row, run's own
	helpers sync.WaitGroup
}

// Dial connects and starts a session. url has the form ws(s)://host[:port][/v1/ws]. When Dial returns, the view holds
// the state of up to 1,000 watched users. Further users, and rooms with a large Info, follow shortly.
//
// ctx applies only to Dial itself. The error is an *Error, a *CloseError, a *HandshakeError or a network error.
func Dial(ctx context.Context, url string, options Options) (*Client, error) {
	o, err := options.withDefaults()
	if err != nil {
		return nil, err
	}
	c := &Client{
		url: socketURL(url), o: o, done: make(chan struct{}), closed: make(chan struct{}), up: make(chan struct{}),
		token: o.Token, rooms: map[string]*Room{}, sessionClaims: map[string]*sessionClaim{}, inactive: o.Inactive, active: time.Now(),
	}
	if o.Outbox != nil {
		if c.outbox, err = newOutbox(ctx, c, o.Outbox); err != nil {
			return nil, err
		}
	}
	if o.Conversations {
		c.list = newList(c)
	}
	c.ctx, c.stop = context.WithCancel(context.Background())
	c.device = o.DeviceID
	c.lobbies, c.listeners = map[string]*Lobby{}, map[*func(*wire.Push)]struct{}{}
	c.view = newView(c.closed)
	c.view.follows = o.Contacts
	c.view.watch(o.Watch)
	for _, r := range o.Rooms {
		c.rooms[r.Room] = newRoom(c, r)
	}
	c.callbacks, c.pace, c.queue, c.typists = newCallbacks(), newPace(o.Backoff), newQueue(c), newTypists(c)
	c.stale.feeds = feedSet[struct{}]{}
	c.profiles.c, c.profiles.feeds = c, feedSet[Profile]{}
	s, err := c.first(ctx)
	if err != nil {
		c.end(err)
		c.callbacks.stop()
		close(c.done)
		return nil, err
	}
	go c.run(s)
	if err := c.queue.restore(); err != nil {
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

// Self returns the user's own presence, as of the last update.
func (c *Client) Self() Self {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.self
}

func (c *Client) serverRevision() uint32 {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.revision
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

// Bye signs out and closes the client. The device goes offline immediately, with no grace period. Bye waits for the
// server until ctx ends, and closes the client either way. It returns ErrNotConnected if it could not notify the
// server. Queued read positions and changes to the user are sent first, and all other queued commands are discarded.
func (c *Client) Bye(ctx context.Context) error {
	if c.Connected() {
		limited, cancel := context.WithTimeout(ctx, lastWords)
		c.pace.overload.lift()
		c.queue.flush(limited)
		cancel()
	}
	c.mu.Lock()
	s := c.socket
	c.leaving = true
	c.mu.Unlock()
	err := ErrNotConnected
	if s != nil {
		if c.outbox != nil {
			c.outbox.ack()
		}
		err = s.start(ctx, &wire.Command{Method: &wire.Command_Bye{Bye: &wire.Bye{}}}, complete).wait(ctx)
		if errors.Is(err, errLost) {
			err = nil // the server may close instead of answering
		}
	}
	c.Close()
	return err
}

// Close disconnects without signing out, so the device stays online until its grace period ends. It returns after the
// client has fully stopped. Queued commands fail with ErrClosed, but stay in Options.Queue.
func (c *Client) Close() {
	c.end(ErrClosed)
	<-c.done
}

// end begins the end of the client; the first cause counts.
func (c *Client) end(cause error) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.err != nil {
		return
	}
	c.err = cause
	c.stop()
	close(c.closed)
}

// live waits for a socket.
func (c *Client) live(ctx context.Context) (*socket, error) {
	for {
		c.mu.Lock()
		s, up := c.socket, c.up
		c.mu.Unlock()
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

// blamed is how many sockets a command may cost that the server closes for what it cannot read, as an older one may.
const blamed = 3

// slowMode is what a room has a member wait for at least. That is no matter of the server's rate, and holds up nothing else.
const slowMode = time.Second

// call sends a command and waits for its reply, at the next socket if this one is lost, and later if the server takes no more now.
func (c *Client) call(ctx context.Context, cmd *wire.Command, on func(*wire.Reply) bool) error {
	enter := c.pace.enter
	if isExempt(cmd) {
		enter = c.pace.enterExempt
	}
	return c.callPaced(ctx, enter, func() *wire.Command { return cmd }, on)
}

// callWith is call for a command that next returns just before each transmission. If that is nil, the call ends without
// a reply or an error.
func (c *Client) callWith(ctx context.Context, next func() *wire.Command, on func(*wire.Reply) bool) error {
	return c.callPaced(ctx, c.pace.enter, next, on)
}

// callWhileBusy is callWith that also retries after BUSY. Later commands can be accepted meanwhile, so next must return
// what is wanted by then.
func (c *Client) callWhileBusy(ctx context.Context, next func() *wire.Command, on func(*wire.Reply) bool) error {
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

// unsubscribe is callWhileBusy for a command that ends something which the client has already forgotten. Nothing would
// send it again, so it goes on in the background if ctx ends first.
func (c *Client) unsubscribe(ctx context.Context, next func() *wire.Command, on func(*wire.Reply) bool) error {
	result := make(chan error, 1)
	go func() { result <- c.callWhileBusy(context.Background(), next, on) }()
	select {
	case err := <-result:
		return err
	case <-ctx.Done():
		return ctx.Err()
	}
}

// callPaced is callWith, where enter waits for the turn of each transmission.
func (c *Client) callPaced(
	ctx context.Context, enter func(context.Context, <-chan struct{}) bool,
	next func() *wire.Command, on func(*wire.Reply) bool,
) error {
	for closed := 0; ; {
		s, err := c.live(ctx)
		if err != nil {
			return err
		}
		if !enter(ctx, c.gone(s)) {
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
		// A room's slow mode and the budget for searching hold up no other command.
		if cmd.GetSend() != nil && retryAfter(err) >= slowMode || cmd.GetSearch() != nil && retryAfter(err) > 0 {
			c.pace.leave(nil)
			return err
		}
		if c.pace.leave(err) {
			continue
		}
		if !errors.Is(err, errLost) {
			return err
		}
		if cmd.GetCast() != nil { // it is delivered at most once
			return nil
		}
		if unreadable(s.err) {
			closed++
			if closed == blamed {
				return s.err
			}
		}
		select { // until the client has noticed, too
		case <-c.gone(s):
		case <-ctx.Done():
			return ctx.Err()
		case <-c.closed:
			return c.Err()
		}
	}
}

// gone is closed as soon as s is no longer the client's socket.
func (c *Client) gone(s *socket) <-chan struct{} {
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.socket != s {
		past := make(chan struct{})
		close(past)
		return past
	}
	return s.left
}

// send sends a command without reply, if the socket is up.
func (c *Client) send(cmd *wire.Command) { c.offer(cmd.AppendJSON(nil)) }

// sendInBackground sends a command until the server has answered it, if the socket is up and for as long as it is. next
// returns nil when the command is no longer wanted.
func (c *Client) sendInBackground(next func() *wire.Command) {
	c.mu.Lock()
	s := c.socket
	c.mu.Unlock()
	if s != nil {
		c.insist(s, func() (*wire.Command, func(*wire.Reply) bool) { return next(), complete })
	}
}

// offer sends a frame if the socket is up and the server reads: what is of the moment is not worth waiting.
func (c *Client) offer(frame []byte) bool {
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

// pong answers a ping of s: with an ack if one is due, as any frame will do.
func (c *Client) pong(s *socket) []byte {
	c.mu.Lock()
	current := c.socket == s
	c.mu.Unlock()
	if current && c.outbox != nil {
		if frame := c.outbox.owed(); frame != nil {
			return frame
		}
	}
	return []byte(wire.PingFrame)
}

// complete is for replies that say nothing.
func complete(*wire.Reply) bool { return true }
