package model

import (
	"fmt"
	"maps"
	"slices"
)

// The rule that a reply concerns only those who follow its thread.
//
// The model records who follows each thread and how far they have read. In rooms with the setting threads, every count
// and list must agree with that. Markers check that a thread shows nothing that history hides.

func init() {
	rules = append(rules, checkThreads)
	ruleTitles["threads"] = `"a reply concerns only those who follow its thread"`
	addOpenings(
		opening{"followed threads", followedThreads}, opening{"threads and blocks", threadsAndBlocks},
		opening{"threads of a newcomer", threadsOfNewcomer}, opening{"threads that end", threadsThatEnd},
		opening{"threads switched on", threadsSwitchedOn}, opening{"notified followers", notifiedFollowers},
	)
}

func checkThreads(r *run, s *step) {
	for _, m := range s.observed {
		members := filter(r.users, func(u *user) bool { return m.view.isMember(u) && m.unknownTo != u })
		if len(members) == 0 || !slices.ContainsFunc(m.messages, isReply) {
			continue
		}
		checkFilteredHistory(r, m, members[r.stepNumber%len(members)])
		if !m.view.hasThreads() {
			continue
		}
		for _, u := range members {
			checkSummaries(r, m, u, s.logs[m][u])
			checkFollows(r, m, u)
		}
	}
	if slices.ContainsFunc(s.observed, func(m *room) bool { return m.view.hasThreads() }) {
		for _, u := range r.users {
			checkUnreadThreads(r, u)
		}
	}
}

// checkFilteredHistory pages through the top level and through the latest thread, in a direction that alternates.
func checkFilteredHistory(r *run, m *room, u *user) {
	replies := filter(m.messages, isReply)
	parent := replies[len(replies)-1].replyTo
	check := func(only object, includes func(*message) bool) {
		got, want := r.pageThrough(m, u, only), offsetsOf(filter(m.visibleMessages(u), includes))
		if !slices.Equal(got, want) {
			r.violate(m.blockCheck("threads", "filtered-history"), "%s reads %s with %s as %v, want %v", u.id, m.id,
				encode(only), got, want)
		}
	}
	check(object{"top_level": true}, func(sent *message) bool {
		return !m.view.hasThreads() || !isReply(sent) || sent.inRoom
	})
	if !m.messageAt(parent).expired {
		check(object{"thread": parent}, func(sent *message) bool {
			return sent.offset == parent || sent.replyTo == parent
		})
	}
}

func (r *run) pageThrough(m *room, u *user, only object) (offsets []int64) {
	forward := r.stepNumber/4%2 == 0
	args := object{"room": m.id, "limit": 2 + len(m.messages)/3}
	if maps.Copy(args, only); forward {
		args["after"] = 0
	}
	for {
		page := r.require(r.read(u, "history", maps.Clone(args)))
		if got := offsetsIn(page.objects("messages")); forward {
			offsets, args["after"] = append(offsets, got...), page.num("to")
		} else {
			offsets, args["before"] = append(got, offsets...), page.num("from")
		}
		if !page.flag("more") {
			return offsets
		}
	}
}

// checkSummaries checks what each parent in a member's log shows of its thread.
func checkSummaries(r *run, m *room, u *user, log []object) {
	for _, entry := range filter(log, isMessage) {
		parent := m.messageAt(entry.num("offset"))
		replies := filter(m.repliesTo(parent), func(sent *message) bool { return sent.contentFor(u) != nil })
		var lastAt int64
		var participants []string
		live := filter(replies, func(sent *message) bool { return !sent.deleted })
		for _, sent := range live {
			lastAt = sent.at
			if sent.author != nil && !sent.author.erased && !slices.Contains(participants, sent.author.id) {
				participants = append(participants, sent.author.id)
			}
		}
		got := fmt.Sprint(entry.num("replies"), entry.num("deleted_replies"), entry.num("last_reply_at"),
			entry.strings("participants"))
		if want := fmt.Sprint(len(replies), len(replies)-len(live), lastAt, participants); got != want {
			r.violate(m.blockCheck("threads", "summary"), "%s reads message %d of %s with the replies, time and "+
				"participants %s, want %s", u.id, parent.offset, m.id, got, want)
		}
	}
}

// checkFollows checks a member's list of the room's threads.
func checkFollows(r *run, m *room, u *user) {
	for _, thread := range r.read(u, "threads", object{"room": m.id}).objects("threads") {
		parent := m.messageAt(thread.num("offset"))
		if want := m.followOf(u, parent) != nil; thread.flag("following") != want {
			r.violate(m.blockCheck("threads", "following"), "%s has %s, want following=%v", u.id, encode(thread), want)
		}
		unread := m.unreadReplies(u, parent)
		mentions := filter(unread, func(sent *message) bool { return slices.Contains(sent.mentions, u.id) })
		if thread.num("unread") != int64(len(unread)) || thread.num("mentions") != int64(len(mentions)) {
			r.violate(m.blockCheck("threads", "unread-replies"), "%s has %s, want the unread replies %v and the "+
				"mentions %v", u.id, encode(thread), offsetsOf(unread), offsetsOf(mentions))
		}
	}
}

// checkUnreadThreads checks a user's unread threads across rooms, and the totals of their conversations.
func checkUnreadThreads(r *run, u *user) {
	r.eventually("threads/unread-list", func() string {
		got, want := map[string]int64{}, map[string]int64{}
		add := func(counts map[string]int64, n int64, id string, what any) {
			if m := r.roomByID(id); n > 0 && m != nil && m.view.hasThreads() {
				counts[fmt.Sprint(id, " ", what)] += n
			}
		}
		for _, thread := range r.read(u, "threads.unread", object{}).objects("threads") {
			add(got, thread.num("unread"), thread.str("room"), thread.num("offset"))
		}
		for _, listed := range r.read(u, "conversations", object{}).objects("conversations") {
			add(got, listed.num("unread_replies"), listed.str("room"), "in all")
			if m := r.roomByID(listed.str("room")); m != nil {
				for _, parent := range m.messages {
					add(want, int64(len(m.unreadReplies(u, parent))), m.id, parent.offset)
					add(want, int64(len(m.unreadReplies(u, parent))), m.id, "in all")
				}
			}
		}
		return when(!maps.Equal(got, want), fmt.Sprintf("%s has the unread replies %v, want %v", u.id, got, want))
	})
}

// reply sends a reply that mentions some users, and returns its offset.
func (r *run) reply(u *user, m *room, parent int64, mentioned ...*user) int64 {
	args := object{"body": r.mark(), "reply_to": parent, "mentions": ids(mentioned)}
	return r.must(r.client(u, "send", m.address(u, args))).reply.num("offset")
}

func (r *run) setFollow(u *user, m *room, parent int64, follows bool) *step {
	return r.client(u, "thread.follow", object{"room": m.id, "reply_to": parent, "end": !follows})
}

// notifiedFollowers sends a reply while a follower and another member are away.
func notifiedFollowers(r *run) {
	ann, bob, cat := r.users[0], r.users[1], r.users[2]
	m := r.createRoom("team", object{"threads": true}, ann, bob, cat)
	r.goAway(cat)
	parent := r.say(ann, m)
	r.goAway(ann)
	r.reply(bob, m, parent)
	push := r.awaitPush(ann, bob)
	others := filter(r.pushesFor(cat), func(e object) bool { return e.str("data.from") == bob.id })
	if push.num("data.reply_to") != parent || len(others) > 0 {
		r.violate("threads/notification", "the follower has %s, and another member %s", encode(push), encode(others))
	}
}

// followedThreads starts and ends follows in every way.
func followedThreads(r *run) {
	ann, bob, cat, dan := r.users[0], r.users[1], r.users[2], r.users[3]
	m := r.createRoom("team", object{"threads": true}, ann, bob, cat, dan)
	parent := r.say(ann, m)
	r.reply(bob, m, r.reply(bob, m, parent), cat)
	follow := r.must(r.setFollow(dan, m, parent, true))
	r.must(r.setFollow(ann, m, parent, false))
	last := r.reply(cat, m, parent)
	r.must(r.client(bob, "thread.read", object{"room": m.id, "reply_to": parent, "offset": last}))
	r.must(r.setFollow(dan, m, parent, false))
	r.repeat(follow)
	r.must(r.client(cat, "send", object{"room": m.id, "body": r.mark(), "reply_to": parent, "in_room": true}))
	forward := r.forwardArgs(cat, m, r.sendFile(ann, m), m)
	forward["reply_to"] = parent
	r.must(r.client(cat, "send", forward))
}

func threadsAndBlocks(r *run) {
	ann, bob, cat := r.users[0], r.users[1], r.users[2]
	team, direct := r.createRoom("team", object{"threads": true}, ann, bob, cat), r.directRoom(ann, bob)
	own, other, private := r.say(ann, team), r.say(cat, team), r.say(ann, direct)
	r.must(r.server(nil, "room.set", object{"room": direct.id, "settings": object{"threads": true}}))
	r.must(r.client(ann, "block", object{"add": []string{bob.id}}))
	r.reply(bob, team, own)
	r.reply(bob, team, other, ann)
	r.reply(cat, team, own)
	r.reply(bob, direct, private, ann)
	r.reply(bob, direct, r.say(bob, direct), ann)
	r.reply(ann, direct, private)
	r.must(r.client(ann, "block", object{"remove": []string{bob.id}}))
	r.reply(bob, direct, private)
	r.reply(bob, team, own)
}

func threadsOfNewcomer(r *run) {
	ann, bob, cat := r.users[0], r.users[1], r.users[2]
	m := r.createRoom("team", object{"threads": true, "history": "since_join"}, ann, cat)
	parent := r.say(ann, m)
	r.reply(cat, m, parent)
	add := func() { r.must(r.client(ann, "room.add", object{"room": m.id, "users": []string{bob.id}})) }
	add()
	r.setFollow(bob, m, parent, true)
	r.reply(cat, m, parent, bob)
	own := r.say(bob, m)
	r.reply(ann, m, own)
	r.must(r.client(bob, "room.quit", object{"room": m.id}))
	add()
	r.reply(ann, m, own)
	r.must(r.client(cat, "room.clear", object{"room": m.id}))
	r.reply(bob, m, parent)
}

// threadsThatEnd removes unread replies and their parents by deletion, erasure and retention.
func threadsThatEnd(r *run) {
	ann, bob, cat, dan := r.users[0], r.users[1], r.users[2], r.users[3]
	m := r.createRoom("team", object{"threads": true}, ann, bob, cat, dan)
	parent, orphaned := r.say(ann, m), r.say(cat, m)
	deleted := r.reply(bob, m, parent)
	r.reply(cat, m, parent, bob)
	r.reply(dan, m, parent)
	r.reply(dan, m, orphaned, bob)
	r.must(r.client(bob, "delete", object{"room": m.id, "offset": deleted}))
	r.erase(cat, true)
	r.erase(dan, false)
	r.reply(ann, m, orphaned)
	r.expireHistory(m)
	r.reply(bob, m, parent)
	r.addUser("new")
	r.addUser("new")
}

func threadsSwitchedOn(r *run) {
	ann, bob, cat, dan := r.users[0], r.users[1], r.users[2], r.users[3]
	m := r.createRoom("team", object{}, ann, bob, cat, dan)
	parent := r.say(ann, m)
	r.reply(bob, m, parent, cat)
	for _, on := range []bool{true, false, true} {
		r.must(r.client(ann, "room.set", object{"room": m.id, "settings": object{"threads": on}}))
		if follows := m.messageAt(parent).follows; len(follows) != 3 || follows[dan] != nil {
			r.violate("threads/following", "%d members follow the thread, want those who took part", len(follows))
		}
		r.reply(bob, m, parent)
	}
}
