//go:build linux

package bench

import (
	"context"
	"slices"
	"time"

	"github.com/HdrHistogram/hdrhistogram-go"
)

// feed starts an operation at a fixed rate, whatever became of the earlier ones.
type feed struct {
	perSecond float64
	start     func(due int64) // due is the scheduled time on the engine's clock
}

// maxBurst is how many overdue operations the generator starts before it reads its sockets again.
const maxBurst = 64

// newDelays returns a histogram of nanoseconds.
func newDelays() *hdrhistogram.Histogram { return hdrhistogram.New(1, int64(time.Hour), 3) }

func quantileMillis(h *hdrhistogram.Histogram, percent float64) float64 {
	return ms(time.Duration(h.ValueAtQuantile(percent)))
}

// offer runs the feeds for d, and records in late how long after its scheduled time each operation started. It ends on
// time even if the generator has fallen behind, and then omits the remaining operations.
func (e *engine) offer(ctx context.Context, d time.Duration, late *hdrhistogram.Histogram, feeds ...feed) error {
	begin := e.now()
	end := begin + int64(d)
	started := make([]float64, len(feeds))
	due := slices.Repeat([]int64{begin}, len(feeds))
	for burst, now := 0, begin; now < end && ctx.Err() == nil; now = e.now() {
		next := slices.Index(due, slices.Min(due))
		switch {
		case due[next] > now:
			burst = 0
			e.pollFor(min(time.Duration(min(due[next], end)-now), time.Second)) // to notice the end of ctx
		case burst == maxBurst:
			burst = 0
			e.poll(0)
		default:
			burst++
			_ = late.RecordValue(now - due[next])
			feeds[next].start(due[next])
			started[next]++
			due[next] = begin + int64(started[next]/feeds[next].perSecond*1e9)
		}
	}
	return ctx.Err()
}
