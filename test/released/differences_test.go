//go:build released

package released

import (
	"fmt"
	"maps"
	"path"
	"regexp"
	"slices"
	"strings"
	"testing"
)

const (
	differencesPage    = "docs/operations/upgrading.md"
	olderPage          = "docs/operations/upgrading-older.md" // has the same heading
	differencesHeading = "## Differences between releases"
)

// A difference names the released tests that a correction breaks.
type difference struct {
	pattern string
	mayPass bool
}

type differences []difference

var failsComment = regexp.MustCompile(`<!-- (fails|may fail): (.*?) -->`)

// parseDifferences reads the table of differences, whose columns are the release, the difference and its reason.
func parseDifferences(t *testing.T, page string) differences {
	_, section, found := strings.Cut(page, differencesHeading+"\n")
	if !found {
		t.Fatalf("%s has no heading %q", differencesPage, differencesHeading)
	}
	section, _, _ = strings.Cut(section, "\n## ")
	var listed differences
	for line := range strings.Lines(section) {
		if !strings.HasPrefix(line, "|") {
			continue
		}
		cells := strings.Split(failsComment.ReplaceAllString(line, ""), "|")
		if len(cells) != 5 || strings.TrimSpace(cells[3]) == "" {
			t.Errorf("%s: a difference needs a release, a description and a reason: %s", differencesPage, line)
		}
		for _, comment := range failsComment.FindAllStringSubmatch(line, -1) {
			for pattern := range strings.FieldsSeq(comment[2]) {
				listed = append(listed, difference{pattern: pattern, mayPass: comment[1] == "may fail"})
			}
		}
	}
	for _, entry := range listed {
		if _, err := path.Match(entry.pattern, ""); err != nil || !namesSuite(entry.pattern) {
			t.Errorf("%s: %s is not a pattern that starts with a release, its clients and a suite",
				differencesPage, entry.pattern)
		}
	}
	return listed
}

func namesSuite(pattern string) bool {
	for release, layout := range layouts {
		for _, s := range layout.suites {
			for _, clients := range []clients{newClients, oldClients} {
				if strings.HasPrefix(pattern, suiteName(release, clients, s)+"/") {
					return true
				}
			}
		}
	}
	return false
}

// within returns the patterns for one suite, without its name.
func (d differences) within(suite string) differences {
	var patterns differences
	for _, entry := range d {
		if rest, ok := strings.CutPrefix(entry.pattern, suite+"/"); ok {
			patterns = append(patterns, difference{pattern: rest, mayPass: entry.mayPass})
		}
	}
	return patterns
}

func matches(pattern, name string) bool {
	matched, _ := path.Match(pattern, name) // parseDifferences has checked the pattern
	return matched
}

func (d differences) unlistedFailures(results results) []string {
	return slices.DeleteFunc(slices.Sorted(maps.Keys(results)), func(name string) bool {
		listed := slices.ContainsFunc(d, func(entry difference) bool { return matches(entry.pattern, name) })
		return results[name].passed || listed
	})
}

// judge returns where the results of a suite contradict the list. A pattern must match a test if all of them ran.
func (d differences) judge(results results, ranAll bool) (problems []string) {
	for _, name := range d.unlistedFailures(results) {
		problems = append(problems, fmt.Sprintf("%s fails, and no line in %s justifies that:\n%s",
			name, differencesPage, results[name].output))
	}
	for _, entry := range d {
		matched := false
		for _, name := range slices.Sorted(maps.Keys(results)) {
			if !matches(entry.pattern, name) {
				continue
			}
			matched = true
			if results[name].passed && !entry.mayPass {
				problems = append(problems, fmt.Sprintf("%s passes, but %s lists it", name, differencesPage))
			}
		}
		if !matched && ranAll {
			problems = append(problems, fmt.Sprintf("%s matches no test, but %s lists it",
				entry.pattern, differencesPage))
		}
	}
	return problems
}

func TestResultsAreJudgedByTheList(t *testing.T) {
	const page = differencesHeading + `
| Release | Difference | Reason |
|---|---|---|
| 0.5 | New | Wrong <!-- fails: 0.4/new-clients/stories/TestA/gap/* 0.4/old-clients/stories/TestA/other --> |
| 0.5 | Later | Wrong <!-- may fail: 0.4/new-clients/stories/TestB --> |
`
	expected := parseDifferences(t, page).within("0.4/new-clients/stories")
	for _, scenario := range []struct {
		name     string
		outcomes []string // in the order in which the tests start
		ranAll   bool
		want     string // the start of the only problem
	}{
		{name: "a listed failure", outcomes: []string{"FAIL: TestA", "FAIL: TestA/gap/js", "PASS: TestA/other"}},
		{name: "a listed test that did not run", outcomes: []string{"PASS: TestA", "PASS: TestA/other"}},
		{
			name:     "a failure that is listed only for other clients",
			outcomes: []string{"FAIL: TestA", "FAIL: TestA/other"}, want: "TestA/other fails",
		},
		{name: "a skipped test", outcomes: []string{"PASS: TestA", "SKIP: TestA/other"}, want: "TestA/other fails"},
		{name: "a parent's own failure", outcomes: []string{"FAIL: TestA", "PASS: TestA/other"}, want: "TestA fails"},
		{
			name:     "a listed test that passes with one SDK",
			outcomes: []string{"FAIL: TestA", "FAIL: TestA/gap/js", "PASS: TestA/gap/go"}, want: "TestA/gap/go passes",
		},
		{
			name:     "a listed test that does not exist",
			outcomes: []string{"PASS: TestA", "PASS: TestB"}, ranAll: true, want: "TestA/gap/* matches no test",
		},
		{name: "a test that may fail and does", outcomes: []string{"FAIL: TestB"}},
		{name: "a test that may fail and passes", outcomes: []string{"PASS: TestB"}},
		{
			name:     "a test that may fail and does not exist",
			outcomes: []string{"FAIL: TestA", "FAIL: TestA/gap/js"}, ranAll: true, want: "TestB matches no test",
		},
	} {
		t.Run(scenario.name, func(t *testing.T) {
			var output []byte
			for _, outcome := range scenario.outcomes {
				_, name, _ := strings.Cut(outcome, " ")
				output = fmt.Appendf(output, "\x16=== RUN   %s\n\x16--- %s (0.00s)\n", name, outcome)
			}
			problems := expected.judge(parseResults(string(output)), scenario.ranAll)
			got := strings.Join(problems, "\n")
			if len(problems) > 1 || !strings.HasPrefix(got, scenario.want) || scenario.want == "" && got != "" {
				t.Errorf("got the problems %q, want %q", problems, scenario.want)
			}
		})
	}
}
