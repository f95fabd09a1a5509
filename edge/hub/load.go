package hub

import (
	"time"

	"muster/node/cputime"
)

const (
	loadPeriod  = 100 * 1000 // µs over which load is measured
	saturation  = 0.8        // the share of its processors' time at which a process counts as saturated
	windowMin   = 10         // ms
	windowMax   = 100        // ms
	maxPressure = 5
)

// load measures how much of its time a hub spends writing, and whether the process has processor time left.
type load struct {
	start    time.Time
	period   int64 // when the current period began, in µs since start
	spent    int64 // µs of writing in the current period
	cpu      int64 // the process's processor time when the period began, in µs
	share    float64
	pressure int64 // rises with each period in which the process is saturated, and falls with each other one
}

// record counts one flush.
func (l *load) record(began time.Time, took time.Duration, processors func() int) {
	at := began.Sub(l.start).Microseconds()
	if age := at - l.period; age >= loadPeriod {
		cpu := cputime.Used().Microseconds()
		l.share = float64(l.spent) / float64(age)
		switch used, available := float64(cpu-l.cpu), float64(age)*float64(processors()); {
		case used > saturation*available:
			l.pressure = min(l.pressure+1, maxPressure)
		case used > available/2:
			l.pressure = max(l.pressure-age/loadPeriod, 0)
		default:
			l.pressure = 0
		}
		l.period, l.spent, l.cpu = at, 0, cpu
	}
	l.spent += took.Microseconds()
}

// BatchWindow returns for how many ms output should be delayed to form larger batches. It is 0 while the hub writes at
// most half of the time and the process is not saturated. In a saturated process everything waits anyway, and fewer,
// larger writes are what shortens the wait, so the window grows for as long as the saturation lasts.
func (o *Output) BatchWindow() int64 {
	l := &o.load
	window := l.pressure * windowMin
	if l.share > 0.5 {
		return max(window, windowMin+int64((l.share-0.5)*2*(windowMax-windowMin)))
	}
	return window
}
