package muster

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"net/http"
	"net/http/httptrace"
	"net/netip"
	"strconv"
	"sync"
	"time"

	"github.com/coder/websocket"

	"muster/clients/wire"
)

// defaultPing is the ping interval to assume if the connect reply has no ping_ms.
const defaultPing = 20 * time.Second

// pingSlack is how much longer than ping_ms the server may be silent before the client pings it.
const pingSlack = time.Second

// writeTimeout limits the time to write one frame.
const writeTimeout = 10 * time.Second

// shortTimeout limits the waits on a connection that may be dead: for a close frame after a failed write, for the reply
// to a ping, and for the queue in Bye.
const shortTimeout = 2 * time.Second

// socket is one WebSocket connection, with a reading and a writing goroutine and the calls that await replies. It knows
// nothing about sessions. When it dies, err is set to the cause and done is closed.
type socket struct {
	conn     *websocket.Conn
	out      chan []byte
	cancel   context.CancelCauseFunc
	ctx      context.Context
	done     chan struct{}
	err      error
	openedAt time.Time
	local    netip.Addr // the local address; zero for loopback

	push func(*socket, *wire.Push) // called by the reading goroutine, in order
	pong func(*socket) []byte      // returns the response to a ping

	overload *overload // records the outcome of each command
	patience *patience

	reconnect chan *wire.ReconnectPush // receives requests to reconnect
	stalled   chan struct{}            // signals that a probe is late
	retired   chan struct{}            // closed when the client no longer uses it

	mu         sync.Mutex
	lastID     uint64
	calls      map[uint64]*call
	silence    *time.Timer
	maxSilence time.Duration
	probe      bool // after maxSilence, ping the server before dropping the socket
	probed     bool
	lastSent   time.Time // when the client last queued a frame
	disconnect *wire.DisconnectPush
	stall      stall
}

// call is a command that awaits its reply. on runs in the reading goroutine, in order with the pushes, and reports
// whether the reply is complete.
type call struct {
	on   func(*wire.Reply) bool
	done chan struct{}
	err  error

	owed  int    // its share of stall.owed
	round int    // the overload's round when the command was sent
	scope string // "" if the command is exempt from overload backoff
}

func dialWebSocket(ctx context.Context, url string, o Options) (*websocket.Conn, error) {
	header := o.Header.Clone()
	// A server of 0.6 allows less JSON nesting for Go's default user agent.
	if header.Get("User-Agent") == "" {
		if header == nil {
			header = http.Header{}
		}
		header.Set("User-Agent", "muster-go")
	}
	conn, resp, err := websocket.Dial(ctx, url, &websocket.DialOptions{
		HTTPClient: o.HTTPClient, HTTPHeader: header, Subprotocols: []string{wire.Subprotocol},
	})
	if err != nil {
		if resp != nil && resp.StatusCode != http.StatusSwitchingProtocols {
			seconds, _ := strconv.Atoi(resp.Header.Get("Retry-After"))
			return nil, &HandshakeError{
				Status: resp.StatusCode, RetryAfter: time.Duration(max(seconds, 0)) * time.Second, URL: publicURL(url),
			}
		}
		return nil, fmt.Errorf("muster: %w", err)
	}
	conn.SetReadLimit(wire.MaxReply)
	return conn, nil
}

func (c *Client) dial(ctx context.Context) (*socket, error) {
	var local netip.Addr
	ctx = httptrace.WithClientTrace(ctx, &httptrace.ClientTrace{
		GotConn: func(i httptrace.GotConnInfo) { local = addressOf(i.Conn) },
	})
	conn, err := dialWebSocket(ctx, c.url, c.o)
	if err != nil {
		return nil, err
	}
	s := &socket{
		conn: conn, out: make(chan []byte, 64), done: make(chan struct{}), openedAt: time.Now(), local: local,
		push: c.handlePush, pong: c.pongFrame, stalled: make(chan struct{}, 1),
		calls: map[uint64]*call{}, reconnect: make(chan *wire.ReconnectPush, 1), retired: make(chan struct{}),
		maxSilence: c.o.Timeout, overload: c.pace.overload, patience: &c.patience,
	}
	s.ctx, s.cancel = context.WithCancelCause(context.Background())
	s.silence = time.AfterFunc(s.maxSilence, s.handleSilence)
	s.stall.timer = time.AfterFunc(maxPatience, s.handleLateReply) // does nothing until a reply is due
	var both sync.WaitGroup
	both.Go(s.read)
	both.Go(s.write)
	go func() {
		both.Wait()
		s.silence.Stop()
		s.stall.timer.Stop()
		if s.stall.beatTimer != nil {
			s.stall.beatTimer.Stop()
		}
		_ = conn.CloseNow()
		s.end()
	}()
	return s, nil
}

// drop closes the socket immediately with the given cause.
func (s *socket) drop(cause error) { s.cancel(cause) }

// goAwayTimeout is how long a closing client waits for the server to answer its close frame.
const goAwayTimeout = 200 * time.Millisecond

// goAway closes the socket with a close frame, and waits until it has ended. Without the frame, the server would take
// many clients that close together for a failed proxy.
func (s *socket) goAway() {
	defer time.AfterFunc(goAwayTimeout, func() { s.drop(ErrClosed) }).Stop()
	_ = s.conn.Close(websocket.StatusGoingAway, "")
	s.drop(ErrClosed)
	<-s.done
}

// end fails all pending calls and closes done.
func (s *socket) end() {
	s.mu.Lock()
	calls := s.calls
	s.calls = nil
	s.err = context.Cause(s.ctx)
	s.mu.Unlock()
	for _, c := range calls {
		c.err = errLost
		close(c.done)
	}
	close(s.done)
}

func (s *socket) write() {
	for {
		select {
		case frame := <-s.out:
			ctx, cancel := context.WithTimeout(s.ctx, writeTimeout)
			err := s.conn.Write(ctx, websocket.MessageText, frame)
			cancel()
			if err != nil {
				s.setMaxSilence(shortTimeout, false) // the reader may still receive the close frame
				return
			}
		case <-s.ctx.Done():
			return
		}
	}
}

func (s *socket) read() {
	for {
		frame, err := s.readFrame()
		if err != nil {
			s.drop(s.closeCause(err))
			return
		}
		s.mu.Lock()
		s.probed = false
		s.silence.Reset(s.maxSilence)
		s.mu.Unlock()
		lines, err := wire.ReplyLines(frame)
		if err != nil {
			s.drop(fmt.Errorf("muster: bad frame: %w", err))
			return
		}
		for line := range lines {
			if !s.handleLine(line) {
				return
			}
		}
		s.recordLife()
		if s.pingIsLate() {
			s.post(s.ctx, s.pong(s))
		}
	}
}

func (s *socket) readFrame() ([]byte, error) {
	_, frame, err := s.conn.Reader(s.ctx)
	if err != nil {
		return nil, err
	}
	return io.ReadAll(progressReader{frame, s})
}

func (s *socket) recordSend() {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.lastSent = time.Now()
}

// pingIsLate reports whether the server's ping is overdue although frames are arriving. The ping is then queued behind
// those frames, while the server is already waiting for the response.
func (s *socket) pingIsLate() bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.probe && time.Since(s.lastSent) >= s.maxSilence
}

// handleLine handles one line of a frame. It returns false if the line made it drop the socket.
func (s *socket) handleLine(line []byte) bool {
	if wire.IsPing(line) {
		s.post(s.ctx, s.pong(s))
		return true
	}
	var reply wire.Reply
	var field *wire.FieldError
	if err := wire.Decode(line, &reply); errors.As(err, &field) {
		return true // skip a line that a newer server has encoded differently
	} else if err != nil {
		s.drop(fmt.Errorf("muster: bad line: %w", err))
		return false
	}
	if push := reply.GetPush(); push != nil {
		s.handlePush(push)
		return true
	}
	s.mu.Lock()
	c := s.calls[reply.GetId()]
	s.mu.Unlock()
	if c == nil {
		return true
	}
	if c.scope != "" {
		s.overload.record(c.round, c.scope, reply.GetError())
	}
	if e := reply.GetError(); e != nil {
		c.err = serverError(e)
	} else if !c.on(&reply) {
		return true // more parts follow
	}
	s.forget(reply.GetId(), c)
	close(c.done)
	return true
}

func (s *socket) handlePush(push *wire.Push) {
	if push.Beat != nil {
		return // like any frame, it is a sign of life
	}
	s.mu.Lock()
	if d := push.GetDisconnect(); d != nil {
		s.disconnect = d
	}
	s.mu.Unlock()
	if r := push.GetReconnect(); r != nil {
		select {
		case s.reconnect <- r:
		default:
		}
	}
	s.push(s, push)
}

// closeCause converts a read error into the most informative cause, such as a *CloseError.
func (s *socket) closeCause(err error) error {
	if cause := context.Cause(s.ctx); cause != nil {
		return cause
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	closed := &CloseError{}
	var frame websocket.CloseError
	switch {
	case errors.As(err, &frame) && (s.disconnect == nil || s.disconnect.Code == uint32(frame.Code)):
		closed.Code, closed.Reason = wire.CloseCode(frame.Code), frame.Reason
	case s.disconnect != nil: // a proxy may have dropped or replaced the close frame
		closed.Code, closed.Reason = wire.CloseCode(s.disconnect.GetCode()), s.disconnect.GetReason()
	default:
		return fmt.Errorf("muster: %w", err)
	}
	if closed.Code == wire.CloseUnauthorized { // only the push explains what is wrong with the token
		closed.Reason = cmp.Or(s.disconnect.GetReason(), closed.Reason)
	}
	closed.RetryAfter = millis(s.disconnect.GetRetryAfterMs())
	return closed
}

// setMaxSilence sets how long the server may be silent from now on. With probe, the socket then pings the server before
// it gives up.
func (s *socket) setMaxSilence(limit time.Duration, probe bool) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.maxSilence, s.probe = limit, probe
	if s.ctx.Err() == nil {
		s.silence.Reset(limit)
	}
}

// handleSilence pings a server that has been silent for too long, or drops the socket. Any frame counts as a response.
func (s *socket) handleSilence() {
	s.mu.Lock()
	probe := s.probe && !s.probed
	s.probed = true
	if probe {
		s.silence.Reset(shortTimeout)
	}
	s.mu.Unlock()
	if !probe {
		s.drop(errors.New("muster: the server stopped responding"))
		return
	}
	s.start(s.ctx, &wire.Command{Method: &wire.Command_Ping{Ping: &wire.Ping{}}}, ignoreReply)
}

// post queues a frame without waiting for a reply. It returns false if ctx or the socket ends first.
func (s *socket) post(ctx context.Context, frame []byte) bool {
	s.recordSend() // first, or the reader could see the reply before this and send a needless pong
	select {
	case s.out <- frame:
		return true
	case <-ctx.Done():
	case <-s.ctx.Done():
	}
	return false
}

// start assigns an ID to a command and sends it. on receives its replies. ctx limits only the sending.
func (s *socket) start(ctx context.Context, cmd *wire.Command, on func(*wire.Reply) bool) *call {
	c := &call{on: on, done: make(chan struct{})}
	if !isExempt(cmd) {
		c.round, _ = s.overload.state()
		c.scope = scopeOf(cmd)
	}
	s.mu.Lock()
	if s.calls == nil {
		s.mu.Unlock()
		c.err = errLost
		close(c.done)
		return c
	}
	s.lastID++
	id := s.lastID
	cmd.Id = id
	frame := cmd.AppendJSON(nil)
	if len(frame) > wire.MaxFrame { // the server would close the socket on every attempt
		s.mu.Unlock()
		c.err = serverError(wire.CodeBadRequest.Error(fmt.Sprintf("the command is too long: %d bytes", len(frame)), 0))
		close(c.done)
		return c
	}
	s.calls[id] = c
	if cmd.GetConnect() == nil && cmd.GetPing() == nil { // these have their own timeouts
		c.owed = len(frame)
		s.expectReply(c.owed)
	}
	s.mu.Unlock()
	if !s.post(ctx, frame) && ctx.Err() != nil {
		s.forget(id, c) // it was never sent; wait sees that ctx has ended
	}
	return c
}

func (s *socket) forget(id uint64, c *call) {
	s.mu.Lock()
	if s.calls[id] == c {
		delete(s.calls, id)
		s.stall.owed -= c.owed
	}
	s.mu.Unlock()
}

// wait waits for the reply. When ctx ends first, a reply that comes later is still applied.
func (c *call) wait(ctx context.Context) error {
	select {
	case <-c.done:
		return c.err
	case <-ctx.Done():
		return ctx.Err()
	}
}
