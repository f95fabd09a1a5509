package main

import (
	"runtime"
	"testing"
)

func TestDiskThreadIsAddedOnlyOnSmallMachines(t *testing.T) {
	defer runtime.SetDefaultGOMAXPROCS()
	const unchanged = 7
	for _, c := range []struct {
		processors int
		setting    string
		want       int
	}{{1, "", 2}, {3, "", 4}, {4, "", unchanged}, {1, "1", unchanged}} {
		t.Setenv("GOMAXPROCS", c.setting)
		runtime.GOMAXPROCS(unchanged)
		undo := addDiskThread(c.processors)
		if got := runtime.GOMAXPROCS(0); got != c.want {
			t.Errorf("%d processors and GOMAXPROCS=%q: %d threads, want %d", c.processors, c.setting, got, c.want)
		}
		undo()
	}
}
