package aligned

import (
	"testing"
	"testing/synctest"
	"time"
)

func TestWaitEndsAtAMultipleOfThePeriod(t *testing.T) {
	const ms = time.Millisecond
	for elapsed, want := range map[time.Duration]time.Duration{0: 100 * ms, 37 * ms: 63 * ms, 95 * ms: 105 * ms} {
		synctest.Test(t, func(t *testing.T) {
			time.Sleep(elapsed) // virtual time, which starts at a full second
			if got := Wait(100 * ms); got != want {
				t.Errorf("%v into a period, Wait returns %v, want %v", elapsed, got, want)
			}
		})
	}
}
