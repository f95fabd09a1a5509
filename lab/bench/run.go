//go:build linux

package bench

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"muster/internal/progress"
)

// errFailed says that what arrived was not what had to arrive.
var errFailed = errors.New("a run failed its correctness checks; see the results")

// runner is one call of the benchmark.
type runner struct {
	opt     Options
	ctx     context.Context
	place   placement
	bar     progress.Bar
	results []*Result
	load    string // processes that wanted to run in the minute before the call
	data    string // in which the cores of a cluster keep theirs; "": where it goes with them

	defaultLimits bool          // new servers keep their default rate limits
	certificate   *certificate  // if not nil, new single servers use TLS
	installation  *installation // if not nil, new nodes of a cluster use it instead of --dev
}

// onOneServer is a scenario that is given a server, and a fleet without members.
func onOneServer(run func(*runner, *fleet) error) func(*runner) error {
	return func(r *runner) error { return r.withFleet(func(f *fleet) error { return run(r, f) }) }
}

// part is a run of a scenario that --part can select.
type part struct {
	name string
	run  func() error
}

// runParts runs the selected part, or all of them. Each starts its own servers.
func (r *runner) runParts(parts ...part) error {
	if r.opt.URL != "" {
		return fmt.Errorf("%s starts its own servers and does not accept --url", r.opt.Scenario)
	}
	var names []string
	for _, p := range parts {
		names = append(names, p.name)
		if r.opt.Part != "" && r.opt.Part != p.name {
			continue
		}
		if err := p.run(); err != nil {
			return err
		}
	}
	if r.opt.Part != "" && !slices.Contains(names, r.opt.Part) {
		return fmt.Errorf("%s: --part must be one of %s", r.opt.Scenario, strings.Join(names, ", "))
	}
	return nil
}

// Run executes one scenario and writes its results. The error is non-nil when a run
// could not be made or its checks of correctness failed; a missed goal is none.
func Run(ctx context.Context, opt Options) error {
	scenarios := map[string]func(*runner) error{
		"floor": (*runner).floor, "connect": (*runner).connect, "watch": (*runner).watch,
		"churn": onOneServer((*runner).churn), "peer": (*runner).peer, "room": (*runner).room,
		"lobby": (*runner).lobby, "match": (*runner).match, "abuse": (*runner).abuse,
		"turns": (*runner).turns, "search": (*runner).search, "release": (*runner).release, "size": (*runner).size,
		"latency": (*runner).latency, "overload": (*runner).overload, "push": (*runner).push,
		"bots": (*runner).bots, "app": (*runner).app, "costs": (*runner).costs, "soak": (*runner).soak,
		"upgrade": (*runner).upgrade, "online": (*runner).online, "presence": (*runner).presence,
		"calls": (*runner).calls,
	}
	scenario, ok := scenarios[opt.Scenario]
	if !ok {
		return fmt.Errorf("unknown scenario %q", opt.Scenario)
	}
	if opt.Key == "" {
		opt.Key = childKey
	}
	if opt.APIKey == "" {
		opt.APIKey = childKey
	}
	bar := progress.Bar{W: opt.Progress, On: opt.Terminal && !opt.JSON && !opt.Verbose}
	r := &runner{opt: opt, ctx: ctx, load: loadBefore(), bar: bar}
	var err error
	if r.place, err = place(); err != nil {
		return err
	}
	err = scenario(r)
	r.bar.Clear()
	if !opt.JSON && len(r.results) > 0 {
		writeTable(opt.Out, r.results)
		if notes := r.results[0].Notes; notes["server"] != "" {
			fmt.Fprintf(opt.Out, "%s\nraised limits: %s\n", notes["server"], notes["raised"])
			fmt.Fprintf(opt.Out, "load average before the run: %s\n", notes["load"])
		}
	}
	return err
}

// done keeps a result, and prints it at once when lines are wanted. It returns errFailed
// when the run failed: what follows would measure a broken state.
func (r *runner) done(result *Result, err error) error {
	if err != nil {
		result.Error = err.Error()
	}
	if r.opt.URL == "" && r.opt.Scenario != "match" { // which has no server
		result.Notes["server"] = r.place.String()
		flags := strings.Join(append(r.limits(), r.opt.Serve...), " ")
		result.Notes["raised"] = cmp.Or(result.Notes["raised"], flags, "none")
	}
	if r.place.program != "" && r.opt.Scenario != "release" {
		result.Notes["program"] = r.place.program
	}
	result.Notes["load"] = r.load
	r.results = append(r.results, result)
	if r.opt.JSON {
		if err := result.writeJSON(r.opt.Out); err != nil {
			return err
		}
	}
	if err != nil {
		return errFailed
	}
	return nil
}

// logf writes a line of progress if --verbose is set.
func (r *runner) logf(format string, args ...any) {
	if r.opt.Verbose {
		fmt.Fprintf(r.opt.Progress, format+"\n", args...)
	}
}

func (r *runner) conns(def int) int {
	if r.opt.Conns > 0 {
		return r.opt.Conns
	}
	return def
}

func (r *runner) duration(def time.Duration) time.Duration {
	if r.opt.Duration > 0 {
		return r.opt.Duration
	}
	return def
}

// raised are the limits that a single generator would hit first.
var raised = []string{
	"--conn-rate", "1000000", "--conn-burst", "1000000", "--user-rate", "1000000",
	"--admit-new", "1000000", "--admit-resume", "1000000",
}

func (r *runner) limits() []string {
	if r.defaultLimits {
		return nil
	}
	return raised
}

// server is the one given by --url, or a child with more flags.
func (r *runner) server(flags ...string) (*target, error) {
	if r.opt.URL != "" {
		return running(r.opt)
	}
	c := r.certificate
	if c != nil {
		flags = append(slices.Clip(flags), "--tls-cert", c.certFile, "--tls-key", c.keyFile)
	}
	t, err := startChild(r.place, r.serveArgs("bench", flags...)...)
	if err == nil && c != nil {
		t.tls = c.client
	}
	return t, err
}

// serveArgs are the arguments of a child server with the name given and more flags.
func (r *runner) serveArgs(name string, flags ...string) []string {
	mode := "--dev"
	if r.installation != nil {
		mode = "--config=" + r.installation.config
	}
	args := append([]string{
		"serve", mode, "--listen", "127.0.0.1:0", "--api-listen", "127.0.0.1:0", "--node-name", name, "--pprof",
		"--log-level", "warn",
	}, r.limits()...)
	return append(append(args, flags...), r.opt.Serve...)
}

func (r *runner) floorChild(kind string, conns, fan int) (*target, error) {
	return startChild(r.place, "bench", "floor-server", kind, fmt.Sprint(conns), fmt.Sprint(fan))
}

// measured runs f and returns what the server used meanwhile.
func (r *runner) measured(f *fleet, run func() error) (cost, error) {
	cpu, begin := f.t.cpu(), time.Now()
	self := selfCPU()
	err := run()
	c := cost{wall: time.Since(begin), cpu: f.t.cpu() - cpu, generator: selfCPU() - self}
	return c, err
}

// cost of one measured stretch.
type cost struct {
	wall, cpu time.Duration
	generator time.Duration // CPU of the generator
}

func (c *cost) add(more cost) {
	c.wall, c.cpu, c.generator = c.wall+more.wall, c.cpu+more.cpu, c.generator+more.generator
}

// busy is the share of a core that the generator used, 0 to 1.
func (c cost) busy() float64 { return float64(c.generator) / float64(max(c.wall, 1)) }

func (c cost) put(r *Result) {
	r.set("server_cpu_%", 100*c.cpu.Seconds()/c.wall.Seconds())
	r.set("generator_busy_%", 100*c.busy())
	r.set("wall_s", c.wall.Seconds())
}

// withFleet runs f with a server and a fleet of its own.
func (r *runner) withFleet(use func(*fleet) error, flags ...string) error {
	t, err := r.server(flags...)
	if err != nil {
		return err
	}
	defer t.stop()
	f, err := newFleet(t, r.opt)
	if err != nil {
		return err
	}
	defer f.e.close()
	return use(f)
}
