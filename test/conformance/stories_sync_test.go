package conformance

import (
	"fmt"
	"slices"
	"strings"
)

// syncStories are about what a sync transfers, and about the changes that its token does not describe.
var syncStories = storiesOf(sharedServers,
	unchangedReturn, interruptedSync, changedBackWhileOffline, joinedLiveAndLeftOffline, mutedRoomGetsOnlyChanges,
)

// syncPages returns the pages of the conversation list that the tab's client has received.
func (t *tab) syncPages() (pages []object) {
	for _, line := range t.link.received() {
		output := decode(line)
		for _, page := range []object{output.obj("connect.sync"), output.obj("sync")} {
			if page != nil && page["rooms"] == nil {
				pages = append(pages, page)
			}
		}
	}
	return pages
}

// latestToken returns the last token in some pages.
func latestToken(pages []object) string {
	for _, page := range slices.Backward(pages) {
		if token := page.str("token"); token != "" {
			return token
		}
	}
	return ""
}

// openPhones opens a tab of Ann's that keeps its list in memory, and one with a cache if the SDK has that option.
//
// Another device has acknowledged her conversations. Otherwise the next sync would return them in any case.
func (r *run) openPhones() {
	for _, c := range r.conversations("ann") {
		r.as("ann", "ack", object{"rooms": []object{{"room": c["room"], "offset": c["head"]}}})
	}
	r.awaitAcknowledged("ann")
	r.open("ann")
	if r.adapter.cache {
		r.openWith(object{"cache": true, "user": "ann"}, "ann")
	}
	r.checkViews()
}

// suspendPhones takes the tabs offline. One with a cache also restarts, once it has stored a text.
func (r *run) suspendPhones(stored func(*tab) string) {
	for _, t := range r.tabs {
		if t.options.flag("cache") {
			t.awaitStored(stored(t), true)
		}
		t.goOffline()
		if t.options.flag("cache") {
			t.reload()
		}
	}
}

// Neither rows nor their profiles are transferred again, and the server still reports a new name.
func unchangedReturn(r *run) {
	r.backend("PUT /users/bob/profile", object{"name": "Bob"})
	r.as("bob", "send", object{"user": "ann", "body": "hi"})
	r.directRoom("ann", "bob")
	r.as("ann", "conversation", object{"room": team, "pinned": true})
	r.openPhones()
	r.suspendPhones(func(t *tab) string { return latestToken(t.syncPages()) })
	for _, t := range r.tabs {
		methods, _ := t.link.sent()
		commandsBefore, pagesBefore := len(methods), len(t.syncPages())
		t.goOnline()
		t.awaitStatus("ready")
		r.compareViews([]*tab{t})
		pages := t.syncPages()[pagesBefore:]
		if len(pages) != 1 || describe(pages[0], "conversations profiles") != "{}" {
			r.fail("%s should get one empty page, but got %s", t.name, encode(pages))
		}
		methods, commands := t.link.sent()
		for i := commandsBefore; i < len(methods); i++ {
			isNeedless := methods[i] == "conversations" || logsRequested(methods[i], commands[i]) != nil ||
				methods[i] != "connect" && strings.Contains(commands[i], `"bob"`)
			forbid(isNeedless, "%s has sent %s, although nothing has changed", t.name, commands[i])
		}
	}
	r.backend("PUT /users/bob/profile", object{"name": "Robert"})
}

// Ann returns to three pages of new rooms, and loses her connection after the first. The team is on the last.
func interruptedSync(r *run) {
	const rooms, prefix = 24, "team:new"
	ann := r.open("ann")
	r.checkViews()
	ann.goOffline()
	r.post("bob", team)
	r.logf("backend: creates %d rooms", rooms)
	document := object{"public": object{"title": strings.Repeat("x", 2000)}}
	r.concurrently(rooms, func(i int) {
		r.api("POST /rooms", object{"room": fmt.Sprint(prefix, i), "members": []string{"ann"}, "document": document})
	})
	r.await("the list", func() string { return when(len(r.conversations("ann")) <= rooms, "it is incomplete") })

	before := len(ann.syncPages())
	ann.link.play(script{hold: func(method string, _ object) bool { return method == "sync" }})
	ann.setFault(healthy)
	ann.awaitHeld(`"sync":`)
	first := ann.syncPages()[before]
	ann.awaitView("show the first page, and the total of all", func(view object) string {
		for _, row := range first.list("conversations") {
			if find(view.list("conversations"), "room", row["room"]) == nil {
				return "it lacks " + row.str("room")
			}
		}
		return when(view.num("unread") != 2, "it has %d unread messages", view.num("unread"))
	})
	ann.goOffline()
	ann.link.play(script{})
	ann.goOnline()
	r.checkViews()

	transferred := map[string]bool{}
	for _, page := range ann.syncPages()[before:] {
		for _, row := range page.list("conversations") {
			room := row.str("room")
			forbid(transferred[room] && strings.HasPrefix(room, prefix), "%s was transferred twice", room)
			transferred[room] = true
		}
	}
}

// Pushes change a setting and a name. Both are then changed back, so the server finds what the token describes.
func changedBackWhileOffline(r *run) {
	const closed = "team:closed"
	r.createListed(closed)
	set := func(mutedUntil int64, name string) {
		r.as("ann", "conversation", object{"room": closed, "muted_until": mutedUntil})
		r.backend("PUT /users/bob/profile", object{"name": name})
	}
	r.as("bob", "send", object{"user": "ann", "body": "hi"})
	r.directRoom("ann", "bob")
	set(farFuture, "Bob")
	r.openPhones()
	set(farFuture+1, "Robert")
	r.checkViews()
	r.suspendPhones(func(*tab) string { return "Robert" })
	set(farFuture, "Bob")
}

// No token has ever described the club.
func joinedLiveAndLeftOffline(r *run) {
	r.openPhones()
	r.addMember(club, "ann")
	r.awaitListed("ann", club)
	r.checkViews()
	r.suspendPhones(func(*tab) string { return club })
	r.removeMember(club, "ann")
	r.awaitUnlisted("ann", club)
}

// A deletion reaches the saved window of a muted room, but the new messages are not downloaded.
func mutedRoomGetsOnlyChanges(r *run) {
	const missed = "missed while muted"
	r.as("ann", "conversation", object{"room": team, "muted_until": farFuture})
	deleted := r.as("bob", "send", object{"room": team, "body": cachedText}).num("offset")
	ann := r.openWith(object{"cache": r.adapter.cache, "user": "ann"}, "ann", team)
	ann.awaitMessage(team, "body", cachedText)
	ann.hideRooms()
	if r.adapter.cache {
		ann.awaitStored(cachedText, true)
	}
	ann.goOffline()
	r.as("bob", "delete", object{"room": team, "offset": deleted})
	r.concurrently(30, func(int) { r.command("bob", "send", object{"room": team, "body": missed}) })
	ann.goOnline()
	r.await("the changes", func() string { return when(ann.link.countReceived(`"changed":[`) == 0, "none has come") })
	r.awaitResult(ann.call("profile.set", object{"name": "Ann"})) // its reply follows them
	if r.adapter.cache {
		ann.awaitStored(cachedText, false)
	}
	ann.goOffline()
	ann.checkNotShown(cachedText)
	ann.awaitMessage(team, "body", "m1")
	if n := ann.link.countReceived(missed); n > 0 {
		r.fail("%s has downloaded %d messages of a muted room", ann.name, n)
	}
}
