// Package aligned schedules periodic work at multiples of its period on the wall clock.
//
// Waking an idle process costs more than most periodic tasks do. Tasks whose periods are multiples of each other
// therefore share a wakeup, and so do the messages of nodes whose clocks agree. Nothing but the cost depends on that.
package aligned

import "time"

// Wait returns the time until the next multiple of period. It skips one that is less than a fifth of a period away,
// because a coarse wall clock may not show the current one yet.
func Wait(period time.Duration) time.Duration {
	wait := period - time.Duration(time.Now().UnixNano())%period
	if wait < period/5 {
		return wait + period
	}
	return wait
}
