package node

import (
	"context"
	"encoding/json"
	"errors"
	"sync"

	"github.com/prometheus/client_golang/prometheus"

	"muster/actors/link"
	"muster/clients/wire"
	"muster/clients/wire/rawjson"
	"muster/edge/hooks"
	"muster/edge/request"
)

// DevWebhookSecret is the default secret that signs requests to Config.LaunchHook when Config.Dev is set.
const DevWebhookSecret = "whsec_bXVzdGVyLWRldi1tdXN0ZXItZGV2LW11c3Rlcg=="

// launcher requests game servers from the launch hook, and passes the responses to the lobbies. It never retries,
// because a lobby repeats its request until it gets a response, even after a failover.
type launcher struct {
	n        *Node
	requests *prometheus.CounterVec

	ctx      context.Context
	stop     context.CancelFunc
	inFlight sync.Map // the IDs of the launches that are being requested
	running  sync.WaitGroup
}

// startLauncher creates the launcher, which is idle while there is no launch hook.
func (n *Node) startLauncher() {
	l := &launcher{n: n, requests: prometheus.NewCounterVec(prometheus.CounterOpts{
		Name: "muster_launch_requests_total", Help: "Requests to launch-hook, by result: answered, refused or error.",
	}, []string{"result"})}
	l.ctx, l.stop = context.WithCancel(context.Background())
	n.registry.MustRegister(l.requests)
	n.launcher = l
}

// launch requests a game server in the background, unless a request for this launch is already in flight.
func (l *launcher) launch(app string, state *wire.RoomState) {
	id := state.Lobby.Launch
	if _, pending := l.inFlight.LoadOrStore(id, true); pending {
		return
	}
	l.running.Go(func() {
		defer l.inFlight.Delete(id)
		result, err := l.requestServer(app, state.Room, id, state.AppendJSON(nil))
		l.requests.WithLabelValues(result).Inc()
		if err != nil && l.ctx.Err() == nil {
			l.n.log.Warn("launch-hook returned no game server",
				"app", app, "room", state.Room, "launch", id, "error", err)
		}
	})
}

// requestServer calls the hook, and sends its response to the lobby as a lobby.server command on behalf of the game
// server. result is the label for the metric.
func (l *launcher) requestServer(app, room, id string, state []byte) (result string, err error) {
	question, err := l.encodeRequest(app, room, id, state)
	if err != nil {
		return "error", err
	}
	if err := l.n.gate.Check(); err != nil {
		return "error", err
	}
	hook := l.n.hooks.Load().launcher
	if hook == nil {
		return "error", errors.New("a reload has removed the hook")
	}
	a, err := hook.Ask(l.ctx, id, question)
	if err != nil && !errors.Is(err, hooks.ErrNoServer) {
		return "error", err
	}
	from := request.Caller{App: app, User: wire.ServerUser(id), Level: l.n.level}
	m := &wire.LobbyServer{Room: room, Address: a.Address}
	if data := rawjson.Compact(string(a.Data)); data != "null" {
		m.Data = data
	}
	c := &wire.Command{Method: &wire.Command_LobbyServer{LobbyServer: m}}
	if invalid := request.Of(c).Check(from, c); invalid != nil {
		err = errors.New(invalid.Message)
	}
	result = "answered"
	if err != nil {
		result, m.End, m.Address, m.Data = "refused", true, "", ""
	}
	d, callErr := l.n.edge.Call(l.ctx, request.Of(c).Messages(from, c)[0])
	if code := d.GetResult().GetCode(); code != link.Code_OK {
		callErr = errors.New(d.GetResult().GetMessage())
	}
	return result, errors.Join(err, callErr)
}

// encodeRequest returns the body of a request to the hook. It waits until the edge has started.
func (l *launcher) encodeRequest(app, room, id string, state json.RawMessage) ([]byte, error) {
	select {
	case <-l.n.edgeStarted:
	case <-l.ctx.Done():
		return nil, l.ctx.Err()
	}
	keys, err := l.n.edge.Passes().Keys(l.ctx)
	if err != nil {
		return nil, err
	}
	token, err := l.n.edge.Passes().Credential(l.ctx, app, room, id)
	if err != nil {
		return nil, err
	}
	return json.Marshal(map[string]any{
		"launch": id, "app": app, "room": room, "token": token, "keys": keys, "state": state,
	})
}

// close cancels the requests in flight and waits for them. The core must already be stopped.
func (l *launcher) close() {
	l.stop()
	l.running.Wait()
}
