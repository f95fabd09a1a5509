package model

import (
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"strings"
	"sync"
	"testing"

	"muster/test/testkit"
)

// cluster is a node with both roles and an edge node. Runs share it, each in an app of its own.
type cluster struct {
	nodes       [2]*testkit.Member
	http        *http.Client
	credentials sync.Map // the game server's token by room ID, from the launch hook
	objects     sync.Map // the content of the bucket, by file ID
}

const forever = 1<<53 - 1

// lobbyDefaults set each timer to its maximum, so that lobbies change only when a step changes them. They also
// admit spectators.
var lobbyDefaults = []string{
	fmt.Sprint("grace_ms=", forever), fmt.Sprint("game_grace_ms=", forever), fmt.Sprint("empty_ms=", forever),
	"owner_ms=120000", "unready_ms=30000", "check_ms=120000", "launch_ms=300000", "lease_ms=300000", "countdown_ms=0",
	"spectators=10",
}

func startCluster(t *testing.T) *cluster {
	transport := &http.Transport{MaxIdleConnsPerHost: 64}
	t.Cleanup(transport.CloseIdleConnections)
	c := &cluster{http: &http.Client{Transport: transport, Timeout: testkit.LongTimeout}}
	hook := httptest.NewServer(http.HandlerFunc(c.launch))
	t.Cleanup(hook.Close)

	defaults := []string{
		"game:lobby.conversation=true", "game:lobby.server=owner", "arena:lobby.group=game", "arena:lobby.server=none",
		"party:lobby.group=party", "hosted:lobby.server=hook", "duel:lobby.capacity=2",
	}
	for _, kind := range []string{"game", "arena", "party", "hosted"} {
		for _, setting := range lobbyDefaults {
			defaults = append(defaults, kind+":lobby."+setting)
		}
	}
	flags := []string{
		"--room-defaults", strings.Join(defaults, ","), "--pools", "duel:matcher=outside", "--launch-hook", hook.URL,
		"--room-events", "*", "--webpush-subject", "mailto:ops@example.com", "--user-rate", "100000",
		"--push-without-token", // so that the rules apply to the notifications of all users
		"--ping", "4m", "--pong", "1m", "--listed-rooms", "*", "--search", "*", "--bots", botID,
		"--max-user-message-bytes", fmt.Sprint(storedLimit>>20, "MiB"),
	}
	flags = append(flags, c.startBucket(t)...)
	processes := testkit.NewCluster(t)
	c.nodes = [2]*testkit.Member{
		processes.Add("n1", "--data", t.TempDir(), "--bind", "127.0.0.1"), processes.Add("e1", "--role", "edge"),
	}
	for _, m := range c.nodes {
		processes.Start(m, flags...)
		m.WaitReady()
		processes.Join = m.Gossip
	}
	return c
}

// launch is the launch hook. It starts every game at once.
func (c *cluster) launch(w http.ResponseWriter, req *http.Request) {
	text, _ := io.ReadAll(req.Body)
	game := decode(string(text))
	c.credentials.Store(game.str("room"), game.str("token"))
	_, _ = io.WriteString(w, `{"address":"udp://192.0.2.7:7777"}`)
}
