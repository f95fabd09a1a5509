//go:build linux

package chaos

import (
	"context"
	"net/http"

	"muster/lab/metrics"
)

// sampleProcesses records the resource usage of each running server.
func (c *campaign) sampleProcesses(ctx context.Context) {
	for name := range c.joined {
		n := c.nodes[name]
		if !n.running() {
			continue
		}
		m, err := c.fetchMetrics(ctx, n.nodeSpec)
		if err != nil {
			continue // it may have exited, which other checks report
		}
		s := sampleOf(m)
		s.Node, s.PID, s.At = name, n.pid(), c.now()
		c.withLock(func() { c.samples = append(c.samples, s) })
	}
}

// fetchMetrics reads a server's /metrics. Series with labels are summed under their name.
func (c *campaign) fetchMetrics(ctx context.Context, p nodeSpec) (map[string]float64, error) {
	ctx, cancel := context.WithTimeout(ctx, 10*callTimeout)
	defer cancel()
	req, err := http.NewRequestWithContext(ctx, http.MethodGet, p.api()+"/metrics", nil)
	if err != nil {
		return nil, err
	}
	resp, err := c.load.http.Do(req)
	if err != nil {
		return nil, err
	}
	defer resp.Body.Close()
	return metrics.Sums(resp.Body)
}

// checkNoQuarantines requires that no core node has counted a quarantine since it started.
func (c *campaign) checkNoQuarantines(ctx context.Context, v *verdict) {
	for _, name := range c.top.cores() {
		m, err := c.fetchMetrics(ctx, c.top.spec(name))
		if err != nil {
			v.fail("cannot read the metrics of %s: %v", name, err)
			continue
		}
		v.checkQuarantineCount(name, m)
	}
}
