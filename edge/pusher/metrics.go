package pusher

import "github.com/prometheus/client_golang/prometheus"

type metrics struct {
	connections, subscriptions prometheus.Gauge
	events, requests           *prometheus.CounterVec
}

func newMetrics() *metrics {
	return &metrics{
		connections: prometheus.NewGauge(prometheus.GaugeOpts{
			Name: "muster_pusher_connections", Help: "Sockets that speak Pusher's protocol.",
		}),
		subscriptions: prometheus.NewGauge(prometheus.GaugeOpts{
			Name: "muster_pusher_subscriptions", Help: "Subscriptions of these sockets.",
		}),
		events: prometheus.NewCounterVec(prometheus.CounterOpts{
			Name: "muster_pusher_events_total", Help: "Events taken, one for each channel, from api or client.",
		}, []string{"from"}),
		requests: prometheus.NewCounterVec(prometheus.CounterOpts{
			Name: "muster_pusher_requests_total", Help: "Requests to Pusher's HTTP API by status.",
		}, []string{"status"}),
	}
}

// Collectors are what the server counts.
func (m *metrics) Collectors() []prometheus.Collector {
	return []prometheus.Collector{m.connections, m.subscriptions, m.events, m.requests}
}
