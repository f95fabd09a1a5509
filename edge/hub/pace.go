package hub

import "time"

// A request that involves many shards runs in parts, with pauses between them. Started at once, the parts would occupy
// every processor for many milliseconds, during which Go's scheduler does not even poll other users' sockets.

// Pace pauses after this many calls or this much work; see link.WorkPerCommand.
const (
	callsPerTurn = 10
	workPerTurn  = 750
)

// PauseAfter returns the time from the start of some work until the next part may start.
func PauseAfter(work int) time.Duration {
	return max(time.Millisecond, 3*time.Duration(work)*time.Microsecond)
}

// Pace calls start for each index below n, in order and in turns of the hub. start returns the work of the call that
// it has started, or 0 if that is small. The first few run at once, so a request of ordinary size is not delayed.
func (h *Hub) Pace(n int, start func(i int) (work int)) { h.paceFrom(0, n, start) }

func (h *Hub) paceFrom(first, n int, start func(i int) int) {
	next, work := first, 0
	for ; next < min(first+callsPerTurn, n) && work < workPerTurn; next++ {
		work += start(next)
	}
	if next < n {
		h.After(PauseAfter(work), func() { h.paceFrom(next, n, start) })
	}
}
