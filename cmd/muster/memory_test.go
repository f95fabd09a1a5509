package main

import (
	"context"
	"errors"
	"math"
	"runtime"
	"runtime/debug"
	"testing"
	"time"

	"muster/test/testkit"
)

// What nobody has set follows Go's own variables, then the container.
func TestMemoryFollowsTheContainer(t *testing.T) {
	container := func(limit uint64) func() (uint64, error) { return func() (uint64, error) { return limit, nil } }
	none := func() (uint64, error) { return 0, errors.New("no cgroup") }
	for name, c := range map[string]struct {
		args                    []string
		env                     map[string]string
		container               func() (uint64, error)
		cache, limit, limitFrom string
	}{
		"no container":    {container: none, cache: "64MiB", limitFrom: "default"},
		"large container": {container: container(2 << 30), cache: "64MiB", limit: "1638MiB", limitFrom: "container"},
		"small container": {container: container(256 << 20), cache: "32MiB", limit: "204MiB", limitFrom: "container"},
		"tiny container":  {container: container(32 << 20), cache: "8MiB", limit: "25MiB", limitFrom: "container"},
		"set": {args: []string{"--gomemlimit=1GiB", "--cache=128MiB"}, container: container(256 << 20),
			cache: "128MiB", limit: "1GiB", limitFrom: "--gomemlimit"},
		"Go's own setting": {env: map[string]string{"GOMEMLIMIT": "300000000"}, container: container(1 << 30),
			cache: "64MiB", limit: "300000000", limitFrom: "GOMEMLIMIT"},
	} {
		t.Run(name, func(t *testing.T) {
			t.Setenv("GOMEMLIMIT", "")
			for k, v := range c.env {
				t.Setenv(k, v)
			}
			cmd := serveCommand()
			if err := cmd.ParseFlags(c.args); err != nil {
				t.Fatal(err)
			}
			cfg, from, err := loadConfig(cmd.Flags(), nil)
			if err != nil {
				t.Fatal(err)
			}
			cfg.followContainer(from, c.container)
			if cfg.Cache != c.cache || cfg.GOMEMLIMIT != c.limit || from["gomemlimit"] != c.limitFrom {
				t.Errorf("cache %s, gomemlimit %q from %s", cfg.Cache, cfg.GOMEMLIMIT, from["gomemlimit"])
			}
		})
	}
}

// GOGC and GOMEMLIMIT hold unless a setting says otherwise.
func TestRuntimeVariablesHold(t *testing.T) {
	percent, limit := debug.SetGCPercent(77), debug.SetMemoryLimit(5<<30)
	defer func() {
		debug.SetGCPercent(percent)
		debug.SetMemoryLimit(limit)
	}()
	t.Setenv("GOGC", "77")
	t.Setenv("GOMEMLIMIT", "5GiB")
	cfg, from := Config{GOGC: 60}, sources{"gogc": "default", "gomemlimit": "default"}
	cfg.followContainer(from, func() (uint64, error) { return 1 << 30, nil })
	limitMemory(cfg, from)
	if got := collectorPercent(); got != 77 || cfg.GOGC != 77 {
		t.Errorf("GOGC=77 became %d, shown as %d", got, cfg.GOGC)
	}
	if got := debug.SetMemoryLimit(-1); got != 5<<30 {
		t.Errorf("GOMEMLIMIT=5GiB became %d", got)
	}
	cfg.GOGC, from["gogc"] = 50, "--gogc"
	cfg.GOMEMLIMIT, from["gomemlimit"] = "2GiB", "--gomemlimit"
	limitMemory(cfg, from)
	if got := collectorPercent(); got != 50 || debug.SetMemoryLimit(-1) != 2<<30 {
		t.Errorf("--gogc=50 became %d, --gomemlimit=2GiB %d", got, debug.SetMemoryLimit(-1))
	}
}

// The store's buffers make no garbage, so they get no room for any.
func TestCollectorLeavesBuffersOut(t *testing.T) {
	defer debug.SetGCPercent(debug.SetGCPercent(60))
	buffers := make([]byte, 256<<20)
	ctx, stop := context.WithCancel(t.Context())
	done := make(chan struct{})
	go func() {
		defer close(done)
		collectorPacer{percent: 60, buffers: func() int64 { return int64(len(buffers)) }}.run(ctx)
	}()
	lowest, over := math.MaxInt, time.Now().Add(testkit.Timeout)
	for ; lowest > 15 && time.Now().Before(over); runtime.Gosched() {
		runtime.GC()
		lowest = min(lowest, collectorPercent())
	}
	runtime.KeepAlive(buffers)
	if lowest > 15 {
		t.Errorf("beside 256 MiB of buffers the collector waits until the heap has grown by %d %%", lowest)
	}
	stop()
	<-done
	if got := collectorPercent(); got != 60 {
		t.Errorf("%d %% after the end", got)
	}
}

func TestBusyServersAndCoreNodesCollectSeldom(t *testing.T) {
	const live, buffers = 80 << 20, 48 << 20
	for _, c := range []struct {
		role, from string
		rate       float64 // MiB allocated per second
		percent    int
	}{
		{"core", "default", 0, 110}, {"core", "flag", 0, 24}, {"core", "GOGC", 0, 24},
		{"both", "default", 1, 24}, {"both", "default", 5, 50},
		{"edge", "default", 500, 110}, {"both", "flag", 500, 24},
	} {
		cfg := Config{GOGC: 60}
		cfg.Role = c.role
		p := newCollectorPacer(cfg, sources{"gogc": c.from})
		p.buffers = func() int64 { return buffers }
		if got := p.percentFor(live, c.rate*(1<<20)); got != c.percent {
			t.Errorf("%+v: got %d %%", c, got)
		}
	}
}

func TestAllocationRateIgnoresShortBursts(t *testing.T) {
	var r allocationRate
	for _, c := range []struct{ seconds, mib, want uint64 }{
		{2, 100, 8}, {9, 15, 15}, {calmSeconds - 1, 0, 15}, {1, 0, 0},
	} {
		for range c.seconds {
			r.addSecond(c.mib << 20)
		}
		if r.sustained != c.want<<20 {
			t.Errorf("%+v: got %d MiB a second", c, r.sustained>>20)
		}
		if calm, burst := r.including(0), r.including(100<<20); calm != r.sustained || burst != calm+rateStep {
			t.Errorf("%+v: the next second starts with %d if calm and %d in a burst", c, calm, burst)
		}
	}
}

// A node rejects clients only for a limit that would kill it or keep its collector running, or that was set for this.
func TestWhichMemoryLimitsRejectClients(t *testing.T) {
	const mib = 1 << 20
	for name, c := range map[string]struct {
		args      []string
		container uint64
		goal      int64 // of the collector
		total     string
		heap      int64
	}{
		"none":            {goal: math.MaxInt64},
		"container":       {container: 1024 * mib, goal: 819 * mib, total: "1024MiB", heap: 819 * mib},
		"small container": {container: 128 * mib, goal: 102 * mib, total: "128MiB"},
		"gomemlimit":      {args: []string{"--gomemlimit=1GiB"}, goal: 1024 * mib, heap: 960 * mib},
		"low on purpose":  {args: []string{"--gomemlimit=128MiB"}, goal: 128 * mib},
		"below the cache": {args: []string{"--gomemlimit=1GiB", "--cache=1GiB"}, goal: 1024 * mib},
		"max-memory":      {args: []string{"--gomemlimit=1GiB", "--max-memory=4GiB"}, goal: 1024 * mib, total: "4GiB"},
		"off":             {args: []string{"--max-memory=off"}, container: 1024 * mib, goal: 819 * mib, total: "off"},
	} {
		t.Setenv("GOMEMLIMIT", "")
		cmd := serveCommand()
		if err := cmd.ParseFlags(c.args); err != nil {
			t.Fatal(err)
		}
		cfg, from, err := loadConfig(cmd.Flags(), nil)
		if err != nil {
			t.Fatal(err)
		}
		cfg.followContainer(from, func() (uint64, error) { return c.container, nil })
		if heap := heapLimit(cfg, from, c.goal); cfg.MaxMemory != c.total || heap != c.heap {
			t.Errorf("%s: max-memory is %q, and the heap's limit %d MiB", name, cfg.MaxMemory, heap/mib)
		}
	}
}
