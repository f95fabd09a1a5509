package bench

import (
	"maps"
	"testing"
	"time"
)

const second = int64(time.Second)

func TestBacklogDoesNotCountAsRate(t *testing.T) {
	var j journal
	j.complete(j.begin(1), second/2)
	j.complete(j.begin(2), 2*second)          // late
	j.fail(j.begin(3), 4, "BUSY")             // rejected
	j.complete(j.begin(5*second/2), 3*second) // timely, but after the period
	j.begin(5 * second / 2)                   // never ends
	p := period{0, 3 * second}
	if o := j.endedIn(p); o.offered != 5 || o.timely != 1 || len(o.latencies) != 2 {
		t.Errorf("ended in the period: %+v", o)
	}
	o := j.scheduledIn(p)
	if o.timely != 2 || o.percentile(100) != 2*time.Second-2 || !maps.Equal(o.failures, map[string]int{"BUSY": 1}) {
		t.Errorf("scheduled in the period: %+v", o)
	}
	j.complete(2, 5) // after its error
	if j.open != 1 {
		t.Errorf("%d operations are open, want 1", j.open)
	}
}

func TestRecoveryMustHold(t *testing.T) {
	const limit = 20 * time.Millisecond
	var j journal
	for due := int64(0); due < 6*second; due += second / 100 {
		switch n := j.begin(due); {
		case due < second:
			j.complete(n, due+2*int64(limit))
		case due >= 2*second && due < 5*second/2:
			j.fail(n, due, "BUSY")
		case n%25 != 0: // a few lost operations are normal
			j.complete(n, due+int64(limit))
		}
	}
	for end, want := range map[int64]bool{4 * second: false, 6 * second: true} {
		if after, found := j.findRecovery(period{0, end}, limit); after != 2500*time.Millisecond || found != want {
			t.Errorf("until %v: recovered after %v, found %v", time.Duration(end), after, found)
		}
	}
}
