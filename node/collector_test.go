package node_test

import (
	"cmp"
	"context"
	"encoding/hex"
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	otlp "go.opentelemetry.io/proto/otlp/collector/trace/v1"
	common "go.opentelemetry.io/proto/otlp/common/v1"
	trace "go.opentelemetry.io/proto/otlp/trace/v1"
	"google.golang.org/protobuf/proto"
)

// collector receives OTLP over HTTP.
type collector struct {
	url   string
	mu    sync.Mutex
	spans []span
}

type span struct {
	*trace.Span
	node string
}

func (s span) took() time.Duration { return time.Duration(s.EndTimeUnixNano - s.StartTimeUnixNano) }

func attribute(all []*common.KeyValue, key string) string {
	for _, a := range all {
		if a.Key == key {
			return a.Value.GetStringValue()
		}
	}
	return ""
}

func startCollector(t *testing.T) *collector {
	t.Setenv("OTEL_BSP_SCHEDULE_DELAY", "20")
	c := &collector{}
	srv := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		body, err := io.ReadAll(r.Body)
		if err != nil {
			return // its node was killed
		}
		batch := &otlp.ExportTraceServiceRequest{}
		if err := proto.Unmarshal(body, batch); err != nil || r.URL.Path != "/v1/traces" {
			t.Errorf("%s: %v", r.URL, err)
		}
		c.mu.Lock()
		defer c.mu.Unlock()
		for _, process := range batch.ResourceSpans {
			for _, s := range process.ScopeSpans[0].Spans {
				c.spans = append(c.spans, span{s, attribute(process.Resource.Attributes, "service.instance.id")})
			}
		}
	}))
	t.Cleanup(srv.Close)
	c.url = srv.URL
	return c
}

func (c *collector) all() []span {
	c.mu.Lock()
	defer c.mu.Unlock()
	return slices.Clone(c.spans)
}

// shape is a span and all below it, as name@node:user!error(child child).
func shape(s span, all []span) string {
	text := s.Name + "@" + s.node
	if user := attribute(s.Attributes, "user.id"); user != "" {
		text += ":" + user
	}
	if s.Status.GetCode() == trace.Status_STATUS_CODE_ERROR {
		text += "!" + s.Status.Message
	}
	var children []string
	for _, child := range all {
		if slices.Equal(child.ParentSpanId, s.SpanId) && slices.Equal(child.TraceId, s.TraceId) {
			children = append(children, shape(child, all))
		}
	}
	if slices.Sort(children); children != nil {
		text += "(" + strings.Join(children, " ") + ")"
	}
	return text
}

// await waits for a trace whose shape has all the texts, and returns its spans by name. try is called before each look.
func (c *collector) await(ctx context.Context, t *testing.T, try func(), texts ...string) map[string]span {
	t.Helper()
	found := map[string]span{}
	await(ctx, t, func() string {
		try()
		spans, shapes := c.all(), ""
		for _, root := range spans {
			if root.Kind != trace.Span_SPAN_KIND_SERVER {
				continue
			}
			got := shape(root, spans)
			if shapes += "\n" + got; !all(texts, func(text string) bool { return strings.Contains(got, text) }) {
				continue
			}
			for _, s := range spans {
				if slices.Equal(s.TraceId, root.TraceId) {
					found[s.Name] = s
				}
			}
			return ""
		}
		return fmt.Sprintf("no trace has %q among:%s", texts, cmp.Or(shapes, " none"))
	})
	return found
}

// forget drops what has come.
func (c *collector) forget() {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.spans = nil
}

func (s span) traceparent() string {
	return "00-" + hex.EncodeToString(s.TraceId) + "-" + hex.EncodeToString(s.ParentSpanId) + "-01"
}
