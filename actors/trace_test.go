package actors

import (
	"fmt"
	"slices"
	"testing"
	"time"

	sdk "go.opentelemetry.io/otel/sdk/trace"
	"go.opentelemetry.io/otel/sdk/trace/tracetest"

	"muster/actors/link"
	"muster/actors/shard"
	"muster/actors/tracing"
)

// The span of a commit that never comes ends with the leadership, and says so. What is not traced has none.
func TestSpanOfLostCommit(t *testing.T) {
	spans := tracetest.NewSpanRecorder()
	tracer := tracing.New(sdk.NewTracerProvider(sdk.WithSpanProcessor(spans)), 1, nil)
	onDisk(t, 1, Config{Config: shard.Config{Tracer: tracer}}, func(c *cluster, d *disk) {
		e := c.edges[0]
		e.attach("ann", "a1", 1)
		pass(3 * time.Second)
		d.hold(true)
		e.alter = func(m *link.Up) { m.Trace = tracer.Command("status", "default", "ann").Trace() }
		e.setClaim("ann", "c", "traced", 0)
		e.alter = nil
		e.setClaim("ann", "c", "not traced", 0)
		pass(time.Second)
		d.lose(shardOf("ann"), false)
		pass(time.Second)
		var got []string
		for _, s := range spans.Ended() {
			got = append(got, fmt.Sprint(s.Name(), " ", s.EndTime().Sub(s.StartTime()), " ", s.Status().Description))
		}
		if want := []string{"step 0s ", "commit 1s the shard closed before it was known"}; !slices.Equal(got, want) {
			t.Errorf("spans %q, want %q", got, want)
		}
	})
}
