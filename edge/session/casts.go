package session

import (
	"slices"

	"muster/clients/wire"
	"muster/edge/request"
	"muster/edge/transport/conn"
)

// Casts never delay or displace a command. They wait behind earlier commands, but have a share of the queue to
// themselves. A cast that has to wait for the moderation hook holds back only later casts. A room.enter with
// info_only is treated alike.

func isCast(c *wire.Command) bool { return conn.CountsAsCast(c) }

// enterCommand runs room.enter. An info that has waited among the casts must not undo an enter that has overtaken it.
func (sv *Service) enterCommand(s *conn.Socket, c *wire.Command) *request.Fault {
	if x := stateOf(s).extra; x != nil {
		if slices.Contains(x.overtaken, c) {
			return &request.Fault{Code: wire.CodeConflict, Message: "room.enter: a later one has replaced the info"}
		}
		for _, held := range x.heldCasts {
			if !isCast(c) && held.GetRoomEnter().GetRoom() == c.GetRoomEnter().Room {
				x.overtaken = append(x.overtaken, held)
			}
		}
	}
	return sv.rooms.EnterCommand(s, c)
}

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
	x.overtaken = slices.DeleteFunc(x.overtaken, func(c *wire.Command) bool { return !slices.Contains(held, c) })
	for _, c := range held {
		if !s.Closing() && sv.all.checkCaps(s, request.Of(c), c) { // a refresh may have taken the permission away
			sv.runReleased(s, c)
		}
	}
}
