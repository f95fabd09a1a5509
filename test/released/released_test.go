//go:build released

package released

import (
	"flag"
	"maps"
	"slices"
	"strings"
	"testing"

	"muster/test/testkit"
)

var (
	releasesFlag = flag.String("releases", "", "run every test of these `releases`, separated by commas, or of all")
	sdkFlag      = flag.String("sdk", "", "SDKs that run the stories (default: js,go, or every SDK with -releases)")
)

// suite is a selection from one of a release's test packages.
type suite struct {
	name, folder string
	run          string
	isStories    bool
}

// layout says where a release kept what the test needs.
type layout struct {
	suites []suite
	flatJS bool // the built JavaScript was in clients/js instead of clients/js/dist
}

var (
	guides = suite{
		name: "guides", folder: "lab/e2e/docs",
		run: "^Test(Pages|GuidesInBrowsers|DeskGuide|LoginProviders|NextRoute)$",
	}
	stories = suite{name: "stories", folder: "lab/conformance", run: "^TestConformance$", isStories: true}
)

const (
	// selfTests are the stories that inject a bug to test the suite itself.
	selfTests = "bug.*"
	// costlyStories send thousands of messages, take random steps or start a cluster.
	costlyStories = "busyRoom|catchUpAfterLongGap|seed.*|failover"
)

// isQuickRun reports whether this is the run for every change, which leaves out what costs the most.
func isQuickRun() bool { return *releasesFlag == "" }

var layouts = map[string]layout{
	"0.1": {suites: []suite{
		{name: "guides", folder: "cmd/muster", run: "^Test(ReadmeExample|WatchPrintsOneLinePerChange)$"},
	}},
	"0.2": {suites: []suite{{name: "guides", folder: "cmd/muster", run: guides.run}}, flatJS: true},
	"0.3": {suites: []suite{guides, stories}},
	"0.4": {suites: []suite{guides, stories}},
}

func TestReleased(t *testing.T) {
	listed := parseDifferences(t, testkit.ReadFile(t, differencesPage))
	for _, release := range selectReleases(t) {
		t.Run(release.Name, func(t *testing.T) {
			requireCommit(t, release)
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
	tree := newTree(t, release, clients)
	for _, suite := range layouts[release.Name].suites {
		if isQuickRun() && suite.isStories && clients == oldClients {
			continue // the guides still use the release's SDKs
		}
		t.Run(suite.name, func(t *testing.T) {
			expected := listed.within(suiteName(release.Name, clients, suite))
			results := tree.run(t, suite, suite.run)
			repeatUnexpectedFailures(t, tree, suite, results, expected)
			ranAll := !suite.isStories || selectedSDKs() == ""
			for _, problem := range expected.judge(results, ranAll) {
				t.Error(problem)
			}
		})
	}
}

// maxRepeats keeps a broken checkout from running a whole suite again, one test at a time.
const maxRepeats = 5

// repeatUnexpectedFailures gives tests a second chance on their own. Nobody can repair a released test that depends on
// timing, and a difference between the releases fails again.
func repeatUnexpectedFailures(t *testing.T, tree *tree, s suite, results results, expected differences) {
	unexpected := expected.unlistedFailures(results)
	if len(unexpected) > maxRepeats {
		return
	}
	for _, name := range unexpected {
		again, ran := tree.run(t, s, exactly(name))[name]
		if ran && again.passed {
			t.Logf("%s passed only when it was repeated. The first run:\n%s", name, results[name].output)
			results[name] = again
		}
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

// skippedStories returns the pattern of -test.skip for the stories.
func skippedStories() string {
	names := selfTests
	if isQuickRun() {
		names += "|" + costlyStories
	}
	return "^TestConformance$/^(" + names + ")$"
}
