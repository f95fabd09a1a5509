package testkit

import (
	"context"
	"encoding/json"
	"fmt"
	"net/http"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/coder/websocket"

	"muster/test/testkit/rawsocket"
	"muster/test/testkit/wait"
)

// Frame holds the parts of a server frame that tests look at.
type Frame struct {
	ID      int
	Error   *struct{ Code int }
	Connect *struct {
		SessionID string `json:"session_id"`
		Resumed   bool
		Presences []View
		Done      bool
	}
	Push *struct {
		Presence   []View
		Reconnect  *struct{ Code, RetryAfterMs int }
		Disconnect *struct {
			Code      int
			Reconnect bool
		}
	}
}

// View is a user's presence as a watcher received it.
type View struct {
	User, State, Reason, Text string
	Ver                       []uint64
	Devices                   json.RawMessage
}

// String formats the view for Device.Expect, for example `ann online {"web":"online"}` or `ann offline timeout`.
func (v View) String() string {
	text := v.User + " " + v.State
	if len(v.Devices) > 0 {
		text += " " + string(v.Devices)
	}
	if v.Reason != "" {
		text += " " + v.Reason
	}
	return text
}

// Device records what a raw socket receives. It answers pings and otherwise sends only what the test tells it to.
//
// The mutex guards the exported fields. It is held while the conditions of Await and AwaitWithin run.
type Device struct {
	sync.Mutex
	Session string
	Resumed bool
	Ready   bool     // the reply to connect is complete
	Views   []View   // those that Next has not yet returned
	Frames  []Frame  // all except pings
	Raw     []string // the same frames as JSON
	Closed  error    // why the socket closed

	t        testing.TB
	ws       *rawsocket.Conn
	commands int
	changed  chan struct{}
}

// Dial opens a socket without sending connect.
func Dial(t testing.TB, url string, header http.Header) (*Device, *http.Response, error) {
	t.Helper()
	ws, resp, err := rawsocket.Dial(t, url,
		&websocket.DialOptions{Subprotocols: []string{"muster.v1.json"}, HTTPHeader: header})
	if err != nil {
		return nil, resp, err
	}
	d := &Device{t: t, ws: ws, changed: make(chan struct{}, 1)}
	var reading sync.WaitGroup
	reading.Go(d.read)
	t.Cleanup(func() { d.Drop(); reading.Wait() })
	return d, resp, nil
}

// Connect opens a session on a server in dev mode. An empty class leaves the default. Each extra argument is a JSON
// member of the connect command, such as `"watch":["ann"]`.
func Connect(t testing.TB, url, user, deviceID, class string, extra ...string) *Device {
	t.Helper()
	d, _, err := Dial(t, url, nil)
	if err != nil {
		t.Fatal(err)
	}
	members := []string{
		fmt.Sprintf(`"token":%q,"device_id":%q,"attempt":%d`, Token(t, user), deviceID, time.Now().UnixNano()),
	}
	if class != "" {
		members = append(members, fmt.Sprintf(`"class":%q`, class))
	}
	d.Send(fmt.Sprintf(`{"id":1,"connect":{%s}}`, strings.Join(append(members, extra...), ",")))
	d.Await("the reply to connect", func() bool { return d.Ready || d.Closed != nil })
	if !d.Ready {
		t.Fatalf("%s could not connect: %v %q", user, d.Closed, d.Raw)
	}
	return d
}

// Send sends one frame.
func (d *Device) Send(frame string) {
	d.t.Helper()
	d.ws.Send(frame)
}

func (d *Device) read() {
	for {
		message, err := d.ws.NextFrame(context.Background())
		if err != nil {
			d.update(func() { d.Closed = err })
			return
		}
		for line := range strings.SplitSeq(string(message), "\n") {
			d.update(func() { d.record(line) })
		}
	}
}

func (d *Device) record(line string) {
	var f Frame
	if err := json.Unmarshal([]byte(line), &f); err != nil {
		d.Closed = fmt.Errorf("server sent %q: %w", line, err)
	}
	d.Frames, d.Raw = append(d.Frames, f), append(d.Raw, line)
	switch {
	case f.Connect != nil:
		if f.Connect.SessionID != "" {
			d.Session, d.Resumed = f.Connect.SessionID, f.Connect.Resumed
		}
		d.Ready = d.Ready || f.Connect.Done
		d.Views = append(d.Views, f.Connect.Presences...)
	case f.Push != nil:
		d.Views = append(d.Views, f.Push.Presence...)
	}
}

func (d *Device) update(change func()) {
	d.Lock()
	change()
	d.Unlock()
	notify(d.changed)
}

// Await waits until a condition on the device's fields holds.
func (d *Device) Await(what string, condition func() bool) {
	d.t.Helper()
	d.AwaitWithin(Timeout, what, condition)
}

// AwaitWithin is Await with an explicit timeout.
func (d *Device) AwaitWithin(timeout time.Duration, what string, condition func() bool) {
	d.t.Helper()
	deadline := time.After(timeout)
	for {
		d.Lock()
		ok := condition()
		d.Unlock()
		if ok {
			return
		}
		select {
		case <-d.changed:
		case <-deadline:
			d.Lock()
			defer d.Unlock()
			d.t.Fatalf("no %s within %v; views %v, socket %v", what, timeout, d.Views, d.Closed)
		}
	}
}

// Next waits for the next presence view and removes it from Views.
func (d *Device) Next() (v View) {
	d.t.Helper()
	d.Await("view", func() bool {
		if len(d.Views) == 0 {
			return false
		}
		v, d.Views = d.Views[0], d.Views[1:]
		return true
	})
	return v
}

// Expect requires the next views to be the given ones, in the format of View.String.
func (d *Device) Expect(views ...string) {
	d.t.Helper()
	for _, want := range views {
		if got := d.Next().String(); got != want {
			d.t.Fatalf("view %q, want %q", got, want)
		}
	}
}

// Request sends a command, such as `"contacts":{}`, and returns the reply as JSON.
func (d *Device) Request(command string) (reply string) {
	d.t.Helper()
	d.Lock()
	d.commands++
	id, from := 100+d.commands, len(d.Raw)
	d.Unlock()
	d.Send(fmt.Sprintf(`{"id":%d,%s}`, id, command))
	d.Await("reply to "+command, func() bool {
		if i := slices.IndexFunc(d.Frames[from:], func(f Frame) bool { return f.ID == id }); i >= 0 {
			reply = d.Raw[from+i]
		}
		return reply != ""
	})
	return reply
}

// Command sends a command that must succeed. Like the SDKs, it retries retryable errors.
func (d *Device) Command(command string) {
	d.t.Helper()
	var reply string
	wait.Within(Timeout, func() bool {
		reply = d.Request(command)
		return !strings.Contains(reply, `"retryable":true`)
	})
	if strings.Contains(reply, `"error":{`) {
		d.t.Fatalf("%s: %s", command, reply)
	}
}

// Self returns the latest frame that contains the user's own view.
func (d *Device) Self() (frame string) {
	d.t.Helper()
	d.Await("own view", func() bool {
		for _, line := range d.Raw {
			if strings.Contains(line, `"self":{`) {
				frame = line
			}
		}
		return frame != ""
	})
	return frame
}

// CloseCode waits until the socket closes and returns its close code.
func (d *Device) CloseCode() int {
	d.t.Helper()
	d.Await("close", func() bool { return d.Closed != nil })
	return int(websocket.CloseStatus(d.Closed))
}

// Drop closes the TCP connection without a close handshake.
func (d *Device) Drop() { _ = d.ws.CloseNow() }
