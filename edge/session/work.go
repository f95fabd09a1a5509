package session

import (
	"google.golang.org/protobuf/proto"

	"muster/actors/link"
	"muster/clients/wire"
	"muster/edge/request"
	"muster/edge/transport/conn"
)

// maxLargeReplies is the number of a user's commands with a large reply that can run at once.
const maxLargeReplies = 4

// hasLargeReply reports whether a command's reply is not paged and can take megabytes. Such a command holds back the
// later ones of its socket until it is answered, because its cost is known only then.
func hasLargeReply(c *wire.Command) bool {
	m := c.GetScheduled()
	return m != nil && m.Limit == 0 && m.After == ""
}

func (x *socketCommand) Charge() *wire.Error { return x.s.ChargeCommand(x.Command) }

// admitWork is the gate for the cost of commands. It charges what a command is expected to cost, or rejects the command
// and returns false. Call it in the socket's home hub.
func (x *socketCommand) admitWork() bool {
	s, c := x.s, x.Command
	switch overdrawn := x.checkBudget(); {
	case isCast(c): // see conn.Socket.ChargeFanout
		return true
	case overdrawn != nil:
		x.Finish(nil, overdrawn)
	case hasLargeReply(c) && (s.Congested() || userOf(s.User).largeReplies >= maxLargeReplies):
		x.Finish(nil, wire.CodeBusy.Error("earlier large replies have not been read yet", request.RetryDelay))
	default:
		s.ChargeWork(request.Work(c) + link.WorkPerInputKiB*proto.Size(c)>>10)
		return true
	}
	return false
}

// checkBudget returns an error if the command's user has no budget left.
func (x *socketCommand) checkBudget() *wire.Error {
	c, wait := x.Command, x.s.WorkWait()
	outboxAck := c.GetAck() != nil && len(c.GetAck().Rooms) == 0 // dropping it would cause redeliveries
	if wait == 0 || outboxAck || isCast(c) {
		return nil
	}
	return x.s.Overdrawn(wait)
}

// chargeResponse charges the work that a shard reports, as far as admitWork has not foreseen it.
func chargeResponse(s *conn.Socket, c *wire.Command, d *link.Down) {
	if work := d.Work(); isCast(c) {
		s.ChargeFanout(c.GetCast(), work)
	} else if work > link.WorkPerCommand {
		s.ChargeWork(work - request.Work(c))
	}
}
