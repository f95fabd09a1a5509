package shard

import (
	"bytes"
	"sync"

	"muster/actors/link"
	"muster/actors/row"
)

const maxTailBytes = 16 << 10

// eventTail holds a shard's latest committed events, so that consumers who keep up need not read the store. Each push
// service is a consumer, and reads an event once when it arrives and once for each attempt to send it.
type eventTail struct {
	mu     sync.Mutex
	open   bool
	after  uint64 // events holds all that follow this seq
	events []tailEvent
	bytes  int
}

type tailEvent struct {
	seq     uint64
	value   []byte
	decoded *link.Event // nil until it is read
}

// reset empties the tail. last is the seq of the last committed event, if the shard is open.
func (t *eventTail) reset(open bool, last uint64) {
	t.mu.Lock()
	defer t.mu.Unlock()
	t.open = open
	t.after = last
	t.events = nil
	t.bytes = 0
}

var allEvents = row.EventsFrom(0)

// committed adds the new events among some writes. Any other change of the log, such as an erasure, empties the tail.
func (t *eventTail) committed(writes []row.Write) {
	t.mu.Lock()
	defer t.mu.Unlock()
	for _, w := range writes {
		if !changesEvents(&w) {
			continue
		}
		seq, err := row.ParseSeq(w.Key)
		if err != nil || w.Value == nil || seq <= t.last() {
			t.trimTo(0)
			continue
		}
		t.events = append(t.events, tailEvent{seq: seq, value: w.Value})
		t.bytes += len(w.Value)
		t.trimTo(maxTailBytes)
	}
}

func changesEvents(w *row.Write) bool {
	if bytes.Compare(w.Key, allEvents.To) >= 0 {
		return false
	}
	return bytes.Compare(w.Key, allEvents.From) >= 0 || bytes.Compare(w.End, allEvents.From) > 0
}

func (t *eventTail) last() uint64 {
	if len(t.events) == 0 {
		return t.after
	}
	return t.events[len(t.events)-1].seq
}

func (t *eventTail) trimTo(size int) {
	for t.bytes > size {
		t.after = t.events[0].seq
		t.bytes -= len(t.events[0].value)
		t.events[0] = tailEvent{}
		t.events = t.events[1:]
	}
}

// read returns up to limit events after a seq. ok is false if the tail does not reach back that far.
func (t *eventTail) read(after uint64, limit int) (events []*link.Event, ok bool, err error) {
	t.mu.Lock()
	defer t.mu.Unlock()
	if !t.open || after < t.after {
		return nil, false, nil
	}
	for i := 0; i < len(t.events) && len(events) < limit; i++ {
		e := &t.events[i]
		if e.seq <= after {
			continue
		}
		if e.decoded == nil {
			if e.decoded, err = decodeEvent(e.seq, e.value); err != nil {
				return nil, true, err
			}
		}
		events = append(events, e.decoded)
	}
	return events, true, nil
}

// readShared is readStored for the events after a seq. The caller must not modify the events.
func (n *Node) readShared(shard uint32, after uint64, limit int) ([]*link.Event, error) {
	if events, ok, err := n.eventTails[shard].read(after, limit); ok {
		return events, err
	}
	return n.readStored(shard, row.EventsFrom(after+1), limit)
}
