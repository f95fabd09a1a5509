//go:build linux

package bench

import (
	"math"
	"testing"
)

func TestFit(t *testing.T) {
	slope, intercept := fit([]float64{0, 1, 2, 3}, []float64{1, 3, 5, 7})
	if math.Abs(slope-2) > 1e-9 || math.Abs(intercept-1) > 1e-9 {
		t.Errorf("slope %v, intercept %v", slope, intercept)
	}
	if slope, _ := fit([]float64{1, 1}, []float64{1, 2}); slope != 0 {
		t.Errorf("slope of one place is %v", slope)
	}
}
