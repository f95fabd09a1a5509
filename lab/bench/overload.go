//go:build linux

package bench

import (
	"cmp"
	"errors"
	"fmt"
	"maps"
	"runtime/debug"
	"slices"
	"time"

	"github.com/HdrHistogram/hdrhistogram-go"
	"github.com/prometheus/procfs"
)

const (
	overloadFactor   = 3   // times the capacity
	calmShare        = 0.1 // of the capacity, offered before and after the overload
	overloadDuration = 30 * time.Second
	overloadClients  = 2000
	maxSockets       = 16_000 // of the heavy users, because a process may open 20,000 files

	lightUsers     = 48
	lightPerSecond = lightUsers / 1.5
	firstLightUser = 1_000_000

	// heavyPerSecond is the highest mean rate of one client. It leaves room for random bursts below --conn-rate.
	heavyPerSecond = 15
)

// overloadWork is the kind of operation with which a server is overloaded.
type overloadWork struct {
	*journal
	firstRate float64                       // at which the search for the capacity starts
	start     func(due int64)               // starts one operation
	prepare   func(perSecond float64) error // if not nil, provides enough clients for a rate
	messages  *messengers                   // nil if the operations are not messages
	watchable int                           // users 0 to watchable-1 stay connected
}

// overloadRun is one server or cluster, with heavy users who overload it and light users who should not notice.
type overloadRun struct {
	r       *runner
	f       *fleet
	res     *Result
	heavy   overloadWork
	light   *messengers
	offline int // how often a light user saw a connected user as offline

	late   *hdrhistogram.Histogram // of the latest call of offer
	logged int64                   // when the last progress line was written
	cpu    time.Duration           // of the servers, at that time
}

// overload offers three times what a server can do.
func (r *runner) overload() error {
	defer debug.SetGCPercent(debug.SetGCPercent(generatorGC))
	r.place.program, r.defaultLimits = r.opt.Release, true
	newPart := func(name string, nodes int, setUp func(*fleet) (overloadWork, error)) part {
		return part{name, func() error { return r.runOverload(name, nodes, setUp) }}
	}
	nodes := cmp.Or(r.opt.Cores, 3)
	return r.runParts(
		newPart("messages", 1, r.setUpMessages), newPart("messages-cluster", nodes, r.setUpMessages),
		newPart("reconnects", 1, r.setUpReconnects), newPart("reconnects-cluster", nodes, r.setUpReconnects),
	)
}

func (r *runner) setUpMessages(f *fleet) (overloadWork, error) {
	g, clients := newMessengers(f, 0, 2), r.conns(overloadClients)
	prepare := func(perSecond float64) error {
		return g.addClients(r, min(int(perSecond/heavyPerSecond)+1, maxSockets), nil)
	}
	work := overloadWork{
		journal: &g.journal, firstRate: float64(clients) / 2, start: g.send, prepare: prepare, messages: g,
		watchable: clients,
	}
	return work, g.addClients(r, clients, nil)
}

// runOverload runs one part. The nodes of a cluster share one core, so that they cannot slow the generator down.
func (r *runner) runOverload(name string, nodes int, setUp func(*fleet) (overloadWork, error)) error {
	cluster, err := r.startNodes(nodes)
	if err != nil {
		return err
	}
	defer cluster.stop()
	f, err := newFleet(cluster.target(), r.opt)
	if err != nil {
		return err
	}
	defer f.e.close()
	o := &overloadRun{r: r, f: f, res: newResult("overload", name), late: newDelays()}
	if o.heavy, err = setUp(f); err != nil {
		return err
	}
	if err := o.connectLightUsers(); err != nil {
		return err
	}
	before, err := cluster.doc()
	if err != nil {
		return err
	}
	if err := o.measure(); err != nil {
		return r.done(o.res, err)
	}
	broken := o.checkClients()
	after, err := cluster.doc()
	if err == nil {
		o.res.set("leader_changes", float64(after.sumTerms()-before.sumTerms()))
		o.res.atMost(name, "leader_changes", 0, 0)
	}
	return r.done(o.res, errors.Join(broken, err))
}

func (r *runner) startNodes(n int) (*processes, error) {
	if n > 1 {
		return r.startProcesses(n, 0)
	}
	t, err := r.server()
	return &processes{r: r, cores: []*target{t}}, err
}

// connectLightUsers connects users who each watch another light user and ten heavy ones.
func (o *overloadRun) connectLightUsers() error {
	o.light = newMessengers(o.f, firstLightUser, 2)
	err := o.light.addClients(o.r, lightUsers, func(i int) []int {
		users := []int{firstLightUser + (i+2)%lightUsers}
		for j := range min(10, o.heavy.watchable) {
			users = append(users, (i*10+j)%o.heavy.watchable)
		}
		return users
	})
	o.f.e.quiet(200*time.Millisecond, 5*time.Second) // the first views, in which light users can still be offline
	o.f.view = func(_ *member, v view) {
		if v.state == 'f' {
			o.offline++
		}
	}
	return err
}

// offer runs the heavy users at a rate, beside the light users.
func (o *overloadRun) offer(stage string, perSecond float64, d time.Duration) (period, error) {
	e := o.f.e
	progress := func(int64) { o.logProgress(stage) }
	o.r.bar.Show(fmt.Sprintf("%s: %s, %.0f a second", o.res.Run, stage, perSecond), 0, 1)
	begin := e.now()
	err := e.offer(o.r.ctx, d, o.late,
		feed{perSecond, o.heavy.start}, feed{lightPerSecond, o.light.send}, feed{10, progress})
	return period{begin, e.now()}, err
}

func (o *overloadRun) settle(limit time.Duration) {
	o.f.e.until(limit, func() bool {
		o.logProgress("waiting")
		answered := o.heavy.messages == nil || o.heavy.messages.settled()
		return o.heavy.open == 0 && answered && o.light.settled() || o.r.ctx.Err() != nil
	})
}

// logProgress writes a line about the time since the last one, at most once a second.
func (o *overloadRun) logProgress(stage string) {
	p := period{o.logged, o.f.e.now()}
	if !o.r.opt.Verbose || p.seconds() < 0.99 {
		return
	}
	heavy, light, cpu := o.heavy.endedIn(p), o.light.endedIn(p), o.f.t.cpu()
	rate := func(n int) float64 { return float64(n) / p.seconds() }
	o.r.logf("%3.0f s %-8s offered %5.0f/s  done %5.0f/s  timely %5.0f/s  p50 %6.1f  p99 %6.1f ms  open %5d  "+
		"light %2d/%2d p50 %5.1f ms  CPU %3.0f %%  %4.0f MB  errors %v",
		time.Duration(p.to).Seconds(), stage, rate(heavy.offered), rate(len(heavy.latencies)), rate(heavy.timely),
		ms(heavy.percentile(50)), ms(heavy.percentile(99)), o.heavy.open, light.timely, light.offered,
		ms(light.percentile(50)), 100*(cpu-o.cpu).Seconds()/p.seconds(), o.residentMB(), heavy.failures)
	o.logged, o.cpu = p.to, cpu
}

// residentMB sums the memory of all nodes. It reads the kernel's counter, because the exact figure takes long enough to
// disturb the schedule.
func (o *overloadRun) residentMB() (sum float64) {
	for _, t := range append([]*target{o.f.t}, o.f.t.more...) {
		if p, err := procfs.NewProc(t.pid); err == nil {
			status, _ := p.NewStatus()
			sum += float64(status.VmRSS) / (1 << 20)
		}
	}
	return sum
}

// findCapacity returns the best rate of timely operations that step measures. It raises the offered rate until two
// steps in a row bring no clear gain. A server can do worse above its capacity than at it, so smaller steps then start
// from the best rate.
func findCapacity(first float64, step func(perSecond, best float64) (timely float64, _ error)) (float64, error) {
	var best float64
	climb := func(perSecond, factor float64, patience int) error {
		for flat := 0; flat < patience; perSecond *= factor {
			timely, err := step(perSecond, best)
			if err != nil {
				return err
			}
			flat++
			if timely > best*1.05 {
				flat = 0
			}
			best = max(best, timely)
		}
		return nil
	}
	if err := climb(first, 1.3, 2); err != nil {
		return 0, err
	}
	if best == 0 {
		return 0, fmt.Errorf("nothing completed within %v, even at %.0f a second", timelyLimit, first)
	}
	err := climb(best*1.1, 1.1, 1)
	return best, err
}

// prepare provides the clients for overloading a given capacity. The search calls it at each step, so that capacity and
// overload are measured with about the same clients.
func (o *overloadRun) prepare(capacity float64) error {
	if o.heavy.prepare == nil {
		return nil
	}
	return o.heavy.prepare(overloadFactor * capacity)
}

// measure finds the capacity, and then offers a light load, the overload, and the light load again.
func (o *overloadRun) measure() error {
	d := o.r.duration(overloadDuration)
	step := min(max(d/5, 200*time.Millisecond), 2*time.Second)
	capacity, err := findCapacity(o.heavy.firstRate, func(perSecond, best float64) (float64, error) {
		if err := o.prepare(best); err != nil {
			return 0, err
		}
		p, err := o.offer("search", perSecond, step)
		o.settle(15 * time.Second)
		return float64(o.heavy.endedIn(p).timely) / p.seconds(), err
	})
	if err != nil {
		return err
	}
	o.res.set("capacity_per_s", capacity)
	if err := o.prepare(capacity); err != nil {
		return err
	}
	awaitIdleServer(o.f)
	calm, err := o.offer("before", calmShare*capacity, step)
	if err != nil {
		return err
	}
	o.settle(timelyLimit)
	before := o.heavy.scheduledIn(calm)
	o.res.set("before_p50_ms", ms(before.percentile(50)))
	overload, err := o.offerOverload(capacity, d)
	if err != nil {
		return err
	}
	normal := 2*before.percentile(50) + 20*time.Millisecond
	if err := o.awaitRecovery(capacity, normal, max(d, 7*time.Second)); err != nil {
		return err
	}
	o.settle(15 * time.Second)
	o.putOutcomes(overload, capacity)
	return nil
}

// offerOverload runs the overload itself, and reports memory and the generator's load.
func (o *overloadRun) offerOverload(capacity float64, d time.Duration) (period, error) {
	res, begin := o.res, o.f.e.now()
	o.late.Reset()
	res.set("rss_before_MB", o.residentMB())
	c, err := o.r.measured(o.f, func() error {
		for _, name := range []string{"rss_half_time_MB", "rss_end_MB"} {
			if _, err := o.offer("overload", overloadFactor*capacity, d/2); err != nil {
				return err
			}
			res.set(name, o.residentMB())
		}
		return nil
	})
	if err != nil {
		return period{}, err
	}
	res.set("rss_end_to_half_time", res.Values["rss_end_MB"]/max(res.Values["rss_half_time_MB"], 1))
	res.atMost(res.Run, "rss_end_to_half_time", 1.1, 1.3)
	c.put(res)
	res.set("generator_late_p50_ms", quantileMillis(o.late, 50))
	res.set("generator_late_p99_ms", quantileMillis(o.late, 99))
	return period{begin, o.f.e.now()}, nil
}

// awaitRecovery offers the light load until latency is normal again, or patience has run out.
func (o *overloadRun) awaitRecovery(capacity float64, normal, patience time.Duration) error {
	for begin := o.f.e.now(); ; {
		p, err := o.offer("after", calmShare*capacity, time.Second)
		if err != nil {
			return err
		}
		after, found := o.heavy.findRecovery(period{begin, p.to}, normal)
		if !found && time.Duration(p.to-begin) < patience {
			continue
		}
		o.res.set("normal_latency_limit_ms", ms(normal))
		if !found {
			o.res.Notes["recovery"] = "recovery_s is a lower bound: latency was not normal yet when the run ended"
		}
		o.res.set("recovery_s", after.Seconds())
		o.res.atMost(o.res.Run, "recovery_s", 1, 4)
		return nil
	}
}

// putOutcomes reports what became of the operations of the overload.
func (o *overloadRun) putOutcomes(p period, capacity float64) {
	res, heavy, light := o.res, o.heavy.scheduledIn(p), o.light.scheduledIn(p)
	timely := float64(o.heavy.endedIn(p).timely) / p.seconds()
	res.set("offered_times_capacity", float64(heavy.offered)/p.seconds()/capacity)
	res.set("timely_per_s", timely)
	res.set("timely_of_capacity_%", 100*timely/capacity)
	res.atLeast(res.Run, "timely_of_capacity_%", 70, 40)
	res.set("p50_ms", ms(heavy.percentile(50)))
	res.set("p99_ms", ms(heavy.percentile(99)))
	for _, reason := range slices.Sorted(maps.Keys(heavy.failures)) {
		res.set("errors_"+reason, float64(heavy.failures[reason]))
	}
	res.set("unresolved", float64(o.heavy.open))
	res.set("light_timely_%", 100*float64(light.timely)/float64(max(light.offered, 1)))
	res.set("light_p50_ms", ms(light.percentile(50)))
	res.set("light_p99_ms", ms(light.percentile(99)))
}

// checkClients reports what connected clients went through in the whole run, and verifies their messages.
func (o *overloadRun) checkClients() error {
	disconnects, err := o.light.disconnects, errors.Join(o.f.err(), o.light.verify())
	if g := o.heavy.messages; g != nil {
		if g.lastLoss != nil {
			o.res.Notes["disconnect"] = g.lastLoss.Error()
		}
		o.res.set("clients", float64(len(g.clients)))
		disconnects, err = disconnects+g.disconnects, errors.Join(err, g.verify())
	}
	o.res.set("seen_offline", float64(o.offline))
	o.res.atMost(o.res.Run, "seen_offline", 0, 0)
	o.res.set("disconnects", float64(disconnects))
	o.res.atMost(o.res.Run, "disconnects", 0, 0)
	return err
}
