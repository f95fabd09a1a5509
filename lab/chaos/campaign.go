//go:build linux

package chaos

import (
	"bufio"
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"sync"
	"time"
)

const (
	startTimeout = 2 * time.Minute // until all servers of a new cluster are ready
	stopTimeout  = time.Minute
	pollInterval = 200 * time.Millisecond
	defaultRooms = 4   // persistent rooms, in scenarios that are not about chat
	drainRate    = 200 // sessions per second that a draining edge node closes, if it holds all sessions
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

func (c *campaign) persistentRooms() int { return cmp.Or(c.scenario.rooms, defaultRooms) }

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
