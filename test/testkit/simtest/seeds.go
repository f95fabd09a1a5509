package simtest

import (
	"fmt"
	"os"
	"testing"
)

// Seeds returns the seeds for a test that cannot use Run: 1 to n, or a quarter of that with -short. The variable
// MUSTER_SEEDS overrides it: "20000" means 1 to 20000, and "7-9" means 7 to 9. If that selects a single seed, replay is
// true and the simulator should print its trace.
func Seeds(t testing.TB, n uint64) (from, to uint64, replay bool) {
	t.Helper()
	return selectSeeds(t, Options{Seeds: n})
}

func selectSeeds(t testing.TB, options Options) (from, to uint64, replay bool) {
	t.Helper()
	env := os.Getenv("MUSTER_SEEDS")
	if env == "" {
		if testing.Short() && !options.IgnoreShort {
			return 1, max(1, options.Seeds/4), false
		}
		return 1, options.Seeds, false
	}
	if _, err := fmt.Sscanf(env, "%d-%d", &from, &to); err != nil {
		if _, err := fmt.Sscanf(env, "%d", &to); err != nil {
			t.Fatalf("MUSTER_SEEDS: %q; write 20000 or 7-9", env)
		}
		from = 1
	}
	return from, to, from == to
}
