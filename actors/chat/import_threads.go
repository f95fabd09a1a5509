package chat

import (
	"slices"

	"muster/actors/chat/schema"
	"muster/actors/chat/threads"
	"muster/actors/chat/unread"
	"muster/clients/wire"
)

// This file has the methods of archive.Target for the setting threads.

func (t importTarget) Follow(parent *schema.Entry, user string, following bool, read uint64) {
	offset, m := parent.Message.Offset, t.Member(user)
	t.startThreads()
	t.Remember(user)
	f := t.followerOf(user, offset)
	if following && read < parent.LastReply {
		read = t.restoreUnread(parent, user, f, max(read, f.Read))
	}
	f.At, f.Read, f.Unfollowed, f.Chosen, f.Imported = t.head.Offset, max(f.Read, read), !following, true, true
	t.storeFollower(offset, f)
	unreported := m.RepliesUnreported
	t.refreshFollower(user, f, t.loadThread(offset), nil)
	m.RepliesUnreported = unreported // an import causes no notifications
}

// restoreUnread lets a thread's imported replies be unread, and records those after read that mention a member. It
// returns the position from which on none is their own.
func (t importTarget) restoreUnread(parent *schema.Entry, user string, f *schema.Follower, read uint64) uint64 {
	var replies []*wire.RoomMessage // those that can be unread, the latest first
	at := parent.LastReply
	for n := 0; at != 0 && n < repliesPerSummary && (len(replies) < threads.MaxRecent || at > read); n++ {
		reply := schema.ReadEntry(t.Rows, at)
		if reply.Message.From == user {
			read = max(read, at)
		}
		if reply.Message.ThreadOnly && !reply.Message.Deleted {
			replies = append(replies, reply.Message)
		}
		at = reply.PreviousReply
	}
	m, recent := t.Member(user), &schema.RecentReplies{Imported: parent.LastReply, Dropped: at}
	for i, r := range slices.Backward(replies) {
		threads.AddRecent(recent, r.Offset)
		if r.Offset <= read || !slices.Contains(r.Mentions, user) {
			continue
		}
		threads.Keep(f, &schema.KeptReply{Offset: r.Offset, Author: t.Member(r.From).Number, Mention: true})
		if i < threads.MaxRecent && !slices.Contains(m.ReplyMentions, r.Offset) {
			m.ReplyMentions = unread.AppendRecent(m.ReplyMentions, r.Offset)
			slices.Sort(m.ReplyMentions)
		}
	}
	if offset := parent.Message.Offset; t.readRecent(offset).Imported == 0 {
		t.Write(schema.RecentRow(offset), recent)
	}
	return read
}

func (t importTarget) ShowInRoom(e *schema.Entry) {
	offset := e.Message.Offset
	if e.Message.InRoom = true; t.head.Threads != nil {
		t.changeTopLevel(offset, topLevelBit(offset), 0)
	}
	t.Write(schema.EntryRow(offset), e)
	t.Invalidate(offset)
}
