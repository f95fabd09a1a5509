//go:build linux

package bench

import (
	"cmp"
	"fmt"
	"io"
	"slices"
	"time"

	"muster/actors/link"
)

// reading is what the nodes have used, either since their start or between two readings.
type reading struct {
	cost
	nodeCPU  []time.Duration
	counters map[string]float64 // summed over the nodes
	rss      float64            // the sum at the end, in bytes
	pushes   int
	shards   float64 // that the nodes lead at the end

	starts    []float64 // when each node's process started
	restarted bool      // a node restarted between the readings, which reset its counters
}

const (
	proposalsMetric = "muster_core_proposals_total"
	logMetric       = "muster_store_wal_bytes_total"
)

// counterMetrics maps the names of results to their metrics.
var counterMetrics = [][2]string{
	{"commands", "muster_edge_commands_total"}, {"proposals", proposalsMetric},
	{"syncs", "muster_store_sync_seconds_count"}, {"log_bytes", logMetric},
}

func (d *deployment) readMetrics() (reading, error) {
	now := reading{counters: map[string]float64{}}
	err := d.beside("reading metrics", func() error {
		for _, node := range d.nodes {
			m, err := node.metrics()
			if err != nil {
				return err
			}
			for _, counter := range counterMetrics {
				now.counters[counter[1]] += m[counter[1]]
			}
			now.shards += m["muster_raft_shards_led"]
			now.starts = append(now.starts, m["process_start_time_seconds"])
			now.rss += m["process_resident_memory_bytes"]
			now.nodeCPU = append(now.nodeCPU, time.Duration(m["process_cpu_seconds_total"]*float64(time.Second)))
		}
		return nil
	})
	return now, err
}

// readLocal returns what needs no request to the nodes. It has their CPU time only in a cluster of its own.
func (d *deployment) readLocal() (now reading) {
	if d.cluster != nil {
		for _, node := range d.nodes {
			now.nodeCPU = append(now.nodeCPU, node.cpu())
		}
	}
	if d.provider != nil {
		now.pushes = d.provider.received()
	}
	now.wall = d.world.Now()
	now.generator = selfCPU()
	return now
}

// addMetrics completes the result of readLocal with that of readMetrics.
func (r *reading) addMetrics(m reading) {
	r.counters = m.counters
	r.rss = m.rss
	r.shards = m.shards
	if r.nodeCPU == nil {
		r.nodeCPU = m.nodeCPU
	}
}

// restartedSince reports whether a node has a new process. The kernel's idea of a start time can move by a second.
func (r reading) restartedSince(first reading) bool {
	return !slices.EqualFunc(r.starts, first.starts, func(now, before float64) bool { return now-before <= 1 })
}

// measure returns what the nodes and the generator use while a function runs. The requests for metrics lie outside of
// that time, because each costs as much as half a second of idling.
func (d *deployment) measure(run func() error) (reading, error) {
	first, err := d.readMetrics()
	if err != nil {
		return reading{}, err
	}
	before := d.readLocal()
	if err := run(); err != nil {
		return reading{}, err
	}
	u := d.readLocal()
	last, err := d.readMetrics()
	if err != nil {
		return reading{}, err
	}
	before.addMetrics(first)
	u.addMetrics(last)
	u.restarted = last.restartedSince(first)
	u.wall -= before.wall
	u.generator -= before.generator
	u.pushes -= before.pushes
	for i := range u.nodeCPU {
		u.nodeCPU[i] -= before.nodeCPU[i]
		u.cpu += u.nodeCPU[i]
	}
	for name := range u.counters {
		u.counters[name] -= before.counters[name]
	}
	return u, nil
}

// measureIdle returns the CPU cores that all nodes use while the users do nothing.
func (d *deployment) measureIdle() (cores float64, err error) {
	if err := d.settle(); err != nil {
		return 0, err
	}
	u, err := d.measure(func() error { return d.runFor("idle", min(d.r.duration(time.Minute), 10*time.Second)) })
	return u.cpu.Seconds() / u.wall.Seconds(), err
}

// cpuBeyond returns the CPU time in seconds, without what idle cores would have used.
func (c cost) cpuBeyond(idle float64) float64 { return c.cpu.Seconds() - idle*c.wall.Seconds() }

// fewMessages is the number below which a p99 and the costs of a message mean little.
const fewMessages = 100

// report sets the users' statistics, and the costs of a message beyond idle CPU.
func (d *deployment) report(res *Result, u reading, idle float64) {
	stats := d.world.Stats
	messages := float64(max(stats.Messages, 1))
	res.set("messages", float64(stats.Messages))
	res.set("deliveries_per_message", float64(stats.Delivery.TotalCount())/messages)
	res.set("p50_ms", quantileMillis(stats.Delivery, 50))
	res.set("p99_ms", quantileMillis(stats.Delivery, 99))
	res.set("retries", float64(stats.Retries))
	res.set("sockets_lost", float64(stats.Lost))
	if u.restarted {
		res.Notes["no costs"] = "a node restarted, which reset its counters"
	} else if len(d.nodes) > 0 {
		if work := u.cpuBeyond(idle); work > 0 { // with very few messages, it is lost in the noise of idle CPU
			res.set("cpu_per_message_ms", 1000*work/messages)
		}
		for _, counter := range counterMetrics {
			res.set(counter[0]+"_per_message", u.counters[counter[1]]/messages)
		}
		if d.provider != nil {
			res.set("pushes_per_message", float64(u.pushes)/messages)
		}
		res.set("server_cpu_%", 100*u.cpu.Seconds()/u.wall.Seconds())
		res.set("idle_cpu_per_node_%", 100*idle/float64(len(d.nodes)))
		allAsBusy := cost{wall: u.wall, cpu: slices.Max(u.nodeCPU) * time.Duration(len(d.nodes))}
		if work := u.cpuBeyond(idle); work > 0 { // idle CPU is the same everywhere, and would hide an imbalance
			res.set("busiest_node_to_mean", allAsBusy.cpuBeyond(idle)/work)
		}
		res.set("rss_MB", u.rss/(1<<20))
	}
	if stats.Messages < fewMessages {
		res.Notes["unreliable"] = fmt.Sprintf("only %d messages; raise --duration or --conns", stats.Messages)
	}
	if d.cluster == nil && len(d.nodes) > 0 && u.shards < link.Shards {
		res.Notes["incomplete"] = fmt.Sprintf("the costs cover %.0f of %d shards; list every node in --api",
			u.shards, link.Shards)
	}
	if stats.Lost > 0 {
		res.Notes["last disconnect"] = fmt.Sprint(cmp.Or(d.loss, io.EOF))
	}
	res.set("generator_busy_%", 100*u.busy())
	res.set("generator_late_p99_ms", quantileMillis(stats.Late, 99))
	if failed := d.describeErrors(); failed != "" {
		res.Notes["errors"] = failed
	}
}
