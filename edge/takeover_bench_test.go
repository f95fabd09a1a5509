package edge_test

import (
	"context"
	"fmt"
	"io"
	"net"
	"net/http"
	"strings"
	"syscall"
	"testing"
	"time"

	"muster/actors"
	"muster/actors/actorstest"
	"muster/actors/link"
	"muster/actors/shard"
	"muster/edge"
	"muster/test/testkit/rawsocket"
	"muster/test/testkit/wait"
)

// BenchmarkTakeover is what it costs edge and core together that all shards get a new leader: the edge announces its sessions and watches
// over a link as between two processes, and the core tells what they show. Nothing has changed, so no client is sent anything.
func BenchmarkTakeover(b *testing.B) {
	const sessions, each = 3000, 20
	core, edges, rows := farWorld(b)
	srv, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		b.Fatal(err)
	}
	web := &http.Server{Handler: edges.Handler()}
	go web.Serve(srv)
	b.Cleanup(func() { web.Close() })
	for i := range sessions {
		watch := make([]string, each)
		for j := range watch {
			watch[j] = fmt.Sprintf("%q", fmt.Sprint("u", (i+1+j*101)%sessions))
		}
		c := rawConnect(b, srv.Addr().String(), fmt.Sprint("u", i), strings.Join(watch, ","))
		defer c.Close()
	}
	whole := func() bool {
		for shard := range uint32(link.Shards) {
			d, err := edges.Call(context.Background(), &link.Up{Shard: shard, Body: &link.Up_Ask{Ask: &link.Ask{What: &link.Ask_Counts{Counts: true}}}})
			if err != nil || d.GetAnswer().Counts["settling"] != 0 {
				return false
			}
		}
		return core.Stats().Users.Load() == sessions
	}
	wait.Until(b, "all there", whole)
	sent := edges.Stats().Deliveries
	for quiet := false; !quiet; { // until the last arrivals have been told of
		time.Sleep(time.Second)
		now := edges.Stats().Deliveries
		quiet, sent = now == sent, now
	}
	term := uint64(time.Now().Unix())
	var used time.Duration
	for b.Loop() {
		announced := edges.Stats().Announced
		began := cpuUsed()
		term++
		rows.Open(core, term)
		wait.Until(b, "announced", func() bool { return edges.Stats().Announced >= announced+link.Shards })
		wait.Until(b, "taken over", whole)
		used += cpuUsed() - began
	}
	if n := edges.Stats().Deliveries - sent; n != 0 {
		b.Errorf("%d views were sent although nothing has changed", n)
	}
	b.ReportMetric(float64(used.Microseconds())/float64(b.N*sessions), "cpu-µs/session")
	b.ReportMetric(0, "ns/op")
}

func cpuUsed() time.Duration {
	var u syscall.Rusage
	_ = syscall.Getrusage(syscall.RUSAGE_SELF, &u)
	return time.Duration(u.Utime.Nano() + u.Stime.Nano())
}

// farWorld is an edge and a core, linked as two processes are.
func farWorld(b *testing.B) (*actors.Node, *edge.Edge, *actorstest.Memory) {
	rows := &actorstest.Memory{}
	core, err := actors.New(actors.Config{Config: shard.Config{Name: "c1", Store: rows}})
	if err != nil {
		b.Fatal(err)
	}
	if err := core.Start(); err != nil {
		b.Fatal(err)
	}
	rows.Open(core, 1)
	edges, err := edge.New(edge.Config{Node: "e1", Auth: tokens{}, Limits: edge.Limits{AdmitNew: 1e6}})
	if err != nil {
		b.Fatal(err)
	}
	var near, away *link.Remote
	to := func(far **link.Remote) func(context.Context, link.Class, byte, []byte) error {
		return func(_ context.Context, class link.Class, kind byte, payload []byte) error {
			(*far).Receive(class, kind, payload)
			return nil
		}
	}
	near = link.NewRemote(link.RemoteConfig{Peer: "c1", Incarnation: 1, Edge: edges.Core(), Send: to(&away)})
	away = link.NewRemote(link.RemoteConfig{Peer: "e1", Incarnation: 1, Core: core, Send: to(&near)})
	away.Up()
	near.Up()
	b.Cleanup(func() {
		edges.Close()
		near.Close()
		away.Close()
		core.Stop()
	})
	wait.Until(b, "linked with every shard", func() bool { return edges.Stats().Announced >= link.Shards })
	return core, edges, rows
}

// rawConnect is a client of nothing but a conn, which must not be sent much more than its answer.
func rawConnect(b *testing.B, addr, user, watch string) net.Conn {
	c, err := net.Dial("tcp", addr)
	if err != nil {
		b.Fatal(err)
	}
	fmt.Fprint(c, rawsocket.UpgradeRequest("/v1/ws"))
	payload := fmt.Sprintf(`{"id":1,"connect":{"token":%q,"device_id":"d","watch":[%s]}}`, user, watch)
	_, _ = c.Write(rawsocket.TextFrame(payload))
	var said strings.Builder
	for !strings.Contains(said.String(), `"done":true`) {
		if _, err := io.CopyN(&said, c, 1); err != nil {
			b.Fatal(said.String(), err)
		}
	}
	go func() { _, _ = io.Copy(io.Discard, c) }()
	return c
}
