package filestore

import (
	"context"
	"maps"
	"slices"
	"sync"
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"muster/internal/bucket"
)

const (
	probeTimeout = 20 * time.Second
	probeHealthy = 5 * time.Minute  // between probes of a bucket that takes uploads
	probeWaiting = 10 * time.Second // between other probes
)

// monitor probes the store, and reports the result in the log and in a metric.
type monitor struct {
	problems *prometheus.GaugeVec

	mu      sync.Mutex // is held during a probe, because all probes of a node use one key
	causes  []bucket.Cause
	support Support
	once    sync.Once
}

func allCauses() []bucket.Cause {
	return append(slices.Collect(maps.Keys(bucket.Explanations)), causeCORS, causeLocalFiles)
}

func newMonitor() *monitor {
	m := &monitor{problems: prometheus.NewGaugeVec(prometheus.GaugeOpts{
		Name: "muster_files_store_problem", Help: "1 if the last probe of the file store found a problem, by cause.",
	}, []string{"cause"})}
	for _, cause := range allCauses() {
		m.problems.WithLabelValues(string(cause))
	}
	return m
}

// Collectors returns the store's metrics.
func (s *Store) Collectors() []prometheus.Collector {
	return []prometheus.Collector{s.operations, s.monitor.problems}
}

// StartProbes probes the store now and from time to time, until Close. Uploads to a bucket wait for it.
func (s *Store) StartProbes() {
	s.workers.Go(func() {
		for {
			delay := probeWaiting
			if s.Check(nil).ConditionalWrites != "" {
				delay = probeHealthy
			}
			select {
			case <-time.After(delay):
			case <-s.ctx.Done():
				return
			}
		}
	})
}

// Check probes the store. If origins are given, it checks CORS for them instead of the configured ones, and the result
// changes neither the log nor the metric.
func (s *Store) Check(origins []string) FileStoreCheck {
	m := s.monitor
	m.mu.Lock()
	defer m.mu.Unlock()
	ctx, cancel := context.WithTimeout(s.ctx, probeTimeout)
	defer cancel()
	c := FileStoreCheck{Problems: []FileStoreProblem{}}
	if b := s.cfg.Bucket; b != nil {
		b.probe(ctx, &c, origins)
		m.once.Do(func() { close(b.probed) })
	} else {
		c.Store = s.cfg.Directory.root
	}
	if why := s.stranded(); why != "" && s.cfg.Directory.hasObjects() {
		c.add(causeLocalFiles, "%s has attachments, but %s; stop this node and run `muster files move`",
			s.cfg.Directory.root, why)
	}
	if len(origins) == 0 && s.ctx.Err() == nil {
		s.report(c)
	}
	return c
}

// report logs what has changed since the last probe, and sets the metric.
func (s *Store) report(c FileStoreCheck) {
	m, log := s.monitor, s.cfg.Log
	var causes []bucket.Cause
	for _, p := range c.Problems {
		if causes = append(causes, p.Cause); !slices.Contains(m.causes, p.Cause) {
			log.Warn("file-store: "+p.Message, "cause", p.Cause)
		}
	}
	if len(causes) == 0 && len(m.causes) > 0 {
		log.Info("file-store: the probe succeeds again")
	}
	if support := c.ConditionalWrites; support != "" && support != m.support && len(causes) == 0 {
		if m.support = support; support != Enforced {
			log.Warn("file-store: conditional writes are " + string(support) + ", so Muster uses multipart uploads " +
				"to keep senders from replacing their files")
		}
	}
	m.causes = causes
	for _, cause := range allCauses() {
		if gauge := m.problems.WithLabelValues(string(cause)); slices.Contains(causes, cause) {
			gauge.Set(1)
		} else {
			gauge.Set(0)
		}
	}
}
