package node_test

import (
	"context"
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"
	"time"

	muster "muster/clients/go"
	"muster/node"
)

// traced is a core n1, with ann and cy at the edge e1, and bob, who watches them, at e2. Only ann is sampled.
type traced struct {
	*collector
	t            *testing.T
	ctx          context.Context
	core, e1, e2 *node.Node
	ann, cy      *muster.Client
	slowBy       func(time.Duration)
	statuses     int
}

func startTraced(t *testing.T) *traced {
	ctx, cancel := context.WithTimeout(t.Context(), 6*time.Minute)
	t.Cleanup(cancel)
	w := &traced{collector: startCollector(t), t: t, ctx: ctx}
	cfg := node.Config{
		TraceEndpoint: w.url, TraceUsers: []string{"ann"}, Edge: unlimited, Bind: "127.0.0.1",
		JWTKey: strings.Repeat("k", 32), APIKey: []string{backendKey}, NodeName: "n1", Role: "core",
	}
	cfg.SyncFile, w.slowBy = slowDisks(t)
	w.core = start(t, cfg)
	cfg.Role, cfg.NodeName, cfg.Join = "edge", "e1", []string{w.core.Gossip()}
	w.e1 = start(t, cfg)
	t.Setenv("OTEL_EXPORTER_OTLP_ENDPOINT", w.url)
	cfg.NodeName, cfg.TraceEndpoint = "e2", ""
	w.e2 = start(t, cfg)
	bob := connect(t, w.e2, "bob", muster.Options{Wait: true, Conversations: true, Outbox: new(muster.MemoryPosition)})
	insist(t, func() error { return bob.Watch(ctx, "ann", "cy") })
	w.ann = connect(t, w.e1, "ann", muster.Options{Wait: true})
	w.cy = connect(t, w.e1, "cy", muster.Options{Wait: true})
	return w
}

// status sets a new one. On a busy machine it may fail, as all that is tried here: it is tried until it is traced.
func (w *traced) status() {
	w.statuses++
	ctx, cancel := context.WithTimeout(w.ctx, 3*time.Second)
	defer cancel()
	_ = w.ann.SetStatus(ctx, muster.Status{State: muster.DND, Text: fmt.Sprint(w.statuses)})
}

const (
	parent = "00-0af7651916cd43dd8448eb211c80319c-b7ad6b7169203331-01"
	toBob  = "(call@e1(step@n1(commit@n1 fanout@e2(write@e2:bob))))"
)

// post sets the status of cy by HTTP.
func (w *traced) post(key, traceparent string) {
	w.statuses++
	r := must(http.NewRequestWithContext(w.ctx, "POST", fmt.Sprint("http://", w.e1.APIAddr(), "/v1/users/cy/status"),
		strings.NewReader(fmt.Sprintf(`{"state":"dnd","text":"%d"}`, w.statuses))))
	r.Header = http.Header{
		"Authorization": {"Bearer " + key}, "Content-Type": {"application/json"}, "Traceparent": {traceparent},
	}
	r.Close = true
	must(http.DefaultClient.Do(r)).Body.Close()
}

func TestTraces(t *testing.T) {
	w := startTraced(t)
	ctx := w.ctx
	w.await(ctx, t, func() {}, "connect@e1:ann", "call@e1")
	// A status with a client ID makes a second call, which ends invisibility.
	w.await(ctx, t, w.status, "status@e1:ann(", toBob[1:len(toBob)-1])
	w.await(ctx, t, func() { _, _ = w.ann.Publish(ctx, "bob", muster.Message{Body: 1}) }, "publish@e1:ann"+toBob)
	var room string
	insist(t, func() (err error) {
		room, err = w.ann.CreateRoom(ctx, muster.NewRoom{Kind: "team", Members: []string{"bob"}})
		return err
	})
	w.await(ctx, t, func() { _, _ = w.ann.Send(ctx, room, 1) }, "send@e1:ann"+toBob)
	w.await(ctx, t, func() { _, _ = w.ann.Send(ctx, "team:none", 1) }, "send@e1:ann!", "call@e1!NOT_FOUND(step@n1")

	// None of these is traced. Their spans would come before those of the call that is.
	insist(t, func() error { return w.cy.SetStatus(ctx, muster.Status{State: muster.Away}) })
	w.post(backendKey, "00-11111111111111111111111111111111-b7ad6b7169203331-00")
	w.post("a-wrong-key", "00-11111111111111111111111111111111-b7ad6b7169203331-01")
	const route = "POST /v1/users/{id}/status"
	call := w.await(ctx, t, func() { w.post(backendKey, parent) }, route+"@e1", strings.TrimSuffix(toBob, ")"))[route]
	if call.traceparent() != parent {
		t.Errorf("the call goes on with %s", call.traceparent())
	}
	for _, s := range w.all() {
		if attribute(s.Attributes, "user.id") == "cy" || strings.HasPrefix(s.traceparent(), "00-11111111") {
			t.Errorf("%v is traced", s)
		}
	}

	t.Log("a slow disk")
	const delay = 300 * time.Millisecond
	w.slowBy(delay)
	await(ctx, t, func() string {
		w.forget()
		spans := w.await(ctx, t, w.status, "status@e1:ann", "commit@n1")
		if took := spans["commit"].took(); took < delay {
			return fmt.Sprint("the commit took ", took)
		}
		return ""
	})
	w.slowBy(0)

	t.Log("a reader that is dropped")
	dan := dialDeaf(ctx, t, w.e2, "dan")
	w.await(ctx, t, func() {
		if !dan.ask(ctx, 300) {
			dan = dialDeaf(ctx, t, w.e2, "dan")
		}
		w.status()
	}, "status@e1:ann(", "write@e2:bob write@e2:dan!closed with 4010")

	t.Log("a core that is killed")
	w.core.Kill()
	w.await(ctx, t, w.status, "status@e1:ann!", "(call@e1!the core that led the shard is gone")
}

// A collector that never answers holds up neither commands, however many spans wait, nor the end of the node.
func TestCollectorHangs(t *testing.T) {
	t.Setenv("OTEL_BSP_MAX_QUEUE_SIZE", "4")
	t.Setenv("OTEL_BSP_EXPORT_TIMEOUT", "3600000")
	t.Setenv("OTEL_EXPORTER_OTLP_TIMEOUT", "3600000")
	asked := make(chan struct{}, 1)
	srv := httptest.NewServer(http.HandlerFunc(func(_ http.ResponseWriter, r *http.Request) {
		_, _ = io.Copy(io.Discard, r.Body)
		select {
		case asked <- struct{}{}:
		default:
		}
		<-r.Context().Done()
	}))
	t.Cleanup(srv.Close)
	n := start(t, node.Config{TraceEndpoint: srv.URL, TraceShare: 1})
	ann := connect(t, n, "ann", muster.Options{Wait: true})
	for i := range 10 {
		status := muster.Status{State: muster.DND, Text: fmt.Sprint(i)}
		insist(t, func() error { return ann.SetStatus(t.Context(), status) })
	}
	<-asked
}

func TestTraceSettings(t *testing.T) {
	t.Setenv("OTEL_EXPORTER_OTLP_ENDPOINT", "")
	t.Setenv("OTEL_EXPORTER_OTLP_TRACES_ENDPOINT", "")
	for want, cfg := range map[string]node.Config{
		"no collector":               {TraceShare: 0.1},
		"trace-share: 2 is out of":   {TraceShare: 2, TraceEndpoint: "http://127.0.0.1:4318"},
		"trace-endpoint: use a URL":  {TraceEndpoint: "127.0.0.1:4318"},
		"OTEL_EXPORTER_OTLP_HEADERS": {TraceEndpoint: "http://ann:secret@127.0.0.1:4318"},
	} {
		if err := cfg.Check(); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%v, want %q", err, want)
		}
	}
}
