package chat

import (
	"slices"

	"muster/actors/core"
	"muster/clients/wire"
)

// read moves the position up to which a member has read.
func (s *step) read(m *wire.Read) Reply {
	by := s.member(s.in.User)
	if !s.made() || by.role() == NoRole {
		return s.unknown()
	}
	if s.head.Brief {
		return noConversation()
	}
	if s.readTo(by, m.Offset) {
		s.put(memberRow(s.in.User), by)
		s.mark(0)
		s.tellRead(by)
	}
	return Reply{Wire: &wire.Reply{Body: &wire.Reply_Read{Read: s.conversation(s.in.User, by, s.rows)}}}
}

// tellRead tells the caller's pusher, and all of its devices, how far it has read.
func (s *step) tellRead(by *Member) {
	s.retell(s.in.User, by)
	s.tellCaller(&wire.Push{Conversations: []*wire.Conversation{s.conversation(s.in.User, by, s.rows)}})
}

// skipEvery is how many entries of one author lie between those that Entry.Skip leads to.
const skipEvery = 512

// readTo notes how many messages there had been up to an entry, and how many of them were the member's own: its later
// ones lead back to there. false: it had read as far.
func (s *step) readTo(by *Member, to uint64) bool {
	if to = max(min(to, s.head.Offset), s.head.First-1); to <= by.Read { // what is not kept cannot be read any more
		return false
	}
	e, own := &Entry{}, by.Sent
	by.Read, by.ReadCount = to, s.head.Trimmed
	if to == s.head.Offset {
		by.ReadCount = s.head.Count
	} else if s.rows.Get(entryRow(to), e) {
		by.ReadCount = e.Said.Count
	}
	for at := by.Last; at > to && s.rows.Get(entryRow(at), e); {
		if own = e.Own; e.counts() {
			own--
		}
		if at = e.Before; e.Skip > to {
			at = e.Skip
		}
	}
	by.ReadSent = own
	by.Mentions = slices.DeleteFunc(by.Mentions, func(at uint64) bool { return at <= to })
	return true
}

// noteMentions has those whom the last message mentions know where it is. What mentions all stands with its author,
// too: one that a member finds in both places does not count.
func (s *step) noteMentions(users []string, by *Member) {
	if slices.Contains(users, everybody) {
		s.head.Mentions, by.Mentions = latest(s.head.Mentions, s.head.Offset), latest(by.Mentions, s.head.Offset)
		return
	}
	for _, user := range users {
		if user != s.in.User {
			m := s.member(user)
			m.Mentions = latest(m.Mentions, s.head.Offset)
			s.put(memberRow(user), m)
		}
	}
}

// latest is a list with one offset more. It has the latest hundred: whoever is further behind sees that it is many.
func latest(list []uint64, offset uint64) []uint64 {
	list = append(list, offset)
	return list[max(len(list)-100, 0):]
}

// unread is how many messages of others a member has not read.
func (r *Room) unread(by *Member) uint64 {
	return r.head.Count - by.ReadCount - (by.Sent - by.ReadSent)
}

// mentions is how many messages mention a member that it has not read.
func (r *Room) mentions(by *Member) (n uint64) {
	behind := func(list, other []uint64) {
		for _, at := range list {
			if at > by.Read && !slices.Contains(other, at) {
				n++
			}
		}
	}
	behind(by.Mentions, r.head.Mentions)
	behind(r.head.Mentions, by.Mentions)
	return n
}

// counts reports that an entry is a message that others have to read.
func (e *Entry) counts() bool {
	return e.Only == "" && e.Said.Edits == 0 && (e.Said.Body != "" || e.Said.Deleted)
}

// Conversation is the room as a user sees it in a list.
func (r *Room) Conversation(user string, rows core.Rows) *wire.Conversation {
	by := &Member{}
	if !r.made() || r.settings.GetClosed() || r.head.Brief || !rows.Get(memberRow(user), by) || by.role() == NoRole {
		return &wire.Conversation{Room: r.id, Gone: true}
	}
	return r.conversation(user, by, rows)
}

func (r *Room) conversation(user string, by *Member, rows core.Rows) *wire.Conversation {
	c := &wire.Conversation{
		Room: r.id, User: by.Other, Epoch: wire.EpochWord(r.Epoch()), Head: r.head.Offset, At: uint64(r.head.At),
		Read: by.Read, Unread: r.unread(by), Mentions: r.mentions(by),
		Large: r.Large(), Ticks: r.ticks(user, rows),
	}
	if m := r.markOf(user, rows); m.GetRead() == by.Read { // else an ack has to show what was read
		c.Acked = m.Delivered
	} else if m == nil && by.Read == by.Since && c.Ticks != nil {
		c.Acked = by.Since
	}
	if r.head.Last >= max(r.since(by), r.head.First) {
		c.Last = r.lastMessage(rows)
	}
	return c
}

// lastMessage is what lists show of the room.
func (r *Room) lastMessage(rows core.Rows) *wire.RoomMessage {
	if r.shown.GetOffset() != r.head.Last {
		if e := new(Entry); rows.Get(entryRow(r.head.Last), e) {
			r.show(e.Said)
		}
	}
	return r.shown
}

func (r *Room) show(m *wire.RoomMessage) {
	r.shown = &wire.RoomMessage{
		Room: m.Room, Offset: m.Offset, From: m.From, At: m.At, Count: m.Count, Preview: m.Preview, Deleted: m.Deleted,
	}
}
