package match

import (
	"cmp"

	"muster/actors/kernel"
	"muster/actors/lobby/seating"
	"muster/clients/wire"
)

// awaitsProbe reports whether the command must not run yet, because it would return a ticket that a switch to another
// pool may be about to replace. It then sets the output. See seating.Probes.
func (s *step) awaitsProbe() bool {
	joins := s.in.Command.GetQueueJoin() != nil
	if s.pool == nil || !joins && s.in.Command.GetQueueLeave() == nil {
		return false
	}
	var holders []string
	if t := s.byUser[s.in.User]; joins && t != nil && t.Ticket.State != "" {
		holders = t.Ticket.Users
	}
	next := s.probes.Admit(s.now, s.in, holders, &seating.Holding{Group: s.pool.Group, Ticket: &wire.Ticket{}}, s.out)
	s.in = cmp.Or(next, s.in)
	return next == nil
}

// applyCommand handles a command, and notes in its dedupe record the ticket, lease or lobby that it returned.
func (s *step) applyCommand(record *kernel.DedupeRecord) kernel.Reply {
	r := s.handleCommand()
	record.Offset = cmp.Or(r.Body.GetQueueJoin().GetId(), r.Body.GetQueueClaim().GetClaim())
	record.Existed = r.Body.GetQueueJoin().GetExisted()
	record.Room = r.Body.GetQueueCommit().GetRoom()
	return r
}

// answerRetry returns the current state of the ticket or lease that the command's first attempt returned.
func (s *step) answerRetry(first *kernel.DedupeRecord) kernel.Reply {
	switch c := s.in.Command; {
	case c.GetQueueJoin() != nil:
		shown := &wire.Ticket{
			Id: first.Offset, Pool: s.name, State: ended, Users: []string{s.in.User},
			Since: uint64(first.At), Until: uint64(s.now),
		}
		if t := s.tickets.find(first.Offset); t != nil {
			shown, s.out.Wait = publicTicket(t), t.Ticket.State == ""
		}
		shown.Existed, s.in.Created = first.Existed, !first.Existed // if the retry waits, handleJoin answers it
		return kernel.Reply{Body: &wire.Reply{Body: &wire.Reply_QueueJoin{QueueJoin: shown}}}
	case c.GetQueueCommit() != nil:
		match := &wire.QueueCommitReply{Room: first.Room}
		return kernel.Reply{Body: &wire.Reply{Body: &wire.Reply_QueueCommit{QueueCommit: match}}}
	case c.GetQueueClaim() != nil && first.Offset != 0:
		lease := &wire.QueueClaimReply{
			Claim: first.Offset, Until: uint64(first.At + leaseMs), Vacancies: s.listVacancies(),
		}
		show := s.leaseView()
		for t := range s.tickets.all() {
			if t.Lease == lease.Claim && t.LeasedUntil > s.now && t.Ticket.Room == "" {
				lease.Tickets = append(lease.Tickets, show(t))
			}
		}
		return kernel.Reply{Body: &wire.Reply{Body: &wire.Reply_QueueClaim{QueueClaim: lease}}}
	}
	return kernel.Reply{}
}
