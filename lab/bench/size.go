//go:build linux

package bench

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"syscall"
	"time"

	"github.com/HdrHistogram/hdrhistogram-go"
	"github.com/prometheus/procfs"

	"muster/lab/launch"
)

const (
	socketsPerProcess = 14_000 // stays below 20,000 open files, and within half of the ephemeral ports
	statusesPerSecond = 100    // in the whole cluster

	// pingInterval is three times the default, at which the pings of 200,000 users take most of two processors.
	pingInterval = time.Minute
)

// size measures a cluster with very many users, and one that stores messages for a long time.
func (r *runner) size() error {
	return r.runParts(part{"users", r.manyUsers}, part{"messages", r.sustainedMessages})
}

// manyUsers runs a tenth of the users and then all of them, and compares what each user costs.
func (r *runner) manyUsers() error {
	given := r.opt
	defer func() { r.opt = given }()
	r.opt.Serve = append([]string{"--ping=" + pingInterval.String()}, given.Serve...)
	var tenth *Result
	for _, users := range []int{r.conns(200_000) / 10, r.conns(200_000)} {
		users = max(users, 2*idleWatches)
		shares := (users + socketsPerProcess - 1) / socketsPerProcess
		res := newResult("size", fmt.Sprintf("%d users with %d watches on %d edge nodes", users, idleWatches, shares+1))
		err := r.withProcesses(3, shares+1, func(p *processes) error { // one edge node will be killed
			pop := &population{cluster: p, res: res, users: users}
			defer pop.stop()
			err := pop.measure(shares)
			if err == nil && tenth != nil {
				for _, cost := range []string{
					"rss_per_user_KB", "live_heap_per_user_KB", "idle_cpu_per_user_µs", "total_idle_cpu_per_user_µs",
				} {
					res.set(cost+"_to_a_tenth", res.Values[cost]/tenth.Values[cost])
					res.atMost("size", cost+"_to_a_tenth", 1.3, 1.3)
				}
			}
			return r.done(res, err)
		})
		tenth = res
		if err != nil {
			return err
		}
	}
	return nil
}

// population is the users of a cluster. They are divided among generator processes, which run Watchers.
type population struct {
	cluster    *processes
	res        *Result
	users      int
	generators []*generator
}

type generator struct {
	process *launch.Process
	reports *json.Decoder
}

// measure reports the cost of idle users beyond that of the empty cluster. It then has users change their status: in a
// healthy cluster, while an edge node is killed, and while a core node is killed.
func (p *population) measure(shares int) error {
	d := p.cluster.r.duration(20 * time.Second)
	idle := p.cluster.r.duration(pingInterval) // the same for both measurements, whose difference is small
	for _, edge := range p.cluster.edges {
		yieldToCoreNodes(edge.pid)
	}
	empty, err := p.idleUsage(idle)
	if err != nil {
		return err
	}
	begin := time.Now()
	if err := p.connect(shares); err != nil {
		return err
	}
	p.res.set("connects_per_s", float64(p.users)/time.Since(begin).Seconds())
	full, err := p.idleUsage(idle)
	if err != nil {
		return err
	}
	n := float64(p.users)
	p.res.set("empty_cluster_rss_MB", float64(empty.rss)/(1<<20))
	p.res.set("empty_cluster_cpu_%", 100*empty.cpu.Seconds())
	p.res.set("rss_per_user_KB", float64(full.rss-empty.rss)/1024/n)
	p.res.set("total_rss_per_user_KB", float64(full.rss)/1024/n)
	p.res.set("total_idle_cpu_per_user_µs", float64(full.cpu)/1e3/n)
	p.res.set("live_heap_per_user_KB", float64(full.heap-empty.heap)/1024/n)
	p.res.set("idle_cpu_per_user_µs", float64(full.cpu-empty.cpu)/1e3/n)
	if err := p.changeStatuses("healthy", d/2, nil); err != nil {
		return err
	}
	if err := p.changeStatuses("edge_killed", d, p.cluster.edges[len(p.cluster.edges)-1]); err != nil {
		return err
	}
	return p.changeStatuses("core_killed", d, p.cluster.cores[0])
}

// idleUsage lets the servers settle for a time, and measures for as long. It returns their CPU time per second, and
// their memory. The heap excludes garbage and the stores' buffers. The CPU time excludes the garbage collection that Go
// runs every two minutes, which would fall into some measurements and not into others.
func (p *population) idleUsage(d time.Duration) (sum usage, _ error) {
	servers, wait := p.cluster.all(), p.cluster.r.newHall(nil)
	defer wait.close()
	wait.sleep(d)
	for _, t := range servers {
		rss, err1 := residentBytes(t.pid)
		t.collect()
		u, err2 := t.usage()
		if err := cmp.Or(wait.ctx.Err(), err1, err2); err != nil {
			return sum, err
		}
		sum.rss, sum.heap = sum.rss+rss, sum.heap+u.heap-u.storeHeap
	}
	before, begin := cpuOf(servers), time.Now()
	wait.sleep(d)
	sum.cpu = time.Duration(float64(cpuOf(servers)-before) / time.Since(begin).Seconds())
	return sum, wait.ctx.Err()
}

// connect starts the generators, which connect their users one generator after the other.
func (p *population) connect(shares int) error {
	r := p.cluster.r
	for i := range shares {
		first, end := i*p.users/shares, (i+1)*p.users/shares
		r.bar.Show("connecting", float64(first), float64(p.users))
		cmd := launch.Command("", "bench", "watchers")
		cmd.Stderr = os.Stderr
		child, err := launch.Start(cmd, launch.Options{Piped: true, OnThread: r.place.pin})
		if err != nil {
			return err
		}
		context.AfterFunc(r.ctx, child.Kill)
		yieldToCoreNodes(child.PID())
		g := &generator{child, json.NewDecoder(child.Out)}
		p.generators = append(p.generators, g)
		g.send(watchersSetup{Edges: p.cluster.target().edges, First: first, Users: end - first})
		if _, err := g.receive(); err != nil {
			return err
		}
	}
	return nil
}

// changeStatuses kills a node, unless that is nil, and reports what watchers see of the status changes that follow.
func (p *population) changeStatuses(phase string, d time.Duration, kill *target) error {
	for _, g := range p.generators {
		g.send(watchersOrder{Duration: d, PerSecond: statusesPerSecond / float64(len(p.generators))})
	}
	if kill != nil {
		if err := kill.child.Signal(syscall.SIGKILL); err != nil {
			return err
		}
	}
	latency, all := newTimes(), watchersReport{}
	for i, g := range p.generators {
		p.cluster.r.bar.Show(valueLabel.Replace(phase), float64(i), float64(len(p.generators)))
		got, err := g.receive()
		if err != nil {
			return fmt.Errorf("%s: %w", phase, err)
		}
		latency.all.Merge(hdrhistogram.Import(got.Latency))
		all.FalseOffline, all.Reconnects = all.FalseOffline+got.FalseOffline, all.Reconnects+got.Reconnects
		all.Stale, all.LastReconnect = all.Stale+got.Stale, max(all.LastReconnect, got.LastReconnect)
	}
	p.res.set(phase+"_false_offline_views", float64(all.FalseOffline))
	p.res.set(phase+"_stale_views", float64(all.Stale))
	p.res.set(phase+"_reconnects", float64(all.Reconnects))
	p.res.set(phase+"_last_reconnect_s", all.LastReconnect.Seconds())
	p.res.set(phase+"_status_max_ms", float64(latency.all.Max())/1e3)
	return latency.put(p.res, phase+"_status")
}

// yieldToCoreNodes lowers the priority of a process. With equal priorities, three core nodes among 30 busy processes
// would get a tenth of the machine, and a garbage collection would stall them for longer than their leases.
func yieldToCoreNodes(pid int) {
	threads, _ := procfs.AllThreads(pid)
	for _, t := range threads {
		_ = syscall.Setpriority(syscall.PRIO_PROCESS, t.PID, 12) // the thread may have ended
	}
}

func (p *population) stop() {
	for _, g := range p.generators {
		g.process.Kill()
		g.process.Out.Close()
	}
}

// send leaves errors to the receive that follows it.
func (g *generator) send(order any) { _ = json.NewEncoder(g.process.In).Encode(order) }

func (g *generator) receive() (report watchersReport, _ error) {
	if err := g.reports.Decode(&report); err != nil {
		return report, fmt.Errorf("a generator has ended: %w", err)
	}
	if report.Error != "" {
		return report, errors.New(report.Error)
	}
	return report, nil
}
