package shard

import (
	"bytes"
	"cmp"
	"errors"
	"slices"
	"strconv"
	"time"

	"muster/actors/domain"
	"muster/actors/kernel"
	"muster/actors/link"
	"muster/actors/row"
	"muster/internal/release"
)

const (
	maxEvents       = 1000      // in one page
	maxEventBytes   = 256 << 10 // of data, after which a page ends
	deadLettersKept = 30 * 24 * time.Hour
	longPollTime    = 25 * time.Second
	maxLongPolls    = 1000 // per shard
)

var errStopped = errors.New("actors: the node is shutting down")

// ReadEvents returns up to limit (1 to 1000) of a shard's events with a seq greater than after, and the seq of the
// oldest stored event, or 0 if there is none. It returns ErrNotLeader if the shard is not open here.
//
// If the webhook was rewound to before the oldest event, the dead letters in between come first.
func (n *Node) ReadEvents(shard uint32, after uint64, limit int) (events []*link.Event, first uint64, err error) {
	events, first, err = n.eventsAfter(shard, after, limit)
	if err != nil || after+1 == 0 || first != 0 && first <= after+1 {
		return events, first, err
	}
	span := row.DeadLettersFrom(after + 1)
	if first != 0 {
		span.To = row.DeadLetterKey(first)
	}
	letters, err := n.readExpanded(shard, span, limit)
	if err != nil || len(letters) == 0 {
		return events, first, err
	}
	return letters, letters[0].GetSeq(), nil
}

func (n *Node) eventsAfter(shard uint32, after uint64, limit int) (events []*link.Event, first uint64, err error) {
	if !n.Serves(shard) {
		return nil, 0, ErrNotLeader
	}
	span := row.EventsFrom(0)
	fault := n.cfg.Store.Scan(shard, span.From, span.To, func(key, _ []byte) bool {
		first, err = row.ParseSeq(key)
		return false
	})
	if err = cmp.Or(err, fault); err != nil || after+1 == 0 {
		return nil, 0, err
	}
	events, err = n.readExpanded(shard, row.EventsFrom(after+1), limit)
	return events, first, err
}

// readStored reads events or dead letters as they are stored.
func (n *Node) readStored(shard uint32, span row.Range, limit int) (events []*link.Event, err error) {
	fault := n.cfg.Store.Scan(shard, span.From, span.To, func(key, v []byte) bool {
		seq, badKey := row.ParseSeq(key)
		e, badValue := decodeEvent(seq, v)
		if err = cmp.Or(badKey, badValue); err != nil {
			return false
		}
		events = append(events, e)
		return len(events) < limit
	})
	return events, cmp.Or(err, fault)
}

func decodeEvent(seq uint64, value []byte) (*link.Event, error) {
	e, err := row.DecodeEvent(value)
	if err != nil {
		return nil, err
	}
	return &link.Event{
		Seq: seq, App: e.App, User: e.User, Type: e.Type, At: e.At, Json: e.Json,
		Generation: e.Generation, IdGeneration: e.IdGeneration,
	}, nil
}

func pageLimit(limit int) int { return min(max(limit, 1), maxEvents) }

// readExpanded reads a page of events or dead letters as the backend receives them.
func (n *Node) readExpanded(shard uint32, span row.Range, limit int) ([]*link.Event, error) {
	size := 0
	events, err := n.readStored(shard, span, pageLimit(limit))
	for i, e := range events {
		err = cmp.Or(err, n.cfg.ExpandEvent(n.cfg.Store, shard, e, n.clock.Now()))
		size += len(e.Json)
		if size >= maxEventBytes {
			return events[:i+1], err
		}
	}
	return events, err
}

// isFullPage reports whether more events may follow.
func isFullPage(events []*link.Event, limit uint32) bool {
	size := 0
	for _, e := range events {
		size += len(e.Json)
	}
	return len(events) == pageLimit(int(limit)) || size >= maxEventBytes
}

// HookCursor returns the seq of the last event of a shard that the webhook has finished, or 0.
func (n *Node) HookCursor(shard uint32) (uint64, error) { return n.readCursor(shard, row.CursorKey()) }

func (n *Node) readCursor(shard uint32, key []byte) (uint64, error) {
	if !n.Serves(shard) {
		return 0, ErrNotLeader
	}
	v, ok, err := n.cfg.Store.Get(shard, key)
	if err != nil || !ok {
		return 0, err
	}
	return row.DecodeCursor(v)
}

// SetHookCursor moves the webhook's cursor to seq and stores permanently rejected events as dead letters. It returns
// when both are durable.
func (n *Node) SetHookCursor(shard uint32, seq uint64, dead []*link.Event) error {
	// The cursor comes last, because many dead letters may be split into several proposals.
	return n.write(shard, append(putDeadLetters(dead), row.Put(row.CursorKey(), row.EncodeCursor(seq))))
}

func putDeadLetters(dead []*link.Event) (writes []row.Write) {
	for _, e := range dead {
		stored := &row.Event{
			App: e.App, User: e.User, Type: e.Type, At: e.At, Json: e.Json,
			Generation: e.Generation, IdGeneration: e.IdGeneration,
		}
		if e.Room != "" { // undo ExpandEvent
			stored.User, stored.Json = e.Room, strconv.FormatUint(e.Offset, 10)
		}
		writes = append(writes, row.Put(row.DeadLetterKey(e.Seq), row.EncodeEvent(stored)))
	}
	return writes
}

// write returns when rows of a shard are durable.
func (n *Node) write(shard uint32, writes []row.Write) error {
	return n.propose(shard, kernel.Immediate, func(*Shard) []row.Write { return writes })
}

// propose is write for rows that are built in the shard's turn.
func (n *Node) propose(shard uint32, urgency kernel.Urgency, writes func(*Shard) []row.Write) error {
	if n.stop == nil {
		return ErrNotLeader
	}
	result := make(chan error, 1)
	done := func(err error) { result <- err }
	n.Do(shard, func(s *Shard, now time.Time) {
		p := &Proposal{storage: &s.Storage, Writes: writes(s), done: done, urgency: urgency}
		if _, err := p.Propose(now); err != nil {
			done(err)
		}
	}, done)
	select {
	case err := <-result:
		return err
	case <-n.stop:
		return errStopped
	}
}

// eventLog serves an open shard's events to edge nodes, and deletes old ones.
type eventLog struct {
	shard     *Shard
	committed uint64 // the seq of the last committed event
	inherited uint64 // committed, when the term began
	longPolls []longPoll
}

// idGeneration returns the generation for the ID of a new event. Nodes of 0.6 would ignore it and so give the event
// another ID, which is why it is 0 until they are gone.
func (l *eventLog) idGeneration() uint64 {
	if l.shard.Config.Level() < release.V07 {
		return 0
	}
	return link.IDGeneration(l.shard.Config.Cluster, l.shard.generation)
}

// longPoll is a query that waits for new events.
type longPoll struct {
	query *Query
	until time.Time
}

// deleteBefore deletes the events or dead letters that are older than kept.
func (l *eventLog) deleteBefore(span row.Range, kept time.Duration, now time.Time) {
	var end []byte
	seen := 0
	l.shard.Storage.MustScan(span, func(key, v []byte) bool {
		e, err := row.DecodeEvent(v)
		l.shard.Must(err)
		if at := domain.FromMillis(e.At); at.After(now.Add(-kept)) {
			return at.After(now) // an event from a wrong clock is deleted with those that follow it
		}
		end, seen = append(bytes.Clone(key), 0), seen+1
		return seen < 10*maxEvents
	})
	if end != nil {
		l.shard.Storage.Defer(row.Write{Key: span.From, End: end})
	}
}

func (l *eventLog) queryEvents(q *Query, now time.Time) {
	switch p := q.Ask.GetEvents(); {
	case !l.shard.Config.Events:
		q.SetCode(link.Code_NOT_FOUND, "events are not enabled")
	case p.GetWait() && p.GetAfter() >= l.committed && len(l.longPolls) < maxLongPolls:
		q.Deferred, l.longPolls = true, append(l.longPolls, longPoll{q, now.Add(longPollTime)})
	default:
		l.fillPage(q)
	}
}

func (l *eventLog) fillPage(q *Query) {
	s, p, a := l.shard, q.Ask.GetEvents(), &q.Answer
	events, first, err := s.node.eventsAfter(s.ID, p.GetAfter(), int(p.GetLimit()))
	if err != nil {
		q.SetCode(link.Code_UNAVAILABLE, err.Error())
	}
	a.First, a.Last, a.Generation, a.More = first, l.committed, s.generation, isFullPage(events, p.GetLimit())
	// The store may be ahead of the shard, and the reader must not get beyond Last.
	a.Events = slices.DeleteFunc(events, func(e *link.Event) bool { return e.Seq > l.committed })
}

// answerLongPolls answers the long polls that have timed out, or all of them.
func (l *eventLog) answerLongPolls(now time.Time, all bool) {
	l.longPolls = slices.DeleteFunc(l.longPolls, func(p longPoll) bool {
		due := all || !now.Before(p.until)
		if due {
			l.fillPage(p.query)
			p.query.Send()
		}
		return due
	})
}

func (l *eventLog) queryDeadLetters(q *Query, p *link.DeadLettersPage) {
	s := l.shard
	letters, err := s.node.readExpanded(s.ID, row.DeadLettersFrom(p.GetAfter()+1), int(p.GetLimit()))
	if err != nil {
		q.SetCode(link.Code_UNAVAILABLE, err.Error())
	}
	q.Answer.Events, q.Answer.More, q.Answer.Generation = letters, isFullPage(letters, p.GetLimit()), s.generation
}
