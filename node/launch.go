package node

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"sync"

	"github.com/prometheus/client_golang/prometheus"

	"muster/actors/link"
	"muster/clients/wire"
	"muster/clients/wire/rawjson"
	"muster/edge/hooks"
	"muster/edge/request"
	"muster/edge/secret"
)

// DevWebhookSecret signs the requests of launch-hook with Config.Dev.
const DevWebhookSecret = "whsec_bXVzdGVyLWRldi1tdXN0ZXItZGV2LW11c3Rlcg=="

// launcher carries the questions of lobbies to launch-hook, and its answers back. It tries nothing twice: a lobby
// asks again until it has heard something, on whichever node.
type launcher struct {
	n        *Node
	hook     *hooks.Launcher
	requests *prometheus.CounterVec

	ctx     context.Context
	stop    context.CancelFunc
	asking  sync.Map // launches whose question is on its way
	running sync.WaitGroup
}

// startLauncher returns what the core calls; nil if there is no launch-hook.
func (n *Node) startLauncher() (func(string, *wire.RoomState), error) {
	c := n.cfg
	if c.LaunchHook == "" {
		return nil, nil
	}
	hook, err := hooks.NewLauncher(c.LaunchHook, c.WebhookAllowHTTP, secret.CleanAll(c.WebhookSecret), n.clock.Now)
	if err != nil {
		return nil, fmt.Errorf("launch-hook: %w", err)
	}
	l := &launcher{n: n, hook: hook, requests: prometheus.NewCounterVec(prometheus.CounterOpts{
		Name: "muster_launch_requests_total", Help: "Requests to launch-hook, by result: answered, refused or error.",
	}, []string{"result"})}
	l.ctx, l.stop = context.WithCancel(context.Background())
	n.registry.MustRegister(l.requests)
	n.launcher = l
	return l.launch, nil
}

// launch does not block.
func (l *launcher) launch(app string, state *wire.RoomState) {
	id := state.Lobby.Launch
	if _, under := l.asking.LoadOrStore(id, true); under {
		return
	}
	l.running.Go(func() {
		defer l.asking.Delete(id)
		result, err := l.ask(app, state.Room, id, state.AppendJSON(nil))
		l.requests.WithLabelValues(result).Inc()
		if err != nil && l.ctx.Err() == nil {
			l.n.log.Warn("launch-hook returned no game server",
				"app", app, "room", state.Room, "launch", id, "error", err)
		}
	})
}

// ask puts the question, and tells the lobby the answer as its server would.
func (l *launcher) ask(app, room, id string, state []byte) (result string, err error) {
	question, err := l.question(app, room, id, state)
	if err != nil {
		return "error", err
	}
	a, err := l.hook.Ask(l.ctx, id, question)
	if err != nil && !errors.Is(err, hooks.ErrNoServer) {
		return "error", err
	}
	from := request.Caller{App: app, User: wire.ServerUser(id), Level: l.n.level}
	m := &wire.LobbyServer{Room: room, Address: a.Address}
	if data := rawjson.Compact(string(a.Data)); data != "null" {
		m.Data = data
	}
	c := &wire.Command{Method: &wire.Command_LobbyServer{LobbyServer: m}}
	if bad := request.Of(c).Check(from, c); bad != nil {
		err = errors.New(bad.Message)
	}
	result = "answered"
	if err != nil {
		result, m.End, m.Address, m.Data = "refused", true, "", ""
	}
	d, lost := l.n.edge.Call(l.ctx, request.Of(c).Messages(from, c)[0])
	if code := d.GetResult().GetCode(); code != link.Code_OK {
		lost = errors.New(d.GetResult().GetMessage())
	}
	return result, errors.Join(err, lost)
}

func (l *launcher) question(app, room, id string, state json.RawMessage) ([]byte, error) {
	select {
	case <-l.n.linked:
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

// close follows the stop of the core.
func (l *launcher) close() {
	l.stop()
	l.running.Wait()
	l.hook.Close()
}
