package conn

import (
	"sync"
	"testing"
	"testing/synctest"
	"time"
)

func TestReadsAreBatchedOnlyUnderSteadyLoad(t *testing.T) {
	const window = 10 * time.Millisecond
	for _, c := range []struct {
		window    time.Duration
		perSecond int64
		delay     time.Duration // the longest
	}{
		{window, 200, 0},
		{window, 1000, window - time.Microsecond},
		{window, 10_000, (maxReadBatch - 1) * 100 * time.Microsecond},
		{0, 1000, 0},
	} {
		synctest.Test(t, func(t *testing.T) {
			var readable sync.Map // from each unread socket to the time when it got data
			var longest time.Duration
			b := newReadBatch(c.window, func(s *Socket) {
				since, _ := readable.LoadAndDelete(s)
				longest = max(longest, time.Since(since.(time.Time)))
			})
			time.Sleep(time.Microsecond) // nothing arrives exactly when a window ends
			for n := range c.perSecond + 5 {
				s := new(Socket)
				readable.Store(s, time.Now())
				b.add(s, n)
				time.Sleep(time.Second / time.Duration(c.perSecond))
			}
			b.stop()
			for range readable.Range {
				t.Fatalf("%+v: a socket was never read", c)
			}
			if longest != c.delay {
				t.Errorf("%+v: the longest delay was %v", c, longest)
			}
		})
	}
}
