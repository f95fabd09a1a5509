package match

import (
	"cmp"
	"slices"

	"google.golang.org/protobuf/proto"

	"muster/actors/core"
	"muster/actors/kernel"
	"muster/actors/lobby/seating"
	"muster/clients/wire"
)

// An external matcher leases tickets with queue.claim. Nobody else can match them until the lease ends.
const (
	leaseMs          = 60_000
	defaultLeaseSize = 100
	maxLeaseBytes    = 256 << 10 // per reply, approximately
)

func (s *step) handleClaim(m *wire.QueueClaim) kernel.Reply {
	r, bytes := &wire.QueueClaimReply{}, 0
	for _, t := range s.tickets {
		if len(r.Tickets) == int(cmp.Or(m.Limit, defaultLeaseSize)) || bytes > maxLeaseBytes {
			break
		}
		if !t.matchable(s.now) || s.now >= int64(t.Ticket.Until) {
			continue
		}
		if r.Claim == 0 {
			r.Claim, r.Until = s.nextNumber(), uint64(s.now+leaseMs)
		}
		t.Lease, t.LeasedUntil = r.Claim, int64(r.Until)
		s.storeTicket(t)
		r.Tickets, bytes = append(r.Tickets, proto.CloneOf(t.Ticket)), bytes+proto.Size(t.Ticket)
	}
	return kernel.Reply{Body: &wire.Reply{Body: &wire.Reply_QueueClaim{QueueClaim: r}}}
}

// handleCommit creates a match from leased tickets. While the match lasts, a retry returns the same lobby.
func (s *step) handleCommit(m *wire.QueueCommit) kernel.Reply {
	match := candidate{region: m.Region}
	for _, pick := range m.Tickets {
		i, known := s.findTicket(pick.Id)
		if !known || s.tickets[i].Lease != m.Claim {
			return kernel.Reject(core.Conflict, "the ticket %d has ended or does not belong to this claim", pick.Id)
		}
		match.tickets, match.teams = append(match.tickets, s.tickets[i]), append(match.teams, pick.Type)
	}
	first := match.tickets[0]
	room := first.Ticket.Room
	switch other := func(t *ticket) bool { return t.Ticket.Room != room }; {
	case slices.ContainsFunc(match.tickets, other), room != "" && len(s.byRoom[room]) != len(match.tickets):
		return kernel.Reject(core.Conflict, "some of the tickets are in another match")
	case room != "":
	case first.LeasedUntil <= s.now:
		return kernel.Reject(core.Conflict, "the claim has expired")
	case players(match.tickets) > s.pool.Max:
		return kernel.Reject(core.Full, "a match in this pool can have at most %d players", s.pool.Max)
	case m.Region != "" && !slices.Contains(s.pool.Regions, m.Region):
		return kernel.Reject(core.BadRequest, "queue.commit.region: must be one of %v", s.pool.Regions)
	default:
		if r := seating.CheckFit(s.pool.lobby, match.players()); !r.OK() {
			return r
		}
		room = s.createMatch(match)
	}
	return kernel.Reply{
		Body: &wire.Reply{Body: &wire.Reply_QueueCommit{QueueCommit: &wire.QueueCommitReply{Room: room}}},
	}
}

// handleRelease returns the tickets of a lease that are not in a match.
func (s *step) handleRelease(m *wire.QueueRelease) kernel.Reply {
	for _, t := range s.tickets {
		if t.Lease == m.Claim && t.Ticket.Room == "" {
			t.Lease, t.LeasedUntil = 0, 0
			s.storeTicket(t)
			s.scheduleScan()
		}
	}
	return kernel.Reply{}
}
