package main

import (
	"syscall"
	"time"
)

// timerSlack is how much longer than requested the kernel may let a thread sleep. It is below the resolution of
// Go's timers.
const timerSlack = 500 * time.Microsecond

// relaxTimers slows down the Go runtime's monitor thread. After each write to the disk, that thread polls every 20 µs,
// which takes 5 % of a busy server's CPU time. Threads that wait for I/O still wake up at once.
func relaxTimers() {
	// This fails in a build with cgo, which then runs with the default slack.
	_, _, _ = syscall.AllThreadsSyscall(syscall.SYS_PRCTL, syscall.PR_SET_TIMERSLACK, uintptr(timerSlack), 0)
}
