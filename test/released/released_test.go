//go:build released

package released

import (
	"flag"
	"maps"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"muster/test/testkit"
)

var (
	releasesFlag = flag.String("releases", "", "run every test of these `releases`, separated by commas, or of all")
	sdkFlag      = flag.String("sdk", "", "SDKs that run the stories (default: js,go, or every SDK with -releases)")
	testsFlag    = flag.String("tests", "", "within a suite, run only the released tests that match this `regexp`")
)

// isQuickRun reports whether this is the run for every change, which leaves out what costs the most.
func isQuickRun() bool { return *releasesFlag == "" }

func TestReleased(t *testing.T) {
	listed := parseDifferences(t, testkit.ReadFile(t, differencesPage))
	listed = append(listed, parseDifferences(t, testkit.ReadFile(t, olderPage))...)
	for _, release := range selectReleases(t) {
		t.Run(release.Name, func(t *testing.T) {
			if _, known := layouts[release.Name]; !known {
				t.Fatalf("add release %s to layouts", release.Name)
			}
			for _, clients := range []clients{newClients, oldClients} {
				t.Run(string(clients), func(t *testing.T) { testRelease(t, release, clients, listed) })
			}
		})
	}
}

func testRelease(t *testing.T, release testkit.Release, clients clients, listed differences) {
	for _, s := range layouts[release.Name].suites {
		// In the quick run, only the guides use the release's SDKs.
		takesOldClients := s.kind == guides || s.kind == stories && !isQuickRun()
		if clients == oldClients && !takesOldClients {
			continue
		}
		t.Run(s.name, func(t *testing.T) {
			testSuite(t, newTree(t, release), clients, s, listed.within(suiteName(release.Name, clients, s)))
		})
	}
}

func testSuite(t *testing.T, tr *tree, clients clients, s suite, expected differences) {
	switch s.kind {
	case guides, stories:
		tr.buildRunner(t, s) // first, because it links the release's server, which needs its own clients/wire
		tr.install(t, clients)
		report(t, s, expected, tr.runGoTests(t, s))
	case serverTests:
		tr.install(t, clients)
		tr.upgradeServer(t)
		tr.buildRunner(t, s)
		report(t, s, expected, tr.runGoTests(t, s))
	case scripts:
		tr.install(t, clients)
		if layouts[tr.release.Name].bundledJS {
			tr.nestLibraries(t)
		}
		for _, script := range tr.findScripts(t, s) {
			name, _, _ := strings.Cut(filepath.Base(script), ".")
			t.Run(name, func(t *testing.T) { report(t, s, expected.within(name), tr.runScript(t, s, script)) })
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

func suiteName(release string, clients clients, s suite) string {
	return release + "/" + string(clients) + "/" + s.name
}

func selectReleases(t *testing.T) []testkit.Release {
	all := testkit.Releases(t)
	switch *releasesFlag {
	case "":
		return all[len(all)-1:]
	case "all":
		return all
	}
	var selected []testkit.Release
	for name := range strings.SplitSeq(*releasesFlag, ",") {
		i := slices.IndexFunc(all, func(r testkit.Release) bool { return r.Name == name })
		if i < 0 {
			t.Fatalf("-releases: %q is none of %v", name, slices.Sorted(maps.Keys(layouts)))
		}
		selected = append(selected, all[i])
	}
	return selected
}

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
