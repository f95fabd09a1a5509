// Package virtualtime runs a test in virtual time, in a package whose other tests need several processors.
package virtualtime

import (
	"runtime"
	"sync"
	"testing"
	"testing/synctest"
)

// running keeps a parallel test from restoring GOMAXPROCS during another.
var running sync.Mutex

// Test is synctest.Test on one processor. In virtual time, the race detector crashes when two threads fire timers at
// once (golang/go#78156).
func Test(t *testing.T, f func(*testing.T)) {
	t.Helper()
	running.Lock()
	defer running.Unlock()
	defer runtime.GOMAXPROCS(runtime.GOMAXPROCS(1))
	synctest.Test(t, f)
}
