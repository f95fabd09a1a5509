package edge

import (
	"slices"
	"sync/atomic"

	"github.com/prometheus/client_golang/prometheus"
)

// AnswerBounds are the upper bounds of Stats.Answers, in ms.
var AnswerBounds = [...]int64{1, 2, 5, 10, 20, 50, 100, 200, 500, 1000, 2000}

var answersDesc = prometheus.NewDesc("muster_edge_answer_seconds",
	"Time until a core node answers a client or HTTP API request, or the request is abandoned.", nil, nil)

// answerTimes is a histogram of how long core nodes take to answer. The last bucket is for times above all bounds.
type answerTimes struct {
	in  [len(AnswerBounds) + 1]atomic.Uint64
	sum atomic.Int64 // ms
}

func (t *answerTimes) add(ms int64) {
	i, _ := slices.BinarySearch(AnswerBounds[:], ms)
	t.in[i].Add(1)
	t.sum.Add(ms)
}

func (t *answerTimes) counts() (all [len(AnswerBounds) + 1]uint64) {
	for i := range all {
		all[i] = t.in[i].Load()
	}
	return all
}

func (t *answerTimes) metric() prometheus.Metric {
	buckets, total := map[float64]uint64{}, uint64(0)
	for i, n := range t.counts() {
		total += n
		if i < len(AnswerBounds) {
			buckets[float64(AnswerBounds[i])/1000] = total
		}
	}
	return prometheus.MustNewConstHistogram(answersDesc, total, float64(t.sum.Load())/1000, buckets)
}
