package batching

import (
	"cmp"
	"time"
)

const (
	period     = 500 * time.Millisecond // over which the rate is measured
	keptShare  = 0.75                   // of the measured rate, which input must keep up during batching
	minCredit  = 64                     // inputs by which it may fall short of that
	retryDelay = time.Second
)

// Detector recognizes steady load: input that is frequent, and that stays frequent when it is delayed.
//
// The second condition excludes clients that wait for each reply, whose throughput a delay would cut. Only a trial can
// tell them apart, so batching starts after a busy period and stops as soon as the input falls behind its earlier rate.
// A Detector is not safe for concurrent use.
type Detector struct {
	MinRate float64       // inputs per second from which batching starts
	MinRun  int64         // inputs that must have arrived at that rate, so that a short burst does not start it
	Gap     time.Duration // a pause in the input that does not stop it; the default is 50 ms

	began, last sample  // the start of the period, and the latest call
	rate        float64 // inputs per second in the last period
	calmAt      int64   // the number of inputs at the end of the last period below MinRate
	credit      float64 // the load is steady while this is positive
	retryAt     time.Time
}

type sample struct {
	at     time.Time
	inputs int64
}

// Steady reports whether to batch now. inputs is the number of all inputs so far.
func (d *Detector) Steady(now time.Time, inputs int64) bool {
	current := sample{now, inputs}
	wasSteady := d.credit > 0 // a call that finds the load gone must not restart it from the rate before the pause
	if wasSteady {
		expected := keptShare * max(d.rate, d.MinRate) * now.Sub(d.last.at).Seconds()
		if d.credit = min(d.credit+float64(inputs-d.last.inputs)-expected, d.fullCredit()); d.credit <= 0 {
			d.retryAt = d.last.at.Add(retryDelay)
		}
	}
	if elapsed := now.Sub(d.began.at); elapsed >= period {
		d.rate, d.began = float64(inputs-d.began.inputs)/elapsed.Seconds(), current
		if d.rate < d.MinRate {
			d.calmAt = inputs
		} else if !wasSteady && inputs-d.calmAt >= d.MinRun && !now.Before(d.retryAt) {
			d.credit = d.fullCredit()
		}
	}
	d.last = current
	return d.credit > 0
}

// Rate returns the inputs per second in the last complete period.
func (d *Detector) Rate() float64 { return d.rate }

// fullCredit covers the random variation of a low rate, and Gap at a high one.
func (d *Detector) fullCredit() float64 {
	return max(minCredit, d.rate*cmp.Or(d.Gap, 50*time.Millisecond).Seconds())
}
