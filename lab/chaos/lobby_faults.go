//go:build linux

package chaos

import (
	"context"
	"encoding/json"
	"fmt"
	"net/http"
	"slices"
	"time"

	"muster/clients/wire"
)

// The application's part in lobbies: it keeps timers running, and asks who is cut off.

const (
	timersAtOnce = 8
	timerLook    = 500 * time.Millisecond
	// Each new leader makes a grace longer, and a rolling restart has many.
	timerPatience = 3 * time.Minute
)

// runTimers begins one grace after the other until work ends, and sees each to its end.
func (g *games) runTimers(work, ctx context.Context, i int) {
	pause(work, timerGrace*time.Duration(i)/timersAtOnce)
	for n := 0; work.Err() == nil; n++ {
		t := timer{lobby: fmt.Sprintf("wait:%d-%d", i, n), made: g.l.now()}
		m := &wire.RoomCreate{
			Room: t.lobby, ClientId: newID(), Members: []string{"absent"},
			Settings: &wire.RoomSettings{Lobby: &wire.LobbySettings{GraceMs: new(uint64(timerGrace.Milliseconds()))}},
		}
		if g.l.ask(work, http.MethodPost, "/v1/rooms", string(m.AppendJSON(nil)), new(struct{})) {
			for t.gone == 0 && pause(ctx, timerLook) {
				g.readTimer(ctx, &t)
			}
			g.b.note(func() { g.b.timers = append(g.b.timers, t) })
		}
	}
}

func (g *games) readTimer(ctx context.Context, t *timer) {
	var x struct {
		Term  uint64
		State json.RawMessage
	}
	var s wire.RoomState
	if !g.l.ask(ctx, http.MethodGet, "/v1/rooms/"+t.lobby+"/explain", "", &x) || wire.Decode(x.State, &s) != nil {
		return
	}
	switch seats := s.Lobby.GetSeats(); {
	case len(seats) == 0:
		t.gone = g.l.now()
	case seats[0].Until != 0:
		t.last = (timerReading{g.l.now(), x.Term, time.UnixMilli(int64(seats[0].Until))})
		if t.first.at == 0 {
			t.first = t.last
		}
	}
}

// holdPartition waits while servers are cut off. If they hold no shard's majority, those of them that take clients are
// asked for lobbies meanwhile: none may be made.
func (c *campaign) holdPartition(ctx context.Context, i injection) {
	ctx, cancel := context.WithTimeout(ctx, i.hold)
	defer cancel()
	fronts := slices.DeleteFunc(c.top.fronts(), func(name string) bool { return !slices.Contains(i.nodes, name) })
	minority := i.fault == partition && len(c.top.cores())-len(rest(c.top.cores(), i.nodes)) <= replicas/2
	for n := 0; pause(ctx, poll); n++ {
		if c.games == nil || !minority || len(fronts) == 0 {
			continue
		}
		front := c.top.place(fronts[n%len(fronts)])
		m := &wire.RoomCreate{Room: "cut:" + newID(), Settings: &wire.RoomSettings{Lobby: &wire.LobbySettings{}}}
		body := string(m.AppendJSON(nil))
		err := c.load.call(ctx, front, time.Second, http.MethodPost, "/v1/rooms", body, new(struct{}))
		c.games.b.askedMinority(front.name, m.Room, err == nil)
	}
}
