package main

import (
	"os"
	"runtime"
)

// fewProcessors is the most processors at which a thread that waits for the disk is a large share of all threads.
const fewProcessors = 3

// addDiskThread raises GOMAXPROCS by one on a small machine, unless the operator has set it. A thread that waits for a
// sync keeps its Go processor for up to 10 ms, so other work would wait while the CPU is idle.
func addDiskThread(processors int) (undo func()) {
	if processors > fewProcessors || os.Getenv("GOMAXPROCS") != "" {
		return func() {}
	}
	runtime.GOMAXPROCS(processors + 1)
	return runtime.SetDefaultGOMAXPROCS
}
