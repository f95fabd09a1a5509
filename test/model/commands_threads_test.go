package model

import "slices"

// The commands about threads, and what a message does to its thread.
func init() {
	register(map[string]command{
		"threads": {2, inRoom(member, isCreated, func(t *turn, _ *room) object {
			return t.maybe(30, object{}, "unread", true)
		}), threadsListed},
		"threads.unread": {1, noArgs, nil},
		"thread.read": {3, onMessage(member, false, isReply, func(_ *turn, m *message) object {
			return object{"reply_to": m.replyTo}
		}), threadRead},
		"thread.follow": {4, inRoom(member, hasMessages, generateFollow), followed},
	})
}

// follow is a member's part in a thread that they follow.
type follow struct {
	read  int64
	since int64 // of the membership, with which it ends
}

func hasMessages(m *room) bool { return len(m.messages) > 0 }

func isReply(m *message) bool { return m.replyTo != 0 }

func (v *roomView) hasThreads() bool { return v.state.flag("settings.threads") }

func (m *room) repliesTo(parent *message) []*message {
	return filter(m.messages, func(sent *message) bool { return sent.replyTo == parent.offset })
}

// pickParent prefers messages that already have replies, so that threads grow.
func (t *turn) pickParent(m *room) int64 {
	if replies := filter(m.messages, isReply); len(replies) > 0 && t.chance(60) {
		return pick(t.run, replies...).replyTo
	}
	return pick(t.run, m.messages...).offset
}

func generateFollow(t *turn, m *room) object {
	return object{"reply_to": t.pickParent(m), "end": t.chance(40)}
}

// followOf returns nil unless the user follows the message's thread.
func (m *room) followOf(u *user, parent *message) *follow {
	if f := parent.follows[u]; f != nil && m.view.isMember(u) && f.since == m.view.members[u.id].num("since") {
		return f
	}
	return nil
}

// startFollow makes a member follow a thread. If they did not, the replies up to an offset count as read.
func (m *room) startFollow(u *user, parent *message, read int64) {
	tracked := !m.view.isLobby() || m.view.state.flag("settings.lobby.conversation")
	if tracked && m.view.isMember(u) && m.followOf(u, parent) == nil {
		parent.follows[u] = &follow{read, m.view.members[u.id].num("since")}
	}
}

// joinThread records the thread of a new message, and who follows it from now on.
func (r *run) joinThread(s *step, sent *message) {
	m, thread := s.room, sent
	if parent := r.parentOf(s); parent != nil {
		thread, sent.replyTo = parent, parent.offset
		sent.threadOnly = m.view.hasThreads() && !s.args.flag("in_room")
		sent.inRoom = m.view.hasThreads() && s.args.flag("in_room")
		delete(parent.follows, s.user) // a reply also reads the thread
		for _, u := range m.pair {
			if !s.blocked && !slices.Contains(parent.unfollowed, u) && u != s.user {
				m.startFollow(u, parent, sent.offset-1)
			}
		}
	}
	m.startFollow(s.user, thread, sent.offset)
	m.startFollow(s.user, sent, sent.offset)
	for _, u := range r.usersIn(sent.mentions) {
		if !u.blocks[s.user] {
			m.startFollow(u, thread, sent.offset-1)
			m.startFollow(u, sent, sent.offset)
		}
	}
}

// parentOf returns the message whose thread a step's reply joins, or nil if it joins none.
func (r *run) parentOf(s *step) *message {
	m := s.room
	hasThread := func(sent *message) bool {
		return sent != nil && !sent.expired && !sent.private && (s.user == nil || sent.contentFor(s.user) != nil)
	}
	parent := m.messageAt(s.args.num("reply_to"))
	if !hasThread(parent) {
		return nil
	}
	if m.view.hasThreads() && isReply(parent) && len(m.repliesTo(parent)) == 0 &&
		(s.user == nil || !m.beforeJoin(s.user, parent)) {
		if parent = m.messageAt(parent.replyTo); !hasThread(parent) {
			return nil
		}
	}
	return parent
}

func threadRead(_ *run, s *step) {
	if f := s.room.followOf(s.user, s.room.messageAt(s.args.num("reply_to"))); f != nil {
		f.read = max(f.read, s.args.num("offset"))
	}
}

func followed(r *run, s *step) {
	parent := s.room.messageAt(s.args.num("reply_to"))
	r.expect(s, s.room.view.hasThreads() && s.room.view.isMember(s.user), "only a member can follow, with the setting")
	if s.args.flag("end") {
		delete(parent.follows, s.user)
		parent.unfollowed = append(parent.unfollowed, s.user)
	} else {
		s.room.startFollow(s.user, parent, s.room.view.state.num("head"))
	}
	if s.reply.flag("following") == s.args.flag("end") {
		r.violate("threads/following", "the reply is %s", s.reply.text)
	}
}

// adoptFollows takes over the server's follows when a room's setting is switched on. The documentation leaves open what
// remains of deleted mentions, and of what members have read in the meantime.
func (r *run) adoptFollows(m *room) {
	r.updateVisibility()
	for _, parent := range filter(m.messages, func(sent *message) bool { return !sent.expired }) {
		clear(parent.follows)
		if isReply(parent) && isReply(m.messageAt(parent.replyTo)) { // the first switch keeps it in the room
			page := r.callAPI(0, "", "history", object{"room": m.id, "after": parent.offset - 1, "limit": 1})
			parent.inRoom = page.objects("messages")[0].flag("in_room")
		}
		for _, u := range filter(r.users, m.view.isMember) {
			thread := r.read(u, "history", object{"room": m.id, "thread": parent.offset, "limit": 1}).obj("thread")
			if thread.flag("following") {
				m.startFollow(u, parent, thread.num("read"))
			}
		}
	}
}

// threadsListed checks that the first thread is that of the latest reply which a member can see.
func threadsListed(r *run, s *step) {
	if s.user == nil || !s.room.view.isMember(s.user) || s.args.flag("unread") {
		return
	}
	replies := filter(s.room.visibleMessages(s.user), func(m *message) bool {
		return isReply(m) && !s.room.messageAt(m.replyTo).expired
	})
	if len(replies) == 0 {
		return
	}
	last, threads := replies[len(replies)-1], s.reply.objects("threads")
	if len(threads) == 0 || threads[0].num("last.offset") < last.offset {
		r.violate(s.room.blockCheck("messages", "threads"), "%s, want the reply %d", s.reply.text, last.offset)
	}
}

// unreadReplies returns the replies that count as unread for a member.
func (m *room) unreadReplies(u *user, parent *message) []*message {
	f := m.followOf(u, parent)
	return filter(m.repliesTo(parent), func(sent *message) bool {
		return f != nil && !sent.expired && sent.threadOnly && sent.offset > f.read && !sent.deleted &&
			sent.contentFor(u) != nil && !slices.Contains(sent.silentFor, u) && !m.beforeJoin(u, sent)
	})
}
