package model

import (
	"cmp"
	"flag"
	"fmt"
	"maps"
	"math/rand/v2"
	"runtime/debug"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"golang.org/x/sync/errgroup"

	"muster/test/testkit"
	"muster/test/testkit/simtest"
)

var (
	survey      = flag.Bool("survey", false, "continue after violations, and list them by check")
	traceLength = flag.Int("trace", 25, "the number of steps to print before a violation")
)

const (
	briefSeeds   = 4   // the number of seeds in TestModel
	stepsPerSeed = 150 // longer runs mostly reread the same history
	parallelRuns = 6   // runs mostly wait for the server
)

// An opening is a fixed start for a run. It reaches a state that random steps would take too long to find.
type opening struct {
	name string
	play func(*run)
}

// Floods are openings that send thousands of commands. TestModel plays them only in a survey or a replay.
var openings, floods []opening

func addOpenings(more ...opening) { openings = append(openings, more...) }
func addFloods(more ...opening)   { floods = append(floods, more...) }

// scenario describes a run: an optional opening, and then random steps.
type scenario struct {
	opening
	seed  uint64
	steps int
}

func (s scenario) String() string {
	return fmt.Sprintf("%s_%d", strings.ReplaceAll(cmp.Or(s.name, "seed"), " ", "_"), s.seed)
}

// scenarios returns each opening with the first seed, and then a random run for each seed.
func scenarios(from, to uint64, brief bool) (all []scenario) {
	starts, steps := slices.Concat(floods, openings), stepsPerSeed/3
	if brief {
		starts, steps = openings, 0
	}
	for _, o := range starts {
		all = append(all, scenario{o, from, steps})
	}
	for seed := from; seed <= to; seed++ {
		all = append(all, scenario{seed: seed, steps: stepsPerSeed})
	}
	return all
}

// TestModel plays every opening and a few seeds.
func TestModel(t *testing.T) {
	from, to, replay := simtest.Seeds(t, briefSeeds)
	brief := !*survey && !replay
	results := &results{}
	results.playAll(t, startCluster(t), scenarios(from, to, brief))
	results.report(t)
}

// results collects the outcome of runs.
type results struct {
	mu        sync.Mutex
	runs      int
	steps     int
	succeeded map[string]bool
	byCheck   map[string][]string // in a survey, the description of each violation
}

func (all *results) playAll(t *testing.T, c *cluster, list []scenario) {
	var group errgroup.Group
	group.SetLimit(parallelRuns)
	for _, s := range list {
		group.Go(func() error {
			t.Run(s.String(), func(t *testing.T) { all.play(t, c, s) })
			return nil
		})
	}
	_ = group.Wait() // failures go to t
}

func (all *results) play(t *testing.T, c *cluster, s scenario) {
	configure := func(r *run) {
		if *survey {
			r.stopAt, r.patience = func(string) bool { return false }, 15*time.Second
		}
	}
	r := playUndisturbed(t, c, s, configure)
	all.mu.Lock()
	defer all.mu.Unlock()
	if all.runs++; all.runs == 1 {
		all.succeeded, all.byCheck = map[string]bool{}, map[string][]string{}
	}
	all.steps += r.stepNumber
	maps.Copy(all.succeeded, r.succeeded)
	for _, v := range r.violations {
		if *survey {
			t.Logf("%s: %s: %.300s", s, v.check, v.detail)
			all.byCheck[v.check] = append(all.byCheck[v.check], describe(s, v))
		} else {
			t.Error(describe(s, v))
		}
	}
}

// report prints the totals. For a survey, it also prints where each check failed, and one example.
func (all *results) report(t *testing.T) {
	t.Logf("%d runs, %d steps; %d of %d commands succeeded", all.runs, all.steps, len(all.succeeded), len(commands))
	for _, check := range slices.Sorted(maps.Keys(all.byCheck)) {
		var names []string
		for _, text := range all.byCheck[check] {
			names = append(names, strings.TrimSuffix(strings.Fields(text)[0], ":"))
		}
		shortest := slices.MinFunc(all.byCheck[check], func(a, b string) int { return cmp.Compare(len(a), len(b)) })
		t.Errorf("%s failed in %d runs: %s\n%s", check, len(names), shorten(strings.Join(names, " "), 300), shortest)
	}
}

var ruleTitles = map[string]string{
	"quotas":   "1 (one account cannot harm others or grow without bound)",
	"access":   "2 (a rule holds on every path)",
	"blocks":   "3 (a block is complete and undetectable)",
	"erasure":  "4 (erased and deleted means gone)",
	"removal":  "that a user's content can be removed and stopped",
	"truth":    "5 (an answer is true)",
	"backend":  "that a backend can act exactly as a user",
	"messages": "6 (messages are not log entries)",
}

func describe(s scenario, v violation) string {
	rule, _, _ := strings.Cut(v.check, "/")
	return fmt.Sprintf("%s: rule %s is violated\n%s: %s\nlast steps:\n%s\n"+
		"replay: MUSTER_SEEDS=%d-%[6]d go test -count=1 ./test/model -run 'TestModel/%[1]s$'",
		s, ruleTitles[rule], v.check, v.detail, strings.Join(v.trace, "\n"), s.seed)
}

// playUndisturbed plays a scenario, each attempt in a new app.
func playUndisturbed(t *testing.T, c *cluster, s scenario, configure func(*run)) *run {
	r := playWithRetries(t, func() *run {
		r := newRun(t, c, s.seed)
		configure(r)
		r.runToEnd(s.playIn)
		return r
	})
	if r.hasViolated(unavailableCheck) {
		t.Logf("server log:\n%s", c.nodes[0].Output())
	}
	return r
}

func newRun(t *testing.T, c *cluster, seed uint64) *run {
	return &run{
		t: t, cluster: c, app: uniqueName("app"), rand: rand.New(rand.NewPCG(seed, 0)),
		stopAt: func(string) bool { return true }, patience: testkit.Timeout,
		rewrite:   func(request string) string { return request },
		misreport: func(reply string) string { return reply },
		backend:   &viewer{name: "the backend"}, stepNumber: 1, markers: map[string]*marker{},
		typing: map[string]bool{}, tokenRights: map[string]rights{}, succeeded: map[string]bool{},
		fileAudiences: map[string][]audience{},
	}
}

const unavailableCheck = "truth/unavailable"

// runToEnd calls play, records why it has ended early, and closes the run's sockets.
func (r *run) runToEnd(play func(*run)) {
	defer func() {
		for _, socket := range append(r.sockets, r.unscanned...) {
			_ = socket.ws.CloseNow()
		}
		switch value := recover().(type) {
		case nil, stopped:
		case outage:
			r.record(violation{check: unavailableCheck, detail: string(value), severity: liveness})
		default: // usually an answer that the model does not expect, so show the steps
			detail := fmt.Sprintf("%v\n%s", value, debug.Stack())
			r.record(violation{check: "truth/unexpected-answer", detail: detail})
		}
	}()
	play(r)
}

func (s scenario) playIn(r *run) {
	for _, name := range []string{"ann", "bob", "cat", "dan"} {
		r.addUser(name)
	}
	if s.play != nil {
		s.play(r)
		for range len(s.name) { // so that openings with the same seed continue differently
			r.rand.Uint64()
		}
	}
	if s.steps > 0 {
		r.startTwin()
	}
	r.play(s.steps)
}
