//go:build linux

package chaos

import (
	"context"
	"encoding/json"
	"fmt"
	"time"

	"github.com/coder/websocket"
)

// Observers watch all presence users over raw sockets, because the Go client would hide views whose version decreases.
const (
	observersEach = 2    // observers per user
	maxObserved   = 1000 // users per observer
)

type frame struct {
	Connect *reply `json:"connect"`
	Push    *struct {
		Presence []wirePresence `json:"presence"`
	} `json:"push"`
}

type reply struct {
	Node      string         `json:"node"`
	Presences []wirePresence `json:"presences"`
	Pending   []string       `json:"pending"`
	Done      bool           `json:"done"`
}

type wirePresence struct {
	User  string    `json:"user"`
	State string    `json:"state"`
	Ver   [2]uint64 `json:"ver"`
	Stale bool      `json:"stale"`

	Reason string `json:"reason"` // why the user is offline
}

// startObserver watches users until ctx ends, and reconnects whenever its socket closes.
func (l *workload) startObserver(ctx context.Context, name string, watch []string) {
	l.running.Go(func() {
		for socket := 0; ctx.Err() == nil; socket++ {
			o := observer{l: l, name: name, socket: socket, watch: watch}
			o.run(ctx)
			sleep(ctx, backoffMax/2)
		}
	})
}

// observer records the views that arrive on one socket.
type observer struct {
	l      *workload
	name   string
	socket int
	watch  []string
	node   string          // the server
	known  map[string]bool // users for whom the server has sent something on this socket
}

func (o *observer) run(ctx context.Context) {
	conn, _, err := websocket.Dial(ctx, o.l.url, &websocket.DialOptions{HTTPClient: o.l.balancedClient(nil)})
	if err != nil {
		return
	}
	defer conn.CloseNow()
	conn.SetReadLimit(-1)
	o.known = map[string]bool{}
	connect, _ := json.Marshal(map[string]any{"id": 1, "connect": map[string]any{
		"token": token(o.name), "device_id": fmt.Sprint("d", o.socket), "class": "bot", "attempt": 1, "watch": o.watch,
	}})
	if conn.Write(ctx, websocket.MessageText, connect) != nil {
		return
	}
	for {
		wait, cancel := context.WithTimeout(ctx, 35*time.Second) // longer than the server's ping interval
		_, data, err := conn.Read(wait)
		cancel()
		if err != nil {
			if ctx.Err() == nil && o.node != "" {
				o.l.recordLostConnection(o.name, err)
			}
			return
		}
		for _, line := range splitLines(data) {
			if string(line) == "{}" {
				if conn.Write(ctx, websocket.MessageText, line) != nil {
					return
				}
				continue
			}
			o.handleFrame(line)
		}
	}
}

func splitLines(data []byte) (lines [][]byte) {
	begin := 0
	for i, b := range append(data, '\n') {
		if b == '\n' {
			if i > begin {
				lines = append(lines, data[begin:i])
			}
			begin = i + 1
		}
	}
	return lines
}

func (o *observer) handleFrame(line []byte) {
	var f frame
	if json.Unmarshal(line, &f) != nil {
		return
	}
	if f.Push != nil {
		o.recordViews(f.Push.Presence)
		for _, p := range f.Push.Presence { // the last part of the connect reply may come seconds later
			o.known[p.User] = true
		}
	}
	if f.Connect == nil {
		return
	}
	if f.Connect.Node != "" {
		o.node = f.Connect.Node
	}
	o.recordViews(f.Connect.Presences)
	for _, p := range f.Connect.Presences {
		o.known[p.User] = true
	}
	for _, user := range f.Connect.Pending {
		o.known[user] = true
	}
	if f.Connect.Done {
		var offline []wirePresence
		for _, user := range o.watch {
			if !o.known[user] {
				offline = append(offline, wirePresence{User: user, State: "offline", Reason: "missing from the reply"})
			}
		}
		o.recordViews(offline)
	}
}

// recordViews adds views to the history.
func (o *observer) recordViews(list []wirePresence) {
	now := o.l.now()
	o.l.withLock(func() {
		for _, p := range list {
			o.l.views = append(o.l.views, observedView{
				watcher: o.name, user: p.User, socket: o.socket, via: o.node, at: now, term: p.Ver[0], number: p.Ver[1],
				state: p.State, reason: p.Reason, stale: p.Stale,
			})
		}
	})
}
