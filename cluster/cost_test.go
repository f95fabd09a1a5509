package cluster

import (
	"testing"
	"time"

	"muster/persistence"
)

// writeCounts is what a replica has given its disk.
type writeCounts struct {
	syncs, entries, states int
}

func (c *writeCounts) add(t *Turn) {
	if t.Sync {
		c.syncs++
	}
	for _, u := range t.Updates {
		c.entries += len(u.Entries)
		c.states += countStates(u)
	}
}

// countStates returns how many keys an update writes besides its entries and rows.
func countStates(u persistence.Update) (keys int) {
	if u.Hard != nil {
		keys++
	}
	if u.State != nil {
		keys++
	}
	return keys
}

// Each proposal is alone in its turn here, which is the most that it can cost.
func TestCostOfAProposal(t *testing.T) {
	const proposals = 10
	s, write := holdingWriter(t)
	messages, written := 0, map[uint64]*writeCounts{1: {}, 2: {}, 3: {}}
	s.lose = func(Message) bool { messages++; return false }
	s.onWrite = func(node uint64, t *Turn) { written[node].add(t) }
	write(proposals)
	s.idle(2 * time.Second)

	if want := 4 * proposals; messages != want {
		t.Errorf("%d Raft messages, want %d: an append and its response for each follower", messages, want)
	}
	for node, want := range map[uint64]writeCounts{
		1: {syncs: proposals, entries: proposals, states: 2 * proposals},
		2: {syncs: proposals, entries: proposals, states: 2}, // a follower applies all of them at once
		3: {syncs: proposals, entries: proposals, states: 2},
	} {
		if got := *written[node]; got != want {
			t.Errorf("node %d wrote %+v, want %+v", node, got, want)
		}
	}
}
