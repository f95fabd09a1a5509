package conformance

import (
	"fmt"
	"slices"
)

// This file compares the parts of a view that only an application with threads has.

const (
	threadStateFields  = "following read unread"
	unreadThreadFields = "room " + threadFields
)

// openThreaded starts a tab that leaves replies out of its rooms, and keeps the list of unread threads.
func (r *run) openThreaded(user string, rooms ...string) *tab {
	return r.openWith(object{"threads": true}, user, rooms...)
}

// showThread opens a thread of the tab's first room instead of the previous one. The options are at and visible.
func (t *tab) showThread(parent int64, options object) {
	t.logf("shows the thread %d %s", parent, encode(options))
	t.thread = object{"room": t.rooms[0], "offset": parent, "at": options["at"], "visible": options.flag("visible")}
	t.sendThread()
}

func (t *tab) sendThread() {
	if t.thread != nil {
		t.request("thread", object{"thread": t.thread})
	}
}

// loadThreadPages asks for one of the pages that the open thread or the list lacks, and describes it.
func (t *tab) loadThreadPages(shown object) string {
	if thread := shown.obj("thread"); thread.flag("more") || thread.flag("newer") {
		t.request(choose(thread.flag("newer"), "thread.newer", "thread.older"), object{})
		return "the thread has further messages to load: " + summary(thread)
	}
	if shown.flag("unread_threads.more") {
		t.request("threads.more", object{})
		return "the list of unread threads has further pages"
	}
	return ""
}

func isInThread(m object) bool { return m.num("reply_number") > 0 }

// addThreads adds an application's threads to the server's view, and removes the replies that its rooms leave out.
func (t *tab) addThreads(view object) object {
	r := t.run
	if t.options.flag("threads") {
		var all []object
		for params := (object{}); params != nil; {
			page := r.query(t.user, "threads.unread", params)
			all = append(all, page.list("threads")...)
			params = choose(page.str("next") == "", nil, object{"after": page["next"]})
		}
		view["unread_threads"] = object{"status": "ready", "threads": all}
		for id := range view.obj("rooms") {
			if room := view.room(id); room.flag("state.settings.threads") {
				room["messages"] = slices.DeleteFunc(slices.Clone(room.list("messages")), func(m object) bool {
					return isInThread(m) && !m.flag("in_room")
				})
			}
		}
	}
	if t.thread != nil {
		view["thread"] = r.serverThreadView(t.user, t.thread.str("room"), t.thread["offset"].(int64))
	}
	return view
}

// serverThreadView selects the thread from the whole log, so that it does not depend on the server's filter.
func (r *run) serverThreadView(user, room string, parent int64) object {
	page := r.query(user, "history", object{"room": room, "thread": parent, "limit": 1})
	if page == nil {
		return object{"status": "failed"}
	}
	messages := slices.DeleteFunc(r.history(user, room), func(m object) bool {
		return m.num("offset") != parent && (!isInThread(m) || m.num("reply_to") != parent)
	})
	view := object{"status": "ready", "messages": messages}
	for _, field := range []string{"following", "read", "unread"} {
		view[field] = page.obj("thread")[field]
	}
	return view
}

func (f facts) addThreads(view object) {
	if thread := view.obj("thread"); thread != nil {
		f.addMessages("thread", thread)
		f["thread"] = describe(thread, "status "+threadStateFields) + duplicateKey(thread)
	}
	f["unread threads"] = view.str("unread_threads.status")
	for i, thread := range view.list("unread_threads.threads") {
		f.add(fmt.Sprint("unread thread ", i+1), describe(thread, unreadThreadFields))
	}
}

// awaitThreadStatus waits until the open thread and the list of unread threads have a status.
func (t *tab) awaitThreadStatus(want string) object {
	return t.awaitView("have threads that are "+want, func(view object) string {
		return when(view.str("thread.status") != want || view.str("unread_threads.status") != want,
			"they are %s", describe(view, "thread.status unread_threads.status"))
	})
}
