package chat

import (
	"cmp"
	"fmt"
	"slices"

	"muster/clients/wire"
)

// threadModel states the rules of the setting threads with the whole log in memory, and counts nothing ahead.
type threadModel struct {
	on, ever, sinceJoin bool
	first               uint64
	firstIndexed        uint64 // first, when the setting was first switched on
	log                 map[uint64]*modelMessage
	head                uint64
	members             map[string]*modelMember
}

type modelMessage struct {
	offset, parent, at          uint64 // parent is 0 unless the message is in a thread
	from                        string
	mentions, blockers          []string
	inRoom, threadOnly, deleted bool
	replies                     []*modelMessage
}

type modelMember struct {
	since, read, cleared, repliesRead uint64
	follows                           map[uint64]bool // false after an unfollow
	positions                         map[uint64]uint64
}

func (m *threadModel) join(user string, since uint64) {
	cleared := uint64(0)
	if former := m.members["former "+user]; former != nil {
		cleared = former.cleared
	}
	m.members[user] = &modelMember{
		since: since, read: since, cleared: cleared, follows: map[uint64]bool{}, positions: map[uint64]uint64{},
	}
}

func (m *threadModel) leave(user string) {
	m.members["former "+user] = m.members[user]
	delete(m.members, user)
}

func (m *threadModel) erase(user string) {
	delete(m.members, user)
	delete(m.members, "former "+user)
	isUser := func(other string) bool { return other == user }
	for _, e := range m.log {
		if e.from == user {
			e.from = ""
		}
		e.mentions = slices.DeleteFunc(e.mentions, isUser)
	}
}

// floor returns the first offset that a member may read.
func (m *threadModel) floor(user string) uint64 {
	me := m.members[user]
	if m.sinceJoin {
		return max(m.first, me.since, me.cleared+1)
	}
	return max(m.first, me.cleared+1)
}

func (m *threadModel) message(offset uint64) *modelMessage {
	if offset < m.first {
		return nil
	}
	return m.log[offset]
}

// thread returns the parent of a thread, which lasts as long as its replies once the room has had the setting.
func (m *threadModel) thread(parent uint64) *modelMessage {
	if e := m.log[parent]; e != nil && m.ever && parent >= m.firstIndexed && e.lastReply() >= m.first {
		return e
	}
	return m.message(parent)
}

func (m *threadModel) send(from string, send *wire.Send, blockers []string, offset, at uint64) {
	e := &modelMessage{offset: offset, at: at, from: from, blockers: blockers}
	for _, user := range send.Mentions {
		if m.members[user] != nil && user != from {
			e.mentions = append(e.mentions, user)
		}
	}
	parent := m.message(send.ReplyTo)
	readable := from == "" || send.ReplyTo >= m.floor(from)
	if m.on && parent != nil && parent.parent != 0 && len(parent.replies) == 0 && readable {
		parent = m.message(parent.parent)
	}
	m.log[offset] = e
	if parent != nil {
		e.parent, e.inRoom, e.threadOnly = parent.offset, m.on && send.InRoom, m.on && !send.InRoom
		parent.replies = append(parent.replies, e)
	}
	if !m.ever {
		e.blockers = nil // the room will not know of them when it indexes the message
	}
	m.followFor(e)
	e.blockers = blockers
}

// followFor makes the author of a reply and the mentioned members follow.
func (m *threadModel) followFor(e *modelMessage) {
	thread := cmp.Or(e.parent, e.offset)
	if me := m.members[e.from]; me != nil && e.parent != 0 {
		me.follows[thread], me.positions[thread] = true, e.offset
	}
	for _, user := range e.mentions {
		if me := m.members[user]; !slices.Contains(e.blockers, user) && !m.following(user, thread) {
			me.follows[thread], me.positions[thread] = true, e.offset-1
		}
	}
}

func (m *threadModel) following(user string, parent uint64) bool {
	follows, decided := m.members[user].follows[parent]
	return follows || !decided && m.log[parent].from == user && parent >= m.members[user].since
}

// knows reports whether a member can see a thread, which need not have replies.
func (m *threadModel) knows(user string, parent uint64) bool {
	e := m.thread(parent)
	return e != nil && max(parent, e.lastReply()) >= m.floor(user)
}

func (e *modelMessage) lastReply() uint64 {
	if len(e.replies) == 0 {
		return 0
	}
	return e.replies[len(e.replies)-1].offset
}

// unreadIn returns a member's unread replies in a thread, and how many of them mention the member.
func (m *threadModel) unreadIn(user string, parent uint64) (unread, mentions uint64) {
	me := m.members[user]
	if m.thread(parent) == nil || !m.following(user, parent) {
		return 0, 0
	}
	read := max(me.positions[parent], me.since, me.cleared, me.repliesRead, m.first-1)
	for _, e := range m.log[parent].replies {
		if e.threadOnly && !e.deleted && e.offset > read && !slices.Contains(e.blockers, user) {
			if unread++; slices.Contains(e.mentions, user) {
				mentions++
			}
		}
	}
	return unread, mentions
}

// unreadThreads returns a member's unread threads, the latest reply first, and their totals.
func (m *threadModel) unreadThreads(user string) (parents []uint64, unread, mentions uint64) {
	for parent := range m.log {
		if n, mentioned := m.unreadIn(user, parent); n > 0 {
			parents, unread, mentions = append(parents, parent), unread+n, mentions+mentioned
		}
	}
	slices.SortFunc(parents, func(a, b uint64) int { return int(m.log[b].lastReply() - m.log[a].lastReply()) })
	return parents, unread, mentions
}

// conversation describes a member's counts and last message.
func (m *threadModel) conversation(user string) string {
	var unread, last uint64
	for _, e := range m.log {
		if !e.threadOnly {
			last = max(last, e.offset)
			if e.offset > max(m.members[user].read, m.first-1) && e.from != user && !e.deleted &&
				!slices.Contains(e.blockers, user) {
				unread++
			}
		}
	}
	if last < m.floor(user) {
		last = 0
	}
	_, replies, mentions := m.unreadThreads(user)
	return describeCounts(unread, replies, mentions, last)
}

func describeCounts(unread, replies, mentions, last uint64) string {
	return fmt.Sprintf("%d unread, %d replies, %d mentions, last %d", unread, replies, mentions, last)
}

// page describes the messages that a member gets with top_level, or for a thread.
func (m *threadModel) page(user string, thread uint64) (lines []string) {
	for offset := m.floor(user); offset <= m.head; offset++ {
		e := m.log[offset]
		switch {
		case e == nil:
		case thread == 0 && m.on && e.parent != 0 && !e.inRoom:
		case thread != 0 && (m.thread(thread) == nil && !m.on || offset != thread && e.parent != thread):
		default:
			shown := &wire.RoomMessage{
				Offset: offset, From: e.from, Replies: uint64(len(e.replies)), InRoom: e.inRoom,
				ThreadOnly: e.threadOnly,
			}
			if m.on {
				e.summarize(shown)
			}
			lines = append(lines, describeInThread(shown))
		}
	}
	return lines
}

func (e *modelMessage) summarize(shown *wire.RoomMessage) {
	for _, reply := range e.replies {
		if reply.deleted {
			shown.DeletedReplies++
			continue
		}
		shown.LastReplyAt = reply.at
		if reply.from != "" && len(shown.Participants) < 5 && !slices.Contains(shown.Participants, reply.from) {
			shown.Participants = append(shown.Participants, reply.from)
		}
	}
}

func describeInThread(m *wire.RoomMessage) string {
	return fmt.Sprintf("%d by %q, in room %v, thread only %v, %d replies less %d by %v until %d", m.Offset, m.From,
		m.InRoom, m.ThreadOnly, m.Replies, m.DeletedReplies, m.Participants, m.LastReplyAt)
}
