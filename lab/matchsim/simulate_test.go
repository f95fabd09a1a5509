package matchsim

import (
	"runtime"
	"testing"
	"time"
)

// The figures are those of `muster bench match`, which docs/internals/performance.md publishes.
//
//muster:tier more
func TestRankedPoolMeetsItsGoals(t *testing.T) {
	r, err := Average(WithoutRoles, 2, time.Hour)
	if err != nil {
		t.Fatal(err)
	}
	t.Logf("%+v", r)
	for name, c := range map[string]struct{ got, most float64 }{
		"mean gap between teams":       {r.MeanGap, 38},
		"median wait":                  {r.WaitP50, 11},
		"95th percentile of waits":     {r.WaitP95, 44},
		"percentage of outliers lost":  {r.OutliersExpired, 2.8},
		"offers to players who'd left": {float64(r.OffersAfterLeave), 0},
	} {
		if c.got > c.most {
			t.Errorf("%s: %.2f, want at most %v", name, c.got, c.most)
		}
	}
	if r.GaveUp < 1000 || r.Matches < 5000 {
		t.Errorf("only %d parties gave up and %d matches were made", r.GaveUp, r.Matches)
	}
}

func TestRoleQueueMeetsItsGoals(t *testing.T) {
	r, err := Simulate(WithRoles, 1, 2, 15*time.Minute)
	t.Logf("%+v", r)
	if err != nil || r.RoleErrors+r.OffersAfterLeave > 0 || r.Matches < 250 || r.MeanGap > 45 || r.WaitP50 > 17 {
		t.Errorf("got %+v and the error %v", r, err)
	}
}

// Allocated bytes stand in for CPU time, which depends on the machine's load. Each search allocates in proportion to
// the length of the queue.
func TestDrainingCostGrowsWithTheQueue(t *testing.T) {
	var perTicket []float64
	for _, tickets := range []int{1000, 10_000} {
		drain, err := Backlog(WithoutRoles, 1, tickets)
		if err != nil {
			t.Fatal(err)
		}
		var before, after runtime.MemStats
		runtime.ReadMemStats(&before)
		matched := drain()
		runtime.ReadMemStats(&after)
		if matched < tickets/2 {
			t.Fatalf("matched %d of %d tickets", matched, tickets)
		}
		perTicket = append(perTicket, float64(after.TotalAlloc-before.TotalAlloc)/float64(matched))
	}
	if perTicket[1] > 1.2*perTicket[0] {
		t.Errorf("a ticket costs %.0f bytes in a short queue, and %.0f in a long one", perTicket[0], perTicket[1])
	}
}
