package node

import (
	"os"
	"path/filepath"
	"testing"
	"time"
)

// The process's clock can be set, and set right, while it runs.
func TestClockFile(t *testing.T) {
	t.Parallel()
	cfg := Config{ClockFile: filepath.Join(t.TempDir(), "clock")}
	now := cfg.systemClock()
	for _, step := range []struct {
		text string
		off  time.Duration
	}{{"", 0}, {"24h\n", 24 * time.Hour}, {"-90s", -90 * time.Second}, {"", 0}} {
		if err := os.WriteFile(cfg.ClockFile, []byte(step.text), 0o600); err != nil {
			t.Fatal(err)
		}
		if early, got := time.Now().Add(step.off), now(); got.Before(early) || time.Now().Add(step.off).Before(got) {
			t.Errorf("%q: %v off", step.text, time.Until(got))
		}
	}
}
