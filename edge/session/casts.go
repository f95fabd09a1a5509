package session

import (
	"muster/clients/wire"
	"muster/edge/request"
	"muster/edge/transport/conn"
)

// Casts never delay or displace a command. They wait behind earlier commands, but have a share of the queue to
// themselves. A cast that has to wait for the moderation hook holds back only later casts.

func isCast(c *wire.Command) bool { return c.GetCast() != nil }

// countAlike returns how many of the waiting commands take the same share of the queue as c.
func countAlike(waiting []*wire.Command, c *wire.Command) (n int) {
	for _, other := range waiting {
		if isCast(other) == isCast(c) {
			n++
		}
	}
	return n
}

// queueIfCastHeld is queueIfHeld for a cast behind another cast.
func queueIfCastHeld(s *conn.Socket, c *wire.Command) bool {
	switch x := stateOf(s).extra; {
	case x == nil || x.heldCasts == nil || !isCast(c):
		return false
	case len(x.heldCasts) > maxHeld:
		s.Reject(c.Id, wire.CodeBusy.Error("too many casts are waiting for an earlier one", request.RetryDelay))
	default:
		x.heldCasts = append(x.heldCasts, c)
	}
	return true
}

// releaseCasts ends the hold of a cast, and runs those behind it.
func (sv *Service) releaseCasts(s *conn.Socket) {
	x := stateOf(s).extra
	held := x.heldCasts[1:]
	x.heldCasts = nil
	for _, c := range held {
		if !s.Closing() && sv.all.checkCaps(s, request.Of(c), c) { // a refresh may have taken the permission away
			sv.runReleased(s, c)
		}
	}
}
