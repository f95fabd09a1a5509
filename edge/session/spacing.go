package session

import (
	"time"

	"muster/clients/wire"
	"muster/edge/conn"
	"muster/edge/request"
)

// Each large command is spread over time, but several at once would still fill the processors. A user's large commands
// therefore start one after another, whichever sockets they come from.
const (
	largeWork     = 6000 // see link.WorkPerCommand
	spacingFactor = 5    // the time until the next one may start, as a multiple of the work
)

// startLarge returns how long a command must wait for the user's previous large one. If 0, it counts as started.
func (sv *Service) startLarge(s *conn.Socket, c *wire.Command) (wait time.Duration) {
	work, u, now := request.Work(c), userOf(s.User), sv.hub.Now()
	switch {
	case work < largeWork:
	case now < u.nextLarge:
		return time.Duration(u.nextLarge-now) * time.Millisecond
	default:
		u.nextLarge = now + int64(spacingFactor*work/1000)
	}
	return 0
}

// delayIfLarge reports whether a command has to wait. If so, the socket's later commands wait behind it. A command that
// the user has no budget for does not wait to be rejected.
func (sv *Service) delayIfLarge(s *conn.Socket, c *wire.Command) bool {
	if s.WorkWait() > 0 || s.Closing() {
		return false
	}
	wait := sv.startLarge(s, c)
	if wait == 0 {
		return false
	}
	holdBehind(s, c)
	stateOf(s).extra.delayed = true
	sv.hub.After(wait, func() {
		if !s.Closing() { // otherwise, see runDelayed
			sv.releaseHeld(s, 0)
		}
	})
	return true
}

// runDelayed runs the delayed commands of a client that has left. Without the delay, they would have run by now.
func (sv *Service) runDelayed(s *conn.Socket) {
	x := stateOf(s).extra
	if x == nil || !x.delayed {
		return
	}
	held := x.held
	x.held, x.delayed = nil, false
	for _, c := range held {
		if sv.all.checkCaps(s, request.Of(c), c) {
			sv.runCommand(s, c)
		}
	}
}
