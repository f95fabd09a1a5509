package model

import (
	"fmt"
	"slices"
)

// The rule that what is stored can be seen, and that counts agree. checkThreads applies it after every step. These
// openings add the volumes that pass the server's windows, with users outside the model.

func init() {
	ruleTitles["delivery"] = `"every message reaches its reader"`
	addOpenings(
		opening{"an expired parent", expiredParent}, opening{"a reply in a direct room", replyInDirectRoom},
		opening{"a reply shown in the room", replyShownInRoom}, opening{"a flooded thread", floodedThread},
		opening{"a blocked flood", blockedFlood}, opening{"only reading reads", onlyReadingReads},
		opening{"many followers", manyFollowers},
	)
}

const (
	beyondWindow  = 120 // exceeds the number of replies and mentions that a room counts
	beyondSummary = 520 // and the replies from which one step derives a thread's summary
	beyondStep    = 140 // and the followers that one step updates, even in a round
)

// scene is a room with the setting threads, whose three members are outside the model. Ann owns it.
type scene struct {
	*run
	room          string
	ann, bob, cat *actor
}

type actor struct {
	id    string
	scene *scene
	call  func(method string, args object) reply
}

func (r *run) newScene(settings object) *scene {
	s := &scene{run: r, room: uniqueName("team:r")}
	newActor := func(name string) *actor {
		id := uniqueName(name)
		return &actor{id, s, r.outsider(id)}
	}
	s.ann = newActor("owner")
	s.bob = newActor("spammer")
	s.cat = newActor("third")
	settings["threads"] = true
	create := object{"room": s.room, "settings": settings, "members": []string{s.bob.id, s.cat.id}}
	r.require(r.callAPI(0, s.ann.id, "room.create", create))
	for _, a := range []*actor{s.ann, s.bob, s.cat} {
		r.awaitSetup("the room to become a conversation", func() bool { return a.conversation() != nil })
	}
	return s
}

func (a *actor) try(method string, args object) reply {
	args["room"] = a.scene.room
	return a.call(method, args)
}

func (a *actor) do(method string, args object) reply { return a.scene.require(a.try(method, args)) }

// post sends a message, which is a reply unless parent is 0, and returns its offset.
func (a *actor) post(parent int64, mentions ...string) int64 {
	return a.do("send", object{"body": "hi", "reply_to": parent, "mentions": mentions}).num("offset")
}

func (a *actor) conversation() object {
	return a.call("conversations", object{}).index("conversations", "room")[a.scene.room]
}

func (a *actor) thread(parent int64) reply { return a.do("history", object{"thread": parent}) }

// wantReplies checks a member's counts for their only thread, and those of their conversation.
func (a *actor) wantReplies(check string, parent int64, unread, mentions int) {
	thread, all := a.thread(parent).obj("thread"), a.conversation()
	got := fmt.Sprint(thread.num("unread"), thread.num("mentions"),
		all.num("unread_replies"), all.num("reply_mentions"))
	if want := fmt.Sprint(unread, mentions, unread, mentions); got != want {
		a.scene.violate(check, "the thread and the conversation have the replies and mentions %s, want %s", got, want)
	}
}

// wantPush has a member go away, and waits for the notification of a message.
func (a *actor) wantPush(offset int64) (push object) {
	a.call("activity", object{"away": true})
	a.scene.eventually("delivery/told", func() string {
		push = first(a.scene.pushesFor(&user{id: a.id}), func(e object) bool { return e.num("data.offset") == offset })
		return when(push == nil, fmt.Sprintf("%s has no notification of message %d", a.id, offset))
	})
	return push
}

func expiredParent(r *run) {
	s := r.newScene(object{"keep_bytes": 1 << 20})
	fill := func() {
		for range 40 {
			r.require(r.callAPI(0, "", "send", object{"room": s.room, "body": largeBody}))
		}
	}
	parent := s.ann.post(0)
	s.cat.post(parent)
	fill()
	last := s.bob.post(parent, s.ann.id)
	fill()
	r.awaitSetup("the parent to expire", func() bool { return s.ann.thread(parent).num("first") > parent+1 })
	listed := offsetsIn(s.ann.do("threads", object{}).objects("threads"))
	shown := offsetsIn(s.ann.thread(parent).objects("messages"))
	if !slices.Equal(listed, []int64{parent}) || !slices.Equal(shown, []int64{last}) {
		r.violate("delivery/in-some-view", "the threads %v show %v, want reply %d to %d", listed, shown, last, parent)
	}
	s.ann.wantReplies("delivery/mention", parent, 1, 1)
	s.ann.wantPush(last)
}

func replyInDirectRoom(r *run) {
	s := r.newScene(object{})
	parent := r.require(s.bob.call("send", object{"user": s.ann.id, "body": "hi"})).num("offset")
	s.room = s.bob.call("history", object{"user": s.ann.id}).str("room")
	r.require(r.callAPI(0, "", "room.set", object{"room": s.room, "settings": object{"threads": true}}))
	s.bob.post(parent)
	s.ann.wantReplies("delivery/told", parent, 1, 0)
}

// replyShownInRoom notifies a follower whose level excludes the messages around it.
func replyShownInRoom(r *run) {
	s := r.newScene(object{})
	s.ann.do("conversation", object{"level": "mentions"})
	parent := s.ann.post(0)
	offset := s.bob.do("send", object{"body": "hi", "reply_to": parent, "in_room": true}).num("offset")
	s.bob.post(0)
	s.ann.wantPush(offset)
}

// floodedThread has a spammer bury a mention, and then removes the spam.
func floodedThread(r *run) {
	s := r.newScene(object{})
	parent := s.ann.post(0)
	s.cat.post(parent)
	mention := s.cat.post(parent, s.ann.id)
	lastAt := s.cat.thread(parent).num("thread.message.last_reply_at")
	for range beyondSummary - beyondWindow {
		s.bob.post(parent)
	}
	s.ann.wantReplies("delivery/mention", parent, 101, 1)
	for range beyondWindow {
		s.bob.post(parent, s.ann.id)
	}
	s.ann.wantReplies("delivery/mention", parent, 101, 100)
	r.await("the spam to be deleted", func() bool {
		return !s.ann.do("delete_all", object{"author": s.bob.id}).flag("pending")
	})
	r.eventually("delivery/summary", func() string {
		root := s.cat.thread(parent).obj("thread.message")
		right := root.num("replies")-root.num("deleted_replies") == 2 && root.num("last_reply_at") == lastAt &&
			slices.Equal(root.strings("participants"), []string{s.cat.id})
		return when(!right, "without the spam, the parent is "+encode(root))
	})
	s.ann.wantReplies("delivery/mention", parent, 2, 1)
	s.cat.do("delete", object{"offset": mention})
	s.ann.wantReplies("delivery/mention", parent, 1, 0)
}

// manyFollowers has a reply reach the follower whom the room visits last.
func manyFollowers(r *run) {
	s := r.newScene(object{})
	parent := s.bob.post(0)
	var others []string
	for range beyondStep {
		others = append(others, uniqueName("follower"))
	}
	for some := range slices.Chunk(others, 20) {
		r.require(r.callAPI(0, "", "room.add", object{"room": s.room, "users": some}))
		s.bob.post(parent, some...)
	}
	s.ann.do("thread.follow", object{"reply_to": parent})
	s.ann.wantPush(s.bob.post(parent))
	s.ann.wantReplies("delivery/told", parent, 1, 0)
}

// blockedFlood buries a reply and a mention of everyone under those of a blocked user.
func blockedFlood(r *run) {
	s := r.newScene(object{})
	parent := s.ann.post(0)
	r.require(s.ann.call("block", object{"add": []string{s.bob.id}}))
	s.bob.call("contacts", object{}) // the reply follows the block on its way to his node
	inThread, inRoom := s.cat.post(parent), s.cat.post(0, "room")
	for range beyondWindow {
		s.bob.post(parent)
		s.bob.post(0, "room")
	}
	s.ann.wantReplies("delivery/mention", parent, 1, 0)
	shown := s.ann.conversation()
	if shown.num("mentions") != 1 {
		r.violate("delivery/mention", "the conversation is %s, want one mention", encode(shown))
	}
	badgeOf := func(push object) int64 { return push.num("data.unread_total") - push.num("data.deleted_total") }
	badge := max(badgeOf(s.ann.wantPush(inThread)), badgeOf(s.ann.wantPush(inRoom)))
	if badge != shown.num("unread_visible")+shown.num("unread_replies") {
		r.violate("delivery/badge", "the badge is %d, but the conversation is %s", badge, encode(shown))
	}
}

func onlyReadingReads(r *run) {
	s := r.newScene(object{})
	parent := s.ann.post(0)
	offset := s.bob.post(parent, s.ann.id)
	s.ann.do("send", object{"body": "later", "reply_to": parent, "due": inHours(0)})
	r.await("the scheduled reply", func() bool { return s.bob.thread(parent).num("thread.replies") == 2 })
	s.ann.wantReplies("delivery/only-reading", parent, 1, 1)

	s.ann.do("read", object{"offset": offset})
	s.cat.do("thread.read", object{"reply_to": parent, "offset": offset})
	r.eventually("delivery/receipts", func() string {
		p := s.bob.do("receipts", object{"offset": offset})
		right := slices.Equal(p.strings("read"), []string{s.cat.id}) &&
			slices.Contains(p.strings("delivered"), s.ann.id)
		return when(!right, "only one member has read the thread, but the receipts are "+p.text)
	})
}
