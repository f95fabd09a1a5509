package chat

import (
	"muster/actors/chat/schema"
	"muster/actors/chat/threads"
	"muster/actors/core"
	"muster/actors/kernel"
	"muster/clients/wire"
)

func init() {
	Register((*wire.Command).GetThreads, Command[*wire.Threads]{Access: Readers, Handle: (*Step).handleThreads})
	Register((*wire.Command).GetThreadRead, Command[*wire.ThreadRead]{
		Access: Members, Rules: []Rule{NotEphemeral}, Handle: (*Step).handleThreadRead,
	})
}

func (s *Step) threadReader(me *schema.Member) *threads.Reader {
	return &threads.Reader{Reader: s.reader(me), Head: s.head, Member: me}
}

// handleThreads returns a page of threads. The host starts building the index, if that is necessary.
func (s *Step) handleThreads(me *schema.Member, m *wire.Threads) kernel.Reply {
	if s.Out.Wait = s.room.LacksIndexes(); s.Out.Wait {
		return kernel.Reply{}
	}
	page := s.threadReader(me).List(m.Before, limits.HistoryBytes)
	return kernel.Reply{Body: &wire.Reply{Body: &wire.Reply_Threads{Threads: page}}}
}

// handleThreadRead advances the caller's read position in a thread.
func (s *Step) handleThreadRead(me *schema.Member, m *wire.ThreadRead) kernel.Reply {
	reader := s.threadReader(me)
	t := reader.Thread(m.ReplyTo, m.Offset)
	if t == nil {
		return kernel.Reject(core.NotFound, "thread.read.reply_to: the thread does not exist")
	}
	if t.Read > reader.Position(m.ReplyTo) {
		position := &schema.ThreadPosition{CreatedAt: s.head.CreatedAt, Read: t.Read}
		s.writeIndex(schema.PositionRow(m.ReplyTo, s.memberNumber(s.In.User)), position)
		s.publish(&wire.Push{Threads: []*wire.RoomThread{t}}, s.In.User)
	}
	return kernel.Reply{Body: &wire.Reply{Body: &wire.Reply_ThreadRead{ThreadRead: t}}}
}
