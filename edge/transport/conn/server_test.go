package conn

import (
	"testing"
	"time"
)

// After the machine has slept, the server reports the right time again.
func TestCorrect(t *testing.T) {
	e := &Server{start: time.Now(), cfg: Config{Clock: time.Now}}
	off := func() time.Duration { return time.Until(time.UnixMilli(e.ToUnix(e.Now()))).Abs() }
	for _, by := range []time.Duration{-8 * time.Hour, time.Hour} {
		e.wall.Store(e.start.Add(by).UnixMilli())
		if e.syncClock(); off() > time.Second {
			t.Errorf("%v off", off())
		}
	}
}
