//go:build linux

package bench

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"path/filepath"
	"strings"
	"syscall"

	"github.com/coder/websocket"

	"muster/lab/launch"
)

// startColyseus runs the server of colyseus.mjs on the first core.
func (r *runner) startColyseus() (*target, error) {
	script, err := findProgram("", filepath.Join("colyseus", "colyseus.mjs"))
	if err != nil {
		return nil, fmt.Errorf("%w: run `make colyseus` to install Colyseus", err)
	}
	port, err := launch.ReservePortWithoutFile()
	if err != nil {
		return nil, err
	}
	t, err := startProgram(r.place, "env", "NODE_ENV=production", "node", script, fmt.Sprint(port), r.opt.Key)
	if err != nil {
		return nil, err
	}
	return t, t.await(lobbyPatience)
}

// colyseusSendAtOnce makes colyseus.mjs send each change at once, instead of a patch every 50 ms.
const colyseusSendAtOnce = syscall.SIGHUP

// Codes of Colyseus' frames.
const (
	colyseusJoin  = 10
	colyseusData  = 13
	colyseusState = 14
)

// colyseusRival speaks as its SDK does: a seat is reserved by HTTP, and taken by a socket.
type colyseusRival struct {
	*hall
	http *http.Client
}

// newColyseusRival keeps an HTTP connection for each join in flight. The default client keeps only two, and would open
// another connection for most reservations as soon as the server falls behind.
func newColyseusRival(h *hall) colyseusRival {
	return colyseusRival{h, &http.Client{Transport: &http.Transport{MaxIdleConnsPerHost: 128}}}
}

func (c colyseusRival) sit(ctx context.Context, id string, received func([]byte)) (string, textSetter, error) {
	seat, err := c.reserve(ctx, id)
	if err != nil {
		return "", nil, err
	}
	url := fmt.Sprintf("ws://%v/%s/%s?sessionId=%s", c.t.addr, seat.ProcessID, seat.RoomID, seat.SessionID)
	ws, _, err := websocket.Dial(ctx, url, &websocket.DialOptions{HTTPClient: c.http})
	for frame := []byte{0}; err == nil && frame[0]&31 != colyseusState; {
		if _, frame, err = ws.Read(ctx); err == nil && frame[0] == colyseusJoin {
			err = ws.Write(ctx, websocket.MessageBinary, frame[:1])
		}
	}
	if err != nil {
		return "", nil, fmt.Errorf("take a seat: %w", err)
	}
	go func() {
		for {
			_, frame, err := ws.Read(c.ctx)
			if err != nil {
				c.fail(fmt.Errorf("a seated player lost their connection: %w", err))
				return
			}
			received(frame)
		}
	}()
	return seat.RoomID, func(ctx context.Context, text string) error { // two short strings of MessagePack
		frame := append([]byte{colyseusData, 0xa0 | 4, 'd', 'a', 't', 'a', 0xa0 | byte(len(text))}, text...)
		return ws.Write(ctx, websocket.MessageBinary, frame)
	}, nil
}

type colyseusSeat struct{ ProcessID, RoomID, SessionID, Error string }

func (c colyseusRival) reserve(ctx context.Context, id string) (seat colyseusSeat, _ error) {
	path := "joinById/" + id
	if id == "" {
		path = "create/lobby"
	}
	token, err1 := c.r.token(int(c.users.Add(1)))
	url := fmt.Sprintf("http://%v/matchmake/%s", c.t.addr, path)
	req, err2 := http.NewRequestWithContext(ctx, http.MethodPost, url, strings.NewReader("{}"))
	if err := errors.Join(err1, err2); err != nil {
		return seat, err
	}
	req.Header = http.Header{"Authorization": {"Bearer " + token}, "Content-Type": {"application/json"}}
	resp, err := c.http.Do(req)
	if err != nil {
		return seat, err
	}
	defer resp.Body.Close()
	if err := json.NewDecoder(resp.Body).Decode(&seat); err != nil || seat.SessionID == "" {
		return seat, errors.Join(err, fmt.Errorf("%s: %s %s", path, resp.Status, seat.Error))
	}
	return seat, nil
}
