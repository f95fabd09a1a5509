package chat

import (
	"cmp"

	"muster/actors/chat/schema"
	"muster/actors/chat/unread"
	"muster/actors/kernel"
	"muster/clients/wire"
)

func init() {
	Register((*wire.Command).GetRead, Command[*wire.Read]{
		Access: Members, Rules: []Rule{NotEphemeral}, Handle: (*Step).handleRead,
	})
	Register((*wire.Command).GetRoomClear, Command[*wire.RoomClear]{
		Access: Members, Rules: []Rule{NotEphemeral}, Handle: (*Step).handleClear,
		Retry: func(s *Step, me *schema.Member, _ *wire.RoomClear, _ *kernel.DedupeRecord) kernel.Reply {
			return s.replyToClear(me)
		},
	})
}

// readTogether is for how many ms after a message the reads of its room share commits. Everyone who has the room open
// reads it then, and their clients don't wait for the reply. A program that catches up on many rooms may wait for each.
const readTogether = 2000

// handleRead advances the caller's read position. Reading a message that is marked as unread ends its effect on counts.
func (s *Step) handleRead(me *schema.Member, m *wire.Read) kernel.Reply {
	if !s.In.Backend && s.Now < s.head.At+readTogether {
		s.Out.Urgency = kernel.Soon
	}
	s.threads.Inbox(s.In.User, me).ReadWithRoom(m.Offset)
	unmarked := s.endsMark(me.Mark, m.Offset)
	if unmarked {
		me.Mark = nil
	}
	if unread.MarkRead(s.head, me, s.Rows, m.Offset) || unmarked {
		s.Write(schema.MemberRow(s.In.User), me)
		s.recordReceipt(me, 0, m.Offset)
		if unmarked && me.Notified == 0 { // nothing else would tell the notifier
			s.correctNotifier(s.In.User, me, nil)
		}
		s.publishReadPosition(me)
	} else if s.room.hasEarlierMessages(me) {
		s.recordReceipt(me, 0, m.Offset)
	}
	return kernel.Reply{Body: &wire.Reply{Body: &wire.Reply_Read{Read: s.room.summarize(s.In.User, me, s.Rows)}}}
}

// endsMark reports whether the current read includes a marked message. A read that the user made before the mark does
// not count, however late a second tab or another device delivers it.
func (s *Step) endsMark(mark *schema.Mark, offset uint64) bool {
	id := s.In.IdempotentID
	isEarlier := !id.IsZero() && id.Time() < mark.GetMadeAt()
	return mark != nil && offset > mark.Read && !isEarlier
}

// handleClear raises the first offset that the caller can read, and their read position with it.
func (s *Step) handleClear(me *schema.Member, m *wire.RoomClear) kernel.Reply {
	if to := min(cmp.Or(m.Offset, s.head.Offset), s.head.Offset); to > me.Cleared {
		me.Cleared = to
		s.threads.Inbox(s.In.User, me).Recount()
		unread.MarkRead(s.head, me, s.Rows, to)
		if me.Mark != nil && me.Mark.Read < to {
			me.Mark = unread.NewMark(s.head, me, s.Rows, to+1, me.Mark.MadeAt)
		}
		s.Write(schema.MemberRow(s.In.User), me)
		s.publishFirst(max(s.head.First, s.room.firstReadable(me)), s.In.User)
		s.publishReadPosition(me)
	}
	return s.replyToClear(me)
}

func (s *Step) replyToClear(me *schema.Member) kernel.Reply {
	c := s.room.summarize(s.In.User, me, s.Rows)
	return kernel.Reply{Body: &wire.Reply{Body: &wire.Reply_RoomClear{RoomClear: c}}}
}

// recordMark stores from which offset a user has marked the room as unread, or that they have not if it is 0.
func (s *Step) recordMark(user string, from uint64, madeAt int64) {
	m := s.Member(user)
	if m.Mark == nil && (from == 0 || !m.IsMember()) {
		return
	}
	m.Mark = nil
	if from != 0 {
		m.Mark = unread.NewMark(s.head, m, s.Rows, max(from, s.room.firstReadable(m)), madeAt)
	}
	s.correctNotifier(user, m, nil)
	s.Write(schema.MemberRow(user), m)
	s.publishIfListed(user)
}

// publishIfListed is publishConversation if the room belongs in the user's conversation list.
func (s *Step) publishIfListed(user string) {
	if m := s.room.listedMember(user, s.Rows); m != nil {
		s.publishConversation(user, m)
	}
}

// publishConversation sends a member's conversation to all of their devices.
func (s *Step) publishConversation(user string, m *schema.Member) {
	s.publish(&wire.Push{Conversations: []*wire.Conversation{s.room.summarize(user, m, s.Rows)}}, user)
}

// publishReadPosition sends the caller's new read position to their notifier and to all of their devices.
func (s *Step) publishReadPosition(me *schema.Member) {
	s.updateNotifier(s.In.User, me)
	s.publishConversation(s.In.User, me)
}
