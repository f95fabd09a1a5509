package tlsconn

import (
	"slices"
	"sync"
	"testing"
	"testing/synctest"
	"time"
)

func TestGateOrder(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		g, start := newGate(2, func() {}), time.Now()
		first, _ := g.admit()
		second, queued := g.admit()
		if first == nil || second == nil || queued || time.Since(start) != 0 {
			t.Fatal("an idle gate made a handshake wait")
		}
		order := make(chan string, 4)
		enter := func(name string, acquire func() *slot) {
			go func() {
				if s := acquire(); s != nil {
					order <- name
					g.release(s)
				}
			}()
			synctest.Wait()
		}
		admit := func() *slot { s, _ := g.admit(); return s }
		enter("stale", admit)
		enter("begun long ago", g.resume)
		time.Sleep(maxWait)
		enter("fresh", admit)
		enter("begun", g.resume)
		time.Sleep(time.Millisecond)
		if len(order) > 0 {
			t.Fatal("more steps than slots")
		}
		g.release(first)
		synctest.Wait()
		close(order)
		var got []string
		for name := range order {
			got = append(got, name)
		}
		if want := []string{"begun long ago", "begun", "fresh"}; !slices.Equal(got, want) {
			t.Errorf("ran %q, want %q", got, want)
		}
	})
}

// Steps of 1 ms compete with other work, which runs while the gate yields.
func TestGateShare(t *testing.T) {
	const steps = 100
	for otherWork, wantYields := range map[time.Duration]int{
		0: steps, 2 * time.Millisecond: steps, 12 * time.Millisecond: steps / 4, 100 * time.Millisecond: steps / 10,
	} {
		synctest.Test(t, func(t *testing.T) {
			yields := 0
			g := newGate(1, func() { yields++; time.Sleep(otherWork) })
			var all sync.WaitGroup
			for range steps {
				all.Go(func() {
					s, _ := g.admit()
					time.Sleep(time.Millisecond)
					g.release(s)
				})
			}
			if all.Wait(); yields != wantYields {
				t.Errorf("with %v of other work: %d yields, want %d", otherWork, yields, wantYields)
			}
		})
	}
}
