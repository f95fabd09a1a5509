package metrics

import (
	"maps"
	"strings"
	"testing"
)

func TestSums(t *testing.T) {
	got, err := Sums(strings.NewReader(`# HELP requests_total Requests.
# TYPE requests_total counter
requests_total{path="/a } b",code="200"} 2
requests_total{path="/",code="500"} 1
# TYPE up gauge
up 1.5e+09
untyped 7 1790000000000
# TYPE seconds histogram
seconds_bucket{le="0.1"} 3
seconds_bucket{le="+Inf"} 4
seconds_sum 0.5
seconds_count 4
`))
	want := map[string]float64{
		"requests_total": 3, "up": 1.5e9, "untyped": 7, "seconds_bucket": 7, "seconds_sum": 0.5, "seconds_count": 4,
	}
	if err != nil || !maps.Equal(got, want) {
		t.Errorf("%v, %v; want %v", got, err, want)
	}
	if _, err := Sums(strings.NewReader("<html>")); err == nil {
		t.Error("a page is no metrics")
	}
}
