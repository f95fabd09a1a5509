package shard

import (
	"slices"
	"time"

	"muster/actors/core"
	"muster/actors/link"
)

// Hop names the transfers from an actor of this shard to some other actors. The sender's kind must not use FanOut.
type Hop struct {
	From core.Actor
	To   []core.Actor
}

// awaitingReply is a success that is true only once some transfers have been delivered. Unlike a HeldReply, it also
// waits for the transfers of earlier commands, so a repeated command cannot succeed before the first has taken effect.
type awaitingReply struct {
	to      core.Edge
	reply   *link.Down
	awaited []*Transfer // of the current hop
	hops    []Hop       // those that follow
	since   time.Time
}

// AwaitDelivery delays the reply of a step until the open transfers of each hop have their outcomes. It goes through
// the hops in order, so that it also waits for what the recipient of one hop passes on in the next. After MaxHold, the
// caller gets UNKNOWN_OUTCOME instead. Call it before HoldReply.
func (s *Shard) AwaitDelivery(r *Result, hops []Hop, now time.Time) {
	if r.Reply == nil {
		return
	}
	ts, a := &s.transfers, &awaitingReply{to: r.To, hops: hops, since: now}
	r.respond = func(reply *link.Down) {
		a.reply = reply
		if !ts.sendIfDelivered(a) {
			ts.awaiting = append(ts.awaiting, a)
		}
	}
}

// sendIfDelivered sends a reply if it has nothing left to wait for, and reports whether it did.
func (ts *transfers) sendIfDelivered(a *awaitingReply) bool {
	for {
		switch {
		case len(a.awaited) > 0 && ts.open[a.awaited[0].seq] != nil:
			return false
		case len(a.awaited) > 0:
			a.awaited = a.awaited[1:]
		case len(a.hops) > 0:
			a.awaited, a.hops = ts.openOn(a.hops[0]), a.hops[1:]
		default:
			ts.shard.Send(a.to, a.reply)
			return true
		}
	}
}

// openOn returns the last transfer without an outcome to each recipient of a hop, whether it is committed or not.
func (ts *transfers) openOn(hop Hop) (open []*Transfer) {
	uncommitted := map[core.Actor]*Transfer{}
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
		if t := uncommitted[to]; t != nil {
			open = append(open, t)
		} else if queued := ts.lines[line{from: hop.From, to: to}]; len(queued) > 0 {
			open = append(open, queued[len(queued)-1])
		}
	}
	return open
}

// expireAwaiting answers UNKNOWN_OUTCOME in place of the replies that have waited for MaxHold.
func (ts *transfers) expireAwaiting(now time.Time) {
	ts.awaiting = slices.DeleteFunc(ts.awaiting, func(a *awaitingReply) bool {
		late := now.Sub(a.since) >= MaxHold
		if late {
			ts.shard.Send(a.to, unknownOutcome(a.reply))
		}
		return late
	})
}
