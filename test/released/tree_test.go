//go:build released

package released

import (
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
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
	"package.json", "clients/js/package.json", "clients/js/dist", "clients/js/muster-sw.js",
	"clients/csharp/Runtime",
	"clients/dart/lib", "clients/dart/pubspec.yaml", "clients/dart/tool",
}

// installed are the tools and libraries that the released tests borrow from this checkout.
var installed = []string{"clients/js/node_modules", "bin/dart"}

// oldCLI is a muster whose commands are those of a release. Only the server, and the commands that read its directory
// or its backups, come from this checkout, because a release refuses the rows of a later one.
const oldCLI = `#!/bin/sh
case " $* " in
" serve "* | " verify "* | " restore "* | *" --data "*) exec '%s' "$@" ;;
*) exec '%s' "$@" ;;
esac
`

// offlineNPM is an npm that finds the libraries of this checkout's JavaScript SDK. The released tests install the SDK
// without a registry, because theirs had no dependencies.
const offlineNPM = `#!/bin/sh
[ "$1" != install ] || node --eval 'import(process.argv[1]).then((m) => m.copyDependencies("."))' '%s' || exit
exec '%s' "$@"
`

// tree is a temporary copy of a release's source, in which its tests run.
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

func newTree(t *testing.T, release testkit.Release, clients clients) *tree {
	tr := &tree{dir: t.TempDir(), release: release}
	archive := filepath.Join(t.TempDir(), "source.tar")
	command(t, testkit.Path("."), "git", "archive", "-o", archive, release.Commit)
	command(t, tr.dir, "tar", "-xf", archive)
	tr.buildRunners(t)

	check(t, os.Mkdir(tr.path("bin"), 0o755))
	for _, name := range installed {
		check(t, os.Symlink(testkit.Path(name), tr.path(name)))
	}
	if clients == oldClients {
		script := fmt.Sprintf(oldCLI, testkit.Binary(t), testkit.ReleaseBinary(t, release.Name))
		check(t, os.WriteFile(tr.muster(), []byte(script), 0o755))
		return tr
	}
	check(t, os.Symlink(testkit.Binary(t), tr.muster()))
	tr.upgradeSDKs(t)
	return tr
}

func (tr *tree) path(name string) string { return filepath.Join(tr.dir, name) }

func (tr *tree) muster() string { return tr.path("bin/muster") }

// runner returns the path of a suite's test binary. It stays beside the release's server, so Go links it only once.
func (tr *tree) runner(s suite) string {
	return testkit.Path(fmt.Sprintf("bin/releases/%s-%s.test", tr.release.Name, s.name))
}

// buildRunners must precede upgradeSDKs. The runners link the release's server, which needs its own clients/wire.
func (tr *tree) buildRunners(t *testing.T) {
	for _, s := range layouts[tr.release.Name].suites {
		command(t, tr.dir, "go", "test", "-c", "-vet=off", "-o", tr.runner(s), "./"+s.folder)
	}
}

func (tr *tree) upgradeSDKs(t *testing.T) {
	for _, name := range sdkFiles {
		check(t, os.RemoveAll(tr.path(name)))
		check(t, os.MkdirAll(filepath.Dir(tr.path(name)), 0o755))
		command(t, tr.dir, "cp", "-R", testkit.Path(name), name)
	}
	npm, err := exec.LookPath("npm")
	check(t, err)
	script := fmt.Sprintf(offlineNPM, testkit.Path("clients/js/package/install.js"), npm)
	check(t, os.WriteFile(tr.path("bin/npm"), []byte(script), 0o755))
	if layouts[tr.release.Name].flatJS {
		command(t, tr.dir, "cp", "-R", "clients/js/dist/.", "clients/js")
		manifest := strings.ReplaceAll(testkit.ReadFile(t, "package.json"), "clients/js/dist/", "clients/js/")
		check(t, os.WriteFile(tr.path("package.json"), []byte(manifest), 0o644))
	}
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

func command(t *testing.T, dir, name string, args ...string) {
	t.Helper()
	cmd := exec.CommandContext(t.Context(), name, args...)
	cmd.Dir = dir
	cmd.Env = environment()
	if out, err := cmd.CombinedOutput(); err != nil {
		t.Fatalf("%s: %v\n%s", cmd, err, out)
	}
}

func check(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}
