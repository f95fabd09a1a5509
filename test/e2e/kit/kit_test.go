// Package kit runs the browser tests of the chat UI kit, which are in clients/js/browser.
package kit

import (
	"os"
	"os/exec"
	"testing"

	"muster/test/testkit"
	"muster/test/testkit/leaks"
)

func TestMain(m *testing.M) { leaks.VerifyTestMain(m) }

func TestKit(t *testing.T) {
	run := exec.CommandContext(t.Context(), "node", testkit.Path("clients/js/browser/kit.browser.js"))
	// The server restarts on the same port, which no other test may take in between.
	run.Env = append(os.Environ(), "TEST_MUSTER_BINARY="+testkit.Binary(t), "TEST_MUSTER_PORT="+testkit.FreePort(t))
	if out, err := run.CombinedOutput(); err != nil {
		t.Errorf("%v\n%s", err, out)
	}
}
