package match

import (
	"cmp"
	"slices"

	"google.golang.org/protobuf/proto"

	"muster/actors/core"
	"muster/actors/kernel"
	"muster/clients/wire"
)

// A matcher outside claims tickets, which nobody else matches meanwhile.
const (
	claimMs    = 60_000
	usualClaim = 100
	claimBytes = 256 << 10 // of an answer, about
)

func (s *step) claim(m *wire.QueueClaim) kernel.Reply {
	r, bytes := &wire.QueueClaimReply{}, 0
	for _, t := range s.tickets {
		if len(r.Tickets) == int(cmp.Or(m.Limit, usualClaim)) || bytes > claimBytes {
			break
		}
		if !t.free(s.now) || s.now >= int64(t.Ticket.Until) {
			continue
		}
		if r.Claim == 0 {
			r.Claim, r.Until = s.number(), uint64(s.now+claimMs)
		}
		t.Claim, t.ClaimedUntil = r.Claim, int64(r.Until)
		s.put(t)
		r.Tickets, bytes = append(r.Tickets, proto.CloneOf(t.Ticket)), bytes+proto.Size(t.Ticket)
	}
	return kernel.Reply{Body: &wire.Reply{Body: &wire.Reply_QueueClaim{QueueClaim: r}}}
}

// commit makes one match of claimed tickets. Asked again while that lasts, it names the same lobby.
func (s *step) commit(m *wire.QueueCommit) kernel.Reply {
	match := found{region: m.Region}
	for _, pick := range m.Tickets {
		i, known := s.place(pick.Id)
		if !known || s.tickets[i].Claim != m.Claim {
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
	case first.ClaimedUntil <= s.now:
		return kernel.Reject(core.Conflict, "the claim has expired")
	case players(match.tickets) > s.pool.Max:
		return kernel.Reject(core.Full, "a match in this pool can have at most %d players", s.pool.Max)
	case m.Region != "" && !slices.Contains(s.pool.Regions, m.Region):
		return kernel.Reject(core.BadRequest, "queue.commit.region: must be one of %v", s.pool.Regions)
	default:
		if r := s.pool.seats(match.players()); !r.OK() {
			return r
		}
		room = s.decide(match)
	}
	return kernel.Reply{
		Body: &wire.Reply{Body: &wire.Reply_QueueCommit{QueueCommit: &wire.QueueCommitReply{Room: room}}},
	}
}

// release gives back the tickets of a claim that are in no match.
func (s *step) release(m *wire.QueueRelease) kernel.Reply {
	for _, t := range s.tickets {
		if t.Claim == m.Claim && t.Ticket.Room == "" {
			t.Claim, t.ClaimedUntil = 0, 0
			s.put(t)
			s.hurry()
		}
	}
	return kernel.Reply{}
}
