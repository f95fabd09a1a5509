package hub

import (
	"time"

	"muster/node/cputime"
)

const (
	loadPeriod = 100 * 1000 // µs over which load is measured
	saturation = 0.9        // the share of its processors' time at which a process counts as saturated
	windowMin  = 10         // ms
	windowMax  = 100        // ms
)

// load measures how much of its time a hub spends writing, and whether the process has processor time left.
type load struct {
	start     time.Time
	period    int64 // when the current period began, in µs since start
	spent     int64 // µs of writing in the current period
	cpu       int64 // the process's processor time when the period began, in µs
	share     float64
	saturated bool
}

// record counts one flush.
func (l *load) record(began time.Time, took time.Duration, processors func() int) {
	at := began.Sub(l.start).Microseconds()
	if age := at - l.period; age >= loadPeriod {
		cpu := cputime.Used().Microseconds()
		l.share = float64(l.spent) / float64(age)
		l.saturated = float64(cpu-l.cpu) > saturation*float64(age)*float64(processors())
		l.period, l.spent, l.cpu = at, 0, cpu
	}
	l.spent += took.Microseconds()
}

// BatchWindow returns for how many ms output should be delayed to form larger batches. It is 0 while the hub writes at
// most half of the time and the process is not saturated. In a saturated process everything waits anyway, and fewer,
// larger writes are what shortens the wait.
func (o *Output) BatchWindow() int64 {
	switch l := &o.load; {
	case l.share > 0.5:
		return windowMin + int64((l.share-0.5)*2*(windowMax-windowMin))
	case l.saturated:
		return windowMin
	}
	return 0
}
