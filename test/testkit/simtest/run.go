package simtest

import (
	"crypto/sha256"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
)

// tailLines is how much of its trace a failing seed prints. A replay prints all of it.
const tailLines = 200

// Simulator runs one seed. The trace describes what happened; a simulator that logs no steps returns its final state.
// The failure is empty if every checker passed. A simulator may also fail t directly.
type Simulator func(t *testing.T, seed uint64) (trace, failure string)

// Options select the seeds that Run uses, unless MUSTER_SEEDS overrides them.
type Options struct {
	Seeds       uint64 // run 1 to Seeds, or a quarter of them with -short
	IgnoreShort bool   // run all of them even with -short
	RepeatEvery uint64 // run every nth seed twice and require the same trace; 0: none
}

// Run runs the seeds in order, and returns how many there were. The first seed that fails ends the test and prints the
// command that replays it. If MUSTER_DIGESTS is set, Run prints a digest of each seed's trace.
func Run(t *testing.T, options Options, simulate Simulator) (seeds int) {
	t.Helper()
	from, to, replay := selectSeeds(t, options)
	pkg := packagePath(t)
	seed := from
	defer func() { // deferred, because a simulator may call t.Fatal or panic
		if seed <= to {
			t.Logf("replay: MUSTER_SEEDS=%d-%[1]d go test ./%s -run '^%s$'", seed, pkg, t.Name())
		}
	}()
	for ; seed <= to; seed++ {
		trace, failure := simulate(t, seed)
		if os.Getenv("MUSTER_DIGESTS") != "" {
			text := strings.ReplaceAll(trace, " ", "") // protobuf varies its spacing from one binary to the next
			fmt.Printf("digest %s %s %d %.8x\n", pkg, t.Name(), seed, sha256.Sum256([]byte(text)))
		}
		if replay {
			t.Log("trace:\n" + trace)
		} else if failure != "" {
			t.Log("end of the trace:\n" + tail(trace))
		}
		if failure != "" {
			t.Errorf("seed %d: %s", seed, failure)
		}
		if !t.Failed() && options.RepeatEvery > 0 && seed%options.RepeatEvery == 0 {
			if again, _ := simulate(t, seed); again != trace {
				t.Errorf("seed %d: two runs differ", seed)
			}
		}
		if t.Failed() {
			t.FailNow()
		}
		seeds++
	}
	return seeds
}

// JoinLines returns the results of a Simulator that collects steps and failures. The first failure is the one that
// counts. The trace ends with all of them.
func JoinLines(steps, failures []string) (trace, failure string) {
	if len(failures) > 0 {
		failure = failures[0]
	}
	return strings.Join(slices.Concat(steps, failures), "\n"), failure
}

func tail(trace string) string {
	lines := strings.Split(trace, "\n")
	return strings.Join(lines[max(0, len(lines)-tailLines):], "\n")
}

// packagePath returns the path of the package under test, relative to the module's root.
func packagePath(t *testing.T) string {
	dir, err := os.Getwd()
	if err != nil {
		t.Fatal(err)
	}
	root := dir
	for ; ; root = filepath.Dir(root) {
		if _, err := os.Stat(filepath.Join(root, "go.mod")); err == nil {
			break
		}
		if root == filepath.Dir(root) {
			t.Fatal("no go.mod above " + dir)
		}
	}
	pkg, err := filepath.Rel(root, dir)
	if err != nil {
		t.Fatal(err)
	}
	return filepath.ToSlash(pkg)
}
