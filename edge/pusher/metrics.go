package pusher

import "github.com/prometheus/client_golang/prometheus"

type metrics struct {
	connections, subscriptions prometheus.Gauge
	events, requests           *prometheus.CounterVec
}

func newMetrics() *metrics {
	return &metrics{
		connections: prometheus.NewGauge(prometheus.GaugeOpts{
			Name: "muster_pusher_connections", Help: "Open Pusher protocol connections.",
		}),
		subscriptions: prometheus.NewGauge(prometheus.GaugeOpts{
			Name: "muster_pusher_subscriptions", Help: "Channel subscriptions of Pusher connections.",
		}),
		events: prometheus.NewCounterVec(prometheus.CounterOpts{
			Name: "muster_pusher_events_total", Help: "Pusher events accepted per channel, by source: api or client.",
		}, []string{"from"}),
		requests: prometheus.NewCounterVec(prometheus.CounterOpts{
			Name: "muster_pusher_requests_total", Help: "Pusher HTTP API requests, by status.",
		}, []string{"status"}),
	}
}

// Collectors returns the server's metrics.
func (m *metrics) Collectors() []prometheus.Collector {
	return []prometheus.Collector{m.connections, m.subscriptions, m.events, m.requests}
}
