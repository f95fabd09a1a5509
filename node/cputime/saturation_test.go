package cputime

import (
	"runtime"
	"testing"
	"time"
)

func TestGauge(t *testing.T) {
	s := sample{at: time.Now()}
	g := Gauge{last: s}
	for i, second := range []struct {
		own, machine float64 // shares
		want         bool
	}{{0.3, 0.8, false}, {0.3, 0.95, true}, {0.3, 0.8, true}, {0.3, 0.6, false}, {0.95, 0.2, true}, {0, 0, false}} {
		own := time.Duration(2 * second.own * float64(time.Second))
		s = sample{s.at.Add(time.Second), s.own + own, s.busy + 8*second.machine, s.total + 8}
		if g.update(s, 2); g.saturated != second.want {
			t.Errorf("second %d: saturated is %v", i, g.saturated)
		}
	}
}

func TestMachineTimes(t *testing.T) {
	if busy, total := machineTimes(); busy > total || (total > 0) != (runtime.GOOS == "linux") {
		t.Errorf("%v of %v seconds were busy", busy, total)
	}
}
