//go:build linux

package chaos

import (
	"bufio"
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"os"
	"path/filepath"
	"slices"
	"sync"
	"time"
)

const (
	startPatience = 2 * time.Minute // until all servers of a new cluster are ready
	growPatience  = 3 * time.Minute // until replicas that were lost are whole again
	stopPatience  = time.Minute
	growEach      = 5 * time.Second
	poll          = 200 * time.Millisecond
	fewRooms      = 4   // that last, where nothing is about them
	drains        = 200 // sessions a second that a drained edge sends away, if it has all
)

// campaign is one scenario with a cluster of its own.
type campaign struct {
	*record
	opt      Options
	scenario Scenario
	faultsOf []fault
	dir      string
	net      *network
	top      topology
	nodes    map[string]*node
	starter  *starter
	load     *load
	writers  *writers
	people   []*person
	games    *games                          // nil: the scenario has no lobbies
	flood    *flood                          // nil: the scenario has no overload
	bound    bounds                          // of those who stay away after an edge was killed
	tell     func(string)                    // one line about what happens
	show     func(part float64, what string) // progress

	joined    map[string]bool // nodes that have been started
	announced []string        // ids that many users got, and that no history has
	verdicts  []verdict
	born      verdict // of a scenario that is about births
	cycles    int
}

// prepare makes namespaces and directories; nothing runs yet.
func (c *campaign) prepare() error {
	for i := range c.top.places {
		p := &c.top.places[i]
		p.data = filepath.Join(c.dir, "data", p.name)
		if err := c.net.place(p, i+1); err != nil {
			return err
		}
		if p.stores() && c.diskFaults() {
			if err := c.net.mount(p.data); err != nil {
				return err
			}
		}
	}
	for _, sub := range []string{"logs", "audit"} {
		if err := os.MkdirAll(filepath.Join(c.dir, sub), 0o755); err != nil {
			return err
		}
	}
	c.nodes = map[string]*node{}
	for _, p := range c.top.places {
		c.nodes[p.name] = &node{
			place: p, starter: c.starter, crashed: c.crashed, logFile: filepath.Join(c.dir, "logs", p.name+".log"),
			program: c.opt.Server, args: c.arguments(p),
		}
	}
	return nil
}

// arguments of the process of a node.
func (c *campaign) arguments(p place) []string {
	window := max(time.Second, time.Duration(c.opt.Sessions)*time.Second/drains)
	more := []string{"--drain-window", window.String()}
	if slices.Contains(c.faultsOf, slowDisks) || slices.Contains(c.faultsOf, slowDisk) {
		more = append(more, "--sync-file", c.syncFile(p.name))
	}
	if c.scenario.push {
		more = append(more, "--push")
	}
	if c.scenario.lobbies {
		more = append(more, matchmakingFlags...)
	}
	return c.top.arguments(p, c.auditFile(p.name), append(more, c.opt.Serve...))
}

func (c *campaign) diskFaults() bool {
	return slices.Contains(c.faultsOf, diskLow) || slices.Contains(c.faultsOf, diskFull)
}

func (c *campaign) auditFile(name string) string { return filepath.Join(c.dir, "audit", name+".jsonl") }

// wrong notes a violation that no history shows.
func (c *campaign) wrong(format string, args ...any) {
	text := fmt.Sprintf("%v: ", c.now().Round(time.Millisecond)) + fmt.Sprintf(format, args...)
	c.note(func() { c.crashes = append(c.crashes, text) })
	c.tell("WRONG " + text)
}

// run goes from the start of the servers to their end. An error is the campaign's own.
func (c *campaign) run(ctx context.Context) error {
	defer func() {
		for _, n := range c.nodes {
			n.kill()
		}
	}()
	if err := c.prepare(); err != nil {
		return err
	}
	var fronts []place
	for _, name := range c.top.fronts() {
		fronts = append(fronts, c.top.place(name))
	}
	if c.scenario.birth {
		return c.births(ctx)
	}
	c.load = newLoad(ctx, c.record, fronts, c.opt)
	defer c.load.http.CloseIdleConnections()
	first := c.top.places
	if c.top.grow {
		first = slices.DeleteFunc(slices.Clone(first), func(p place) bool { return p.stores() && p.name != c.top.cores()[0] })
	}
	if err := c.launch(ctx, first); err != nil {
		return err
	}
	soft, cancel := context.WithCancel(ctx)
	defer cancel()
	work, stop := context.WithCancel(soft)
	defer stop()
	c.people = c.load.people(c.opt)
	c.bound = c.absentBounds()
	if c.scenario.flood {
		if err := c.startFlood(soft); err != nil {
			return err
		}
	}
	var err error
	c.writers, err = c.write(soft, fronts)
	if err != nil {
		return err
	}
	end, pushed, played := c.work(work, soft), c.pushes(work, soft), c.play(work, soft)
	c.breakThings(ctx)
	pause(ctx, aftermath) // what comes next is a load of its own, which nothing measured may meet
	stop()
	end()
	c.verdicts = slices.Concat(c.verdicts, []verdict{c.settle(ctx)}, pushed(), played())
	if n := len(c.joined); n > 1 {
		c.verdicts = append(c.verdicts, c.balance(ctx))
	}
	if err := c.writers.end(); err != nil && ctx.Err() == nil { // else they were killed because the campaign ends
		return err
	}
	c.load.probeAll(ctx, c.opt.Settle)
	if len(c.top.cores()) > 1 {
		c.verdicts = append(c.verdicts, c.replicas(ctx))
	}
	c.measure(ctx)
	cancel()
	for _, p := range c.people {
		p.leave(false)
	}
	c.load.running.Wait()
	c.shutdown()
	return context.Cause(ctx)
}

// launch starts nodes and waits until they are ready.
func (c *campaign) launch(ctx context.Context, places []place) error {
	for _, p := range places {
		if err := c.nodes[p.name].start(); err != nil {
			return err
		}
		c.joined[p.name] = true
	}
	ctx, cancel := context.WithTimeout(ctx, startPatience)
	defer cancel()
	for _, p := range places {
		if err := c.nodes[p.name].awaitReady(ctx); err != nil {
			c.noteStuckStarts(ctx)
			return fmt.Errorf("the cluster did not start: %w", err)
		}
	}
	return c.whole(ctx, startPatience)
}

// work starts the workload and waits until everybody is there; end waits for what stops with work.
func (c *campaign) work(work, soft context.Context) (end func()) {
	c.load.running.Go(func() { c.load.balancer.check(soft) })
	c.load.readers(soft)
	c.load.statuses(work, soft)
	c.load.running.Go(func() { c.load.lookUp(work) })
	c.load.talk(work, soft, c.roomsThatLast())
	n := 0
	for some := range slices.Chunk(c.people, maxObserved) {
		var names []string
		for _, p := range some {
			names = append(names, p.name)
		}
		for range observersEach {
			c.load.observe(soft, fmt.Sprint("o", n), names)
			n++
		}
	}
	var living, arriving sync.WaitGroup
	for _, p := range c.people {
		arriving.Add(1)
		living.Go(func() { p.live(work, arriving.Done) })
	}
	arriving.Wait()
	return func() {
		c.writers.rest()
		living.Wait()
	}
}

// progress shows how far the faults are, until stop is called; say names what happens now.
func (c *campaign) progress() (say func(string), stop func()) {
	begin, what := time.Now(), "warming up"
	stopping := make(chan struct{})
	var bar sync.WaitGroup
	bar.Go(func() {
		for {
			select {
			case <-stopping:
				return
			case <-time.After(poll):
				c.note(func() {
					part := float64(time.Since(begin)) / float64(c.opt.Length)
					if c.opt.Faults > 0 {
						part = float64(c.cycles) / float64(c.opt.Faults)
					}
					c.show(part, fmt.Sprintf("%s  %d faults  %s", c.scenario.Name, c.cycles, what))
				})
			}
		}
	})
	return func(s string) { c.note(func() { what = s }) }, func() {
		close(stopping)
		bar.Wait()
	}
}

// over ends when no new fault is to begin.
func (c *campaign) over(ctx context.Context) (context.Context, context.CancelFunc) {
	if c.opt.Faults > 0 {
		return context.WithCancel(ctx)
	}
	return context.WithTimeout(ctx, c.opt.Length)
}

// each has do inject one fault after the other until the time is over, or their number; one at least.
func (c *campaign) each(ctx, over context.Context, say func(string), do func(*planner, injection)) {
	plan := newPlanner(c.opt.Seed, c.faultsOf, c.top, c.opt.Length/3)
	for wait := ctx; wait.Err() == nil && (c.opt.Faults == 0 || c.cycles < c.opt.Faults); wait = over {
		after, i := plan.next()
		if hold := cmp.Or(c.opt.Hold, min(c.scenario.holds[i.fault], plan.longest)); hold > 0 && i.hold > 0 {
			i.hold = hold
		}
		say("")
		if !pause(wait, after) {
			break
		}
		say(i.String())
		c.tell(i.String())
		do(plan, i)
		c.note(func() { c.cycles++ })
	}
}

// breakThings injects faults under load.
func (c *campaign) breakThings(ctx context.Context) {
	say, stop := c.progress()
	defer stop()
	over, cancel := c.over(ctx)
	defer cancel()
	c.growUp(over)
	c.each(ctx, over, say, func(_ *planner, i injection) {
		c.inject(ctx, i)
		c.measure(ctx)
	})
	if c.top.grow {
		c.shrink(ctx)
	}
}

func (c *campaign) roomsThatLast() int { return cmp.Or(c.scenario.rooms, fewRooms) }

// growUp starts the cores that a growing cluster does not begin with. From then on the first one joins like the others: if it
// came back without its data and without --join, it would be a cluster of its own.
func (c *campaign) growUp(ctx context.Context) {
	for _, p := range c.top.places {
		if c.joined[p.name] || !pause(ctx, growEach) {
			continue
		}
		c.tell("join " + p.name)
		from := c.now()
		if err := c.launch(ctx, []place{p}); err != nil {
			c.wrong("%s failed to join: %v", p.name, err)
		}
		c.note(func() {
			c.faults = append(c.faults, faultSpan{Fault: join, Nodes: []string{p.name}, From: from, To: c.now()})
		})
	}
	if c.top.grow {
		c.top.grown = true
		first := c.nodes[c.top.cores()[0]]
		first.args = c.arguments(first.place)
	}
}

// shrink takes cores away for good until as many are left as hold each shard.
func (c *campaign) shrink(ctx context.Context) {
	cores := c.top.cores()
	for len(cores) > replicas && ctx.Err() == nil {
		name := cores[len(cores)-1]
		cores = cores[:len(cores)-1]
		c.tell("leave " + name)
		span := faultSpan{Fault: leave, Nodes: []string{name}, From: c.now()}
		err := c.empty(ctx, c.nodes[name])
		delete(c.joined, name)
		span.To = c.now()
		if err = cmp.Or(err, c.whole(ctx, c.opt.Settle)); err != nil && ctx.Err() == nil {
			c.wrong("%s failed to leave: %v", name, err)
		}
		span.Whole = c.now()
		c.note(func() { c.faults = append(c.faults, span) })
	}
}

// recover waits until every server is ready again and has its replicas.
func (c *campaign) recover(ctx context.Context, i injection) {
	limit := c.opt.Settle
	if i.fault == wipe || i.fault == drainCore {
		limit = growPatience
	}
	if err := c.whole(ctx, limit); err != nil && ctx.Err() == nil {
		c.wrong("the cluster has not recovered %v after %v: %v", limit, i, err)
	}
}

// settle waits, after the load has ended, until presence is right everywhere and all that was
// acknowledged has arrived.
func (c *campaign) settle(ctx context.Context) verdict {
	c.show(1, c.scenario.Name+"  settling")
	unseen := c.unseen(ctx)
	allowed := c.allowed()
	limited, cancel := context.WithTimeout(ctx, allowed)
	defer cancel()
	begin := time.Now()
	final(limited, c.people)
	want, have := judge(c.people)
	v := converged(want, have)
	for len(v.Violations) > 0 && pause(limited, poll) {
		v = converged(want, have)
	}
	c.explain(ctx, want, have)
	for _, text := range unseen {
		v.fail("%s", text)
	}
	v.Note = fmt.Sprintf("after %v; allowed %v", time.Since(begin).Round(time.Millisecond), allowed)
	patience, cancel := context.WithTimeout(ctx, c.opt.Settle)
	defer cancel()
	for c.load.missing()+c.load.ledger.behind() > 0 && pause(patience, poll) {
	}
	c.load.standing(ctx, c.roomsThatLast(), c.opt.Settle)
	return v
}

// unseen waits until all that was set under load has been seen, before other changes hide what was lost. It returns what has not.
func (c *campaign) unseen(ctx context.Context) []string {
	ctx, cancel := context.WithTimeout(ctx, c.opt.Settle)
	defer cancel()
	for len(c.load.exact.unseen()) > 0 && pause(ctx, poll) {
	}
	return c.load.exact.unseen()
}

// allowed is the time until presence must be right: where servers with clients were broken, the storm guard may hold
// back that some of these have left.
func (c *campaign) allowed() time.Duration {
	fronts := c.top.fronts()
	for _, f := range c.faults {
		if slices.ContainsFunc(f.Nodes, func(name string) bool { return slices.Contains(fronts, name) }) {
			return max(c.opt.Settle, c.bound.latest)
		}
	}
	return c.opt.Settle
}

// explained is how many wrong views are explained.
const explained = 5

// explain keeps what the servers know of the first views that are wrong beside the report.
func (c *campaign) explain(ctx context.Context, want []expected, have func(expected) viewed) {
	n := 0
	for _, w := range want {
		if n == explained {
			return
		}
		if w.unlike(have(w)) == "" {
			continue
		}
		n++
		for _, front := range c.load.fronts {
			var said json.RawMessage
			if err := c.load.call(ctx, front, callPatience, http.MethodGet, "/v1/explain/"+w.user+"?watcher="+w.watcher, "", &said); err != nil {
				said = []byte(err.Error())
			}
			name := fmt.Sprintf("explain-%s-%s-%s.json", w.user, w.watcher, front.name)
			if err := os.WriteFile(filepath.Join(c.dir, name), said, 0o644); err != nil {
				c.tell(err.Error())
			}
		}
	}
}

// shutdown stops all servers in good order.
func (c *campaign) shutdown() {
	for _, kind := range []bool{false, true} { // edges first
		var all sync.WaitGroup
		for _, n := range c.nodes {
			if n.stores() == kind {
				all.Go(func() {
					if err := n.stop(stopPatience); err != nil {
						c.wrong("%v", err)
					}
				})
			}
		}
		all.Wait()
	}
}

// audits reads all audit files. The last line may be torn by a kill.
func (c *campaign) audits() ([]acknowledged, error) {
	var list []acknowledged
	for _, name := range c.top.cores() {
		f, err := os.Open(c.auditFile(name))
		if errors.Is(err, os.ErrNotExist) {
			continue
		}
		if err != nil {
			return nil, err
		}
		lines := bufio.NewScanner(f)
		for lines.Scan() {
			var a acknowledged
			if json.Unmarshal(lines.Bytes(), &a) == nil && !slices.Contains(c.announced, a.ClientID) {
				list = append(list, a)
			}
		}
		if err := errors.Join(lines.Err(), f.Close()); err != nil {
			return nil, err
		}
	}
	return list, nil
}
