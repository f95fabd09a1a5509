package conformance

import (
	"fmt"
	"slices"
	"strings"
)

// threadStories are about rooms with the setting threads.
var threadStories = slices.Concat(
	sharingApp(storiesOf(sharedServers, longThread)),
	storiesOf(sharedServers, liveThread, replyingInThread, threadStatuses, manyUnreadThreads, notesToSelf,
		savedWindowWithoutReplies),
)

// startThread gives the team the setting threads, and returns the offset of a new message.
func (r *run) startThread(author string) int64 {
	r.setRoom(team, object{"threads": true})
	return r.post(author, team)
}

// replyWith is reply with more fields for the command.
func (r *run) replyWith(user string, parent int64, field string, value any) int64 {
	params := message(team, r.marker())
	params["reply_to"], params[field] = parent, value
	return r.as(user, "send", params).num("offset")
}

func (r *run) follow(user string, parent int64, on bool) {
	r.as(user, "thread.follow", object{"room": team, "reply_to": parent, "end": !on})
}

// keepUpWithThread is keepUp for tabs that show a thread. Another one shows its replies in the room too.
func (r *run) keepUpWithThread(parent int64, steps ...func()) {
	tabs := [3]*tab{r.openThreaded("ann", team), r.openThreaded("ann", team), r.openThreaded("ann", team)}
	for _, t := range append(tabs[:], r.open("ann", team)) {
		t.showThread(parent, nil)
	}
	r.keepUp(tabs, steps)
}

// watchThread opens a tab on a thread that Ann follows in a room of its own, and returns a function that adds a reply.
func (r *run) watchThread() (reply func()) {
	if !threadsPart.isSelected() {
		return func() {}
	}
	room := r.createListed("team:threads")
	r.setRoom(room, object{"threads": true})
	parent := r.post("ann", room)
	r.openThreaded("ann", room).showThread(parent, nil)
	return func() { r.as("bob", "send", object{"room": room, "body": r.marker(), "reply_to": parent}) }
}

func liveThread(r *run) {
	early := r.post("bob", team)
	r.reply("cat", early) // before the room has the setting
	parent := r.startThread("ann")
	var last int64
	r.keepUpWithThread(parent,
		func() {
			for _, user := range []string{"eve", "fay", "gus"} {
				r.addMember(team, user)
			}
			for user := range strings.FieldsSeq("bob cat bob dan eve fay gus") { // more than a parent lists
				last = r.reply(user, parent)
			}
			r.replyWith("bob", parent, "in_room", true)
			r.replyWith("cat", early, "mentions", []string{"ann"})
		},
		func() {
			r.as("ann", "thread.read", object{"room": team, "reply_to": parent, "offset": last - 2})
			r.follow("ann", early, false)
		},
		func() { r.as("ann", "edit", object{"room": team, "offset": parent, "body": "edited"}) },
		func() {
			r.as("ann", "react", object{"room": team, "offset": last - 1, "key": "+1"})
			r.as("gus", "delete", object{"room": team, "offset": last})
			r.as("ann", "block", object{"add": []string{"dan"}})
			r.reply("dan", parent)
			r.reply("bob", last-1) // it joins the thread of that reply
		},
		func() { r.setRoom(team, object{"threads": false}); r.reply("bob", parent) },
		func() { r.setRoom(team, object{"threads": true}); r.reply("cat", parent) },
	)
}

// sendReply sends a reply through the SDK, and returns its body.
func (t *tab) sendReply(parent int64, inRoom bool) (body string) {
	body = t.run.marker()
	params := object{"room": team, "body": body, "reply_to": parent, "in_room": inRoom}
	t.perform("send", params, team, func() []int64 { return offsetsOf(t.run.history("", team), "body", body) })
	return body
}

// awaitInThread waits until the open thread shows a message, stored or unsent, and returns the view and the message.
func (t *tab) awaitInThread(body string, stored bool) (view, m object) {
	view = t.awaitView("show "+body+" in the thread", func(view object) string {
		m = find(shownMessages(view.obj("thread")), "body", body)
		return when(m == nil || m.num("offset") > 0 != stored, "it has %s", summary(view.obj("thread")))
	})
	return view, m
}

// awaitThreadState waits until the server has the user's state in a thread of the team.
func (r *run) awaitThreadState(user string, parent int64, fields, want string) {
	r.await("the thread's state", func() string {
		got := describe(r.serverThreadView(user, team, parent), fields)
		return when(got != want, "it is %s instead of %s", got, want)
	})
}

// An unsent reply is only where it will stay, and keeps its key. Reading the room does not read the thread.
func replyingInThread(r *run) {
	parent, other := r.startThread("bob"), r.post("bob", team)
	ann := r.openThreaded("ann", team)
	ann.showThread(parent, nil)
	ann.awaitThreadStatus("ready")
	ann.goOffline()
	elsewhere, quiet, loud := ann.sendReply(other, false), ann.sendReply(parent, false), ann.sendReply(parent, true)
	ann.awaitMessage(team, "body", loud)
	view, unsent := ann.awaitInThread(quiet, false)
	if find(view.room(team).list("messages"), "body", quiet) != nil ||
		find(view.list("thread.messages"), "body", elsewhere) != nil {
		r.fail("an unsent reply is in the wrong timeline: %s", encode(view))
	}
	ann.goOnline()
	if _, stored := ann.awaitInThread(quiet, true); stored.str("key") != unsent.str("key") || stored.str("key") == "" {
		r.fail("the key has changed from %q to %q", unsent.str("key"), stored.str("key"))
	}
	ann.awaitCalls()

	ann.goOffline()
	ann.call("thread.follow", object{"room": team, "reply_to": other, "end": true})
	ann.reload()
	ann.goOnline()
	r.awaitThreadState("ann", other, "following", "{}")
	r.reply("cat", other)
	r.reply("cat", parent)
	r.checkViews()
	r.awaitThreadState("ann", parent, "unread", "{unread=1}")
	ann.showThread(parent, object{"visible": true})
	r.awaitThreadState("ann", parent, "unread", "{}")
	r.awaitThreadState("ann", parent, "read", fmt.Sprintf("{read=%d}", r.reply("cat", parent)))
}

func threadStatuses(r *run) {
	parent := r.startThread("ann")
	r.reply("bob", parent)
	ann := r.openThreaded("ann", team)
	ann.showThread(parent, nil)
	r.checkViews()
	ann.goOffline()
	if view := ann.awaitThreadStatus("stale"); len(shownMessages(view.obj("thread"))) != 2 ||
		len(view.list("unread_threads.threads")) != 1 {
		r.fail("the stale views have lost something: %s", describe(view, "thread unread_threads"))
	}
	ann.goOnline()
	ann.awaitThreadStatus("ready")
	ann.logf("signs out")
	ann.request("bye", object{})
	ann.awaitThreadStatus("failed")
	ann.awaitEmpty()
	ann.switchUser("cat")
}

func savedWindowWithoutReplies(r *run) {
	parent := r.startThread("bob")
	ann := r.openThreaded("ann", team)
	r.checkViews()
	ann.hideRooms()
	quiet, loud := r.reply("bob", parent), r.replyWith("bob", parent, "in_room", true)
	r.checkViews()
	ann.goOffline()
	ann.show(team)
	if room := ann.awaitMessage(team, "offset", loud); find(room.list("messages"), "offset", quiet) != nil {
		r.fail("the saved window has a reply that the room leaves out")
	}
}

// The list has more than one page, from two rooms, of which none is open.
func manyUnreadThreads(r *run) {
	other := r.createListed("team:other")
	for _, room := range []string{team, other} {
		r.setRoom(room, object{"threads": true})
	}
	start := func(i int) {
		params := message([]string{team, other}[i%2], fmt.Sprint("thread ", i))
		sent, _ := r.command("ann", "send", params)
		params["reply_to"] = sent["offset"]
		r.command("bob", "send", params)
	}
	r.concurrently(27, start)
	r.openThreaded("ann")
	r.checkViews()
	start(1)
	r.as("ann", "room.quit", object{"room": team})
}

// The replies cost a room's timeline no requests, and a thread pages, jumps and skips gaps like a room.
func longThread(r *run) {
	flood := func(replies int) (head int64) {
		r.logf("backend: sends %d replies", replies)
		r.together(func() {
			parent := find(r.history("", team), "body", "parent")["offset"]
			r.concurrently(replies, func(i int) {
				reply := object{"body": i + 1, "reply_to": parent, "client_id": newClientID()}
				r.api("POST /rooms/"+team+"/messages", reply)
			})
		})
		return r.api("GET /rooms/"+team, nil).num("head")
	}
	r.together(func() {
		r.setRoom(team, object{"threads": true})
		r.as("bob", "send", message(team, "parent"))
	})
	parent, head := find(r.history("", team), "body", "parent").num("offset"), flood(300)
	ann := r.openThreaded("ann", team)
	ann.awaitMessage(team, "replies", 300)
	ann.awaitStatus("ready")
	if methods, _ := ann.link.sent(); strings.Count(strings.Join(methods, " "), "histor") > catchUpQueries {
		r.fail("opening the room took too many requests: %v", methods)
	}
	ann.options["listen"] = true
	ann.reload()
	ann.awaitStatus("ready")
	awaitReply := func(offset int64, newer bool) {
		ann.awaitView(fmt.Sprint("show one page with the reply ", offset), func(view object) string {
			thread := view.obj("thread")
			shown := shownMessages(thread)
			right := find(shown, "offset", offset) != nil && len(shown) <= 2*maxPage && thread.flag("newer") == newer
			return when(!right || !thread.flag("more"), "it has %s", summary(thread))
		})
	}
	ann.showThread(parent, object{"at": head - 150})
	awaitReply(head-150, true)
	ann.showThread(parent, nil)
	awaitReply(head, false)
	ann.goOffline()
	missedAfter := head
	head = flood(windowAtEnd + 10)
	ann.goOnline()
	awaitReply(head, false)
	ann.awaitMessage(team, "replies", 300+windowAtEnd+10)
	ann.awaitView("pass the replies to its listener", func(view object) string {
		runs := view.room(team).array("heard")
		complete := func(run any) bool {
			ends := run.([]any)
			return int64(ends[0].(float64)) <= missedAfter+1 && int64(ends[1].(float64)) == head
		}
		return when(!slices.ContainsFunc(runs, complete), "it has heard %s", encode(runs))
	})
	ann.close()
	r.tabs = nil // the thread is too long to compare as a whole
}

func notesToSelf(r *run) {
	ann, text := r.open("ann"), r.marker()
	notes := func() string { return find(r.conversations("ann"), "user", "ann").str("room") }
	ann.perform("send", object{"user": "ann", "body": text, "preview": text}, "", func() []int64 {
		if notes() == "" {
			return nil
		}
		return offsetsOf(r.history("ann", notes()), "body", text)
	})
	r.checkCalls()
	ann.show(notes())
	ann.goOffline()
	ann.call("send", object{"user": "ann", "body": "unsent"})
	ann.awaitMessage(notes(), "body", "unsent")
	r.as("ann", "send", object{"user": "ann", "body": "from another device"})
}
