package node

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"log/slog"
	"net/url"
	"os"
	"strings"
	"time"

	"github.com/prometheus/client_golang/prometheus"
	"go.opentelemetry.io/otel/attribute"
	"go.opentelemetry.io/otel/exporters/otlp/otlptrace/otlptracehttp"
	"go.opentelemetry.io/otel/sdk/resource"
	sdk "go.opentelemetry.io/otel/sdk/trace"

	"muster/actors/tracing"
)

// tracingEnabled reports whether the settings turn tracing on. OpenTelemetry's environment variables alone don't,
// because some platforms set them for every process.
func (c *Config) tracingEnabled() bool {
	return (c.TraceEndpoint != "" || c.TraceShare > 0 || len(c.TraceUsers) > 0) &&
		!strings.EqualFold(os.Getenv("OTEL_SDK_DISABLED"), "true")
}

// traceOptions returns the exporter's options. Without Config.TraceEndpoint it returns none, and the exporter reads its
// endpoint from the environment.
func (c *Config) traceOptions() ([]otlptracehttp.Option, error) {
	if c.TraceEndpoint == "" {
		named := cmp.Or(os.Getenv("OTEL_EXPORTER_OTLP_TRACES_ENDPOINT"), os.Getenv("OTEL_EXPORTER_OTLP_ENDPOINT"))
		if c.tracingEnabled() && named == "" {
			return nil, errors.New("trace-share, trace-users: no collector is configured; set --trace-endpoint")
		}
		return nil, nil
	}
	u, err := url.Parse(c.TraceEndpoint)
	if err != nil || u.Host == "" || u.User != nil || u.Scheme != "https" && u.Scheme != "http" {
		return nil, errors.New("trace-endpoint: use a URL such as http://collector:4318, and put credentials in " +
			"OTEL_EXPORTER_OTLP_HEADERS")
	}
	if u.Path == "" || u.Path == "/" {
		u.Path = "/v1/traces"
	}
	return []otlptracehttp.Option{otlptracehttp.WithEndpointURL(u.String())}, nil
}

// exporter sends spans to a collector. The OpenTelemetry SDK calls it from one goroutine, and drops spans if its queue
// fills up during a call.
type exporter struct {
	sdk.SpanExporter
	provider *sdk.TracerProvider
	log      *slog.Logger
	spans    *prometheus.CounterVec
	failing  bool
	guard    func() error

	ctx   context.Context
	abort context.CancelFunc // cancels ctx, after which nothing is sent
}

// startTraces sets n.tracer and n.exporter if tracing is enabled.
func (n *Node) startTraces(ctx context.Context) error {
	options, err := n.cfg.traceOptions()
	if err != nil || !n.cfg.tracingEnabled() {
		return err
	}
	process, err := resource.New(ctx, resource.WithAttributes(
		attribute.String("service.name", "muster"), attribute.String("service.version", n.cfg.Version),
		attribute.String("service.instance.id", n.cfg.NodeName),
	), resource.WithFromEnv())
	if err != nil {
		return fmt.Errorf("OTEL_RESOURCE_ATTRIBUTES: %w", err)
	}
	e := &exporter{log: n.log, guard: n.gate.Check, spans: prometheus.NewCounterVec(prometheus.CounterOpts{
		Name: "muster_trace_spans_total", Help: "Spans that the collector accepted (sent) or did not accept " +
			"(failed).",
	}, []string{"outcome"})}
	if e.SpanExporter, err = otlptracehttp.New(ctx, options...); err != nil {
		return fmt.Errorf("trace-endpoint: %w", err)
	}
	e.ctx, e.abort = context.WithCancel(context.Background())
	e.provider = sdk.NewTracerProvider(
		sdk.WithBatcher(e), sdk.WithResource(process), sdk.WithSampler(sdk.AlwaysSample()))
	n.registry.MustRegister(e.spans)
	n.exporter, n.tracer = e, tracing.New(e.provider, n.cfg.TraceShare, n.cfg.TraceUsers)
	return nil
}

// ExportSpans logs only the first of consecutive failures. It never returns an error, because the SDK would print each
// one and bypass the node's logger.
func (e *exporter) ExportSpans(ctx context.Context, spans []sdk.ReadOnlySpan) error {
	if e.ctx.Err() != nil || e.guard() != nil {
		return nil
	}
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	defer context.AfterFunc(e.ctx, cancel)()
	err, outcome := e.SpanExporter.ExportSpans(ctx, spans), "sent"
	if err != nil {
		outcome = "failed"
		if !e.failing {
			e.log.Warn("cannot export traces; they are dropped until the collector accepts them again", "error", err)
		}
	}
	e.failing = err != nil
	e.spans.WithLabelValues(outcome).Add(float64(len(spans)))
	return nil
}

// close flushes the remaining spans, for at most a second.
func (e *exporter) close() {
	defer e.abort()
	defer time.AfterFunc(time.Second, e.abort).Stop()
	_ = e.provider.Shutdown(context.Background())
}
