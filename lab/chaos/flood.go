//go:build linux

package chaos

import (
	"bytes"
	"cmp"
	"context"
	"fmt"
	"math/rand/v2"
	"net/http"
	"runtime"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"github.com/coder/websocket"
	"golang.org/x/sync/errgroup"

	"muster/clients/wire"
)

// A flooder sends 15 messages a second, which is within the default limit of 20. It puts several into one frame, so
// that the flood leaves most of the machine to the servers.
const (
	floodBatch      = 5
	floodInterval   = time.Second / 3
	floodersPerCPU  = 1000
	maxFlooders     = 8000
	floodBodyLength = 100
)

// flood is the set of clients that overload a cluster. They are paired in persistent rooms and use raw sockets, because
// an SDK would wait for replies and back off.
type flood struct {
	l     *workload
	users []string

	sending               atomic.Bool
	offered, stored, busy atomic.Int64 // messages since the call to begin
}

func newFlood(l *workload) *flood {
	f := &flood{l: l}
	for i := range min(floodersPerCPU*runtime.NumCPU(), maxFlooders) {
		f.users = append(f.users, fmt.Sprint("f", i))
	}
	return f
}

func (f *flood) begin() {
	f.offered.Store(0)
	f.stored.Store(0)
	f.busy.Store(0)
	f.sending.Store(true)
}

func (f *flood) end() (offered, stored, busy int64) {
	f.sending.Store(false)
	return f.offered.Load(), f.stored.Load(), f.busy.Load()
}

// connectAll creates the rooms and waits until all flooders are connected. They reconnect until ctx ends.
func (f *flood) connectAll(ctx context.Context) error {
	setup, cancel := context.WithTimeout(ctx, startTimeout)
	defer cancel()
	var all errgroup.Group
	all.SetLimit(32)
	for i := 0; i < len(f.users) && setup.Err() == nil; i += 2 {
		all.Go(func() error {
			room := fmt.Sprint("flood:", i/2)
			body := fmt.Sprintf(`{"room":%q,"members":[%q,%q]}`, room, f.users[i], f.users[i+1])
			if !f.l.retryCall(setup, http.MethodPost, "/v1/rooms", body, &struct{}{}) {
				return fmt.Errorf("create %s: %w", room, setup.Err())
			}
			for _, user := range f.users[i : i+2] {
				up := make(chan struct{})
				c := &flooder{flood: f, user: user, room: room, connected: sync.OnceFunc(func() { close(up) })}
				f.l.running.Go(func() { c.stayConnected(ctx) })
				select {
				case <-up:
				case <-setup.Done():
					return fmt.Errorf("connect %s: %w", user, setup.Err())
				}
			}
			return nil
		})
	}
	if err := all.Wait(); err != nil {
		return err
	}
	return setup.Err()
}

// flooder is one client of a flood.
type flooder struct {
	*flood
	user, room string
	connected  func()
}

func (c *flooder) stayConnected(ctx context.Context) {
	var lost time.Duration // each span continues the previous one, because a lost connection does not end the stay
	for attempt := 1; ctx.Err() == nil; attempt++ {
		span := nodeSpan{user: c.user}
		err := c.runSocket(ctx, attempt, &span)
		if span.from > 0 {
			span.from = cmp.Or(lost, span.from)
			span.to = c.l.now()
			lost = span.to
			c.l.withLock(func() { c.l.spans = append(c.l.spans, span) })
			if ctx.Err() == nil {
				c.l.recordLostConnection(c.user, err)
			}
		}
		sleep(ctx, backoffMax+rand.N(backoffMax))
	}
}

var (
	pushPrefix = []byte(`{"push":`)
	busyName   = []byte(`"name":"BUSY"`)
)

// runSocket reads one socket until it ends. Once it is connected, it sets the span's start and node.
func (c *flooder) runSocket(ctx context.Context, attempt int, span *nodeSpan) error {
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	conn, _, err := websocket.Dial(ctx, c.l.url, &websocket.DialOptions{HTTPClient: c.l.balancedClient(nil)})
	if err != nil {
		return err
	}
	defer conn.CloseNow()
	conn.SetReadLimit(-1)
	err = conn.Write(ctx, websocket.MessageText, fmt.Appendf(nil,
		`{"id":1,"connect":{"token":%q,"device_id":"d1","class":"desktop","attempt":%d,"conversations":true}}`,
		token(c.user), attempt))
	for err == nil {
		var data []byte
		_, data, err = conn.Read(ctx)
		for _, line := range splitLines(data) {
			switch {
			case string(line) == "{}":
				_ = conn.Write(ctx, websocket.MessageText, line) // if it fails, so does the next read
			case bytes.HasPrefix(line, pushPrefix):
			case bytes.Contains(line, busyName): // most lines, so they are not decoded
				c.busy.Add(1)
			case c.handleReply(line, span):
				c.l.running.Go(func() { c.sendMessages(ctx, conn) })
			}
		}
	}
	return err
}

// handleReply records a reply, and reports whether it completes the connect.
func (c *flooder) handleReply(line []byte, span *nodeSpan) bool {
	var r wire.Reply
	err := wire.Decode(line, &r)
	switch {
	case err != nil || r.GetError() != nil && !r.GetError().GetRetryable():
		c.l.withLock(func() {
			if len(c.l.violations) < maxDetails {
				c.l.violations = append(c.l.violations, fmt.Sprintf("%v: %s received %.200s", c.l.now(), c.user, line))
			}
		})
	case r.GetSend() != nil:
		c.stored.Add(1)
	case r.GetConnect().GetNode() != "":
		span.node = r.GetConnect().GetNode()
	}
	if !r.GetConnect().GetDone() {
		return false
	}
	span.from = c.l.now()
	c.connected()
	return true
}

// sendMessages sends on a fixed schedule during each overload, whatever the server answers.
func (c *flooder) sendMessages(ctx context.Context, conn *websocket.Conn) {
	sleep(ctx, rand.N(floodInterval))
	tick := time.NewTicker(floodInterval)
	defer tick.Stop()
	body := strings.Repeat("x", floodBodyLength)
	var frame []byte
	for id := 2; ; {
		select {
		case <-ctx.Done():
			return
		case <-tick.C:
		}
		if !c.sending.Load() {
			continue
		}
		frame = frame[:0]
		for range floodBatch {
			frame = fmt.Appendf(frame, `{"id":%d,"send":{"room":"%s","client_id":"%s","body":"%s"}}`+"\n",
				id, c.room, newID(), body)
			id++
		}
		c.offered.Add(floodBatch)
		if conn.Write(ctx, websocket.MessageText, frame[:len(frame)-1]) != nil {
			return
		}
	}
}
