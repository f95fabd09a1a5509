// Package flake makes a test's retries visible, although `go test` hides the output of a test that passes.
package flake

import (
	"fmt"
	"testing"
)

// Marker starts the log line of a flake. The test runner prints such lines at the end of its run.
const Marker = "FLAKE: "

// Report logs a failure that the test is about to retry. Only a missed deadline or a failed set-up may be retried: a
// violation of safety, such as a lost, repeated or leaked message, must fail the test at once.
func Report(t testing.TB, format string, args ...any) {
	t.Helper()
	t.Log(Marker + fmt.Sprintf(format, args...))
}
