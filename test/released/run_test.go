//go:build released

package released

import (
	"bytes"
	"os"
	"os/exec"
	"regexp"
	"strings"
	"testing"
	"time"
)

// result is the outcome of one released test. A test that was skipped or never ended has not passed.
type result struct {
	passed bool
	output string
}

// results holds the tests of one suite by name. A test with subtests is included only if it alone has failed.
type results map[string]result

// run runs those tests of a suite that match a pattern of -test.run.
func (tr *tree) run(t *testing.T, s suite, pattern string) results {
	cmd := exec.CommandContext(t.Context(), tr.runner(s), "-test.v=test2json", "-test.parallel=3", "-test.run="+pattern)
	if deadline, ok := t.Deadline(); ok {
		const timeToReport = 10 * time.Second
		cmd.Args = append(cmd.Args, "-test.timeout="+(time.Until(deadline)-timeToReport).String())
	}
	if s.isStories {
		cmd.Args = append(cmd.Args, "-sdk="+selectedSDKs(), "-test.skip="+skippedStories())
	}
	cmd.Dir = tr.path(s.folder)
	cmd.Env = append(environment(), "PATH="+tr.path("bin")+":"+os.Getenv("PATH"))
	// From 0.3 on, the tests take muster from this variable. Earlier ones start their own os.Args[0].
	cmd.Env = append(cmd.Env, "TEST_MUSTER_BINARY="+tr.muster())
	cmd.Args[0] = tr.muster()

	output, err := cmd.CombinedOutput()
	results := parseResults(string(output))
	// A runner that fails without this line has crashed, so tests may be missing, or it has leaked a goroutine.
	finished := err == nil || bytes.Contains(output, []byte("\x16FAIL\n"))
	if !finished || len(results) == 0 {
		t.Fatalf("%s ran no test or did not finish: %v\n%s", tr.runner(s), err, output)
	}
	cpu := cmd.ProcessState.UserTime() + cmd.ProcessState.SystemTime()
	t.Logf("%d tests of %s took %v of CPU time", len(results), pattern, cpu.Round(time.Second))
	return results
}

// framing matches the lines with which -test.v=test2json says which test writes next, or has ended.
var framing = regexp.MustCompile(`\x16(?:===|---) (\w+):? +(\S*)`)

// parseResults reads the output of a test binary.
func parseResults(output string) results {
	all := results{}
	current := ""
	for line := range strings.Lines(output) {
		frame := framing.FindStringSubmatch(line)
		if frame != nil {
			current = frame[2]
		}
		r := all[current]
		if frame == nil {
			r.output += line
		} else if frame[1] == "PASS" {
			r.passed = true
		}
		all[current] = r
	}
	delete(all, "")
	return all.withoutParents()
}

// withoutParents leaves out the tests that only repeat the outcome of a subtest.
func (all results) withoutParents() results {
	kept := results{}
	for name, r := range all {
		repeated := false
		for other, sub := range all {
			repeated = repeated || strings.HasPrefix(other, name+"/") && (r.passed || !sub.passed)
		}
		if !repeated {
			kept[name] = r
		}
	}
	return kept
}

// exactly returns the pattern of -test.run for one test.
func exactly(name string) string {
	return "^" + strings.ReplaceAll(regexp.QuoteMeta(name), "/", "$/^") + "$"
}
