//go:build linux

package bench

import (
	"cmp"
	"errors"
	"fmt"
	"os"
	"runtime/debug"
	"strings"
	"time"
)

const (
	soakUsers   = 500
	soakCycles  = 15 // each has one failure and one sample
	soakGrowth  = 1.15
	longestDown = 90 * time.Second // more than the grace period of a failed node's users
)

// gauge is a figure of a node that must level off.
type gauge struct {
	name  string
	slack float64 // growth that is too small to judge
	value func(metrics map[string]float64) float64
}

func metricGauge(name, metric string, slack float64) gauge {
	return gauge{name, slack, func(m map[string]float64) float64 { return m[metric] }}
}

var soakGauges = []gauge{
	{"heap_MB", 8, func(m map[string]float64) float64 {
		return (m["go_memstats_heap_alloc_bytes"] - m["muster_store_heap_bytes"]) / (1 << 20)
	}},
	{"rss_MB", 32, func(m map[string]float64) float64 { return m["process_resident_memory_bytes"] / (1 << 20) }},
	metricGauge("goroutines", "go_goroutines", 50),
	metricGauge("files", "process_open_fds", 50),
	metricGauge("user_actors", "muster_core_users_resident", 100),
	metricGauge("durable_actors", "muster_core_own_resident", 200),
	metricGauge("transfers", "muster_core_transfers", 200),
	metricGauge("steps_awaiting_commit", "muster_core_gated", 200),
	metricGauge("raft_lag_entries", "muster_raft_lag_entries", 200),
	metricGauge("push_lag_s", "muster_webpush_lag_seconds", 5),
}

// soak runs the users of app for a long time, and kills and restarts one node after another. The first node is never
// killed, because a restart would hide its leaks.
func (r *runner) soak() (err error) {
	defer debug.SetGCPercent(debug.SetGCPercent(generatorGC))
	if r.opt.URL != "" {
		return errors.New("soak starts its own servers and does not accept --url")
	}
	if cmp.Or(r.opt.Nodes, 3) < 3 {
		return errors.New("soak needs at least three nodes")
	}
	if r.data, err = os.MkdirTemp("", "muster-bench-soak"); err != nil {
		return err
	}
	defer os.RemoveAll(r.data)
	online, length := r.conns(soakUsers), r.duration(time.Hour)
	res := newResult("soak", fmt.Sprintf("%d users for %v", online, length))
	if err := r.withCrowd(online, func(c *crowdRun) error { return c.soak(res, online, length) }); err != nil {
		return r.fail(res, err)
	}
	return r.done(res, nil)
}

func (c *crowdRun) soak(res *Result, online int, length time.Duration) error {
	if err := c.resize(online); err != nil {
		return err
	}
	c.world.ResetStats()
	stop := c.crowd.Start()
	series := make([][]float64, len(soakGauges))
	for cycle := range soakCycles {
		if err := c.failNode(1+cycle%(len(c.nodes)-1), length/soakCycles); err != nil {
			return err
		}
		sample, err := c.sample()
		if err != nil {
			return err
		}
		line := fmt.Sprintf("%2d of %d:", cycle+1, soakCycles)
		for i, g := range soakGauges {
			series[i] = append(series[i], sample[i])
			line += fmt.Sprintf(" %s %.0f", g.name, sample[i])
		}
		c.r.logf("%s", line)
	}
	stop()
	stuck := c.awaitOnline(c.crowd.Users())
	stats := c.world.Stats
	res.set("messages", float64(stats.Messages))
	res.set("p99_ms", quantileMillis(stats.Delivery, 99))
	res.set("nodes_killed", soakCycles)
	res.set("sockets_lost", float64(stats.Lost))
	return errors.Join(stuck, c.checkErrors(), checkLevel(res, series))
}

// failNode kills a node, restarts it after the first third of a period, and lets the cluster recover in the rest.
func (c *crowdRun) failNode(i int, period time.Duration) error {
	end := c.world.Now() + period
	node := c.nodes[i]
	node.child.Kill()
	if err := c.runFor("a node is down", min(period/3, longestDown)); err != nil {
		return err
	}
	if err := c.restartNode(node); err != nil {
		return err
	}
	return c.runFor("all nodes are up", end-c.world.Now())
}

// sample returns the highest value of each gauge on any node.
func (c *crowdRun) sample() ([]float64, error) {
	highest := make([]float64, len(soakGauges))
	return highest, c.beside("sampling", func() error {
		for _, node := range c.nodes {
			node.collect()
			m, err := node.metrics()
			if err != nil {
				return fmt.Errorf("%w: %s", err, node.lastLines())
			}
			for i, g := range soakGauges {
				highest[i] = max(highest[i], g.value(m))
			}
		}
		return nil
	})
}

// checkLevel compares the median of each gauge in the last third of a run with that in the middle third.
func checkLevel(res *Result, series [][]float64) error {
	var growing []string
	for i, g := range soakGauges {
		third := len(series[i]) / 3
		middle := medianOver(third, func(n int) float64 { return series[i][third+n] })
		last := medianOver(third, func(n int) float64 { return series[i][2*third+n] })
		res.set("middle_"+g.name, middle)
		res.set("last_"+g.name, last)
		if last > middle*soakGrowth+g.slack {
			growing = append(growing, g.name)
		}
	}
	if len(growing) > 0 {
		return fmt.Errorf("still growing: %s", strings.Join(growing, ", "))
	}
	return nil
}
