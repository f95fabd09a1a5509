package unread

import (
	"slices"

	"muster/actors/chat/schema"
	"muster/actors/domain"
)

// countOthers returns the number of messages that others have sent to the whole room after a member's read position.
func countOthers(head *schema.Head, m *schema.Member) uint64 {
	return head.RoomCount() - m.ReadCount - (m.Sent - m.ReadSent)
}

// MaxRecent is enough for a client to display "many".
const MaxRecent = 100

// AppendRecent appends an offset and keeps the latest MaxRecent.
func AppendRecent(offsets []uint64, offset uint64) []uint64 {
	offsets = append(offsets, offset)
	return offsets[max(len(offsets)-MaxRecent, 0):]
}

// MarkRead advances a member's read position and reports whether it moved.
func MarkRead(head *schema.Head, m *schema.Member, rows domain.Rows, to uint64) bool {
	if to = max(min(to, head.Offset), head.First-1); to <= m.Read { // trimmed entries count as read
		return false
	}
	m.Read, m.ReadCount = to, head.Trimmed-head.Threads.GetTrimmedReplies()
	if to == head.Offset {
		m.ReadCount = head.RoomCount()
	} else if e := schema.ReadEntry(rows, to); e != nil {
		m.ReadCount = e.RoomCount()
	}
	m.ReadSent = sentUpTo(rows, m.LastEntry, m.Sent, to)
	m.Mentions = slices.DeleteFunc(m.Mentions, func(at uint64) bool { return at <= to })
	m.KeptMentions = slices.DeleteFunc(m.KeptMentions, func(at uint64) bool { return at <= to })
	m.Addressed = slices.DeleteFunc(m.Addressed, func(a *schema.Addressed) bool { return a.Offset <= to })
	markSilencedRead(m, rows)
	return true
}

// sentUpTo returns how many messages an author had sent up to an offset. It walks back from one of their entries, at
// which they had sent a given number.
func sentUpTo(rows domain.Rows, at, sent, to uint64) uint64 {
	for at > to {
		e := schema.ReadEntry(rows, at)
		if e == nil {
			break
		}
		sent = e.AuthorSent
		if e.Counts() {
			sent--
		}
		at = e.Previous
		if e.Skip > to {
			at = e.Skip
		}
	}
	return sent
}

// NewMark returns the read position that a member would have if the entry at an offset were their first unread one.
func NewMark(head *schema.Head, m *schema.Member, rows domain.Rows, from uint64, madeAt int64) *schema.Mark {
	reader := &schema.Member{Sent: m.Sent, LastEntry: m.LastEntry}
	MarkRead(head, reader, rows, from-1)
	return &schema.Mark{Read: reader.Read, ReadCount: reader.ReadCount, ReadSent: reader.ReadSent, MadeAt: madeAt}
}
