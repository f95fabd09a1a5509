//go:build linux

package bench

import (
	"slices"
	"testing"
	"time"
)

func TestComparisonReportsTheMedianOfItsRounds(t *testing.T) {
	r := &runner{opt: Options{Rounds: 3}}
	cpu := []time.Duration{10, 40, 900, 10, 20, 40} // by turn; side 1 has an outlier in the second round
	var order []int
	c, err := r.compare(servers, func(side int) (cost, float64, error) {
		order = append(order, side)
		return cost{cpu: cpu[len(order)-1] * time.Second}, 100, nil
	})
	if err != nil || !slices.Equal(order, []int{0, 1, 1, 0, 0, 1}) {
		t.Fatalf("turns %v, error %v", order, err)
	}
	res := newResult("", "")
	c.putRatio(res, "ratio", 1)
	if v := res.Values; v["ratio"] != 4 || v["ratio_min"] != 2 || v["ratio_max"] != 90 {
		t.Errorf("got %v, want a ratio of 4 in a range of 2 to 90", v)
	}
}
