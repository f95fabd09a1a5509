package shard

import (
	"slices"
	"time"

	"muster/actors/domain"
)

// Bulk transfers leave like those of a fanOut, but have longer for it, in a queue of their own. They are for a command
// that reaches thousands of rooms, such as an erasure. Its reply must wait until they have left, so that they cannot
// reach what its caller does next. The next leader does not know the mark, and sends the remaining ones at once.
const (
	minBulk = 64 // fewer transfers leave soon enough anyway
	// bulkEvery is the slowest pace, at which they leave for slow or unreachable targets. With one deadline for all, a
	// busy node would get the rest at once.
	bulkEvery = 5 * time.Millisecond
)

// MarkBulk turns the proposal's transfers from an actor into bulk transfers, if they are many. The command's reply must
// wait for that actor's BulkHop.
func (p *Proposal) MarkBulk(from domain.Actor) {
	own := slices.DeleteFunc(slices.Clone(p.transfers), func(t *Transfer) bool { return t.From != from })
	for _, t := range own {
		t.bulk = len(own) > minBulk
	}
}

// BulkHop returns the hop of an actor's bulk transfers that have not left yet. Only committed ones count, so it must
// follow another hop.
func BulkHop(from domain.Actor) Hop { return Hop{From: from, bulk: true} }

// queueBulk queues the bulk transfers of a committed proposal.
func (ts *transfers) queueBulk(list []*Transfer, now time.Time) {
	sortByTarget(list)
	for i, t := range list {
		t.next = now.Add(maxFanOut + time.Duration(i)*bulkEvery)
	}
	ts.bulk.unsent = append(ts.bulk.unsent, list...)
}

// unsentBulk returns the transfers of a BulkHop.
func (ts *transfers) unsentBulk(from domain.Actor) (unsent []*Transfer) {
	for _, t := range ts.bulk.unsent {
		if t.From == from && ts.open[t.seq] == t {
			unsent = append(unsent, t)
		}
	}
	return unsent
}
