package shard

import (
	"slices"
	"time"

	"muster/actors/domain"
	"muster/actors/link"
)

// MaxHold is how long a reply waits for other shards. It is checked once a second, and edge nodes wait for two.
const MaxHold = 500 * time.Millisecond

// Hold describes the transfers whose outcomes a reply waits for.
type Hold struct {
	Command *link.Up
	// Proposal, which may be nil, has the command's own transfers. A recipient that is at a limit can reject one, and
	// so change the reply. After MaxHold the reply is sent without their outcomes.
	Proposal *Proposal
	// Uncertain makes such a late reply UNKNOWN_OUTCOME. Set it if the caller would not learn of a later rejection.
	Uncertain bool
	// Hops are awaited next, in order, so the reply also waits for what the recipient of one hop passes on in the next.
	// They include the transfers of earlier commands, so a repeated command cannot succeed before the first has taken
	// effect. A reply that still waits for a hop after MaxHold is always UNKNOWN_OUTCOME.
	Hops []Hop
}

// Hop names the transfers from an actor of this shard to some other actors. The sender's kind must not use FanOut.
type Hop struct {
	From domain.Actor
	To   []domain.Actor
	bulk bool // see BulkHop
}

// HeldReply is a reply that waits for the outcomes of transfers. It is never sent before its step is committed.
type HeldReply struct {
	Command *link.Up   // nil once it is answered; KindSpec.Rejected sets it to nil if it answers the command itself
	Reply   *link.Down // KindSpec.Rejected may change it

	pending   int    // the awaited transfers without an outcome, plus one until the step is published
	hops      []Hop  // those that are not awaited yet
	seq       uint64 // the last proposal that the step can depend on
	since     time.Time
	uncertain bool
	respond   func(*link.Down) // see DurableStep.Respond
}

// HoldReply takes the reply from a step that is about to be emitted, and sends it when some transfers have their
// outcomes, or after MaxHold. It does nothing if there is no reply or nothing to wait for.
func (s *Shard) HoldReply(r *Result, hold Hold, now time.Time) {
	var own []*Transfer
	if hold.Proposal != nil {
		own = hold.Proposal.transfers
	}
	if r.Reply == nil || len(own)+len(hold.Hops) == 0 {
		return
	}
	h := &HeldReply{
		Command: hold.Command, Reply: r.Reply, pending: len(own) + 1, hops: hold.Hops, seq: s.Storage.seq, since: now,
		uncertain: hold.Uncertain, respond: r.respond,
	}
	for _, t := range own {
		t.Held = h
	}
	s.transfers.held = append(s.transfers.held, h)
	r.Reply, r.respond, r.held = nil, nil, h
}

func (h *HeldReply) answered() bool { return h.Command == nil }

// countDown records that one thing that a reply waits for has happened, and sends the reply if that was the last.
func (ts *transfers) countDown(h *HeldReply) {
	h.pending--
	if h.pending == 0 && !h.answered() && !ts.awaitNextHop(h) {
		ts.sendHeld(h, h.Reply)
	}
}

// awaitNextHop makes a reply wait for its next hop that has open transfers, and reports whether there is one.
func (ts *transfers) awaitNextHop(h *HeldReply) bool {
	for len(h.hops) > 0 {
		open := ts.openOn(h.hops[0])
		h.hops = h.hops[1:]
		for _, t := range open {
			t.awaitedBy = append(slices.DeleteFunc(t.awaitedBy, (*HeldReply).answered), h)
		}
		if len(open) > 0 {
			h.pending, h.uncertain = h.pending+len(open), true
			return true
		}
	}
	return false
}

// openOn returns the last transfer without an outcome to each recipient of a hop, whether it is committed or not.
func (ts *transfers) openOn(hop Hop) (open []*Transfer) {
	if hop.bulk {
		return ts.unsentBulk(hop.From)
	}
	uncommitted := map[domain.Actor]*Transfer{}
	for _, seq := range slices.Backward(ts.order) {
		t := ts.open[seq]
		if t == nil || t.committed {
			break // transfers are committed in order
		}
		if t.From == hop.From && uncommitted[t.To] == nil {
			uncommitted[t.To] = t
		}
	}
	for _, to := range hop.To {
		last := uncommitted[to]
		if queued := ts.lines[line{from: hop.From, to: to}]; last == nil && len(queued) > 0 {
			last = queued[len(queued)-1]
		}
		if last != nil && ts.open[last.seq] != nil { // applyOutcome takes a transfer off its line last
			open = append(open, last)
		}
	}
	return open
}

func (ts *transfers) sendHeld(h *HeldReply, reply *link.Down) {
	ts.shard.SendReply(&Result{To: Sender(h.Command), Reply: reply, respond: h.respond})
	h.Command = nil
}

// sendLateReplies answers the commands that have waited for MaxHold, provided that their steps are committed.
func (ts *transfers) sendLateReplies(now time.Time) {
	ts.held = slices.DeleteFunc(ts.held, func(h *HeldReply) bool {
		switch {
		case h.answered() || now.Sub(h.since) < MaxHold || h.seq > ts.shard.Storage.durable:
		case h.uncertain || ts.awaitNextHop(h):
			ts.sendHeld(h, unknownOutcome(h.Reply))
		default:
			ts.sendHeld(h, h.Reply)
		}
		return h.answered()
	})
}
