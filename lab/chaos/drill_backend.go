//go:build linux

package chaos

import (
	"context"
	"encoding/json"
	"fmt"
	"net"
	"net/http"
	"time"

	"muster/clients/wire"
)

const (
	webhookSecret = "whsec_bXVzdGVyLWNoYW9zLXNpZ25zLXdlYmhvb2tz"
	pusherSecret  = "musterchaospushersecret"
	operatorEvery = 500 * time.Millisecond
)

// webhookEvent is an event of Muster's webhook, or of the Pusher webhook.
type webhookEvent struct {
	ID         string `json:"event_id"`
	Type, User string
	Data       struct {
		Reason  string
		Members []struct {
			User string
			Seat struct{ State string }
		}
	}

	PusherName string `json:"name"`
	PusherUser string `json:"user_id"`
}

// startBackend starts the server that receives the cluster's webhooks.
func (d *drill) startBackend() (*http.Server, error) {
	listener, err := net.Listen("tcp4", d.net.hostIP()+":0")
	if err != nil {
		return nil, err
	}
	received := map[string]bool{}
	receive := func(w http.ResponseWriter, r *http.Request) {
		var batch struct{ Events []webhookEvent }
		if err := json.NewDecoder(r.Body).Decode(&batch); err != nil {
			http.Error(w, err.Error(), http.StatusBadRequest)
			return
		}
		d.withLock(func() {
			for _, e := range batch.Events {
				if e.ID == "" || !received[e.ID] {
					received[e.ID] = true
					d.recordWebhook(e)
				}
			}
		})
	}
	server := &http.Server{Addr: listener.Addr().String(), Handler: http.HandlerFunc(receive)}
	go server.Serve(listener)
	return server, nil
}

func (d *drill) recordWebhook(e webhookEvent) {
	switch e.Type {
	case "user.online", "user.offline":
		d.seen.recordSighting(viewKey{webhook, e.User, inPresence}, e.Type == "user.online", e.Data.Reason)
	case "room.member":
		for _, m := range e.Data.Members {
			d.seen.recordSighting(viewKey{webhook, m.User, inLobby}, m.Seat.State == "taken", m.Seat.State)
		}
	}
	switch e.PusherName {
	case "member_added", "member_removed":
		d.seen.recordSighting(viewKey{webhook, e.PusherUser, inRoom}, e.PusherName == "member_added", "")
	}
}

// readHoldings reads the lobby, game and ticket of each group.
func (d *drill) readHoldings(ctx context.Context) ([]holdings, error) {
	if d.roomsOnly {
		return nil, nil
	}
	ctx, cancel := context.WithTimeout(ctx, startTimeout)
	defer cancel()
	all := make([]holdings, len(d.groups))
	return all, forEach(len(all), func(i int) error {
		g := d.groups[i]
		h := holdings{lobby: &wire.RoomState{}, game: &wire.RoomState{}, mine: &wire.LobbyMineReply{}}
		all[i] = h
		ok := d.load.retryWireCall(ctx, http.MethodGet, "/v1/rooms/"+g.lobby(), "", h.lobby) &&
			d.load.retryWireCall(ctx, http.MethodGet, "/v1/rooms/"+g.game(), "", h.game) &&
			d.load.retryWireCall(ctx, http.MethodGet, "/v1/users/"+g.members[ticketHolder].name+"/seats", "", h.mine)
		if !ok {
			return fmt.Errorf("cannot read %s, %s or their ticket", g.lobby(), g.game())
		}
		return nil
	})
}

// pollCluster records which nodes one core node shows to the operator as sick or lost, until ctx ends.
func (d *drill) pollCluster(ctx context.Context, asked string) {
	for sleep(ctx, operatorEvery) {
		var s clusterState
		if d.load.call(ctx, d.top.spec(asked), callTimeout, http.MethodGet, "/v1/cluster", "", &s) != nil {
			continue
		}
		reading := clusterReading{asked: asked, at: d.now(), blamed: map[string]string{}, led: map[string]int{}}
		for _, shard := range s.Shards {
			reading.led[shard.Leader]++
		}
		for _, n := range s.Nodes {
			if n.Sick != nil {
				reading.blamed[n.Name] = n.Sick.Cause
			} else if n.State == "down" || n.State == "lost" {
				reading.blamed[n.Name] = n.State
			}
		}
		d.seen.recordReading(reading)
	}
}

// awaitEvenSpread reads the frontends' numbers of sockets until they are even, for up to spreadLimit.
func (d *drill) awaitEvenSpread(ctx context.Context) (v verdict, took time.Duration) {
	for began := d.now(); d.now() < began+spreadLimit && sleep(ctx, time.Second); {
		sockets := map[string]float64{}
		for _, p := range d.load.frontends {
			metrics, _ := d.fetchMetrics(ctx, p) // a node that does not respond has none
			sockets[p.name] = metrics["muster_edge_conns"]
		}
		if v = checkEven(sockets); len(v.Violations) == 0 {
			return v, d.now() - began
		}
	}
	return v, never
}
