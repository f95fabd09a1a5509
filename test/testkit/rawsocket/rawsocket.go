// Package rawsocket is the WebSocket client for tests that speak the protocol themselves. Of Muster it imports only
// clients/wire, so that the tests of any server package can use it.
//
//	rawsocket.go  a socket that sends and reads frames
//	bytes.go      the handshake and frames as bytes, for tests that control the TCP connection
package rawsocket

import (
	"context"
	"fmt"
	"net/http"
	"slices"
	"strings"
	"sync/atomic"
	"testing"

	"github.com/coder/websocket"

	"muster/clients/wire"
	"muster/test/testkit/wait"
)

// Conn is a socket that closes when the test ends. It reads only when the test asks it to, so it can also play a
// stalled client. Use the methods of websocket.Conn where an error is expected.
type Conn struct {
	*websocket.Conn
	IgnorePings atomic.Bool // the server's pings get no answer

	t testing.TB
}

// Open opens a socket with Muster's subprotocol, or fails the test. The client may be nil.
func Open(t testing.TB, url string, client *http.Client) *Conn {
	t.Helper()
	return OpenWith(t, url, &websocket.DialOptions{Subprotocols: []string{wire.Subprotocol}, HTTPClient: client})
}

// OpenWith opens a socket with exactly the given options, or fails the test.
func OpenWith(t testing.TB, url string, options *websocket.DialOptions) *Conn {
	t.Helper()
	c, _, err := Dial(t, url, options)
	if err != nil {
		t.Fatal(err)
	}
	return c
}

// Dial is OpenWith for a handshake that may fail. It returns the server's response, if there was one.
func Dial(t testing.TB, url string, options *websocket.DialOptions) (*Conn, *http.Response, error) {
	ctx, cancel := context.WithTimeout(context.Background(), wait.Timeout)
	defer cancel()
	ws, response, err := websocket.Dial(ctx, url, options)
	if err != nil {
		return nil, response, err
	}
	ws.SetReadLimit(wire.MaxReply)
	t.Cleanup(func() { _ = ws.CloseNow() })
	return &Conn{Conn: ws, t: t}, response, nil
}

// ReportTo makes the connection fail another test from now on, such as the target of a fuzz test.
func (c *Conn) ReportTo(t testing.TB) { c.t = t }

// Send sends a text frame, or fails the test.
func (c *Conn) Send(frame string) {
	c.t.Helper()
	ctx, cancel := context.WithTimeout(context.Background(), wait.Timeout)
	defer cancel()
	if err := c.Write(ctx, websocket.MessageText, []byte(frame)); err != nil {
		c.t.Fatal(err)
	}
}

// Receive returns the next frame, even if it is a ping, or fails the test.
func (c *Conn) Receive() string {
	c.t.Helper()
	ctx, cancel := context.WithTimeout(context.Background(), wait.Timeout)
	defer cancel()
	_, frame, err := c.Read(ctx)
	if err != nil {
		c.t.Fatal(err)
	}
	return string(frame)
}

// NextFrame answers pings until another frame arrives, and returns that frame.
func (c *Conn) NextFrame(ctx context.Context) ([]byte, error) {
	for {
		_, frame, err := c.Read(ctx)
		if err != nil || !wire.IsPing(frame) {
			return frame, err
		}
		if !c.IgnorePings.Load() {
			_ = c.Write(ctx, websocket.MessageText, []byte(wire.PingFrame)) // if this fails, so does the next Read
		}
	}
}

// Until returns the first line that contains all the texts, or fails the test. It discards the earlier lines and the
// rest of that line's frame.
func (c *Conn) Until(texts ...string) string {
	c.t.Helper()
	ctx, cancel := context.WithTimeout(context.Background(), wait.Timeout)
	defer cancel()
	var seen []string
	for {
		frame, err := c.NextFrame(ctx)
		if err != nil {
			c.t.Fatalf("%v while waiting for %q; seen:\n%s", err, texts, strings.Join(seen, "\n"))
		}
		for line := range strings.Lines(string(frame)) {
			if !slices.ContainsFunc(texts, func(text string) bool { return !strings.Contains(line, text) }) {
				return line
			}
			seen = append(seen, line)
		}
	}
}

// ReadReplies passes each reply and push to handle, with the size of its frame, and returns why the socket closed. It
// usually runs outside the test's goroutine, so it panics if the server sends a malformed frame.
func (c *Conn) ReadReplies(handle func(reply *wire.Reply, frameSize int)) error {
	for {
		frame, err := c.NextFrame(context.Background())
		if err != nil {
			return err
		}
		lines, err := wire.ReplyLines(frame)
		if err != nil {
			panic(err)
		}
		for line := range lines {
			reply := new(wire.Reply)
			if err := wire.Decode(line, reply); err != nil {
				panic(fmt.Sprintf("%v in %s", err, line))
			}
			handle(reply, len(frame))
		}
	}
}
