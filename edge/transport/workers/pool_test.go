package workers

import (
	"sync/atomic"
	"testing"
	"testing/synctest"
)

func TestBlockedJobsDelayNoOthers(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var runs [10 * maxIdle]atomic.Int32
		release := make(chan struct{})
		p := New(func(job int) {
			if runs[job].Add(1); job%2 == 0 {
				<-release
			}
		})
		for round := range int32(2) { // the second finds idle workers
			for job := range runs {
				p.Add(job)
			}
			synctest.Wait()
			for job := range runs {
				if got := runs[job].Load(); got != round+1 {
					t.Fatalf("job %d ran %d times, want %d", job, got, round+1)
				}
			}
			for range len(runs) / 2 {
				release <- struct{}{}
			}
			if synctest.Wait(); len(p.idle) != maxIdle {
				t.Errorf("%d workers are idle, want %d", len(p.idle), maxIdle)
			}
		}
		p.Close()
		p.Wait()
	})
}
