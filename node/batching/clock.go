package batching

import "time"

// Next returns the first time after now at which the wall clock shows a multiple of step. Unlike time.Time.Truncate, it
// keeps the monotonic reading, so setting the clock cannot prolong a wait for that time.
func Next(now time.Time, step time.Duration) time.Time {
	return now.Add(step - time.Duration(now.UnixNano())%max(step, 1))
}
