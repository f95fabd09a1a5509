package hub

import (
	"testing"
	"time"

	"muster/node/cputime"
)

// A hub that writes little puts busy sockets off only while the process is full.
func TestLoadWindow(t *testing.T) {
	for name, c := range map[string]struct {
		load load
		want int64
	}{
		"idle":                {load{}, 0},
		"half busy":           {load{share: 0.5}, 0},
		"full process":        {load{share: 0.1, pressure: 1}, windowMin},
		"full for a while":    {load{share: 0.6, pressure: maxPressure}, 50},
		"writes all the time": {load{share: 1}, windowMax},
		"both":                {load{share: 1, pressure: 1}, windowMax},
	} {
		if got := (&Output{load: c.load}).BatchWindow(); got != c.want {
			t.Errorf("%s: %d ms, want %d", name, got, c.want)
		}
	}
}

// The measure of a full process falls with the next slot in which it had time left.
func TestLoadMeasuresTheProcess(t *testing.T) {
	start, one := time.Now(), func() int { return 1 }
	used := cputime.Used().Microseconds()
	l := load{start: start, cpu: used - time.Hour.Microseconds()} // as if an hour of work had been done since
	l.record(start.Add(time.Second), 0, one)
	if l.pressure != 1 {
		t.Error("a process that used more than its processors' time does not count as full")
	}
	l.record(start.Add(time.Hour), 0, one)
	if l.pressure != 0 {
		t.Error("a process that used next to nothing counts as full")
	}
}
