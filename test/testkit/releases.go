package testkit

import (
	"flag"
	"maps"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"sync"
	"testing"
)

// releasesDir has one folder for each release or data format, named after its commit.
const releasesDir = "test/e2e/compat/testdata"

var newRelease = flag.String("record-release", "", "record this checkout in "+releasesDir+", under the given `commit`")

// Release is an earlier release of Muster.
type Release struct {
	Name   string // such as "0.3"
	Commit string
}

// Releases returns the releases that the Makefile lists, oldest first.
func Releases(t testing.TB) []Release {
	t.Helper()
	var releases []Release
	declaration := regexp.MustCompile(`(?m)^COMMIT_([\d.]+)\s*:?=\s*(\w+)`)
	for _, match := range declaration.FindAllStringSubmatch(ReadFile(t, "Makefile"), -1) {
		releases = append(releases, Release{Name: match[1], Commit: match[2]})
	}
	if len(releases) == 0 {
		t.Fatalf("no line of the Makefile matches %s", declaration)
	}
	return releases
}

var releaseBuilds sync.Mutex

// ReleaseBinary returns the path of an earlier release's binary, such as "0.3". It builds that from the git history if
// necessary.
func ReleaseBinary(t testing.TB, release string) string {
	t.Helper()
	releaseBuilds.Lock()
	defer releaseBuilds.Unlock()
	target := "bin/releases/" + release
	if out, err := exec.Command("make", "-C", root(), target).CombinedOutput(); err != nil {
		t.Fatalf("make %s: %v\n%s", target, err, out)
	}
	return Path(target)
}

// NewReleaseDir returns the folder in which to record a new release, or "" unless -record-release is set.
func NewReleaseDir(t testing.TB) string {
	t.Helper()
	if *newRelease == "" {
		return ""
	}
	if slices.ContainsFunc(Releases(t), func(r Release) bool { return r.Commit == *newRelease }) {
		t.Fatalf("%s is already a release in the Makefile", *newRelease)
	}
	dir := Path(filepath.Join(releasesDir, *newRelease))
	if err := os.MkdirAll(dir, 0o755); err != nil {
		t.Fatal(err)
	}
	return dir
}

// ReleasedNames returns the set of lines in one list of public names, by release. A release's file holds only how the
// list differs from the previous release's.
func ReleasedNames(t testing.TB, list string) map[string]map[string]bool {
	t.Helper()
	byRelease := map[string]map[string]bool{}
	names := map[string]bool{}
	for _, release := range Releases(t) {
		names = applyChanges(names, ReadFile(t, filepath.Join(releasesDir, release.Commit, list)))
		byRelease[release.Name] = names
	}
	recorded, err := filepath.Glob(Path(filepath.Join(releasesDir, "*", list)))
	if unlisted := len(recorded) > len(byRelease) && *newRelease == ""; err != nil || unlisted {
		t.Fatalf("each of these needs its release's commit in the Makefile: %q, %v", recorded, err)
	}
	return byRelease
}

// RecordNames writes one list of public names for a new release, if -record-release is set.
func RecordNames(t testing.TB, list string, current map[string]bool) {
	t.Helper()
	dir := NewReleaseDir(t)
	if dir == "" {
		return
	}
	releases := Releases(t)
	previous := ReleasedNames(t, list)[releases[len(releases)-1].Name]
	if err := os.WriteFile(filepath.Join(dir, list), []byte(describeChanges(previous, current)), 0o644); err != nil {
		t.Fatal(err)
	}
}

// droppedPrefix marks a line that the previous release had, such as a field that is no longer required.
const droppedPrefix = "- "

// describeChanges returns the text with which applyChanges turns previous into current.
func describeChanges(previous, current map[string]bool) string {
	var text strings.Builder
	text.WriteString("# The public names that this release added, or dropped (-). Do not edit.\n")
	for _, name := range slices.Sorted(maps.Keys(previous)) {
		if !current[name] {
			text.WriteString(droppedPrefix + name + "\n")
		}
	}
	for _, name := range slices.Sorted(maps.Keys(current)) {
		if !previous[name] {
			text.WriteString(name + "\n")
		}
	}
	return text.String()
}

func applyChanges(previous map[string]bool, changes string) map[string]bool {
	names := maps.Clone(previous)
	for line := range strings.Lines(changes) {
		name, dropped := strings.CutPrefix(strings.TrimSpace(line), droppedPrefix)
		switch {
		case name == "" || name[0] == '#':
		case dropped:
			delete(names, name)
		default:
			names[name] = true
		}
	}
	return names
}
