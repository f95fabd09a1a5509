// Package metrics reads what a server tells under /metrics.
package metrics

import (
	"errors"
	"io"

	"github.com/prometheus/common/expfmt"
	"github.com/prometheus/common/model"
)

// Sums adds the values of each name over its labels.
func Sums(r io.Reader) (map[string]float64, error) {
	sums := map[string]float64{}
	text := expfmt.SampleDecoder{
		Dec: expfmt.NewDecoder(r, expfmt.NewFormat(expfmt.TypeTextPlain)), Opts: &expfmt.DecodeOptions{},
	}
	for {
		var samples model.Vector
		if err := text.Decode(&samples); errors.Is(err, io.EOF) {
			return sums, nil
		} else if err != nil {
			return nil, err
		}
		for _, s := range samples {
			sums[string(s.Metric[model.MetricNameLabel])] += float64(s.Value)
		}
	}
}

// Broken is how often, by its sums, a server has found an invariant of lobbies broken.
func Broken(sums map[string]float64) float64 {
	return sums["muster_lobby_broken_total"] + sums["muster_core_listed_without_lobby_total"]
}
