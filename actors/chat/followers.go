package chat

import (
	"math"
	"slices"

	"google.golang.org/protobuf/proto"

	"muster/actors/chat/schema"
	"muster/actors/chat/threads"
	"muster/actors/chat/unread"
	"muster/actors/core"
	"muster/actors/notify"
	"muster/clients/wire"
)

// Package threads describes the rows. Step.refreshFollower is the only function that adds to a member's unread replies.

// threadsPerRecount is the number of a member's unread threads that recountReplies keeps, the latest first.
const threadsPerRecount = 200

func (s *Step) tracksFollowers() bool { return s.head.Threads != nil && !s.head.Ephemeral }

// mentionedByName returns the users whom a message makes follow its thread.
func mentionedByName(e *schema.Entry) []string {
	if e.HasAudience() {
		return nil
	}
	return slices.DeleteFunc(slices.Clone(e.Message.Mentions), func(user string) bool {
		return user == schema.MentionAll || user == e.Message.From
	})
}

// followerOf returns a user's row for a thread. If they have none from their current membership, it returns a new one.
func (s *Step) followerOf(user string, parent uint64) *schema.Follower {
	s.indexReactor(user)
	m := s.Member(user)
	if f := threads.ReadFollower(s.Rows, parent, m.Number); f.AppliesTo(m) {
		return f
	}
	return &schema.Follower{Member: m.Number, Unfollowed: true}
}

func (s *Step) storeFollower(parent uint64, f *schema.Follower) {
	s.Write(schema.FollowerRow(parent, f.Member), f)
}

// follow makes a member follow a thread because of the last entry. If they did not, the replies before it are read.
func (s *Step) follow(user string, parent uint64) *schema.Follower {
	f := s.followerOf(user, parent)
	if f.Unfollowed {
		f = &schema.Follower{Member: f.Member, At: s.head.Offset, Read: s.head.Offset - 1}
	}
	s.storeFollower(parent, f)
	return f
}

// followEarlier makes a user follow a thread because of the entry at an offset, unless they have a row that is chosen
// or newer. It returns the row if it has stored it. The user need not be a member yet.
func (s *Step) followEarlier(user string, parent, at, read uint64) *schema.Follower {
	if user == "" || !s.tracksFollowers() {
		return nil
	}
	s.indexReactor(user)
	number := s.Member(user).Number
	f := threads.ReadFollower(s.Rows, parent, number)
	switch {
	case f == nil:
		f = &schema.Follower{Member: number}
	case f.Chosen || f.At >= at:
		return nil
	}
	f.At, f.Read = at, max(f.Read, read)
	s.Write(schema.FollowerRow(parent, number), f)
	return f
}

// followImported is updateFollowers for an imported message, which counts as read.
func (t importTarget) followImported(e, parent *schema.Entry) {
	if !t.tracksFollowers() {
		return
	}
	m, thread := e.Message, e.Message.Offset
	if parent != nil {
		thread = parent.Message.Offset
		t.followEarlier(parent.Message.From, thread, thread, 0)
		t.followEarlier(m.From, thread, m.Offset, 0)
	}
	for _, user := range mentionedByName(e) {
		t.Remember(user)
		t.followEarlier(user, thread, m.Offset, 0)
	}
}

// updateFollowers applies the caller's new message to the followers of its thread. parent is nil unless it is a reply.
func (s *Step) updateFollowers(e, parent *schema.Entry) {
	if !s.tracksFollowers() {
		return
	}
	m, thread := e.Message, e.Message.Offset
	var first []string // whose counts cannot wait for a round
	if parent != nil {
		thread = parent.Message.Offset
		if author := parent.Message.From; s.Member(author).IsMember() && thread >= s.Member(author).Since {
			s.followEarlier(author, thread, thread, 0)
		}
		s.followAsPeer(e)
		if s.Member(m.From).IsMember() {
			if f := s.follow(m.From, thread); e.Scheduled {
				f.Silenced = unread.AppendRecent(f.Silenced, m.Offset)
			} else {
				f.Read = m.Offset
			}
			first = append(first, m.From)
		}
	}
	for _, user := range mentionedByName(e) {
		if !s.Reaches(user) {
			continue
		}
		f := s.follow(user, thread)
		if member := s.Member(user); m.ThreadOnly {
			member.ReplyMentions = unread.AppendRecent(member.ReplyMentions, m.Offset)
			threads.Keep(f, &schema.KeptReply{Offset: m.Offset, Author: s.Member(m.From).Number, Mention: true})
		}
		first = append(first, user)
	}
	switch {
	case parent == nil:
	case e.OnlyFor != "":
		s.touched = append(s.touched, touchedThread{parent: thread, first: first, onlyFirst: true})
	default:
		s.countReply(m)
		s.touched = append(s.touched, touchedThread{parent: thread, change: repliesAdded, first: first})
	}
}

// followAsPeer makes the members of a direct room follow the thread of a new reply, unless they have chosen otherwise.
// There is nobody else whom it could be for.
func (s *Step) followAsPeer(reply *schema.Entry) {
	if !s.room.isDirect() || reply.HasAudience() {
		return
	}
	for _, user := range s.directMembers() {
		if f := s.followerOf(user, reply.Message.ReplyTo); f.Unfollowed && !f.Chosen {
			s.follow(user, reply.Message.ReplyTo)
		}
	}
}

// countReply makes a new thread-only reply unread for the followers who have not blocked its author.
func (s *Step) countReply(m *wire.RoomMessage) {
	if !m.ThreadOnly {
		return
	}
	recent := s.readRecent(m.ReplyTo)
	dropped := threads.AddRecent(recent, m.Offset)
	s.Write(schema.RecentRow(m.ReplyTo), recent)
	for _, user := range s.Env.BlockedBy {
		blocker := s.room.peekMember(user, s.Rows)
		if f := threads.ReadFollower(s.Rows, m.ReplyTo, blocker.Number); f.Follows(blocker) {
			if dropped > f.Read && !slices.Contains(f.Silenced, dropped) {
				threads.Keep(f, &schema.KeptReply{Offset: dropped})
			}
			f.Silenced = unread.AppendRecent(f.Silenced, m.Offset)
			s.storeFollower(m.ReplyTo, f)
		}
	}
}

// uncountReply takes a deleted message off the unread replies.
func (s *Step) uncountReply(e *schema.Entry) {
	m := e.Message
	if !m.ThreadOnly {
		return
	}
	recent := s.readRecent(m.ReplyTo)
	if m.Offset <= recent.Dropped || slices.Contains(recent.Offsets, m.Offset) {
		threads.RemoveRecent(s.Rows, recent, m.Offset)
		s.Write(schema.RecentRow(m.ReplyTo), recent)
		s.touchThread(m.ReplyTo, repliesRemoved)
	}
}

func (s *Step) readRecent(parent uint64) *schema.RecentReplies {
	return core.Read[schema.RecentReplies](s.Rows, schema.RecentRow(parent))
}

// readFollowed advances the caller's position in a thread, and reports whether they have a row for it.
func (s *Step) readFollowed(me *schema.Member, parent, to uint64) bool {
	if !s.tracksFollowers() {
		return false
	}
	f := threads.ReadFollower(s.Rows, parent, me.Number)
	if !f.AppliesTo(me) {
		return false
	}
	f.Read = max(f.Read, to)
	s.storeFollower(parent, f)
	s.refreshFollower(s.In.User, f, s.loadThread(parent), nil)
	return true
}

// loadedThread is what the unread replies of a thread's followers depend on.
type loadedThread struct {
	offset uint64
	parent *schema.Entry // or its remnant; nil if the thread has ended
	recent *schema.RecentReplies
}

func (s *Step) loadThread(offset uint64) loadedThread {
	t := loadedThread{offset: offset, parent: &schema.Entry{}, recent: s.readRecent(offset)}
	if offset < s.head.First || !s.Rows.Get(schema.EntryRow(offset), t.parent) || t.parent.Gap != nil {
		t.parent = t.recent.Remnant
	}
	return t
}

// refreshFollower brings a member's unread replies in one thread up to date, and reports whether anything has changed.
// It publishes their new totals, and reports at once to their notifier if replies are no longer unread, or are among
// those edited. New ones wait for a thread round.
func (s *Step) refreshFollower(user string, f *schema.Follower, t loadedThread, edited []uint64) bool {
	m, old, next := s.Member(user), &schema.UnreadThread{}, &schema.UnreadThread{}
	if f.LastReply != 0 && m.UnreadReplies > 0 {
		s.Rows.Get(schema.UnreadRow(f.Member, f.LastReply), old)
	}
	if threads.DropDeleted(s.Rows, t.recent, f) {
		s.storeFollower(t.offset, f)
	}
	if offsets := threads.Unread(s.head, t.recent, f, m); len(offsets) > 0 && t.parent != nil {
		last := max(t.parent.LastReply, t.parent.ViewOf(f.Member).GetLastReply())
		next = &schema.UnreadThread{Parent: t.offset, Offsets: offsets, LastReply: last}
		for _, at := range offsets {
			if threads.Mentions(f, at) {
				next.Mentions = append(next.Mentions, at)
			}
		}
	}
	report := &notify.Unread{Edited: slices.DeleteFunc(slices.Clone(edited), notIn(next.Offsets))}
	changed := !proto.Equal(old, next)
	if changed {
		for _, at := range slices.DeleteFunc(slices.Clone(old.Offsets), in(next.Offsets)) {
			m.ReplyMentions = slices.DeleteFunc(m.ReplyMentions, func(mention uint64) bool { return mention == at })
			switch {
			case f.Unfollowed || at <= max(f.Read, threads.ReadUpTo(m)):
				report.Seen = append(report.Seen, at)
			case t.parent == nil || at > t.recent.Dropped || in(old.Mentions)(at):
				report.Deleted = append(report.Deleted, at)
			}
		}
		s.replaceUnread(user, f, t.offset, old, next)
	}
	if m.RepliesNotified && len(report.Seen)+len(report.Deleted)+len(report.Edited) > 0 {
		s.reportReplies(user, m, report)
	}
	return changed
}

func in(offsets []uint64) func(uint64) bool {
	return func(at uint64) bool { _, found := slices.BinarySearch(offsets, at); return found }
}

func notIn(offsets []uint64) func(uint64) bool {
	return func(at uint64) bool { return !in(offsets)(at) }
}

// replaceUnread replaces a member's row for an unread thread. Either value can be empty.
func (s *Step) replaceUnread(user string, f *schema.Follower, parent uint64, old, next *schema.UnreadThread) {
	m := s.Member(user)
	if old.LastReply != 0 && old.LastReply != next.LastReply {
		s.Write(schema.UnreadRow(f.Member, old.LastReply), nil)
	}
	if next.LastReply != 0 {
		s.Write(schema.UnreadRow(f.Member, next.LastReply), next)
	}
	f.LastReply = next.LastReply
	s.storeFollower(parent, f)
	s.PublishStale("threads.unread", user)
	if slices.Equal(old.Offsets, next.Offsets) && len(old.Mentions) == len(next.Mentions) {
		return
	}
	m.UnreadReplies += uint64(len(next.Offsets)) - uint64(len(old.Offsets))
	m.UnreadMentions += uint64(len(next.Mentions)) - uint64(len(old.Mentions))
	m.RepliesUnreported = s.Env.Push && (m.RepliesUnreported || slices.ContainsFunc(next.Offsets, notIn(old.Offsets)))
	s.Write(schema.MemberRow(user), m)
	if !slices.Contains(s.recounted, user) {
		s.recounted = append(s.recounted, user)
	}
}

// dropUnreadReplies forgets all unread replies of a user who is leaving. The caller stores their row. Their Follower
// rows are void from now on, and are deleted when their threads next change.
func (s *Step) dropUnreadReplies(user string, m *schema.Member) {
	s.deleteUnreadThreads(user, m)
	s.retractReplies(user, m)
}

func (s *Step) deleteUnreadThreads(user string, m *schema.Member) {
	if m.UnreadReplies > 0 {
		s.Rows.DeleteRows(schema.UnreadRow(m.Number, math.MaxUint64), schema.UnreadRow(m.Number, 0))
		s.PublishStale("threads.unread", user)
	}
	m.UnreadReplies, m.ReplyMentions = 0, nil
	m.UnreadMentions = 0
}

// readRepliesWithRoom lets the command read clear unread replies once the setting threads is off, because the room then
// shows them, and its clients may have no other way.
func (s *Step) readRepliesWithRoom(me *schema.Member, to uint64) {
	if to = min(to, s.head.Offset); !s.room.settings.GetThreads() && me.UnreadReplies > 0 && to > me.RepliesRead {
		me.RepliesRead = to
		s.recountReplies(s.In.User, me)
	}
}

// recountReplies drops a member's unread replies up to threads.ReadUpTo, in all threads.
func (s *Step) recountReplies(user string, m *schema.Member) {
	if m.UnreadReplies == 0 {
		return
	}
	var kept []*schema.UnreadThread
	read, mentions := threads.ReadUpTo(m), m.ReplyMentions
	for _, u := range threads.ScanUnread(s.Rows, m, math.MaxUint64) {
		if u.LastReply <= read || len(kept) == threadsPerRecount {
			break
		}
		u.Offsets = slices.DeleteFunc(u.Offsets, func(at uint64) bool { return at <= read })
		u.Mentions = slices.DeleteFunc(u.Mentions, notIn(u.Offsets))
		kept = append(kept, u)
	}
	s.deleteUnreadThreads(user, m)
	for _, u := range kept {
		if len(u.Offsets) > 0 {
			s.Write(schema.UnreadRow(m.Number, u.LastReply), u)
			m.UnreadReplies += uint64(len(u.Offsets))
			m.UnreadMentions += uint64(len(u.Mentions))
			m.ReplyMentions = append(m.ReplyMentions, slices.DeleteFunc(slices.Clone(mentions), notIn(u.Offsets))...)
		}
	}
	slices.Sort(m.ReplyMentions)
	s.Write(schema.MemberRow(user), m)
	s.recounted = append(s.recounted, user)
	if m.RepliesNotified {
		s.reportReplies(user, m, &notify.Unread{})
	}
}
