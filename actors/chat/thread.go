package chat

import (
	"muster/actors/chat/history"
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
	Register((*wire.Command).GetThreadFollow, Command[*wire.ThreadFollow]{
		Access: Members, Rules: []Rule{NotEphemeral}, Handle: (*Step).handleThreadFollow,
		Retry: func(s *Step, me *schema.Member, m *wire.ThreadFollow, _ *kernel.DedupeRecord) kernel.Reply {
			return s.replyToFollow(me, m.ReplyTo)
		},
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
	list := s.threadReader(me).List
	if m.Unread {
		list = s.threadReader(me).ListUnread
	}
	page := list(m.Before, limits.HistoryBytes/max(s.Env.Pages, 1))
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
		position.Receipt = core.Read[schema.ThreadPosition](s.Rows, schema.PositionRow(m.ReplyTo, me.Number)).Receipt
		if s.head.Threads != nil && s.recordReceipt(me, 0, 0) { // it updates who may see them
			position.Receipt = max(position.Receipt, min(m.Offset, t.Read))
		}
		s.writeIndex(schema.PositionRow(m.ReplyTo, s.memberNumber(s.In.User)), position)
		if s.readFollowed(me, m.ReplyTo, t.Read) {
			t = s.currentThread(s.In.User, me, m.ReplyTo)
		}
		s.publish(&wire.Push{Threads: []*wire.RoomThread{t}}, s.In.User)
	}
	return kernel.Reply{Body: &wire.Reply{Body: &wire.Reply_ThreadRead{ThreadRead: t}}}
}

// handleThreadFollow makes the caller follow or unfollow a thread.
func (s *Step) handleThreadFollow(me *schema.Member, m *wire.ThreadFollow) kernel.Reply {
	t := s.threadReader(me).ThreadOrMessage(m.ReplyTo)
	switch {
	case !s.room.settings.GetThreads():
		return kernel.Reject(core.BadRequest, "thread.follow: the room does not have the setting threads")
	case t == nil:
		return rejectNoMessage("thread.follow.reply_to")
	}
	s.startThreads()
	f := s.followerOf(s.In.User, m.ReplyTo)
	if !t.Following && !m.End {
		f.Read = max(f.Read, t.Last.GetOffset())
	}
	f.At, f.Unfollowed, f.Chosen, f.Imported = max(s.head.Offset, me.Since), m.End, true, false
	s.storeFollower(m.ReplyTo, f)
	s.refreshFollower(s.In.User, f, s.loadThread(m.ReplyTo), nil)
	r := s.replyToFollow(me, m.ReplyTo)
	s.publish(&wire.Push{Threads: []*wire.RoomThread{r.Body.GetThreadFollow()}}, s.In.User)
	return r
}

func (s *Step) replyToFollow(me *schema.Member, parent uint64) kernel.Reply {
	t := s.currentThread(s.In.User, me, parent)
	return kernel.Reply{Body: &wire.Reply{Body: &wire.Reply_ThreadFollow{ThreadFollow: t}}}
}

// currentThread returns a member's view of a thread. If they know no such thread,
// the result has only its room and offset.
func (s *Step) currentThread(user string, m *schema.Member, parent uint64) *wire.RoomThread {
	reader := &threads.Reader{Reader: s.readerFor(user, m, m.Role), Head: s.head, Member: m}
	if t := reader.ThreadOrMessage(parent); t != nil {
		return t
	}
	return &wire.RoomThread{Room: s.room.id, Offset: parent}
}

// readFiltered fills a page of history with the top-level messages, or with those of a thread.
func (s *Step) readFiltered(
	me *schema.Member, page *wire.HistoryReply, m *wire.History, before uint64, size history.PageSize,
) {
	reader, filter := s.threadReader(me), history.AllMessages
	if m.Thread != 0 {
		filter, page.Thread = reader.Reader.Thread(m.Thread), reader.ThreadOrMessage(m.Thread)
	} else if reader.Threads {
		filter = reader.TopLevel(s.head.Threads)
	}
	switch {
	case m.At != 0:
		reader.ReadFilteredAfter(page, filter, reader.LastBefore(page, m.At), size)
	case m.After != nil:
		reader.ReadFilteredAfter(page, filter, *m.After, size)
	default:
		reader.ReadFilteredBefore(page, filter, before, size)
	}
}
