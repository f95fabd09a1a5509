package actors

import (
	"strings"
	"time"

	"muster/actors/kernel"
	"muster/actors/link"
	"muster/actors/presence"
)

// heldReply is a command whose answer depends on other users: one of them may be at a limit.
type heldReply struct {
	up    *link.Up // nil: it is answered
	reply *link.Down
	left  int    // transfers without an outcome
	seq   uint64 // the proposal that has them: until it is committed nothing is done
	since time.Time
}

// maxHold is how long an answer waits for other shards. It is looked at once a second, and edges wait for two.
const maxHold = 500 * time.Millisecond

// hold keeps back the answer to a command until its transfers, the last that the shard owes, have an outcome.
func (s *shardActor) hold(up *link.Up, reply *link.Down, owed int, now time.Time) {
	a := &heldReply{up: up, reply: reply, seq: s.seq, since: now}
	for _, seq := range s.transfers.order[owed:] {
		s.transfers.open[seq].held = a
		a.left++
	}
	s.transfers.held = append(s.transfers.held, a)
}

// canRefuse reports that a refusal can be given to whose transfer it was.
func (s *shardActor) canRefuse(t *transfer, now time.Time) bool {
	code, _ := s.admit(presence.TransferRefused{})
	return code == link.Code_OK && !s.parked(t.stored.From, now)
}

// giveOutcome gives an outcome to whose transfer it was: a limit to the user, who takes back what it keeps of it and
// answers; else the answer that waits may go.
func (s *shardActor) giveOutcome(t *transfer, limit bool, now time.Time) {
	a := t.held
	if limit && t.stored.From.Kind != "" {
		rejected := &kernel.Message{To: t.stored.To}
		if kind := ownKinds[t.stored.From.Kind]; kind != nil {
			rejected.Body = kind.DecodeMessage(t.stored.Told)
		}
		s.tellOwn(t.stored.From, &kernel.Input{Rejected: rejected}, nil, now)
		if limit = false; a != nil {
			r := a.reply.GetActed()
			r.Code, r.Refused = link.Code_LIMIT, append(r.Refused, t.stored.To.User)
			r.Message = "conversations for " + strings.Join(r.Refused, ", ") + "; the rest was applied"
		}
	}
	if limit && a != nil && a.up.GetAct().GetRelations().GetEach() {
		r := a.reply.GetActed()
		r.Refused, r.Message = append(r.Refused, t.stored.To.User), "blocks by others"
		s.step(presence.Deliver{Key: t.stored.From.Key,
			In: presence.TransferRefused{To: t.stored.To.User, What: t.stored.What}}, nil, now)
		limit = false
	}
	if limit {
		var up *link.Up
		if a != nil {
			up, a.up = a.up, nil
		}
		k := t.stored.From.Key
		s.step(presence.Deliver{Key: k, In: presence.TransferRefused{To: t.stored.To.User, What: t.stored.What}}, up,
			now)
		return
	}
	if a == nil {
		return
	}
	if a.left--; a.left == 0 && a.up != nil {
		s.out.send(sender(a.up), a.reply)
		a.up = nil
	}
}

// releaseHeld answers what has waited for long, once a second. A contact or a block is what it is, and a push will tell
// if that changes; of a wish to be notified, or a push token, nothing else would.
func (s *shardActor) releaseHeld(now time.Time) {
	rest := s.transfers.held[:0]
	for _, a := range s.transfers.held {
		if a.up != nil && now.Sub(a.since) >= maxHold && a.seq <= s.durable {
			reply := a.reply
			if act := a.up.GetAct(); act.GetNotifyWhen() != nil || act.GetDevice() != nil {
				reply = closedReply(reply)
			}
			s.out.send(sender(a.up), reply)
			a.up = nil
		}
		if a.up != nil {
			rest = append(rest, a)
		}
	}
	clear(s.transfers.held[len(rest):])
	s.transfers.held = rest
}

// refuseHeld answers what waited when the shard closed.
func (s *shardActor) refuseHeld(out *outlet) {
	for _, a := range s.transfers.held {
		if a.up != nil {
			out.refuse(sender(a.up), closedReply(a.reply))
		}
	}
}
