package session

import (
	"muster/clients/wire"
	"muster/edge/request"
	"muster/edge/transport/conn"
)

// Casts never delay or displace a command. They wait behind earlier commands, but have a share of the queue to
// themselves. A cast that has to wait for the moderation hook holds back only later casts. A room.enter with
// info_only is treated alike.

func isCast(c *wire.Command) bool { return conn.CountsAsCast(c) }

// enterCommand runs room.enter. An info that has waited among the casts must not undo an enter that has overtaken it.
func (sv *Service) enterCommand(x *socketCommand) {
	if x.overtaken {
		x.Finish(nil, wire.CodeConflict.Error("room.enter: a later one has replaced the info", 0))
		return
	}
	if queue := stateOf(x.s).extra; queue != nil && !isCast(x.Command) {
		for _, held := range queue.heldCasts {
			if held.Command.GetRoomEnter().GetRoom() == x.Command.GetRoomEnter().Room {
				held.overtaken = true
			}
		}
	}
	onSocket(sv.rooms.EnterCommand)(x)
}

// countAlike returns how many of the waiting commands take the same share of the queue as this one.
func (x *socketCommand) countAlike(waiting []*socketCommand) (n int) {
	for _, other := range waiting {
		if isCast(other.Command) == isCast(x.Command) {
			n++
		}
	}
	return n
}

// queueIfCastHeld reports whether a cast has to wait for another. If so, it queues or rejects the cast.
func (x *socketCommand) queueIfCastHeld() bool {
	switch queue := stateOf(x.s).extra; {
	case queue == nil || queue.heldCasts == nil || !isCast(x.Command):
		return false
	case len(queue.heldCasts) > maxHeld:
		x.Finish(nil, wire.CodeBusy.Error("too many casts are waiting for an earlier one", request.RetryDelay))
	default:
		queue.heldCasts = append(queue.heldCasts, x)
	}
	return true
}

// releaseCasts ends the hold of a cast, and runs those behind it.
func releaseCasts(s *conn.Socket) {
	queue := stateOf(s).extra
	held := queue.heldCasts[1:]
	queue.heldCasts = nil
	for _, x := range held {
		if !s.Closing() && x.stillAllowed() {
			x.start()
		}
	}
}
