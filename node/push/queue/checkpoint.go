package queue

import (
	"bytes"
	"cmp"
	"encoding/binary"
	"slices"
	"sort"
	"time"
)

const (
	// checkpointInterval is the least time between two checkpoints of a shard. The next leader repeats what was sent
	// since the last one.
	checkpointInterval = 500 * time.Millisecond
	maxStored          = 4096 // pushes in a checkpoint's list; the cursor stays behind the others
	storedSize         = 16   // bytes per push in the list: the device's hash and the event's seq
	maxSkipped         = 1000 // events without a push that the next leader may have to read again
)

// checkpoint is a lane's stored progress in a shard. Every unfinished push is after the cursor or in the list. The list
// is written first and the cursor never moves back, so that also holds if the leader fails between the two writes.
type checkpoint struct {
	cursor uint64
	list   []byte
}

// resume queues the pushes in the stored list, and sets the streams to the stored cursor.
func (b *backlog) resume() (stored checkpoint, err error) {
	if stored.cursor, err = b.Store.HookCursor(b.shard); err != nil {
		return stored, err
	}
	if stored.list, err = b.Store.Waiting(b.shard); err != nil {
		return stored, err
	}
	var pushes []*push
	for rest := stored.list; len(rest) >= storedSize; rest = rest[storedSize:] {
		d, seq := deviceID(binary.BigEndian.Uint64(rest)), binary.BigEndian.Uint64(rest[8:])
		if seq > stored.cursor { // the cursor was not written, so the push is read from the log
			continue
		}
		switch p, err := b.load(b.shard, d, seq); {
		case err != nil:
			return stored, err
		case p == nil:
			b.count(Withdrawn)
		default:
			pushes = append(pushes, p)
		}
	}
	b.mu.Lock()
	defer b.mu.Unlock()
	b.read = [streams]uint64{stored.cursor, stored.cursor}
	b.enqueueAll(pushes)
	b.dispatch()
	return stored, nil
}

// saveCheckpoints stores the progress until the shard closes. If a write fails, delivery continues.
func (b *backlog) saveCheckpoints(stored checkpoint) {
	least, failed := stored.cursor, false // after a failed write, either value may be the stored one
	for {
		select {
		case <-b.changed:
		case <-b.ctx.Done():
			return
		}
		next, finished := b.progress(least)
		newList := failed || !bytes.Equal(next.list, stored.list)
		moved := next.cursor > stored.cursor &&
			(finished > stored.cursor || next.cursor/maxSkipped > stored.cursor/maxSkipped)
		if b.ctx.Err() != nil || !newList && !moved {
			continue
		}
		var err error
		if newList {
			err = b.Store.SetWaiting(b.shard, next.list)
		}
		if least = next.cursor; err == nil && next.cursor > stored.cursor {
			err = b.Store.SetHookCursor(b.shard, next.cursor, nil)
		}
		if failed = err != nil; !failed {
			stored = next
		} else if b.ctx.Err() == nil {
			b.cfg.Log.Warn("push: cannot store which notifications were sent", "shard", b.shard, "error", err)
			signal(b.changed)
		}
		sleep(b.ctx, checkpointInterval)
	}
}

// progress returns a checkpoint whose cursor is at least least, and the highest seq of a finished push. The cursor
// passes the finished pushes, so that they are not repeated, but no more unfinished ones than that takes.
func (b *backlog) progress(least uint64) (c checkpoint, finished uint64) {
	type unfinished struct {
		device deviceID
		seq    uint64
	}
	b.mu.Lock()
	all := make([]unfinished, 0, b.size[outboxStream]+b.size[roomStream])
	for id, d := range b.devices {
		for _, e := range d.entries {
			all = append(all, unfinished{id, e.seq})
		}
	}
	c.cursor, finished = min(b.read[outboxStream], b.read[roomStream]), b.finished
	b.mu.Unlock()

	slices.SortFunc(all, func(a, b unfinished) int {
		return cmp.Or(cmp.Compare(a.seq, b.seq), cmp.Compare(a.device, b.device))
	})
	upTo := func(seq uint64) int { return sort.Search(len(all), func(i int) bool { return all[i].seq > seq }) }
	if passed := min(upTo(finished), maxStored); passed < len(all) {
		c.cursor = min(c.cursor, all[passed].seq-1)
	}
	c.cursor = max(c.cursor, least)
	for _, u := range all[:upTo(c.cursor)] {
		c.list = binary.BigEndian.AppendUint64(binary.BigEndian.AppendUint64(c.list, uint64(u.device)), u.seq)
	}
	return c, finished
}
