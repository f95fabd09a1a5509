package shard

import (
	"cmp"
	"slices"
	"time"

	"muster/actors/link"
)

// pacer spreads the transfers of a large proposal over time. Sent at once, the transfers of a command that names 1,000
// users fill the mailboxes of all shards, and everybody else's commands wait behind them.
//
// Transfers to the same shard leave together, so that they share a log entry and a sync. A paced transfer is already
// the first of its line, so pacing never changes the order.
type pacer struct {
	batches []pacedBatch
	due     time.Time // zero if there are no batches
}

type pacedBatch struct {
	unsent []*Transfer   // sorted by target
	due    time.Time     // of the first
	gap    time.Duration // after each transfer
}

const (
	maxUnpaced = 16 // transfers that are sent at once

	heldGap        = 500 * time.Microsecond // if a reply waits for the outcomes
	maxPacedHeld   = MaxHold * 4 / 5
	unheldGap      = 2 * time.Millisecond
	maxPacedUnheld = 5 * time.Second
)

// TransferWork returns what the proposal's transfers cost; see link.WorkPerTransfer.
func (p *Proposal) TransferWork() int { return link.WorkPerTransfer * len(p.transfers) }

// release puts the transfers of a committed proposal on their lines, and sends or paces those that are first.
func (ts *transfers) release(committed []*Transfer, now time.Time) {
	var paced []*Transfer
	for _, t := range committed {
		switch {
		case !ts.appendToLine(t):
		case len(committed) <= maxUnpaced || t.urgent:
			ts.send(t, now)
		default:
			t.next = now.Add(maxPacedUnheld)
			paced = append(paced, t)
		}
	}
	if len(paced) == 0 {
		return
	}
	slices.SortStableFunc(paced, func(a, b *Transfer) int { return cmp.Compare(a.target, b.target) })
	gap := min(unheldGap, maxPacedUnheld/time.Duration(len(paced)))
	if paced[0].Held != nil {
		gap = min(heldGap, maxPacedHeld/time.Duration(len(paced)))
	}
	ts.pacer.batches, ts.pacer.due = append(ts.pacer.batches, pacedBatch{paced, now, gap}), now
}

// sendPaced sends the transfers that are due. A late call sends more, so that load adds no further delay.
func (ts *transfers) sendPaced(now time.Time) {
	p := &ts.pacer
	p.due = time.Time{}
	for i := range p.batches {
		b := &p.batches[i]
		for len(b.unsent) > 0 && !b.due.After(now) {
			for _, t := range b.takeGroup() {
				if ts.open[t.seq] == t { // a retry may have delivered it
					ts.send(t, now)
				}
			}
		}
		if len(b.unsent) > 0 && (p.due.IsZero() || b.due.Before(p.due)) {
			p.due = b.due
		}
	}
	p.batches = slices.DeleteFunc(p.batches, func(b pacedBatch) bool { return len(b.unsent) == 0 })
}

// takeGroup removes the next few transfers, which all have the same target.
func (b *pacedBatch) takeGroup() (group []*Transfer) {
	n := 1
	for n < min(len(b.unsent), maxUnpaced) && b.unsent[n].target == b.unsent[0].target {
		n++
	}
	group, b.unsent, b.due = b.unsent[:n], b.unsent[n:], b.due.Add(time.Duration(n)*b.gap)
	return group
}
