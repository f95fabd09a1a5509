package main

import (
	"context"
	"runtime"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"
)

// There is a thread more while the disk is busy, and the process knows how many processors it has all the time.
func TestThreadForTheDisk(t *testing.T) {
	t.Setenv("GOMAXPROCS", "")
	defer runtime.SetDefaultGOMAXPROCS()
	runtime.SetDefaultGOMAXPROCS()
	usual := runtime.GOMAXPROCS(0)
	synctest.Test(t, func(t *testing.T) {
		ctx, stop := context.WithCancel(t.Context())
		var threads threads
		var synced atomic.Uint64
		done := make(chan struct{})
		go func() {
			defer close(done)
			threads.follow(ctx, &synced)
		}()
		time.Sleep(time.Millisecond)
		for _, second := range []struct {
			share float64
			more  int
		}{{0, 0}, {0.04, 0}, {0.2, 1}, {0.04, 1}, {0.01, 0}, {0.9, 1}} {
			synced.Add(uint64(second.share * float64(time.Second)))
			time.Sleep(time.Second)
			if got := runtime.GOMAXPROCS(0); got != usual+second.more || threads.processors() != usual {
				t.Errorf("syncs take %v of the time: %d threads for %d processors",
					second.share, got, threads.processors())
			}
		}
		stop()
		<-done
		if got := runtime.GOMAXPROCS(0); got != usual {
			t.Errorf("%d threads after the end", got)
		}
	})
}
