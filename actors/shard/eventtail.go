package shard

import (
	"sync"

	"muster/actors/link"
	"muster/actors/row"
)

// eventTail lets the consumers of a shard's event log share a read. Each push service is a consumer, and all of them
// ask for the same page when an event arrives.
type eventTail struct {
	mu     sync.Mutex
	after  uint64
	limit  int // 0 if there is no page
	events []*link.Event
	resets uint64
}

// reset discards the page. The shard calls it when it opens and after each commit, before it wakes the consumers.
func (t *eventTail) reset() {
	t.mu.Lock()
	defer t.mu.Unlock()
	t.limit = 0
	t.events = nil
	t.resets++
}

// readShared is readStored for the events after a seq. The caller must not modify the result.
func (n *Node) readShared(shard uint32, after uint64, limit int) ([]*link.Event, error) {
	t := &n.eventTails[shard]
	t.mu.Lock()
	events := t.events
	shared := t.after == after && t.limit == limit
	resets := t.resets
	t.mu.Unlock()
	if shared {
		return events, nil
	}
	events, err := n.readStored(shard, row.EventsFrom(after+1), limit)
	t.mu.Lock()
	defer t.mu.Unlock()
	if err == nil && t.resets == resets && limit > 1 { // a single event is read for one delivery
		t.after = after
		t.limit = limit
		t.events = events
	}
	return events, err
}
