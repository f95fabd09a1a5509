//go:build linux

package bench

import (
	"bytes"
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"net"
	"net/http"
	"path/filepath"
	"strings"
	"sync/atomic"
	"time"

	"github.com/coder/websocket"

	sdk "muster/clients/go"
)

// rival is a server of lobbies as the comparison uses it.
type rival interface {
	// sit connects a new player, who joins a lobby of four or, with "", makes one. All that it is sent
	// goes to heard. say sets the player's text.
	sit(ctx context.Context, lobby string, heard func([]byte)) (id string, say sayer, err error)
}

type sayer func(ctx context.Context, text string) error

// colyseus has Muster and Colyseus seat as many players and tell them as many changes, by turns.
func (r *runner) colyseus() error {
	names := [2]string{"muster", "colyseus"}
	units := []string{"join", "idle_player_second", "change"}
	tables := r.scaled(5000 / 4)
	res := newResult("lobby", fmt.Sprintf("%d players in lobbies of 4, compared with Colyseus", 4*tables))
	var used [3]comparison // for each unit
	for _, i := range r.turnOrder() {
		turn, err := r.rivalTurn(i == 1, tables)
		if err != nil {
			return r.done(res, fmt.Errorf("%s: %w", names[i], err))
		}
		for u := range units {
			used[u][i] = append(used[u][i], turn[u])
		}
	}
	for u, unit := range units {
		for i, name := range names {
			res.set(name+"_cpu_per_"+unit+"_µs", used[u].total(i).microsEach())
		}
		used[u].putRatio(res, unit+"_muster_times_colyseus", 1)
	}
	return r.done(res, nil)
}

// rivalTurn is the CPU that a new server takes for a join, for a second of a player who does nothing, and for a
// change. Joins and changes come at a fixed rate, and include what the server uses anyway meanwhile.
func (r *runner) rivalTurn(colyseus bool, tables int) (used [3]sample, err error) {
	start := func() (*target, error) { return r.server() }
	if colyseus {
		start = r.startColyseus
	}
	t, err := start()
	if err != nil {
		return used, err
	}
	defer t.stop()
	h := r.newHall(t)
	defer h.close()
	var server rival = musterRival{h}
	if colyseus {
		server = colyseusRival{h}
	}
	var heard atomic.Int64
	players, d := make([]sayer, 4*tables), r.duration(10*time.Second)
	joins, err1 := h.flow("joins", d, evenly(tables, d, func(ctx context.Context, i int) (err error) {
		for n, id := 0, ""; n < 4 && err == nil; n++ {
			id, players[4*i+n], err = server.sit(ctx, id, func(b []byte) { heard.Add(int64(bytes.Count(b, mark))) })
		}
		return err
	}))
	idle, err2 := h.flow("idle", d/2)
	n := 2 * len(players) // a player's are so far apart that Colyseus does not join them
	changes, err3 := h.flow("changes", d, evenly(n, d, func(ctx context.Context, i int) error {
		return players[i%tables*4+i/tables%4](ctx, fmt.Sprint(string(mark), i))
	}))
	begin := time.Now()
	for heard.Load() < int64(4*n) && time.Since(begin) < lobbyPatience && h.sleep(time.Millisecond) {
	}
	if err = cmp.Or(err1, err2, err3); err == nil && heard.Load() != int64(4*n) {
		err = fmt.Errorf("%d changes produced %d deliveries", n, heard.Load())
	}
	all := float64(len(players))
	return [3]sample{{joins, all}, {idle, all * idle.wall.Seconds()}, {changes, float64(n)}}, err
}

// mark begins the text of a change.
var mark = []byte("changed to ")

// tapped shows what is read from a connection.
type tapped struct {
	net.Conn
	heard func([]byte)
}

func (c tapped) Read(b []byte) (int, error) {
	n, err := c.Conn.Read(b)
	c.heard(b[:n])
	return n, err
}

type musterRival struct{ *hall }

func (m musterRival) sit(ctx context.Context, id string, heard func([]byte)) (string, sayer, error) {
	c, err := m.dial(sdk.Options{}, func(conn net.Conn) net.Conn { return tapped{conn, heard} })
	if err != nil {
		return "", nil, err
	}
	var l *sdk.Lobby
	if id == "" {
		settings := &sdk.RoomSettings{Join: "everyone", Lobby: &sdk.LobbySettings{Capacity: new(uint32(4))}}
		l, err = c.CreateLobby(ctx, &sdk.NewLobby{Kind: "plain", Settings: settings})
	} else {
		l, err = c.JoinLobby(ctx, &sdk.Join{Room: id})
	}
	if err != nil {
		return "", nil, err
	}
	return l.ID(), func(ctx context.Context, text string) error {
		return l.SetData(ctx, &sdk.MemberData{Public: fmt.Sprintf(`{"data":%q}`, text)})
	}, nil
}

// startColyseus runs the server of colyseus.mjs on the first core.
func (r *runner) startColyseus() (*target, error) {
	script, err := findProgram("", filepath.Join("colyseus", "colyseus.mjs"))
	if err != nil {
		return nil, fmt.Errorf("%w: run `make colyseus` to install Colyseus", err)
	}
	port, err := freePort()
	if err != nil {
		return nil, err
	}
	t, err := launchProgram(r.place, "env", "NODE_ENV=production", "node", script, fmt.Sprint(port), r.opt.Key)
	if err != nil {
		return nil, err
	}
	return t, t.await(lobbyPatience)
}

// Codes of Colyseus' frames.
const (
	colyseusJoin  = 10
	colyseusData  = 13
	colyseusState = 14
)

// colyseusRival speaks as its SDK does: a seat is reserved by HTTP, and taken by a socket.
type colyseusRival struct{ *hall }

func (c colyseusRival) sit(ctx context.Context, id string, heard func([]byte)) (string, sayer, error) {
	seat, err := c.reserve(ctx, id)
	if err != nil {
		return "", nil, err
	}
	url := fmt.Sprintf("ws://%v/%s/%s?sessionId=%s", c.t.addr, seat.ProcessID, seat.RoomID, seat.SessionID)
	ws, _, err := websocket.Dial(ctx, url, nil)
	for frame := []byte{0}; err == nil && frame[0]&31 != colyseusState; {
		if _, frame, err = ws.Read(ctx); err == nil && frame[0] == colyseusJoin {
			err = ws.Write(ctx, websocket.MessageBinary, frame[:1])
		}
	}
	if err != nil {
		return "", nil, err
	}
	go func() {
		for {
			_, frame, err := ws.Read(c.ctx)
			if err != nil {
				c.fail(err)
				return
			}
			heard(frame)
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
	resp, err := http.DefaultClient.Do(req)
	if err != nil {
		return seat, err
	}
	defer resp.Body.Close()
	if err := json.NewDecoder(resp.Body).Decode(&seat); err != nil || seat.SessionID == "" {
		return seat, errors.Join(err, fmt.Errorf("%s: %s %s", path, resp.Status, seat.Error))
	}
	return seat, nil
}
