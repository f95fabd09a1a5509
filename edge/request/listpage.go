package request

import (
	"cmp"
	"encoding/base64"
	"encoding/binary"
	"slices"

	"google.golang.org/protobuf/proto"

	"muster/clients/wire"
	"muster/internal/release"
)

// ListPlace is a position in a conversation list.
type ListPlace struct {
	At   uint64
	Room string
}

// PlaceOf returns the position of a conversation.
func PlaceOf(c *wire.Conversation) ListPlace { return ListPlace{At: c.At, Room: c.Room} }

// Compare puts the most recently active conversation first.
func (p ListPlace) Compare(other ListPlace) int {
	return cmp.Or(cmp.Compare(other.At, p.At), cmp.Compare(p.Room, other.Room))
}

// ListCursor is the value of Conversations.After. It grants nothing, so it needs no signature.
type ListCursor struct {
	StartedAt int64     // when the first page was requested, in Unix ms
	Last      ListPlace // where the previous page ended
}

// Encode returns the cursor's text.
func (c ListCursor) Encode() string {
	b := binary.BigEndian.AppendUint64(nil, uint64(c.StartedAt))
	b = binary.BigEndian.AppendUint64(b, c.Last.At)
	return base64.RawURLEncoding.EncodeToString(append(b, c.Last.Room...))
}

// DecodeListCursor reverses ListCursor.Encode.
func DecodeListCursor(text string) (c ListCursor, valid bool) {
	const times = 8 + 8
	b, err := base64.RawURLEncoding.DecodeString(text)
	if err != nil || len(b) < times {
		return c, false
	}
	c.StartedAt = int64(binary.BigEndian.Uint64(b))
	c.Last = ListPlace{At: binary.BigEndian.Uint64(b[8:]), Room: string(b[times:])}
	return c, wire.ValidRoom(c.Last.Room)
}

// PageLimit returns the number of conversations that a request, which may be nil, asks for.
func PageLimit(m *wire.Conversations) int {
	return int(min(cmp.Or(m.GetLimit(), wire.MaxConversations), wire.MaxConversations))
}

// Selects reports whether a conversation passes the filters of a request, which may be nil.
func Selects(m *wire.Conversations, p ListPlace, hidden bool) bool {
	return isOfList(m, p.Room, hidden) && isBefore(m, p.At)
}

func isOfList(m *wire.Conversations, room string, hidden bool) bool {
	excluded := m != nil && m.Hidden != nil && *m.Hidden != hidden
	return !excluded && hasKind(m, room)
}

func isBefore(m *wire.Conversations, at uint64) bool { return m.GetBefore() == 0 || at < m.GetBefore() }

// Page returns one page of a user's conversations, most recently active first. m may be nil. level is Caller.Level, and
// startedAt is the time of the request in Unix ms.
func Page(
	m *wire.Conversations, all map[string]*wire.Conversation, level func() release.Level, startedAt int64,
) *wire.ConversationsReply {
	// A node of 0.6 rejects a cursor, and compares Before with the real times.
	isUpgraded := level == nil || level() >= release.V07
	rows := sortedRows(m, all)
	if isUpgraded {
		separateTimes(rows)
	}
	cursor, hasCursor := DecodeListCursor(m.GetAfter())
	rows = slices.DeleteFunc(rows, func(r listRow) bool {
		return !isBefore(m, r.time) || (hasCursor && cursor.Last.Compare(PlaceOf(r.Conversation)) >= 0)
	})
	n := pageSize(rows, PageLimit(m))

	page := &wire.ConversationsReply{Conversations: make([]*wire.Conversation, n), More: n < len(rows)}
	for i, r := range rows[:n] {
		page.Conversations[i] = r.Conversation
	}
	for _, r := range rows[n:] {
		if m.GetBefore() == 0 && !hasCursor && r.Settings.GetPinnedAt() != 0 {
			page.Pinned = append(page.Pinned, r.Conversation)
		}
	}
	if page.More && isUpgraded {
		page.Next = ListCursor{StartedAt: startedAt, Last: PlaceOf(rows[n-1].Conversation)}.Encode()
		// The last row's At must work as Before. The rows above it follow, so that the page stays in order.
		for i := n - 1; i >= 0 && rows[i].time != rows[i].At; i-- {
			page.Conversations[i] = proto.CloneOf(rows[i].Conversation)
			page.Conversations[i].At = rows[i].time
		}
	}
	return page
}

// maxGrownPage is the size to which a page of the default size may grow.
const maxGrownPage = 500

// pageSize returns how many rows a page has. A page of the default size ends at a row with its real time if it can, so
// that a caller who loads the whole list gets the same times as from a sync.
func pageSize(rows []listRow, limit int) int {
	n := min(limit, len(rows))
	for n < len(rows) && rows[n].time == rows[n-1].time { // only during an upgrade
		n++
	}
	if limit < wire.MaxConversations {
		return n
	}
	for end := max(n, 1); end <= min(len(rows), maxGrownPage); end++ {
		if last := rows[end-1]; last.time == last.At {
			return end
		}
	}
	return n
}

// listRow is a conversation, and the time that Conversations.Before is compared with.
type listRow struct {
	*wire.Conversation
	time uint64 // at least At
}

// sortedRows returns the list that a request pages through.
func sortedRows(m *wire.Conversations, all map[string]*wire.Conversation) []listRow {
	rows := make([]listRow, 0, len(all))
	for _, c := range all {
		if isOfList(m, c.Room, c.Settings.GetHidden()) {
			rows = append(rows, listRow{Conversation: c, time: c.At})
		}
	}
	slices.SortFunc(rows, func(a, b listRow) int { return PlaceOf(a.Conversation).Compare(PlaceOf(b.Conversation)) })
	return rows
}

// separateTimes makes each row at least 1 ms later than the next, so that a time can continue a page anywhere. It
// counts from the end: a conversation that becomes active between two pages can then repeat a row, but not skip one.
func separateTimes(rows []listRow) {
	for i := len(rows) - 2; i >= 0; i-- {
		rows[i].time = max(rows[i].time, rows[i+1].time+1)
	}
}
