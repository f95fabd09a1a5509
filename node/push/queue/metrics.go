package queue

import "github.com/prometheus/client_golang/prometheus"

// metrics are those of one family. Their label service is a Service's name.
type metrics struct {
	pushes, requests *prometheus.CounterVec
	lag, stopped     *prometheus.Desc
}

func newMetrics(f *Family) *metrics {
	service := []string{"service"}
	return &metrics{
		pushes: prometheus.NewCounterVec(prometheus.CounterOpts{
			Name: f.Metrics + "_pushes_total", Help: f.Title + " notifications, by push service and outcome.",
		}, []string{"service", "outcome"}),
		requests: prometheus.NewCounterVec(prometheus.CounterOpts{
			Name: f.Metrics + "_requests_total", Help: "Requests to push services by HTTP status, or error.",
		}, []string{"service", "status"}),
		lag: prometheus.NewDesc(f.Metrics+"_lag_seconds",
			"Age of the oldest event not yet sent to a push service.", service, nil),
		stopped: prometheus.NewDesc(f.Metrics+"_stopped",
			"1 if a push service has rejected the key or its options since it last accepted a push.", service, nil),
	}
}

// add creates a lane's counters, so that the first increase is visible.
func (m *metrics) add(l *lane) {
	for _, o := range append([]Outcome{Sent, Gone, Refused, Failed, Expired, Withdrawn}, l.Family.Outcomes...) {
		m.pushes.WithLabelValues(l.Name, string(o))
	}
}

// count counts a push if its outcome is final.
func (l *lane) count(o Outcome) {
	switch o {
	case Retrying:
		return
	case Sent:
		l.sent.Add(1)
	case BadToken, Refused, Failed:
		l.failed.Add(1)
	}
	l.metrics[l.Family].pushes.WithLabelValues(l.Name, string(o)).Inc()
}

// Describe implements prometheus.Collector.
func (s *Sender) Describe(to chan<- *prometheus.Desc) {
	for _, m := range s.metrics {
		m.pushes.Describe(to)
		m.requests.Describe(to)
		to <- m.lag
		to <- m.stopped
	}
}

// Collect implements prometheus.Collector.
func (s *Sender) Collect(to chan<- prometheus.Metric) {
	for _, m := range s.metrics {
		m.pushes.Collect(to)
		m.requests.Collect(to)
	}
	for _, l := range s.lanes {
		m, stopped := s.metrics[l.Family], 0.0
		if l.stopped.Load() {
			stopped = 1
		}
		to <- prometheus.MustNewConstMetric(m.lag, prometheus.GaugeValue, l.feed.Lag(), l.Name)
		to <- prometheus.MustNewConstMetric(m.stopped, prometheus.GaugeValue, stopped, l.Name)
	}
}
