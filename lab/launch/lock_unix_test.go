//go:build unix

package launch

import (
	"os"
	"testing"
)

func TestReservePortWithoutFile(t *testing.T) {
	dir := t.TempDir()
	t.Setenv("TMPDIR", dir)
	_, err := ReservePortWithoutFile()
	if left, _ := os.ReadDir(dir); err != nil || len(left) > 0 {
		t.Errorf("error %v, files %v", err, left)
	}
}
