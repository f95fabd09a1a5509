package edge_test

import (
	"fmt"
	"maps"
	"testing"
	"testing/synctest"
	"time"

	sdk "go.opentelemetry.io/otel/sdk/trace"
	"go.opentelemetry.io/otel/sdk/trace/tracetest"

	"muster/actors"
	"muster/actors/shard"
	"muster/actors/tracing"
	"muster/edge"
	"muster/test/testkit/rawsocket"
)

// The span of a write lasts until the reader takes the frame, or says why it never will. Of many watchers the first
// have one, and those who are behind.
func TestSpansOfWrites(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		spans := tracetest.NewSpanRecorder()
		tracer := tracing.New(sdk.NewTracerProvider(sdk.WithSpanProcessor(spans)), 0, []string{"ann"})
		w := newWorldOn(t, actors.Config{Config: shard.Config{Tracer: tracer}},
			func(c *edge.Config) { c.NoPoller, c.Tracer = true, tracer })
		ann := user(w, "ann")
		for i := range 20 {
			user(w, fmt.Sprint("u", i), "ann")
		}
		late, gone := stalled(t, w, "late"), stalled(t, w, "gone")
		time.Sleep(time.Second)
		spans.Reset()

		ann.status("dnd")
		time.Sleep(2 * time.Second)
		gone.CloseNow()
		time.Sleep(time.Second)
		newClient(t, late)
		synctest.Wait()

		got := map[string]int{}
		for _, s := range spans.Ended() {
			if s.Name() == "write" {
				got[fmt.Sprint(s.EndTime().Sub(s.StartTime()), " ", s.Status().Description)]++
			}
		}
		if want := map[string]int{"0s ": 16, "2s the socket has ended": 1, "3s ": 1}; !maps.Equal(got, want) {
			t.Errorf("writes %v, want %v", got, want)
		}
	})
}

// stalled is a watcher of ann who has not read the answer to a ping.
func stalled(t *testing.T, w *world, name string) *rawsocket.Conn {
	ws := rawsocket.Open(t, "ws://pipe/v1/ws", w.client)
	ws.Send(`{"id":1,"connect":{"token":"` + name + `","device_id":"d","watch":["ann"]}}`)
	ws.Receive()
	ws.Send(`{"id":2,"ping":{}}`)
	return ws
}
