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
	startTimeout   = 2 * time.Minute // until all servers of a new cluster are ready
	rebuildTimeout = 3 * time.Minute // until lost replicas have been rebuilt
	stopTimeout    = time.Minute
	joinInterval   = 5 * time.Second
	pollInterval   = 200 * time.Millisecond
	defaultRooms   = 4   // persistent rooms, in scenarios that are not about chat
	drainRate      = 200 // sessions per second that a draining edge node closes, if it holds all sessions
)

// campaign is one run of a scenario, on its own cluster.
type campaign struct {
	*history
	opt           Options
	scenario      Scenario
	enabledFaults []fault
	dir           string
	net           *network
	top           topology
	nodes         map[string]*node
	workers       map[string]*node // the bot's processes; nil if the scenario has no bot
	load          *workload
	writers       *writerProcess
	people        []*person
	games         *lobbyWorkload                  // nil if the scenario has no lobbies
	flood         *flood                          // nil if the scenario has no overload
	log           func(string)                    // prints a line about the campaign's progress
	showProgress  func(part float64, what string) // updates the progress bar

	proxies         []*node          // the processes of Options.Proxy
	floatingAddress *floatingAddress // nil unless there are several proxies

	joined     map[string]bool // nodes that have been started
	announced  []string        // client IDs of announcements, which the history does not record
	verdicts   []verdict
	measures   []Measure // of workloads that measure for themselves
	outcome    *Outcome  // of a drill
	formations verdict   // the verdict of a scenario that forms clusters
	injected   int
}

// prepare creates the namespaces, directories and nodes. It starts no process.
func (c *campaign) prepare() error {
	for i := range c.top.specs {
		p := &c.top.specs[i]
		p.data = filepath.Join(c.dir, "data", p.name)
		if err := c.net.attachNode(p, i+1); err != nil {
			return err
		}
		if p.isCore() && c.diskFaults() {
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
	for _, p := range c.top.specs {
		c.nodes[p.name] = &node{
			nodeSpec: p, crashed: c.crashed, logFile: filepath.Join(c.dir, "logs", p.name+".log"),
			program: cmp.Or(c.opt.From, c.opt.Server), args: c.arguments(p),
		}
	}
	return nil
}

// arguments returns the command line of a node's process.
func (c *campaign) arguments(p nodeSpec) []string {
	window := max(time.Second, time.Duration(c.opt.Sessions)*time.Second/drainRate)
	more := []string{"--drain-window", window.String()}
	if slices.Contains(c.enabledFaults, slowDisks) || slices.Contains(c.enabledFaults, slowDisk) {
		more = append(more, "--sync-file", c.syncFile(p.name))
	}
	if c.scenario.push {
		more = append(more, "--push")
	}
	if c.scenario.lobbies {
		more = append(more, matchmakingFlags...)
	}
	if c.scenario.bots {
		more = append(more, "--bots", botUser)
	}
	return c.top.arguments(p, c.auditFile(p.name), append(more, c.opt.Serve...))
}

func (c *campaign) diskFaults() bool {
	return slices.Contains(c.enabledFaults, diskLow) || slices.Contains(c.enabledFaults, diskFull)
}

func (c *campaign) auditFile(name string) string { return filepath.Join(c.dir, "audit", name+".jsonl") }

// failf records a violation that the campaign detected directly, without a checker.
func (c *campaign) failf(format string, args ...any) {
	text := fmt.Sprintf("%v: ", c.now().Round(time.Millisecond)) + fmt.Sprintf(format, args...)
	c.withLock(func() { c.violations = append(c.violations, text) })
	c.log("WRONG " + text)
}

// run starts the servers, runs the workload and the nemesis, and stops the servers. An error means that the campaign
// itself failed; violations are recorded instead.
func (c *campaign) run(ctx context.Context) error {
	defer func() {
		for _, n := range c.nodes {
			n.kill()
		}
	}()
	if err := c.prepare(); err != nil {
		return err
	}
	var frontends []nodeSpec
	for _, name := range c.top.frontends() {
		frontends = append(frontends, c.top.spec(name))
	}
	if c.scenario.formation {
		return c.runFormations(ctx)
	}
	c.load = newWorkload(ctx, c.history, frontends, c.opt)
	defer c.load.http.CloseIdleConnections()
	if c.scenario.drill {
		c.load.transport = newBalancer(frontends, true) // its limits assume one of the shipped proxies
		return c.runDrill(ctx)
	}
	first := c.top.specs
	if c.top.grow {
		first = slices.DeleteFunc(slices.Clone(first), func(p nodeSpec) bool {
			return p.isCore() && p.name != c.top.cores()[0]
		})
	}
	if err := c.launch(ctx, first); err != nil {
		return err
	}
	return c.runWorkload(ctx)
}

// runWorkload runs the workload and the nemesis on a started cluster, and then stops it.
func (c *campaign) runWorkload(ctx context.Context) error {
	defer c.stopProxies()
	err := c.startProxies(ctx, 1)
	if err != nil {
		return err
	}
	clientCtx, cancel := context.WithCancel(ctx)
	defer cancel()
	work, stop := context.WithCancel(clientCtx)
	defer stop()
	c.people = c.load.newPeople(c.opt)
	if c.scenario.flood {
		if err := c.startFlood(clientCtx); err != nil {
			return err
		}
	}
	if c.writers, err = c.startWriters(clientCtx, c.load.frontends); err != nil {
		return err
	}
	awaitWorkload := c.startWorkload(work, clientCtx)
	checkPushes, checkBots := c.startPushes(work, clientCtx), c.startBots(work, clientCtx)
	checkTurns, checkLobbies := c.startTurns(work, clientCtx), c.startLobbies(work, clientCtx)
	c.runNemesis(ctx)
	sleep(ctx, aftermath) // the next steps add load, which must not affect the measurements of the last fault
	stop()
	awaitWorkload()
	c.verdicts = slices.Concat(c.verdicts, []verdict{c.settle(ctx)}, checkPushes(), checkLobbies(), checkTurns(),
		checkBots())
	if slices.Contains(c.enabledFaults, overload) && len(c.joined) > 1 {
		quarantines := verdict{Checker: "false quarantine", Of: "readings"}
		c.checkNoQuarantines(ctx, &quarantines)
		c.verdicts = append(c.verdicts, quarantines.finish())
	}
	if n := len(c.joined); n > 1 {
		c.verdicts = append(c.verdicts, c.awaitBalance(ctx))
	}
	if err := c.writers.stop(); err != nil && ctx.Err() == nil { // canceling ctx kills the writer process
		return err
	}
	c.load.probeAll(ctx, c.opt.Settle)
	if len(c.top.cores()) > 1 {
		c.verdicts = append(c.verdicts, c.compareReplicas(ctx))
	}
	c.sampleProcesses(ctx)
	cancel()
	for _, p := range c.people {
		p.leave(false)
	}
	c.load.running.Wait()
	c.shutdown()
	return context.Cause(ctx)
}

// launch starts nodes and waits until they are ready.
func (c *campaign) launch(ctx context.Context, places []nodeSpec) error {
	for _, p := range places {
		if err := c.nodes[p.name].start(); err != nil {
			return err
		}
		c.joined[p.name] = true
	}
	ctx, cancel := context.WithTimeout(ctx, startTimeout)
	defer cancel()
	for _, p := range places {
		if err := c.nodes[p.name].awaitReady(ctx); err != nil {
			c.recordStuckStarts(ctx)
			return fmt.Errorf("the cluster did not start: %w", err)
		}
	}
	return c.awaitHealthy(ctx, startTimeout)
}

// startWorkload starts the workload and waits until all presence users are connected. Activity stops when work ends,
// and clients stay connected until clientCtx ends. The returned function waits for the activity to stop.
func (c *campaign) startWorkload(work, clientCtx context.Context) (end func()) {
	c.load.startReaders(clientCtx)
	c.load.startStatusOps(work, clientCtx)
	c.load.running.Go(func() { c.load.pollOutboxes(work) })
	c.load.startChat(work, clientCtx, c.persistentRooms())
	n := 0
	for some := range slices.Chunk(c.people, maxObserved) {
		var names []string
		for _, p := range some {
			names = append(names, p.name)
		}
		for range observersEach {
			c.load.startObserver(clientCtx, fmt.Sprint("o", n), names)
			n++
		}
	}
	var living, arriving sync.WaitGroup
	for _, p := range c.people {
		arriving.Add(1)
		living.Go(func() { p.run(work, arriving.Done) })
	}
	arriving.Wait()
	return func() {
		c.writers.stopSends()
		living.Wait()
	}
}

// startProgress updates the progress bar until stop is called. setStatus sets the text beside the bar.
func (c *campaign) startProgress() (setStatus func(string), stop func()) {
	begin, what := time.Now(), "warming up"
	stopping := make(chan struct{})
	var bar sync.WaitGroup
	bar.Go(func() {
		for {
			select {
			case <-stopping:
				return
			case <-time.After(pollInterval):
				c.withLock(func() {
					part := float64(time.Since(begin)) / float64(c.opt.Length)
					if c.opt.Faults > 0 {
						part = float64(c.injected) / float64(c.opt.Faults)
					}
					c.showProgress(part, fmt.Sprintf("%s  %d faults  %s", c.scenario.Name, c.injected, what))
				})
			}
		}
	})
	return func(s string) { c.withLock(func() { what = s }) }, func() {
		close(stopping)
		bar.Wait()
	}
}

// faultPhase returns a context that ends when no new fault should start.
func (c *campaign) faultPhase(ctx context.Context) (context.Context, context.CancelFunc) {
	if c.opt.Faults > 0 {
		return context.WithCancel(ctx)
	}
	return context.WithTimeout(ctx, c.opt.Length)
}

// forEachFault calls inject for each fault of the plan, until over ends or Options.Faults is reached. It injects at
// least one fault.
func (c *campaign) forEachFault(ctx, over context.Context, setStatus func(string), inject func(*planner, injection)) {
	plan := newPlanner(c.opt.Seed, c.enabledFaults, c.top, c.opt.Length/3)
	for wait := ctx; wait.Err() == nil && (c.opt.Faults == 0 || c.injected < c.opt.Faults); wait = over {
		after, i := plan.next()
		if hold := cmp.Or(c.opt.Hold, min(c.scenario.holds[i.fault], plan.maxHold)); hold > 0 && i.hold > 0 {
			i.hold = hold
		}
		setStatus("")
		if !sleep(wait, after) {
			break
		}
		if i.fault == killEdge {
			i.nodes = []string{edgeWithUsers(i.nodes[0], plan.edges, c.people)}
		}
		setStatus(i.String())
		c.log(i.String())
		inject(plan, i)
		c.withLock(func() { c.injected++ })
	}
}

// runNemesis injects the plan's faults, one at a time, while the workload runs.
func (c *campaign) runNemesis(ctx context.Context) {
	setStatus, stop := c.startProgress()
	defer stop()
	over, cancel := c.faultPhase(ctx)
	defer cancel()
	c.growCluster(over)
	c.forEachFault(ctx, over, setStatus, func(_ *planner, i injection) {
		c.inject(ctx, i)
		c.sampleProcesses(ctx)
	})
	if c.top.grow {
		c.shrinkCluster(ctx)
	}
}

func (c *campaign) persistentRooms() int { return cmp.Or(c.scenario.rooms, defaultRooms) }

// growCluster starts the remaining core nodes of a growing cluster. It then gives the first node --join like the
// others, because that node would otherwise form a new cluster if it restarted without its data.
func (c *campaign) growCluster(ctx context.Context) {
	for _, p := range c.top.specs {
		if c.joined[p.name] || !sleep(ctx, joinInterval) {
			continue
		}
		c.log("join " + p.name)
		from := c.now()
		if err := c.launch(ctx, []nodeSpec{p}); err != nil {
			c.failf("%s failed to join: %v", p.name, err)
		}
		c.withLock(func() {
			c.faults = append(c.faults, faultSpan{Fault: join, Nodes: []string{p.name}, From: from, To: c.now()})
		})
	}
	if c.top.grow {
		c.top.grown = true
		first := c.nodes[c.top.cores()[0]]
		first.args = c.arguments(first.nodeSpec)
	}
}

// shrinkCluster permanently removes core nodes until their number equals the replication factor.
func (c *campaign) shrinkCluster(ctx context.Context) {
	cores := c.top.cores()
	for len(cores) > replicas && ctx.Err() == nil {
		name := cores[len(cores)-1]
		cores = cores[:len(cores)-1]
		c.log("leave " + name)
		span := faultSpan{Fault: leave, Nodes: []string{name}, From: c.now()}
		err := c.drainAndStop(ctx, c.nodes[name])
		delete(c.joined, name)
		span.To = c.now()
		if err = cmp.Or(err, c.awaitHealthy(ctx, c.opt.Settle)); err != nil && ctx.Err() == nil {
			c.failf("%s failed to leave: %v", name, err)
		}
		span.Whole = c.now()
		c.withLock(func() { c.faults = append(c.faults, span) })
	}
}

// awaitRecovery waits until the cluster is healthy again after a fault, and records a violation if it times out.
func (c *campaign) awaitRecovery(ctx context.Context, i injection) {
	limit := c.opt.Settle
	if i.fault == wipe || i.fault == drainCore {
		limit = rebuildTimeout
	}
	if err := c.awaitHealthy(ctx, limit); err != nil && ctx.Err() == nil {
		c.failf("the cluster has not recovered %v after %v: %v", limit, i, err)
	}
}

// settle runs after the workload has stopped. It waits until presence has converged and all acknowledged messages have
// been delivered, and returns the verdict on presence.
func (c *campaign) settle(ctx context.Context) verdict {
	c.showProgress(1, c.scenario.Name+"  settling")
	unseen := c.awaitStatuses(ctx)
	allowed := max(c.opt.Settle, departureLimit)
	limited, cancel := context.WithTimeout(ctx, allowed)
	defer cancel()
	begin := time.Now()
	setFinalStates(limited, c.people)
	want, have := finalViews(c.people)
	v := checkConvergence(want, have)
	for len(v.Violations) > 0 && sleep(limited, pollInterval) {
		v = checkConvergence(want, have)
	}
	c.saveExplanations(ctx, want, have)
	for _, text := range unseen {
		v.fail("%s", text)
	}
	v.Note = fmt.Sprintf("after %v; allowed %v", time.Since(begin).Round(time.Millisecond), allowed)
	c.settleMessages(ctx)
	return v
}

// settleMessages waits until the readers have received all messages, and checks the final state of the rooms.
func (c *campaign) settleMessages(ctx context.Context) {
	deliveryCtx, cancel := context.WithTimeout(ctx, c.opt.Settle)
	defer cancel()
	for c.load.countUndelivered()+c.load.chat.countBehind() > 0 && sleep(deliveryCtx, pollInterval) {
	}
	c.load.checkFinalChat(ctx, c.persistentRooms(), c.opt.Settle)
}

// awaitStatuses waits until watchers have received every status that was set under load, because later changes would
// hide a lost one. It returns a description of each status that is still missing.
func (c *campaign) awaitStatuses(ctx context.Context) []string {
	ctx, cancel := context.WithTimeout(ctx, c.opt.Settle)
	defer cancel()
	for len(c.load.delays.undelivered()) > 0 && sleep(ctx, pollInterval) {
	}
	return c.load.delays.undelivered()
}

// maxExplained limits how many wrong views saveExplanations looks up.
const maxExplained = 5

// saveExplanations saves the servers' /v1/explain output for the first wrong views next to the report.
func (c *campaign) saveExplanations(ctx context.Context, want []expectedView, have func(expectedView) actualView) {
	n := 0
	for _, w := range want {
		if n == maxExplained {
			return
		}
		if w.diff(have(w)) == "" {
			continue
		}
		n++
		for _, front := range c.load.frontends {
			var reply json.RawMessage
			path := "/v1/explain/" + w.user + "?watcher=" + w.watcher
			if err := c.load.call(ctx, front, callTimeout, http.MethodGet, path, "", &reply); err != nil {
				reply = []byte(err.Error())
			}
			name := fmt.Sprintf("explain-%s-%s-%s.json", w.user, w.watcher, front.name)
			if err := os.WriteFile(filepath.Join(c.dir, name), reply, 0o644); err != nil {
				c.log(err.Error())
			}
		}
	}
}

// shutdown stops all servers gracefully.
func (c *campaign) shutdown() {
	for _, kind := range []bool{false, true} { // edges first
		var all sync.WaitGroup
		for _, n := range c.nodes {
			if n.isCore() == kind {
				all.Go(func() {
					if err := n.stop(stopTimeout); err != nil {
						c.failf("%v", err)
					}
				})
			}
		}
		all.Wait()
	}
}

// readAudits reads the audit files of all core nodes. It skips invalid lines, because a kill can truncate one.
func (c *campaign) readAudits() ([]auditEntry, error) {
	var list []auditEntry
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
			var a auditEntry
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
