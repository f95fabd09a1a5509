package admission

import "time"

// Large work would occupy every processor for many milliseconds, during which Go's scheduler does not even poll other
// users' sockets. It is therefore followed by a pause.

const (
	pauseFactor = 3 // the time from the start of some work until the next may start, as a multiple of the work

	largeCommand = 6000 // the work from which a command waits for its user's previous large one

	// A part of a request ends after this many calls or this much work.
	callsPerPart = 10
	workPerPart  = 750
)

func pauseAfter(work int) time.Duration {
	return max(time.Millisecond, pauseFactor*time.Duration(work)*time.Microsecond)
}

// ReserveTurn returns how long a command must wait for the pause after its user's previous large command, whichever
// socket that came from. If the result is 0, the command counts as started.
func (g *Gate) ReserveTurn(user *Account, work int) time.Duration {
	if work < largeCommand {
		return 0
	}
	now := g.clock.Now()
	if now < user.nextLarge {
		return millis(user.nextLarge - now)
	}
	// The command's own parts take one pause of this length.
	user.nextLarge = now + 2*pauseAfter(work).Milliseconds()
	return 0
}

// Pause runs next after the pause that follows a part of a request.
func (g *Gate) Pause(work int, next func()) { g.clock.After(pauseAfter(work), next) }

// Pace calls start for each index below n, in order and in parts. start returns the work of the call that it has
// started, or 0 if that is small. The first part runs at once, so a request of ordinary size is not delayed.
func (g *Gate) Pace(n int, start func(i int) (work int)) { g.paceFrom(0, n, start) }

func (g *Gate) paceFrom(first, n int, start func(i int) int) {
	next, work := first, 0
	for ; next < min(first+callsPerPart, n) && work < workPerPart; next++ {
		work += start(next)
	}
	if next < n {
		g.Pause(work, func() { g.paceFrom(next, n, start) })
	}
}
