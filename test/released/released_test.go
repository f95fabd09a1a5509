//go:build released

package released

import (
	"flag"
	"path/filepath"
	"strings"
	"testing"

	"muster/test/testkit"
)

var (
	allFlag   = flag.Bool("all", false, "run every released test, with every SDK")
	sdkFlag   = flag.String("sdk", "", "SDKs that run the stories (default: js,go, or every SDK with -all)")
	testsFlag = flag.String("tests", "", "within a suite, run only the released tests that match this `regexp`")
)

// isQuickRun reports whether this is the run for every change, which leaves out what costs the most.
func isQuickRun() bool { return !*allFlag }

func TestReleased(t *testing.T) {
	page := testkit.ReadFile(t, changelog)
	failing := parseDifferences(t, page, "fails")
	omitted := parseDifferences(t, page, "omits")
	for _, clients := range []clients{newClients, oldClients} {
		t.Run(string(clients), func(t *testing.T) { testClients(t, clients, failing, omitted) })
	}
}

func testClients(t *testing.T, clients clients, failing, omitted differences) {
	for _, s := range suites {
		// In the quick run, only the guides use the release's SDKs.
		takesOldClients := s.kind == guides || s.kind == stories && !isQuickRun()
		if clients == oldClients && !takesOldClients {
			continue
		}
		s.omitted = omitted.within(suiteName(clients, s))
		t.Run(s.name, func(t *testing.T) {
			// Without their costliest tests, the other suites use less than half of a processor each.
			if isQuickRun() && s.kind != stories {
				t.Parallel()
			}
			testSuite(t, newTree(t), clients, s, failing.within(suiteName(clients, s)))
		})
	}
}

func testSuite(t *testing.T, tr *tree, clients clients, s suite, expected differences) {
	switch s.kind {
	case guides, stories:
		if s.kind == stories && clients == newClients {
			tr.takeSteps(t, storyUpgrades)
		}
		tr.buildRunner(t, s) // first, because it links the release's server, which needs its own clients/wire
		tr.install(t, clients)
		report(t, s, expected, tr.runGoTests(t, s))
	case serverTests:
		tr.install(t, clients)
		tr.upgradeServer(t)
		tr.takeSteps(t, serverUpgrades)
		tr.buildRunner(t, s)
		report(t, s, expected, tr.runGoTests(t, s))
	case scripts:
		tr.install(t, clients)
		command(t, tr.dir, "cp", testkit.Path(fakeServer), fakeServer)
		for _, script := range tr.findScripts(t, s) {
			name, _, _ := strings.Cut(filepath.Base(script), ".")
			t.Run(name, func(t *testing.T) {
				report(t, s, expected.within(name), tr.runScript(t, s, script, s.omitted.within(name)))
			})
		}
	case pythonExamples:
		tr.install(t, clients)
		checkPythonExamples(t, tr, s)
	}
}

func report(t *testing.T, s suite, expected differences, results results) {
	ranAll := *testsFlag == "" && skippedTests(s) == s.skip && (s.kind != stories || selectedSDKs() == "")
	for _, problem := range expected.judge(results, ranAll) {
		t.Error(problem)
	}
}

func suiteName(clients clients, s suite) string { return string(clients) + "/" + s.name }

// selectedSDKs returns the value for the stories' flag -sdk, which is empty for every SDK.
func selectedSDKs() string {
	if *sdkFlag == "" && isQuickRun() {
		return "js,go"
	}
	return *sdkFlag
}

// skippedTests returns a suite's pattern for -test.skip.
func skippedTests(s suite) string {
	if isQuickRun() {
		return s.quickSkip
	}
	return s.skip
}
