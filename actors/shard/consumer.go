package shard

import (
	"time"

	"muster/actors/kernel"
	"muster/actors/link"
	"muster/actors/row"
)

// Consumer reads the event log with a cursor of its own. It sees events as they are stored, and no dead letters.
type Consumer struct {
	Node *Node
	Name string // part of the cursor's key

	// Since is when the consumer was created, if it skips the events from before it first existed. Without a cursor,
	// it continues where its Predecessor is, or else starts with that time or the term, whichever is later.
	Since       time.Time
	Predecessor string
	// Heirs names the consumers whose Predecessor this is.
	Heirs []string
	// SharesReads promises that the consumer does not modify the events that it reads; see eventTail.
	SharesReads bool
	// Urgency is that of storing the progress.
	Urgency kernel.Urgency
}

// ReadEvents is like Node.ReadEvents.
func (c Consumer) ReadEvents(shard uint32, after uint64, limit int) ([]*link.Event, uint64, error) {
	if !c.Node.Serves(shard) {
		return nil, 0, ErrNotLeader
	}
	if c.SharesReads {
		events, err := c.Node.readShared(shard, after, limit)
		return events, 0, err
	}
	events, err := c.Node.readStored(shard, row.EventsFrom(after+1), limit)
	return events, 0, err
}

// HookCursor is like Node.HookCursor.
func (c Consumer) HookCursor(shard uint32) (uint64, error) {
	if !c.Since.IsZero() {
		if err := c.createProgress(shard, c.Name, c.Predecessor); err != nil {
			return 0, err
		}
	}
	for _, heir := range c.Heirs { // before this consumer can pass events that have become theirs
		if err := c.createProgress(shard, heir, c.Name); err != nil {
			return 0, err
		}
	}
	return c.Node.readCursor(shard, row.PushCursorKey(c.Name))
}

// createProgress stores the first cursor of a consumer that has none, so that the next leader skips no further events.
// It copies the predecessor's progress, if there is any.
func (c Consumer) createProgress(shard uint32, name, predecessor string) error {
	if !c.Node.Serves(shard) {
		return ErrNotLeader
	}
	store := c.Node.cfg.Store
	key := row.PushCursorKey(name)
	if _, exists, err := store.Get(shard, key); exists || err != nil {
		return err
	}
	cursor, inherits, err := store.Get(shard, row.PushCursorKey(predecessor))
	if err != nil {
		return err
	}
	waiting, hasWaiting, err := store.Get(shard, row.PushWaitingKey(predecessor))
	if err != nil {
		return err
	}
	return c.Node.propose(shard, kernel.Immediate, func(s *Shard) []row.Write {
		switch {
		case inherits && hasWaiting:
			return []row.Write{row.Put(row.PushWaitingKey(name), waiting), row.Put(key, cursor)}
		case inherits:
			return []row.Write{row.Put(key, cursor)}
		case s.opened.Before(c.Since):
			return []row.Write{row.Put(key, row.EncodeCursor(s.events.committed))}
		}
		return []row.Write{row.Put(key, row.EncodeCursor(s.events.inherited))}
	})
}

// SetHookCursor is like Node.SetHookCursor.
func (c Consumer) SetHookCursor(shard uint32, seq uint64, _ []*link.Event) error {
	return c.storeProgress(shard, row.Put(row.PushCursorKey(c.Name), row.EncodeCursor(seq)))
}

func (c Consumer) storeProgress(shard uint32, w row.Write) error {
	return c.Node.propose(shard, c.Urgency, func(*Shard) []row.Write { return []row.Write{w} })
}

// Waiting returns what SetWaiting last stored for a shard, or nothing.
func (c Consumer) Waiting(shard uint32) ([]byte, error) {
	if !c.Node.Serves(shard) {
		return nil, ErrNotLeader
	}
	v, ok, err := c.Node.cfg.Store.Get(shard, row.PushWaitingKey(c.Name))
	if err != nil || !ok {
		return nil, err
	}
	return row.DecodePushWaiting(v)
}

// SetWaiting stores the consumer's list of events that its cursor has passed but that it has not finished. It returns
// when that is durable.
func (c Consumer) SetWaiting(shard uint32, list []byte) error {
	return c.storeProgress(shard, row.Put(row.PushWaitingKey(c.Name), row.EncodePushWaiting(list)))
}
