//go:build linux

package bench

import (
	"cmp"
	"errors"
	"fmt"
	"runtime/debug"
	"time"

	"golang.org/x/sys/unix"

	"muster/lab/bench/app"
)

const (
	deliveryGoal = 100 * time.Millisecond // for the p99
	// delayedWork is how long after a message its last push notifications are decided, with a second to spare.
	delayedWork = 13 * time.Second

	firstOnline         = 1000
	registeredPerOnline = 5
	stepDuration        = 30 * time.Second
	benchTenant         = "muster-bench"
)

// The limits that end a search for the number of users.
const (
	clusterLimit   = "the cluster"
	generatorLimit = "the load generator; the cluster may hold more"
	fileLimit      = "the load generator's open files (ulimit -n); the cluster may hold more"
)

// app finds how many users of the UI kit a deployment holds, or measures one number of them.
func (r *runner) app() error {
	defer debug.SetGCPercent(debug.SetGCPercent(generatorGC))
	if r.opt.URL != "" {
		if r.opt.Release != "" {
			return errors.New("--release needs servers of its own, and cannot be used with --url")
		}
		r.opt.App = cmp.Or(r.opt.App, benchTenant)
	}
	run, measure := "users held", (*crowdRun).findMost
	if r.opt.Conns > 0 {
		run = fmt.Sprintf("%d users", r.opt.Conns)
		measure = func(c *crowdRun, res *Result) error { return c.step(res, r.opt.Conns) }
	} else if r.opt.Registered > 0 {
		return errors.New("--registered requires --conns")
	}
	return r.measureBuilds(run, func(res *Result) error {
		return r.withCrowd(r.conns(firstOnline), func(c *crowdRun) error { return measure(c, res) })
	})
}

// crowdRun is a deployment with users of the UI kit.
type crowdRun struct {
	*deployment
	crowd *app.Crowd
	idle  float64 // the CPU cores that the nodes used before the first user
}

func (r *runner) withCrowd(online int, run func(*crowdRun) error) error {
	if min(r.opt.Conns, r.opt.Nodes) < 0 || r.opt.Duration < 0 {
		return errors.New("--conns, --nodes and --duration must not be negative")
	}
	registered := cmp.Or(r.opt.Registered, registeredPerOnline*online)
	if registered < 2*online {
		return errors.New("--registered must be at least twice --conns")
	}
	return r.withApp(func(d *deployment) error {
		idle, err := d.measureIdle()
		if err != nil {
			return err
		}
		return run(&crowdRun{d, app.NewCrowd(d.world, r.opt.Seed, d.token, online, registered), idle})
	})
}

// resize registers and connects users, or lets them leave. The crowd must be stopped.
func (c *crowdRun) resize(online int) error {
	for p, more := c.crowd.Grow(online); more; p, more = c.crowd.Grow(online) {
		if err := c.register(p); err != nil {
			return err
		}
		c.r.logf("%4.0f s: registered %d rooms", c.world.Now().Seconds(), len(p.Groups)+len(p.Pairs))
	}
	c.crowd.Resize(online)
	if err := c.awaitOnline(c.crowd.Users()); err != nil {
		return err
	}
	return c.settle()
}

// step measures a number of users. If they are too many, it notes the limit. The users act for some time beforehand,
// so that the measurement includes as much delayed work as it leaves behind.
func (c *crowdRun) step(res *Result, online int) error {
	if err := c.resize(online); err != nil {
		return err
	}
	length := c.r.duration(stepDuration)
	title := fmt.Sprintf("%d users", online)
	defer c.crowd.Start()()
	if err := c.runFor(title+", warming up", min(2*length, app.TypingTime+delayedWork)); err != nil {
		return err
	}
	used, err := c.measure(func() error {
		c.world.ResetStats()
		return c.runFor(title, length)
	})
	if err != nil {
		return err
	}
	res.set("users_online", float64(online))
	res.set("users_registered", float64(c.crowd.Registered()))
	c.report(res, used, c.idle)
	if limit := findLimit(c.world.Stats, c.countStuck(), online, used.busy()); limit != "" {
		res.Notes["limit"] = limit
	}
	c.r.logf("%6d users: p99 %.0f ms, servers %.0f %%, generator %.0f %% busy and %.0f ms late; limit: %s", online,
		res.Values["p99_ms"], res.Values["server_cpu_%"], 100*used.busy(), res.Values["generator_late_p99_ms"],
		cmp.Or(res.Notes["limit"], "none"))
	return c.checkErrors()
}

// countStuck returns how many users are offline or wait for the answer to an old message. Latencies don't show them.
func (c *crowdRun) countStuck() (stuck int) {
	for _, u := range c.crowd.Users() {
		if !u.Online() || u.Waiting() > timelyLimit {
			stuck++
		}
	}
	return stuck
}

// findLimit returns why a step has missed the goal, or "" if it has met it.
func findLimit(stats app.Stats, stuck, online int, generatorBusy float64) string {
	p99 := time.Duration(stats.Delivery.ValueAtQuantile(99))
	late := time.Duration(stats.Late.ValueAtQuantile(99))
	undelivered := stats.Messages >= 100 && stats.Delivery.TotalCount() == 0 // a few may all be for absent members
	failing := stuck > 1+online/100 || undelivered
	switch {
	case p99 < deliveryGoal && !failing:
		return ""
	// A late generator delays both the send and the reading of its deliveries.
	case generatorBusy > 0.9 || !failing && p99-2*late < deliveryGoal && late > deliveryGoal/10:
		return generatorLimit
	default:
		return clusterLimit
	}
}

// findMost reports the largest step that meets the goal.
func (c *crowdRun) findMost(res *Result) error {
	var files unix.Rlimit
	if err := unix.Getrlimit(unix.RLIMIT_NOFILE, &files); err != nil {
		return err
	}
	const otherFiles = 500
	limit := fileLimit
	best := newResult("", "")
	held, err := searchMost(firstOnline, int(min(files.Cur, 1<<30))-otherFiles, func(online int) (bool, error) {
		step := newResult("", "")
		err := c.step(step, online)
		if errors.Is(err, errNotConnected) && len(best.Values) > 0 {
			step.Notes["limit"] = clusterLimit
		} else if err != nil {
			return false, err
		}
		if step.Notes["limit"] != "" {
			limit = step.Notes["limit"]
			return false, nil
		}
		best = step
		return true, nil
	})
	if err != nil && held == 0 {
		return err
	}
	res.set("users_online", float64(held))
	for _, name := range best.order {
		res.set(name, best.Values[name])
	}
	res.Notes = best.Notes
	res.Notes["limit"] = limit
	return err
}

// searchMost returns the largest number up to most that holds, to within a tenth. It doubles the number, and then
// bisects. A number that fails gets a second try, because one pause of the machine can spoil a p99.
func searchMost(first, most int, holds func(n int) (bool, error)) (held int, _ error) {
	const finest = 25
	failed := most + 1
	for n := min(first, most); failed-held > max(held/10, finest); {
		ok, err := holds(n)
		if err == nil && !ok {
			ok, err = holds(n)
		}
		if err != nil {
			return held, err
		}
		if ok {
			held = n
		} else {
			failed = n
		}
		n = min(2*held, most)
		if failed <= most {
			n = (held + failed) / 2
		}
	}
	return held, nil
}
