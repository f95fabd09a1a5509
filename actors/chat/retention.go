package chat

import (
	"cmp"
	"slices"
	"time"

	"muster/actors/chat/schema"
	"muster/actors/core"
	"muster/clients/wire"
)

// The number of entries that one step trims: on a timer, and while it appends a message.
const (
	trimsPerTimer = 200
	trimsPerSend  = 4
)

// trimDelay is how long a log may exceed keep_bytes before a timer trims it, in ms.
const trimDelay = 1000

func (r *Room) keepMs() int64 {
	return int64(cmp.Or(r.settings.GetKeepMs(), uint64(limits.KeepFor.Milliseconds())))
}

func (r *Room) keepBytes() uint64 { return cmp.Or(r.settings.GetKeepBytes(), limits.KeepBytes) }

// trimTime returns when to trim an entry. That is slightly after it expires, so that entries are trimmed in batches.
func (r *Room) trimTime(writtenAt int64) int64 { return writtenAt + r.keepMs() + r.keepMs()/1000 }

// trimLog deletes up to n of the oldest entries that exceed the room's retention. It returns when to trim again, or 0
// if the log is empty.
func (s *Step) trimLog(n uint64) (next int64) {
	h, first := s.head, s.head.First
	defer func() {
		if h.First > first {
			s.publishFirst(h.First)
		}
	}()
	for at, e := range core.Scan[schema.Entry](s.Rows, schema.EntryRow(first), schema.EntryRow(h.Offset)) {
		switch writtenAt := int64(e.Message.At); {
		case writtenAt+s.room.keepMs() > s.Now && h.Bytes <= s.room.keepBytes():
			return s.room.trimTime(writtenAt)
		case at.Offset == first+n:
			return s.Now + 1
		}
		s.Write(at, nil)
		s.removeMessage(e, true)
		h.First, h.Trimmed, h.Bytes = at.Offset+1, e.Message.Count, h.Bytes-min(h.Bytes, e.Size())
	}
	return 0
}

// publishFirst notifies some users, or all subscribers if there are none, that the log now starts at an offset for
// them. A client that misses the push learns the same from the next page of history or state of the conversation.
func (s *Step) publishFirst(first uint64, users ...string) {
	s.publish(&wire.Push{Trimmed: []*wire.Trimmed{{Room: s.room.id, First: first}}}, users...)
}

// enforceKeepBytes is the gate for the size of the log. It counts the real size of every entry that the step has
// written, whichever feature wrote it, and schedules a trim if the log has become too large.
func (s *Step) enforceKeepBytes() {
	if len(s.Out.Writes) == 0 || !s.room.Exists() {
		return
	}
	h, before, soon := s.head, s.head.Bytes, s.Now+trimDelay
	var done map[uint64]bool // the last write of an entry counts; most steps have one, and need no map
	last := uint64(0)
	for _, p := range slices.Backward(s.Out.Writes) {
		if p.Kind != schema.OfEntry || p.Offset == last || done[p.Offset] {
			continue
		}
		if last != 0 && done == nil {
			done = map[uint64]bool{last: true}
		}
		last = p.Offset
		if done != nil {
			done[last] = true
		}
		if e, ok := p.Value.(*schema.Entry); ok {
			h.Bytes -= min(h.Bytes, uint64(e.ExtraBytes))
			e.ExtraBytes = e.MeasureExtra()
			h.Bytes += uint64(e.ExtraBytes)
		}
	}
	overfull := h.Bytes > s.room.keepBytes() && h.First <= h.Offset && h.MaintenanceAt > soon
	if overfull {
		h.MaintenanceAt = soon
	}
	if overfull || h.Bytes != before {
		s.WriteHead()
	}
}

// trimOnSend trims a few entries with each new message, so that a full log does not grow however busy the room is.
func (s *Step) trimOnSend() {
	overdue := s.head.MaintenanceAt <= s.Now
	if !overdue && s.head.Bytes <= s.room.keepBytes() {
		return
	}
	if next := s.trimLog(trimsPerSend); overdue && s.head.ListCursor == "" {
		s.head.MaintenanceAt = max(next, s.Now+time.Minute.Milliseconds())
	}
}
