package server

import (
	"os"
	"testing"

	"muster/test/testkit"
)

// A killed server cannot delete the temporary data directory of --dev, so the test kit must.
func TestKilledTestServerLeavesNoFiles(t *testing.T) {
	dir := t.TempDir()
	t.Setenv("TMPDIR", dir)
	t.Run("serve", func(t *testing.T) {
		server, _, _ := testkit.Serve(t)
		server.Kill()
	})
	left, err := os.ReadDir(dir)
	if err != nil || len(left) > 0 {
		t.Errorf("the temporary directory has %v (%v), want it empty", left, err)
	}
}
