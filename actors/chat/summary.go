package chat

import (
	"encoding/binary"
	"slices"

	"muster/actors/chat/history"
	"muster/actors/chat/schema"
	"muster/actors/chat/threads"
	"muster/actors/chat/unread"
	"muster/actors/domain"
	"muster/clients/wire"
)

// Conversation returns the room as it appears in a user's conversation list. Do not call it during a step.
func (r *Room) Conversation(user string, rows domain.Rows) *wire.Conversation {
	r.FirstRetained(rows) // empties the cache if entries have expired
	p, cached := r.positions.find(user)
	if !cached {
		m := r.listedMember(user, rows)
		if m == nil {
			return &wire.Conversation{Room: r.id, Gone: true}
		}
		if p = r.positionOf(user, m, rows); r.head.Members <= positionsCached {
			r.positions.add(user, p)
		}
	}
	return r.conversationAt(p, rows)
}

// ClosedConversation is like Conversation for a closed room. It returns nil if the room is open, or if it would not be
// in the user's list then.
func (r *Room) ClosedConversation(user string, rows domain.Rows) *wire.Conversation {
	m := domain.Read[schema.Member](rows, schema.MemberRow(user))
	if !r.Exists() || !r.settings.GetClosed() || r.head.Ephemeral || !m.IsMember() || m.LeftOutOfList() {
		return nil
	}
	return r.summarize(user, m, rows)
}

// listedMember returns a user's row if the room belongs in their conversation list, and otherwise nil.
func (r *Room) listedMember(user string, rows domain.Rows) *schema.Member {
	m := &schema.Member{}
	if !r.Exists() || r.settings.GetClosed() || r.head.Ephemeral || !rows.Get(schema.MemberRow(user), m) ||
		!m.IsMember() || m.LeftOutOfList() {
		return nil
	}
	return m
}

// summarize returns the conversation of a user who is known to be a member.
func (r *Room) summarize(user string, m *schema.Member, rows domain.Rows) *wire.Conversation {
	return r.conversationAt(r.positionOf(user, m, rows), rows)
}

// position is the part of a conversation that depends on the member's row.
type position struct {
	peer                      string
	number                    uint64 // Member.Number
	first, read, acked        uint64 // offsets
	ticksDelivered, ticksRead uint64 // likewise
	replies, replyMentions    uint64 // counts in followed threads
	unread.Tally
}

func (r *Room) positionOf(user string, m *schema.Member, rows domain.Rows) position {
	h, first := &r.head, r.FirstRetained(rows)
	p := position{
		peer: m.Peer, number: uint64(m.Number), first: max(first, r.firstReadable(m)), read: m.Read,
		Tally: unread.TallyOf(h, m, rows, first), replies: m.UnreadReplies, replyMentions: threads.CountMentions(m),
	}
	// If the receipt lags behind the read position, acked stays 0, so the client sends an ack that updates it.
	receipt := r.receiptOf(user, rows)
	p.ticksDelivered, p.ticksRead = receipt.Ticks()
	if receipt.GetRead() == m.Read {
		p.acked = receipt.GetDelivered()
	} else if receipt == nil && m.Read == m.Since && r.offersReceipts() {
		p.acked = m.Since
	}
	if p.acked == m.Since && r.hasEarlierMessages(m) {
		p.acked = receipt.GetConfirmedDelivered()
	}
	return p
}

func (r *Room) conversationAt(p position, rows domain.Rows) *wire.Conversation {
	c := &wire.Conversation{
		Room: r.id, User: p.peer, Epoch: wire.EpochWord(r.Epoch()), Head: r.head.Offset,
		Read: p.read, Acked: p.acked, Unread: p.Messages, UnreadVisible: p.Messages + p.Marked,
		Mentions: p.Mentions, NamedMentions: p.Named, UnreadReplies: p.replies, ReplyMentions: p.replyMentions,
		Large: r.Large(), Public: r.publicDocument(rows),
	}
	if r.offersReceipts() {
		c.Ticks = &wire.Ticks{Delivered: p.ticksDelivered, Read: p.ticksRead}
	}
	if p.first > 1 {
		c.First = p.first
	}
	c.Last, c.At = r.lastMessage(p, rows)
	return c
}

// lastMessage returns the last message that a member sees, without its body, and when it was sent. The message is nil
// if it has expired or they may not read it. A room without messages has the time of its creation.
func (r *Room) lastMessage(p position, rows domain.Rows) (last *wire.RoomMessage, at uint64) {
	shown, private := r.head.LastInRoom(), r.head.PrivateLogOf(uint32(p.number))
	if hidden := private.LastInRoom(); hidden.Offset > shown.Offset {
		shown = hidden
	}
	switch offset := shown.Offset; {
	case offset < p.first:
	case private != nil:
		last = schema.Preview(history.Reader{Rows: rows, Number: uint32(p.number)}.View(offset).GetMessage())
	default:
		if r.preview.GetOffset() != offset {
			r.preview = schema.Preview(schema.ReadEntry(rows, offset).GetMessage())
		}
		last = r.preview
		if last.GetFromErased() { // see Entry.DeletedFor
			last = schema.Preview(history.Reader{Rows: rows, Number: uint32(p.number)}.View(offset).GetMessage())
		}
	}
	return last, uint64(shown.At)
}

// positionsCached is the number of members up to which a room uses its positionCache, which it searches linearly.
const positionsCached = 64

// positionCache holds the positions that were requested since the room's last step, so that a member who reconnects
// costs no read. There is one for each conversation of each connected user, so they are packed: a user ID and a
// position alternate, each after its length.
type positionCache []byte

func (p *position) numbers() [12]*uint64 {
	return [...]*uint64{
		&p.number, &p.first, &p.read, &p.acked, &p.Messages, &p.Marked, &p.Mentions, &p.Named, &p.replies,
		&p.replyMentions, &p.ticksDelivered, &p.ticksRead,
	}
}

func (c *positionCache) add(user string, p position) {
	packed := make([]byte, 0, 128)
	for _, n := range p.numbers() {
		packed = binary.AppendUvarint(packed, *n)
	}
	entry := appendSized(appendSized(make([]byte, 0, 256), []byte(user)), append(packed, p.peer...))
	*c = slices.Concat(*c, entry) // unlike append, it leaves no spare capacity
}

func (c positionCache) find(user string) (p position, found bool) {
	for len(c) > 0 {
		id, rest := cutSized(c)
		packed, rest := cutSized(rest)
		c = rest
		if string(id) != user {
			continue
		}
		for _, n := range p.numbers() {
			value, size := binary.Uvarint(packed)
			*n, packed = value, packed[size:]
		}
		p.peer = string(packed)
		return p, true
	}
	return p, false
}

func appendSized(b, field []byte) []byte {
	return append(binary.AppendUvarint(b, uint64(len(field))), field...)
}

func cutSized(b []byte) (field, rest []byte) {
	n, size := binary.Uvarint(b)
	return b[size:][:n], b[size:][n:]
}
