// Package wait lets tests wait for a condition. It imports nothing of Muster, so that the tests of any package can use
// it. It also works in the virtual time of testing/synctest.
package wait

import (
	"context"
	"errors"
	"testing"
	"time"
)

// Timeouts only bound how long a failing test takes, so they allow for a machine that is very busy.
const (
	Timeout     = time.Minute     // for something that should happen immediately
	LongTimeout = 4 * time.Minute // for something that a whole cluster has to do
)

const (
	firstInterval = 2 * time.Millisecond
	maxInterval   = 100 * time.Millisecond
)

var errFalse = errors.New("the condition is false")

// Until polls a condition until it holds, and fails the test after Timeout.
func Until(t testing.TB, what string, condition func() bool) {
	t.Helper()
	UntilNoError(t, Timeout, what, asCheck(condition))
}

// UntilNoError polls check until it returns nil. After the timeout, it fails the test with check's last error. In a
// benchmark, the interval does not grow, because the delay would be measured.
func UntilNoError(t testing.TB, timeout time.Duration, what string, check func() error) {
	t.Helper()
	longest := maxInterval
	if _, ok := t.(*testing.B); ok {
		longest = firstInterval
	}
	if err := poll(timeout, longest, check); err != nil {
		t.Fatalf("timed out after %v waiting for %s: %v", timeout, what, err)
	}
}

// Within polls a condition, and reports whether it held before the timeout.
func Within(timeout time.Duration, condition func() bool) bool {
	return Poll(timeout, asCheck(condition)) == nil
}

// Poll calls check until it returns nil or the timeout has passed, and returns its last result. The interval grows, so
// that a long wait leaves the CPU to the servers that the test is waiting for.
func Poll(timeout time.Duration, check func() error) error { return poll(timeout, maxInterval, check) }

// TimeLeft returns the timeout for a wait that may last as long as ctx, or LongTimeout if ctx has no deadline.
func TimeLeft(ctx context.Context) time.Duration {
	if deadline, ok := ctx.Deadline(); ok {
		return time.Until(deadline)
	}
	return LongTimeout
}

func poll(timeout, longest time.Duration, check func() error) error {
	deadline := time.Now().Add(timeout)
	for interval := firstInterval; ; interval = min(interval+interval/4, longest) {
		err := check()
		if err == nil || !time.Now().Before(deadline) {
			return err
		}
		<-time.After(interval)
	}
}

func asCheck(condition func() bool) func() error {
	return func() error {
		if !condition() {
			return errFalse
		}
		return nil
	}
}
