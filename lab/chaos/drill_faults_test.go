//go:build linux

package chaos

import (
	"context"
	"os"
	"path/filepath"
	"slices"
	"testing"

	"muster/test/testkit/wait"
)

func TestStutterDelaysEveryThirdSync(t *testing.T) {
	file := filepath.Join(t.TempDir(), "sync")
	ctx, repair := context.WithCancel(t.Context())
	done := make(chan error, 1)
	go func() { done <- interceptSyncs(ctx, file, stutter) }()
	var delays []string
	wait.Until(t, "six syncs", func() bool {
		if delay, err := os.ReadFile(file); err == nil {
			delays = append(delays, string(delay))
		}
		return len(delays) == 6
	})
	repair()
	if err := <-done; err != nil {
		t.Fatal(err)
	}
	if want := []string{"", "", "1.5s", "", "", "1.5s"}; !slices.Equal(delays, want) {
		t.Errorf("delays %q, want %q", delays, want)
	}
}
