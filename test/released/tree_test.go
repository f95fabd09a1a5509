//go:build released

package released

import (
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"muster/test/testkit"
)

// clients says whose SDKs and CLI the released programs use. The server is always this checkout's.
type clients string

const (
	newClients clients = "new-clients" // this checkout's
	oldClients clients = "old-clients" // the release's own
)

// sdkFiles are what a user replaces by upgrading the SDKs. The conformance adapters beside them are released programs,
// so they stay.
var sdkFiles = []string{
	"go.mod", "go.sum", "clients/go", "clients/wire",
	"package.json", "clients/js/package.json", "clients/js/package-lock.json",
	"clients/js/dist", "clients/js/embed.go", "clients/js/muster-sw.js",
	"clients/csharp/Runtime",
	"clients/dart/lib", "clients/dart/pubspec.yaml", "clients/dart/tool",
	"clients/kotlin/src/main",
	"clients/swift/Sources", "clients/swift/Tests", // the adapter is built with the tests, which see private names
	"clients/python/muster", "clients/python/pyproject.toml",
}

// serverSource holds the server's packages, except for node, whose folder also holds released tests.
var serverSource = []string{"actors", "cluster", "cmd", "edge", "internal", "persistence"}

// fakeServer stands in for the server in the kit's tests, so it comes from this checkout as the real one does.
const fakeServer = "clients/js/tests/harness.js"

// installed are the tools and libraries that the released tests borrow from this checkout.
var installed = []string{"clients/js/node_modules", "node/testdata/pusher/node_modules", "bin/dart", "bin/prometheus"}

// oldCLI is a muster whose commands are those of a release. Only the server, and the commands that read its directory
// or its backups, come from this checkout, because a release refuses the rows of a later one.
const oldCLI = `#!/bin/sh
case " $* " in
" serve "* | " verify "* | " restore "* | " rehearse "* | *" --data "*) exec '%s' "$@" ;;
*) exec '%s' "$@" ;;
esac
`

// offlineNPM is an npm that finds the libraries of this checkout's JavaScript SDK. The released tests install the SDK
// without a registry, because theirs had no dependencies.
const offlineNPM = `#!/bin/sh
[ "$1" != install ] || node --eval 'import(process.argv[1]).then((m) => m.copyDependencies("."))' '%s' || exit
exec '%s' "$@"
`

// tree is a temporary copy of the last release's source, in which its tests run.
type tree struct {
	dir     string
	release testkit.Release
}

func requireCommit(t *testing.T, release testkit.Release) {
	out, err := exec.Command("git", "-C", testkit.Path("."), "cat-file", "-e", release.Commit).CombinedOutput()
	if err != nil {
		t.Fatalf("This test takes release %s from commit %s, so it needs a git clone with the whole history. "+
			"In a shallow clone, run `git fetch --unshallow`.\n%v: %s", release.Name, release.Commit, err, out)
	}
}

func newTree(t *testing.T) *tree {
	release := testkit.LastRelease(t)
	requireCommit(t, release)
	tr := &tree{dir: t.TempDir(), release: release}
	archive := filepath.Join(t.TempDir(), "source.tar")
	command(t, testkit.Path("."), "git", "archive", "-o", archive, release.Commit)
	command(t, tr.dir, "tar", "-xf", archive)
	for _, name := range installed {
		tr.link(t, name)
	}
	return tr
}

// link replaces a file or folder with a link to this checkout's.
func (tr *tree) link(t *testing.T, name string) {
	check(t, os.RemoveAll(tr.path(name)))
	check(t, os.MkdirAll(filepath.Dir(tr.path(name)), 0o755))
	check(t, os.Symlink(testkit.Path(name), tr.path(name)))
}

// install provides bin/muster and the SDKs.
func (tr *tree) install(t *testing.T, clients clients) {
	if clients == oldClients {
		script := fmt.Sprintf(oldCLI, testkit.Binary(t), testkit.ReleaseBinary(t, tr.release.Name))
		check(t, os.WriteFile(tr.muster(), []byte(script), 0o755))
		tr.acceptLibraries(t)
		return
	}
	check(t, os.Symlink(testkit.Binary(t), tr.muster()))
	tr.upgradeSDKs(t)
}

// acceptLibraries lets npm install the released JavaScript SDK with the versions of the libraries that it borrows.
func (tr *tree) acceptLibraries(t *testing.T) {
	versions := command(t, testkit.Path("."), "node", "-p", `JSON.stringify(require("./package.json").dependencies)`)
	for _, dir := range []string{".", "clients/js"} {
		command(t, tr.path(dir), "npm", "pkg", "set", "--json", "dependencies="+versions)
	}
}

func (tr *tree) path(name string) string { return filepath.Join(tr.dir, name) }

func (tr *tree) muster() string { return tr.path("bin/muster") }

// runner returns the path of a suite's test binary. It stays beside the release's server, so Go links it only once.
func (tr *tree) runner(s suite) string {
	return testkit.Path(fmt.Sprintf("bin/releases/%s-%s.test", tr.release.Name, s.name))
}

// buildRunner links a suite's test binary. GOGC saves CPU time, as LESS_GC does in the Makefile.
func (tr *tree) buildRunner(t *testing.T, s suite) {
	command(t, tr.dir, "env", "GOGC=300", "go", "test", "-c", "-vet=off", "-o", tr.runner(s), "./"+s.path)
}

// whiteBox matches a file with tests that see the unexported names of package node.
var whiteBox = regexp.MustCompile(`(?ms)^package node$.*^func Test`)

// movedImports updates a released test's imports of private packages that have moved since.
var movedImports = strings.NewReplacer(
	`"muster/edge/pass"`, `pass "muster/edge/gametoken"`,
	`"muster/node/config"`, `"muster/internal/config"`,
)

// upgradeServer replaces the server's source with this checkout's. The black-box tests and their helpers stay.
func (tr *tree) upgradeServer(t *testing.T) {
	for _, name := range serverSource {
		tr.link(t, name)
	}
	released, err := filepath.Glob(tr.path("node/*.go"))
	check(t, err)
	for _, file := range released {
		source, err := os.ReadFile(file)
		check(t, err)
		if !strings.HasSuffix(file, "_test.go") || whiteBox.Match(source) {
			check(t, os.Remove(file))
			continue
		}
		check(t, os.WriteFile(file, []byte(movedImports.Replace(string(source))), 0o644))
	}
	current, err := os.ReadDir(testkit.Path("node"))
	check(t, err)
	for _, entry := range current {
		if name := entry.Name(); name != "testdata" && !strings.HasSuffix(name, "_test.go") {
			tr.link(t, "node/"+name)
		}
	}
}

func (tr *tree) upgradeSDKs(t *testing.T) {
	for _, name := range sdkFiles {
		check(t, os.RemoveAll(tr.path(name)))
		check(t, os.MkdirAll(filepath.Dir(tr.path(name)), 0o755))
		command(t, tr.dir, "cp", "-R", testkit.Path(name), name)
	}
	// Kotlin's adapter is built with such tests too. This checkout's are written for another OkHttp than the release's.
	check(t, os.RemoveAll(tr.path("clients/kotlin/src/test")))
	// The prepare script would build the release's source over this checkout's dist.
	for _, dir := range []string{".", "clients/js"} {
		command(t, tr.path(dir), "npm", "pkg", "delete", "scripts.prepare")
	}
	npm, err := exec.LookPath("npm")
	check(t, err)
	script := fmt.Sprintf(offlineNPM, testkit.Path("clients/js/package/install.js"), npm)
	check(t, os.WriteFile(tr.path("bin/npm"), []byte(script), 0o755))
}

// environment returns the variables for commands in a tree.
func environment() []string {
	return append(os.Environ(),
		// Without -trimpath, Go would compile everything again in each temporary directory.
		"GOFLAGS="+os.Getenv("GOFLAGS")+" -trimpath -buildvcs=false",
		"CGO_ENABLED=0",
		// The README's `make demo` must not replace bin/muster with the release's server.
		"MAKEFLAGS=GO=true",
	)
}

func command(t *testing.T, dir, name string, args ...string) (output string) {
	t.Helper()
	cmd := exec.CommandContext(t.Context(), name, args...)
	cmd.Dir = dir
	cmd.Env = environment()
	out, err := cmd.CombinedOutput()
	if err != nil {
		t.Fatalf("%s: %v\n%s", cmd, err, out)
	}
	return string(out)
}

func check(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}
