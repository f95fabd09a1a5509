//go:build linux

package bench

import (
	"strings"
	"testing"
	"time"

	"muster/lab/bench/app"
)

func TestSearchMost(t *testing.T) {
	for name, c := range map[string]struct{ capacity, most, atLeast int }{
		"between two doublings":  {capacity: 1100, most: 20_000, atLeast: 1000},
		"below the first step":   {capacity: 80, most: 20_000, atLeast: 55},
		"nothing holds":          {capacity: 0, most: 20_000, atLeast: 0},
		"more than can be tried": {capacity: 9000, most: 3000, atLeast: 3000},
	} {
		tried := map[int]bool{}
		held, err := searchMost(200, c.most, func(n int) (bool, error) {
			hiccup := !tried[n] // every first try fails
			tried[n] = true
			return n <= c.capacity && !hiccup, nil
		})
		if err != nil || held < c.atLeast || held > min(c.capacity, c.most) {
			t.Errorf("%s: found %d, want %d to %d: %v", name, held, c.atLeast, min(c.capacity, c.most), err)
		}
	}
}

func TestFindLimit(t *testing.T) {
	for name, c := range map[string]struct {
		p99, late time.Duration
		stuck     int
		busy      float64
		want      string
	}{
		"fast deliveries":                  {p99: 90, late: 1, want: ""},
		"slow deliveries":                  {p99: 110, late: 1, want: clusterLimit},
		"messages without an answer":       {p99: 5, late: 1, stuck: 50, want: clusterLimit},
		"a saturated generator":            {p99: 900, late: 1, busy: 0.95, want: generatorLimit},
		"a late generator":                 {p99: 150, late: 60, want: generatorLimit},
		"slower than the generator's part": {p99: 900, late: 60, want: clusterLimit},
	} {
		stats := app.Stats{Messages: 1, Delivery: newDelays(), Late: newDelays()}
		_ = stats.Delivery.RecordValue(int64(c.p99 * time.Millisecond))
		_ = stats.Late.RecordValue(int64(c.late * time.Millisecond))
		if got := findLimit(stats, c.stuck, 1000, c.busy); got != c.want {
			t.Errorf("%s: the limit is %q, want %q", name, got, c.want)
		}
	}
}

func TestSoakFailsOnlyOnLastingGrowth(t *testing.T) {
	check := func(heap func(cycle int) int) error {
		series := make([][]float64, len(soakGauges))
		for i := range series {
			series[i] = make([]float64, soakCycles)
		}
		for cycle := range soakCycles {
			series[0][cycle] = float64(heap(cycle))
		}
		return checkLevel(newResult("soak", ""), series)
	}
	if err := check(func(cycle int) int { return 100 + 20*min(cycle, 5) }); err != nil {
		t.Errorf("growth that ends after the first third: %v", err)
	}
	if err := check(func(cycle int) int { return 100 + 500*(cycle/(soakCycles-1)) }); err != nil {
		t.Errorf("a spike in the last sample: %v", err)
	}
	err := check(func(cycle int) int { return 100 + 10*cycle })
	if err == nil || !strings.Contains(err.Error(), "heap") {
		t.Errorf("a leak: %v", err)
	}
}

func TestNegativeNumberOfUsersStartsNoSearch(t *testing.T) {
	r := &runner{opt: Options{URL: "ws://127.0.0.1:1", Conns: -1}}
	if err := r.app(); err == nil || !strings.Contains(err.Error(), "--conns") {
		t.Errorf("got %v, want an error that names --conns", err)
	}
}
