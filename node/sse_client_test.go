package node_test

import (
	"bufio"
	"bytes"
	"context"
	"encoding/json"
	"fmt"
	"io"
	"log"
	"net/http"
	"net/http/httptest"
	"net/http/httputil"
	"os/exec"
	"strconv"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"muster/clients/wire"
	"muster/node"
)

// balancer refuses WebSockets but those of users whom it allows them, and knows nothing of sessions or dead nodes.
type balancer struct {
	nodes   node.Cluster
	allowed sync.Map    // users
	killed  atomic.Bool // until then streams go to the node that their URL names
	turn    atomic.Uint32
}

func (b *balancer) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	user, to := r.URL.Query().Get("user"), int(b.turn.Add(1))%len(b.nodes)
	if _, ok := b.allowed.Load(user); r.Header.Get("Upgrade") != "" && !ok {
		http.Error(w, "no WebSockets here", http.StatusForbidden)
		return
	}
	// A WebSocket goes to a node that lives: after each that fails the client waits twice as long.
	if r.Header.Get("Upgrade") != "" || r.Method == "GET" && !b.killed.Load() {
		to, _ = strconv.Atoi(r.URL.Query().Get("node"))
	}
	(&httputil.ReverseProxy{
		Rewrite: func(p *httputil.ProxyRequest) {
			p.Out.URL.Scheme, p.Out.URL.Host = "http", b.nodes[to].Addr().String()
		},
		Transport: &http.Transport{DisableKeepAlives: true}, ErrorLog: log.New(io.Discard, "", 0),
	}).ServeHTTP(w, r)
}

//muster:race release runs a whole cluster in one process
func TestStreamsOutliveACore(t *testing.T) {
	t.Parallel() // it waits
	ctx, cancel := context.WithTimeout(t.Context(), 5*time.Minute)
	defer cancel()
	nodes := must(node.StartCluster(ctx, 3, sseConfig()))
	defer nodes.Stop()
	checkPosts(t, nodes[1], nodes[2])

	b := &balancer{nodes: nodes}
	proxy := httptest.NewServer(b)
	defer proxy.Close()
	tokens := map[string]string{}
	for _, user := range []string{"ann", "bob", "cy", "dan"} {
		tokens[user] = must(nodes[0].Token(user))
	}
	given := must(json.Marshal(map[string]any{
		"url": fmt.Sprint("ws://", proxy.Listener.Addr(), wire.Path), "tokens": tokens,
		"room": wire.DirectRoom("ann", "dan"),
	}))
	run, said := exec.CommandContext(ctx, "node", "testdata/sse.mjs", string(given)), new(bytes.Buffer)
	run.Stderr = said
	to, orders := must(run.StdinPipe()), bufio.NewScanner(must(run.StdoutPipe()))
	must(0, run.Start())
	for orders.Scan() {
		if orders.Text() == "kill" {
			b.killed.Store(true)
			nodes[0].Kill()
		} else {
			b.allowed.Store("cy", true)
		}
		fmt.Fprintln(to, "done")
	}
	if err := run.Wait(); err != nil {
		t.Errorf("%v\n%s", err, said)
	}
}
