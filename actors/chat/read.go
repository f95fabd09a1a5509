package chat

import (
	"slices"

	"muster/actors/chat/history"
	"muster/actors/chat/schema"
	"muster/actors/chat/unread"
	"muster/actors/core"
	"muster/actors/kernel"
	"muster/clients/wire"
)

func init() {
	Register((*wire.Command).GetRead, Command[*wire.Read]{
		Access: OwnMembership, Rules: []Rule{NotEphemeral}, Handle: handleRead,
	})
}

// handleRead advances the caller's read position.
func handleRead(s *Step, me *schema.Member, m *wire.Read) kernel.Reply {
	if unread.MarkRead(s.head, me, s.Rows, m.Offset) {
		s.Write(schema.MemberRow(s.In.User), me)
		s.recordReceipt(me, 0, m.Offset)
		s.publishReadPosition(me)
	} else if s.room.hasEarlierMessages(me) {
		s.recordReceipt(me, 0, m.Offset)
	}
	return kernel.Reply{Body: &wire.Reply{Body: &wire.Reply_Read{Read: s.room.summarize(s.In.User, me, s.Rows)}}}
}

// publishReadPosition sends the caller's new read position to their notifier and to all of their devices.
func (s *Step) publishReadPosition(me *schema.Member) {
	s.updateNotifier(s.In.User, me)
	c := s.room.summarize(s.In.User, me, (*currentRows)(s))
	s.publish(&wire.Push{Conversations: []*wire.Conversation{c}}, s.In.User)
}

// recordMentions adds the last message to the mentions of the given members. See unread.Mentions.
func (s *Step) recordMentions(me *schema.Member, users []string) {
	h := s.head
	if slices.Contains(users, schema.MentionAll) {
		h.Mentions, me.Mentions = unread.AppendRecent(h.Mentions, h.Offset), unread.AppendRecent(me.Mentions, h.Offset)
		return
	}
	for _, user := range users {
		if user != s.In.User {
			m := s.Member(user)
			m.Mentions = unread.AppendRecent(m.Mentions, h.Offset)
			s.Write(schema.MemberRow(user), m)
		}
	}
}

// Conversation returns the room as it appears in a user's conversation list.
func (r *Room) Conversation(user string, rows core.Rows) *wire.Conversation {
	m := &schema.Member{}
	if !r.Exists() || r.settings.GetClosed() || r.head.Ephemeral || !rows.Get(schema.MemberRow(user), m) ||
		!m.IsMember() || m.LeftOutOfList() {
		return &wire.Conversation{Room: r.id, Gone: true}
	}
	return r.summarize(user, m, rows)
}

// summarize is Conversation for a user who is known to be a member.
func (r *Room) summarize(user string, m *schema.Member, rows core.Rows) *wire.Conversation {
	h := &r.head
	c := &wire.Conversation{
		Room: r.id, User: m.Peer, Epoch: wire.EpochWord(r.Epoch()), Head: h.Offset,
		Read: m.Read, Unread: unread.Count(h, m), Mentions: unread.Mentions(h, m),
		Large: r.Large(), Ticks: r.ticks(user, rows),
	}
	// If the receipt lags behind the read position, Acked stays 0, so the client sends an ack that updates it.
	receipt := r.receiptOf(user, rows)
	if receipt.GetRead() == m.Read {
		c.Acked = receipt.Delivered
	} else if receipt == nil && m.Read == m.Since && c.Ticks != nil {
		c.Acked = m.Since
	}
	if c.Acked == m.Since && r.hasEarlierMessages(m) {
		c.Acked = receipt.GetConfirmedDelivered()
	}
	if first := max(h.First, r.firstReadable(m)); first > 1 {
		c.First = first
	}
	c.Last, c.At = r.lastMessage(m, rows)
	return c
}

// lastMessage returns the last message that a member sees, without its body, and when it was sent. The message is nil
// if it has expired or they may not read it. A room without messages has the time of its creation.
func (r *Room) lastMessage(m *schema.Member, rows core.Rows) (last *wire.RoomMessage, at uint64) {
	offset, sentAt, private := r.head.LastMessage, r.head.At, r.head.PrivateLogOf(m.Number)
	if private.GetLastMessage() > offset {
		offset, sentAt = private.LastMessage, private.At
	}
	switch {
	case offset < max(r.firstReadable(m), r.head.First):
	case private != nil:
		last = previewOf(history.Reader{Rows: rows, Number: m.Number}.View(offset).GetMessage())
	default:
		if r.preview.GetOffset() != offset {
			r.preview = previewOf(schema.ReadEntry(rows, offset).GetMessage())
		}
		last = r.preview
	}
	return last, uint64(sentAt)
}

// previewOf returns a message as a conversation list shows it, or nil if m is nil.
func previewOf(m *wire.RoomMessage) *wire.RoomMessage {
	if m == nil {
		return nil
	}
	return &wire.RoomMessage{
		Room: m.Room, Offset: m.Offset, From: m.From, At: m.At, Count: m.Count, Preview: m.Preview, Deleted: m.Deleted,
		FromErased: m.FromErased,
	}
}
