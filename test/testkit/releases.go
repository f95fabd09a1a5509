package testkit

import (
	"flag"
	"fmt"
	"maps"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"testing"
)

// releasesDir has one folder for each release or data format, named after its commit.
const releasesDir = "test/e2e/compat/testdata"

var newRelease = flag.String("record-release", "", "record this checkout in "+releasesDir+", under the given `commit`")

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
	dir := Path(filepath.Join(releasesDir, *newRelease))
	if err := os.MkdirAll(dir, 0o755); err != nil {
		t.Fatal(err)
	}
	return dir
}

// ReleasedNames returns, for each release, the set of lines in one of its lists of public names. With -record-release
// it first writes current as the list of the new release.
func ReleasedNames(t testing.TB, list string, current map[string]bool) map[string]map[string]bool {
	t.Helper()
	if dir := NewReleaseDir(t); dir != "" {
		text := fmt.Sprintf("# Public names of release %s. Lines are never removed.\n%s\n",
			*newRelease, strings.Join(slices.Sorted(maps.Keys(current)), "\n"))
		if err := os.WriteFile(filepath.Join(dir, list), []byte(text), 0o644); err != nil {
			t.Fatal(err)
		}
	}
	files, err := filepath.Glob(Path(filepath.Join(releasesDir, "*", list)))
	if err != nil || len(files) == 0 {
		t.Fatalf("no release has a %s: %v", list, err)
	}
	releases := map[string]map[string]bool{}
	for _, file := range files {
		release, names := filepath.Base(filepath.Dir(file)), map[string]bool{}
		for line := range strings.Lines(ReadFile(t, filepath.Join(releasesDir, release, list))) {
			if line = strings.TrimSpace(line); line != "" && line[0] != '#' {
				names[line] = true
			}
		}
		releases[release] = names
	}
	return releases
}
