package conformance

import (
	"slices"
	"strings"
)

// forwardStories are about forwarded messages, also in threads.
var forwardStories = storiesOf(singleNode, threadsAndForwardsWithHistory, forwarding)

// Cat replies with a file, and Bob forwards it into the same thread. His copy outlives her erasure.
func threadsAndForwardsWithHistory(r *run) {
	r.setRoom(team, object{"history": "since_join"})
	parent := r.startThread("ann")
	r.reply("cat", parent)
	source := object{"room": team, "offset": r.postFile("cat")}
	var copied int64
	r.keepUpWithThread(parent,
		func() { copied = r.replyWith("bob", parent, "forward", source) },
		func() { r.erase("cat", true, team) },
		func() {
			r.as("ann", "download", object{"room": team, "offset": copied})
			r.removeMember(team, "ann")
			r.reply("bob", parent)
		},
		func() { r.addMember(team, "ann"); r.replyWith("bob", parent, "mentions", []string{"ann"}) },
		func() { r.setRoom(team, object{"history": "all"}); r.reply("dan", parent) },
		func() { r.expireHistory(team); r.reply("bob", parent) },
	)
}

// forward forwards a message of the team, and returns the call and a function that returns the copy's offset.
func (t *tab) forward(offset int64, room string) (c *call, copied func() int64) {
	r, params := t.run, message(room, t.run.marker())
	params["forward"] = object{"room": team, "offset": offset}
	positions := func() []int64 { return offsetsOf(r.history("", room), "body", params.str("body")) }
	return t.perform("send", params, room, positions), func() int64 { return positions()[0] }
}

// A forward survives a reload and a lost reply, and precedes a later deletion of its source. It fails for a message
// that the user can no longer read, and does not reach someone who has blocked them.
func forwarding(r *run) {
	target := r.createListed("team:target")
	ann := r.open("ann", team, target)
	source := ann.sendFiles(ann.startUpload("moved.png"))
	r.checkCalls()
	r.checkViews()
	ann.goOffline()
	_, copied := ann.forward(source(), target)
	ann.call("delete", object{"room": team, "offset": source()})
	r.ledger.effects = r.ledger.effects[1:] // the deletion removes the source's body
	ann.reload()
	ann.setFault(holdReplies)
	ann.awaitHeld(`"send":`)
	if methods, commands := ann.link.sent(); slices.Contains(methods, "delete") ||
		!strings.Contains(commands[slices.Index(methods, "send")], `"epoch":`) {
		r.fail("the forward lacks the source's epoch, or the deletion has not waited for it: %v", commands)
	}
	ann.cut()
	r.await("the deletion", func() string {
		return when(find(r.history("", team), "deleted", true) == nil, "the source is still there")
	})
	want := describe(object{"name": "moved.png", "data": fileData("moved.png")}, "name data")
	ann.checkQuery("download", object{"room": target, "offset": copied()}, "files", "name data", want)

	erased, beforeJoin := r.postFile("cat"), r.postFile("bob")
	r.as("bob", "block", object{"add": []string{"ann"}})
	params := object{"user": "bob", "body": "blocked", "forward": object{"room": team, "offset": beforeJoin}}
	r.awaitResult(ann.call("send", params))
	if r.query("bob", "history", object{"user": "ann"}).list("messages") != nil {
		r.fail("the forward has reached a user who has blocked its sender")
	}
	r.erase("cat", true, team)
	refuse := func(offset int64) {
		c, _ := ann.forward(offset, target)
		c.wantError = "UNKNOWN_TARGET"
		r.checkCalls()
	}
	refuse(erased)
	r.setRoom(team, object{"history": "since_join"})
	r.removeMember(team, "ann")
	r.addMember(team, "ann")
	refuse(beforeJoin)
	expired := r.postFile("bob")
	r.expireHistory(team)
	refuse(expired)
}
