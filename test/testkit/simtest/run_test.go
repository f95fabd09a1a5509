package simtest

import (
	"fmt"
	"os"
	"os/exec"
	"strings"
	"testing"
)

// runChild is the simulator that TestRun observes in a process of its own, because a failing seed fails the test.
func runChild(t *testing.T, mode string) {
	runs := 0
	options := Options{Seeds: 4, RepeatEvery: 2, IgnoreShort: mode == "all"}
	seeds := Run(t, options, func(t *testing.T, seed uint64) (trace, failure string) {
		defer Recover(&failure)
		fmt.Printf("<%d>", seed)
		runs++
		trace = "abc"
		switch fmt.Sprint(mode, seed) {
		case "violation3":
			Fail("rule %d", 7)
		case "lines3":
			return JoinLines([]string{"step"}, []string{"first", "second"})
		case "error3":
			t.Error("direct")
		case "panic3":
			panic("crash")
		case "random2":
			trace = fmt.Sprint(runs)
		}
		return trace, ""
	})
	fmt.Printf("=%d", seeds)
}

func TestRun(t *testing.T) {
	if mode := os.Getenv("SIMTEST_CHILD"); mode != "" {
		runChild(t, mode)
		return
	}
	const replay = "replay: MUSTER_SEEDS=3-3 go test ./test/testkit/simtest -run '^TestRun$'"
	const digest = "digest test/testkit/simtest TestRun 4 ba7816bf8f01cfea\n" // the start of SHA-256("abc")
	for _, c := range []struct {
		mode, env    string
		short, fails bool
		want         []string
	}{
		{mode: "pass", want: []string{"\n<1><2><2><3><4><4>=4"}},
		{mode: "pass", short: true, want: []string{"\n<1>=1"}},
		{mode: "all", short: true, want: []string{"=4"}},
		{mode: "pass", env: "MUSTER_SEEDS=3", short: true, want: []string{"\n<1><2><2><3>=3"}},
		{mode: "pass", env: "MUSTER_SEEDS=7-7", want: []string{"\n<7>", "abc", "=1"}},
		{mode: "pass", env: "MUSTER_SEEDS=x", fails: true, want: []string{"write 20000 or 7-9"}},
		{mode: "pass", env: "MUSTER_DIGESTS=1", want: []string{digest}},
		{mode: "violation", fails: true, want: []string{"abc", "seed 3: rule 7", replay}},
		{mode: "lines", fails: true, want: []string{"step", "second", "seed 3: first", replay}},
		{mode: "error", fails: true, want: []string{"direct", replay}},
		{mode: "panic", fails: true, want: []string{"panic: crash", replay}},
		{mode: "random", fails: true, want: []string{"seed 2: two runs differ"}},
	} {
		cmd := exec.Command(os.Args[0], "-test.run=^TestRun$", "-test.v", fmt.Sprint("-test.short=", c.short))
		cmd.Env = append(strings.Fields(c.env), "SIMTEST_CHILD="+c.mode, "GORACE=atexit_sleep_ms=0")
		output, err := cmd.CombinedOutput()
		out := string(output)
		if (err != nil) != c.fails || c.fails && strings.Contains(out, "<4>") ||
			!c.fails && strings.Contains(out, "replay") {
			t.Errorf("%+v ended with %v:\n%s", c, err, out)
		}
		for _, want := range c.want {
			if !strings.Contains(out, want) {
				t.Errorf("%+v did not print %q:\n%s", c, want, out)
			}
		}
	}
}
