package chat

import (
	"cmp"
	"math"

	"google.golang.org/protobuf/proto"

	"muster/actors/chat/schema"
	"muster/actors/chat/unread"
	"muster/actors/core"
	"muster/actors/files"
	"muster/clients/wire"
)

// entriesPerIndexStep is the number of entries that one step of buildIndexes reads.
const entriesPerIndexStep = 500

// LacksIndexes reports whether the log is from release 0.2, which did not index deletions and threads. The room indexes
// it on its next timer.
func (r *Room) LacksIndexes() bool { return r.Exists() && r.head.IndexedFrom != 1 }

// buildIndexes indexes the next batch of such a log, newest first. It also deletes what that release has left behind.
func (s *Step) buildIndexes() {
	h := s.head
	to := cmp.Or(h.IndexedFrom, h.Offset+1) - 1
	from := to - min(to, entriesPerIndexStep) + 1
	for _, e := range core.Scan[schema.Entry](s.Rows, schema.EntryRow(from), schema.EntryRow(to)) {
		s.threads.Reindex(e, nil)
		if e.Message.Deleted && len(e.Message.Files) > 0 {
			s.replaceContent(e, &wire.RoomMessage{Deleted: true, EditedAt: e.Message.EditedAt})
		} else if e.Message.Deleted {
			s.indexDeletion(e)
		}
	}
	h.IndexedFrom = max(from, 2)
	if from <= h.First && s.deleteLeftovers() {
		h.IndexedFrom = 1
		s.fetchRequired = s.fetchRequired || h.LastDeleted != 0 // subscribers have counts that are too high
	}
	s.Out.Unfinished = s.Out.Unfinished || s.room.LacksIndexes()
	s.WriteHead()
}

// deleteLeftovers deletes a batch of the rows of entries that release 0.2 trimmed, and of users whom it erased.
// It reports whether all are gone.
func (s *Step) deleteLeftovers() bool {
	h, trimmed := s.head, s.head.First-1
	if files.DeleteSent(&s.Out, s.room.id, s.Rows, trimmed) {
		return false
	}
	if !h.HasIndexes {
		return true
	}
	n, from := 0, schema.ReactorRow(h.ReactorsChecked+1)
	for at, r := range core.Scan[schema.Reactor](s.Rows, from, schema.ReactorRow(math.MaxUint32)) {
		n++
		if n > entriesPerIndexStep {
			return false
		}
		h.ReactorsChecked = uint32(at.Offset)
		if r.User != "" && core.Read[schema.Member](s.Rows, schema.MemberRow(r.User)).Number != h.ReactorsChecked {
			s.Write(at, nil)
		}
	}
	h.ReactorsChecked = 0
	if trimmed > 0 {
		s.Rows.DeleteRows(schema.ThreadRow(trimmed), schema.ThreadRow(0))
		s.Rows.DeleteRows(schema.PositionRow(0, 0), schema.PositionRow(trimmed, math.MaxUint32))
	}
	if h.First >= schema.DeletedBlockSize {
		s.Rows.DeleteRows(schema.DeletedRow(0), schema.DeletedRow(h.First-schema.DeletedBlockSize))
	}
	return true
}

// writeIndex stores a row of one of the kinds in schema.IndexRanges.
func (s *Step) writeIndex(at core.Row, value proto.Message) {
	s.Write(at, value)
	if !s.head.HasIndexes {
		s.head.HasIndexes = true
		s.WriteHead()
	}
}

// indexDeletion records a deleted message for unread.Visible.
func (s *Step) indexDeletion(e *schema.Entry) {
	if !e.Counts() {
		return
	}
	m, author := e.Message, s.Member(e.Message.From).Number
	if s.Member(m.From).IsMember() {
		author = s.memberNumber(m.From)
	}
	block := core.Read[schema.DeletedBlock](s.Rows, schema.DeletedRow(m.Offset))
	unread.AddDeleted(s.head, block, m.Offset, author)
	s.writeIndex(schema.DeletedRow(m.Offset), block)
}

// unindexExpired deletes the index rows that are obsolete once an entry has expired.
func (s *Step) unindexExpired(e *schema.Entry) {
	offset := e.Message.Offset
	if !s.head.HasIndexes {
		return
	}
	from := cmp.Or(e.Gap.GetFrom(), offset)
	if schema.DeletedRow(from) != schema.DeletedRow(offset+1) || offset == s.head.LastDeleted {
		s.Write(schema.DeletedRow(from), nil)
	}
	s.threads.Expired(e)
}
