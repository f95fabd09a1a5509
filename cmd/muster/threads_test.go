package main

import (
	"context"
	"runtime"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"
)

// There is a thread more while syncs keep the process from working, and the number of processors stays known.
func TestThreadForTheDisk(t *testing.T) {
	t.Setenv("GOMAXPROCS", "")
	defer runtime.SetDefaultGOMAXPROCS()
	runtime.SetDefaultGOMAXPROCS()
	usual := runtime.GOMAXPROCS(0)
	synctest.Test(t, func(t *testing.T) {
		ctx, stop := context.WithCancel(t.Context())
		var threads threads
		var synced, cpu atomic.Uint64
		done := make(chan struct{})
		go func() {
			defer close(done)
			threads.follow(ctx, &synced, func() time.Duration { return time.Duration(cpu.Load()) })
		}()
		time.Sleep(time.Millisecond)
		for _, second := range []struct {
			share, load float64
			more        int
		}{{0, 1, 0}, {0.04, 1, 0}, {0.2, 0.3, 0}, {0.2, 0.9, 1}, {0.04, 0.8, 1}, {0.01, 1, 0}, {0.9, 0, 1}} {
			cpu.Add(uint64(second.load * float64(usual) * float64(time.Second)))
			synced.Add(uint64(second.share * float64(time.Second)))
			time.Sleep(time.Second)
			if got := runtime.GOMAXPROCS(0); got != usual+second.more || threads.processors() != usual {
				t.Errorf("%+v: %d threads for %d processors", second, got, threads.processors())
			}
		}
		stop()
		<-done
		if got := runtime.GOMAXPROCS(0); got != usual {
			t.Errorf("%d threads after the end", got)
		}
	})
}

func TestOneThreadOnlyUnderModerateLoad(t *testing.T) {
	defer runtime.SetDefaultGOMAXPROCS()
	runtime.SetDefaultGOMAXPROCS()
	usual, batching := runtime.GOMAXPROCS(0), threads{mayUseOne: true}
	for _, step := range []struct {
		working float64
		want    int
	}{{0.02, usual}, {0.5, usual}, {0.3, 1}, {0.5, 1}, {0.7, usual}, {0.2, 1}, {0.02, usual}} {
		batching.set(batching.choose(0, step.working, 0))
		if got := runtime.GOMAXPROCS(0); got != step.want || batching.processors() != usual {
			t.Errorf("%+v: %d threads for %d processors", step, got, batching.processors())
		}
	}
	if batching.choose(0, 0.3, time.Second) != threadPerProcessor {
		t.Error("a process that is starved of CPU time gives up threads")
	}
	if new(threads).choose(0, 0.3, 0) != threadPerProcessor {
		t.Error("the process gives up threads although batching is off")
	}
}
