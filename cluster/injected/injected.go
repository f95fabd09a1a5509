// Package injected forwards to lab/testkit/simtest, for the simulators that do not use that package yet.
package injected

import (
	"fmt"
	"testing"

	"muster/lab/testkit/simtest"
)

// See package simtest.
type (
	Bug      = simtest.Bug
	Try      = simtest.Try
	Checkers = simtest.Checkers
)

// See package simtest.
var (
	Found = simtest.Found
	Table = simtest.Table
	Seeds = simtest.Seeds
)

// Replay returns the command that runs one seed of a test again.
func Replay(t testing.TB, pkg string, seed uint64) string {
	return fmt.Sprintf("MUSTER_SEEDS=%d-%d go test ./%s -run '%s$'", seed, seed, pkg, t.Name())
}
