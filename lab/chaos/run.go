//go:build linux

package chaos

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"log"
	"math/rand/v2"
	"os"
	"path/filepath"
	"runtime/debug"
	"strings"
	"time"

	"muster/internal/progress"
)

const generatorGC = 400

// errViolated means that a check failed or a scenario could not run.
var errViolated = errors.New("a check failed or a scenario could not run; see the report")

// Run runs the scenarios and writes their report. It returns an error if a check failed, a scenario could not run, or
// ctx ended. All processes that it started have exited when it returns.
func Run(ctx context.Context, opt Options) error {
	if err := opt.Check(); err != nil {
		return err
	}
	if opt.Seed == 0 {
		opt.Seed = rand.Uint64() >> 1
	}
	defer debug.SetGCPercent(debug.SetGCPercent(generatorGC)) // collect less often, to leave CPU for the servers
	report := Report{Seed: opt.Seed, Replay: opt.replayCommand(), At: time.Now().UTC()}
	report.Nodes = newTopology(opt).where(func(nodeSpec) bool { return true })
	lines := log.New(opt.Progress, "", 0)
	showsBar := opt.Terminal && !opt.JSON && opt.Jobs == 1
	bar := &progress.Bar{W: opt.Progress, On: showsBar}
	scenarios := opt.selectedScenarios()
	var networks []*network
	var jobs []func(Scenario) Result
	for range min(opt.Jobs, len(scenarios)) {
		net, err := openNetwork(opt.Loopback)
		if err != nil {
			return err
		}
		defer net.close()
		r := &runner{opt: opt, net: net, bar: bar, lines: lines}
		jobs = append(jobs, func(s Scenario) Result { return r.runScenario(ctx, s) })
		networks = append(networks, net)
	}
	lines.Printf("seed %d; to repeat this plan: %s", opt.Seed, report.Replay)
	report.Results = runJobs(ctx, scenarios, jobs)
	bar.Clear()
	report.LeftOut = networks[0].unsupported
	if err := report.write(opt); err != nil {
		return err
	}
	if ctx.Err() != nil {
		return errors.New("interrupted; all servers were stopped")
	}
	if report.failed() {
		return errViolated
	}
	return nil
}

// runner runs one scenario at a time, on its own network.
type runner struct {
	opt          Options
	net          *network
	bar          *progress.Bar // shared, and therefore off if there are several runners
	lines        *log.Logger
	routerTested bool // whether testRouter has run
}

// runScenario runs one scenario. If none of its faults is possible, it is skipped, or fails if it was requested by
// name.
func (r *runner) runScenario(ctx context.Context, s Scenario) Result {
	res := Result{Scenario: s.Name}
	top := newTopology(r.opt)
	top.grow = s.grow
	if err := r.testRouter(top); err != nil {
		res.Error = err.Error()
		return res
	}
	wanted := s.faults
	if len(wanted) == 0 {
		wanted = everyFault()
	}
	can, skipped := filterFaults(wanted, top, r.net.supports)
	if s.drill {
		can, skipped = filterDrill(wanted[0], r.opt, r.net.supports)
	}
	res.LeftOut = skipped
	if len(can) == 0 {
		res.Skipped = strings.Join(skipped, "; ")
		if len(r.opt.Scenarios) > 0 {
			res.Error, res.Skipped = res.Skipped, ""
		}
		return res
	}
	dir := filepath.Join(r.opt.Report, s.Name)
	if err := os.RemoveAll(dir); err != nil {
		res.Error = err.Error()
		return res
	}
	c := &campaign{
		history: &history{start: time.Now()}, opt: r.opt, scenario: s, enabledFaults: can, dir: dir, net: r.net,
		top: top, joined: map[string]bool{}, log: r.newLogger(s.Name),
		showProgress: func(part float64, what string) { r.bar.Show(what, part, 1) },
	}
	err := c.run(ctx)
	r.net.detachNodes(c.top.specs)
	c.fillResult(&res, err)
	if res.failed() {
		c.log("FAILED: " + res.firstProblem())
		return res
	}
	c.log("passed")
	_ = os.RemoveAll(filepath.Join(dir, "data"))
	return res
}

// testRouter detects which network faults the router supports. It runs once, and needs two nodes.
func (r *runner) testRouter(top topology) error {
	if r.routerTested || !r.net.namespaces || len(top.specs) < 2 {
		return nil
	}
	r.routerTested = true
	a, b := top.specs[0], top.specs[1]
	if err := errors.Join(r.net.attachNode(&a, 1), r.net.attachNode(&b, 2)); err != nil {
		return err
	}
	r.net.detectRouterSupport(a, b)
	r.net.detachNodes([]nodeSpec{a, b})
	return nil
}

// newLogger returns a function that prints a line above the progress bar.
func (r *runner) newLogger(scenario string) func(string) {
	start := time.Now()
	return func(line string) {
		r.bar.Clear()
		r.lines.Printf("%7.1f s  %s: %s", time.Since(start).Seconds(), scenario, line)
	}
}

// fillResult fills res with the measurements and, if the campaign ran without error, the verdicts.
func (c *campaign) fillResult(res *Result, err error) {
	res.Length = c.now()
	acks, readErr := c.readAudits()
	if err = errors.Join(err, readErr); err != nil {
		res.Error = err.Error()
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	res.Faults, res.Samples, res.Gaps = c.faults, c.samples, findGaps(c.probes)
	res.Failures = c.failures
	res.Outcome = c.outcome
	res.Leaders, res.Latency = findLeaderChanges(acks, c.start), latencies(c.sends)
	fine := map[uint32]bool{}
	for shard := range fineUsers() {
		fine[shard] = true
	}
	if c.load != nil && !c.scenario.formation && !c.scenario.drill {
		res.Measures = measureFaults(c.faults, measurePauses(c.sends, res.Leaders, shardOf, fine),
			c.load.delays.allDelays())
	}
	if g := c.games; g != nil {
		g.b.withLock(func() { res.Measures = append(res.Measures, lobbyMeasures(c.faults, g.b.ops)...) })
	}
	res.Measures = append(res.Measures, c.measures...)
	acked := 0
	for _, s := range c.sends {
		if s.acked {
			acked++
		}
	}
	res.Counts = map[string]int{
		"faults": c.injected, "sends": len(c.sends), "acknowledged": acked, "deliveries": len(c.deliveries),
		"status operations": len(c.ops), "views": len(c.views), "probes": len(c.probes),
	}
	for _, op := range c.ops {
		switch {
		case op.linearizable:
			res.Counts["linearizable reads"]++
		case op.write && !op.unknown:
			res.Counts["status writes"]++
		}
	}
	if err == nil {
		res.Verdicts = c.runCheckers(acks)
	}
}

// write saves report.json and report.html in the report directory, and prints the result to Options.Out.
func (r Report) write(opt Options) error {
	if err := os.MkdirAll(opt.Report, 0o755); err != nil {
		return err
	}
	data, err := json.MarshalIndent(r, "", " ")
	if err != nil {
		return err
	}
	if err := os.WriteFile(filepath.Join(opt.Report, "report.json"), append(data, '\n'), 0o644); err != nil {
		return err
	}
	page, err := r.renderPage()
	if err != nil {
		return err
	}
	if err := os.WriteFile(filepath.Join(opt.Report, "report.html"), page, 0o644); err != nil {
		return err
	}
	if opt.JSON {
		return json.NewEncoder(opt.Out).Encode(r)
	}
	r.writeTable(opt.Out)
	fmt.Fprintf(opt.Out, "report: %s\n", filepath.Join(opt.Report, "report.html"))
	return nil
}

// replayCommand returns the command line that repeats this plan.
func (o Options) replayCommand() string {
	line := append([]string{"muster", "chaos"}, o.Scenarios...)
	line = append(line, fmt.Sprintf("--seed %d --minutes %g --cores %d --edges %d --both %d "+
		"--sessions %d --watches %d --changes %d --sends %d",
		o.Seed, o.Length.Minutes(), o.Cores, o.Edges, o.Both, o.Sessions, o.Watches, o.Changes, o.Sends))
	if o.Faults > 0 {
		line = append(line, fmt.Sprint("--faults ", o.Faults))
	}
	if o.Hold > 0 {
		line = append(line, "--hold "+o.Hold.String())
	}
	if o.Settle != defaultSettle {
		line = append(line, "--settle", o.Settle.String())
	}
	if o.Server != "" {
		line = append(line, "--server", o.Server)
	}
	if o.From != "" {
		line = append(line, "--from", o.From)
	}
	if o.Proxy != "" {
		line = append(line, "--proxy", o.Proxy)
	}
	if o.Clients != "" {
		line = append(line, fmt.Sprintf("--clients %q", o.Clients))
	}
	if o.Victim != "" {
		line = append(line, "--victim", o.Victim)
	}
	if o.Slack > 0 {
		line = append(line, "--slack", o.Slack.String())
	}
	for _, s := range o.Serve {
		line = append(line, "--serve="+s)
	}
	if o.Loopback {
		line = append(line, "--loopback")
	}
	return strings.Join(line, " ")
}
