// Package kit runs the browser tests of the chat UI kit, which are in clients/js/browser.
package kit

import (
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"muster/test/testkit"
	"muster/test/testkit/leaks"
)

func TestMain(m *testing.M) { leaks.VerifyTestMain(m) }

func TestKit(t *testing.T) {
	files, err := filepath.Glob(filepath.Join(testkit.Path("clients/js/browser"), "*.browser.js"))
	if err != nil || len(files) == 0 {
		t.Fatalf("found no tests: %v", err)
	}
	for _, file := range files {
		t.Run(strings.TrimSuffix(filepath.Base(file), ".browser.js"), func(t *testing.T) { runTests(t, file) })
	}
}

func runTests(t *testing.T, file string) {
	run := exec.CommandContext(t.Context(), "node", file)
	// The server restarts on the same port, which no other test may take in between.
	run.Env = append(os.Environ(), "TEST_MUSTER_BINARY="+testkit.Binary(t), "TEST_MUSTER_PORT="+testkit.FreePort(t))
	if out, err := run.CombinedOutput(); err != nil {
		t.Errorf("%v\n%s", err, out)
	}
}
