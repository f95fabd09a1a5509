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

// This file has the backend's part of the lobby workload: grace timers, and requests to partitioned servers.

const (
	timersAtOnce      = 8
	timerPollInterval = 500 * time.Millisecond
	// Each new leader extends a grace period, and a rolling restart causes many leader changes.
	timerTimeout = 3 * time.Minute
)

// runTimers starts one grace period after another until work ends, and follows each one until it expires.
func (g *lobbyWorkload) runTimers(work, ctx context.Context, i int) {
	sleep(work, timerGrace*time.Duration(i)/timersAtOnce)
	for n := 0; work.Err() == nil; n++ {
		t := graceTimer{lobby: fmt.Sprintf("wait:%d-%d", i, n), created: g.l.now()}
		m := &wire.RoomCreate{
			Room: t.lobby, ClientId: newID(), Members: []string{"absent"},
			Settings: &wire.RoomSettings{Lobby: &wire.LobbySettings{GraceMs: new(uint64(timerGrace.Milliseconds()))}},
		}
		if g.l.retryCall(work, http.MethodPost, "/v1/rooms", string(m.AppendJSON(nil)), new(struct{})) {
			for t.gone == 0 && sleep(ctx, timerPollInterval) {
				g.readTimer(ctx, &t)
			}
			g.b.withLock(func() { g.b.timers = append(g.b.timers, t) })
		}
	}
}

func (g *lobbyWorkload) readTimer(ctx context.Context, t *graceTimer) {
	var x struct {
		Term  uint64
		State json.RawMessage
	}
	var s wire.RoomState
	if !g.l.retryCall(ctx, http.MethodGet, "/v1/rooms/"+t.lobby+"/explain", "", &x) || wire.Decode(x.State, &s) != nil {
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

// holdPartition waits for the duration of a partition. If the isolated nodes have no majority in any shard, it asks the
// frontends among them to create lobbies, which must fail.
func (c *campaign) holdPartition(ctx context.Context, i injection) {
	ctx, cancel := context.WithTimeout(ctx, i.hold)
	defer cancel()
	frontends := slices.DeleteFunc(c.top.frontends(), func(name string) bool { return !slices.Contains(i.nodes, name) })
	minority := i.fault == partition && len(c.top.cores())-len(without(c.top.cores(), i.nodes)) <= replicas/2
	for n := 0; sleep(ctx, pollInterval); n++ {
		if c.games == nil || !minority || len(frontends) == 0 {
			continue
		}
		front := c.top.spec(frontends[n%len(frontends)])
		m := &wire.RoomCreate{Room: "cut:" + newID(), Settings: &wire.RoomSettings{Lobby: &wire.LobbySettings{}}}
		body := string(m.AppendJSON(nil))
		err := c.load.call(ctx, front, time.Second, http.MethodPost, "/v1/rooms", body, new(struct{}))
		c.games.b.checkMinorityCreate(front.name, m.Room, err == nil)
	}
}
