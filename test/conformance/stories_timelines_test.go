package conformance

import (
	"fmt"
	"slices"
	"sync/atomic"

	"muster/clients/wire"
)

// timelineStories are about the part of a long room that a client shows.
var timelineStories = sharingApp(storiesOf(sharedServers, catchUpAfterLongGap, busyRoom, olderOnly, openAtMessage))

func sharingApp(stories []story) []story {
	for i := range stories {
		stories[i].sharedApp = true
	}
	return stories
}

// The sizes that the rules for timelines name.
const (
	maxPage        = 100
	windowAtEnd    = 500
	growthInside   = 1000
	catchUpQueries = 3
)

// fill adds messages to the team, once for all SDKs, and returns the offset of the last.
func (r *run) fill(messages int) (head int64) {
	r.logf("backend: sends %d messages", messages)
	r.together(func() {
		r.concurrently(messages, func(i int) {
			r.api("POST /rooms/"+team+"/messages", object{"body": i + 1, "client_id": newClientID()})
		})
	})
	return r.api("GET /rooms/"+team, nil).num("head")
}

// openAndPageForward opens the team, shows the SDK that the application loads newer pages, and returns to the end.
func (r *run) openAndPageForward(head int64) *tab {
	const early = 30
	t := r.open("ann", team)
	t.awaitMessage(team, "offset", head)
	t.jump(early)
	t.awaitWindow(early, maxPage, true)
	messages := shownMessages(t.awaitMessage(team, "offset", early))
	t.logf("loads newer messages")
	t.request("newer", object{"room": team})
	t.awaitMessage(team, "offset", messages[len(messages)-1].num("offset")+1)
	t.jump("latest")
	t.awaitWindow(head, maxPage, false)
	return t
}

// loadOlder loads one older page of the team. It returns the oldest offset and the number of messages.
func (t *tab) loadOlder(head int64) (oldest int64, count int) {
	before := len(shownMessages(t.awaitMessage(team, "offset", head)))
	t.logf("loads older messages")
	t.request("older", object{"room": team})
	messages := shownMessages(t.awaitView("show more", func(view object) string {
		return when(len(shownMessages(view.room(team))) <= before, "it has %s", summary(view.room(team)))
	}).room(team))
	return messages[0].num("offset"), len(messages)
}

// failToLoadOlder asks for an older page that never arrives, so the user is still reading where they were.
func (t *tab) failToLoadOlder() {
	var rejected atomic.Bool
	t.link.play(script{reject: func(method string, params object) *wire.Error {
		if method != "history" || params.num("before") == 0 {
			return nil
		}
		rejected.Store(true)
		return wire.CodeBadRequest.Error("no older page", 0)
	}})
	t.logf("fails to load older messages")
	t.request("older", object{"room": team})
	t.run.await("the request", func() string { return when(!rejected.Load(), "it has not arrived") })
	t.run.awaitResult(t.call("profile.set", object{"name": "Ann"})) // its reply follows the rejection
	t.link.play(script{})
}

// openAt opens the team at an offset or at "unread".
func (t *tab) openAt(at any) {
	t.logf("opens %s at %v", team, at)
	t.rooms = []string{team}
	t.request("show", object{"watch": []string{}, "rooms": t.rooms, "at": at})
}

func (t *tab) jump(to any) {
	t.logf("jumps to %v", to)
	t.request("jump", object{"room": team, "to": to})
}

// awaitWindow waits until the team shows an offset among at most limit consecutive messages, and says whether there are
// newer ones.
func (t *tab) awaitWindow(offset int64, limit int, newer bool) {
	what := fmt.Sprintf("show the offset %d among at most %d messages, with newer=%v", offset, limit, newer)
	t.awaitView(what, func(view object) string {
		room := view.room(team)
		messages := shownMessages(room)
		right := find(messages, "offset", offset) != nil && len(messages) <= limit && room.flag("newer") == newer
		for i, m := range messages {
			right = right && m.num("offset") == messages[0].num("offset")+int64(i)
		}
		return when(!right, "it has %s", summary(room))
	})
}

// closeRooms ends a story about a room that is too long to compare as a whole.
func (r *run) closeRooms() {
	for _, t := range r.tabs {
		t.show()
	}
	r.together(func() {})
}

// logsRequested returns the rooms whose entries a command asks for.
func logsRequested(method, command string) (rooms []string) {
	params := asObject(decode(command)[method])
	switch method {
	case "history":
		return []string{params.str("room")}
	case "histories", "sync":
		for _, request := range params.list("rooms") {
			rooms = append(rooms, request.str("room"))
		}
	}
	return rooms
}

// historyRequests counts the client's requests for the team's log.
func (t *tab) historyRequests() (n int) {
	methods, commands := t.link.sent()
	for i, method := range methods {
		if slices.Contains(logsRequested(method, commands[i]), team) {
			n++
		}
	}
	return n
}

// Four tabs miss 10,000 messages: one at the end, one that listens for every entry, and two that have scrolled up, of
// which only the reader pages forward.
func catchUpAfterLongGap(r *run) {
	start := r.fill(150)
	plain, listener := r.open("ann", team), r.openWith(object{"listen": true}, "ann", team)
	reader := r.openAndPageForward(start)
	oldest, _ := reader.loadOlder(start)
	follower := r.open("ann", team)
	follower.loadOlder(start)
	for _, t := range r.tabs {
		t.awaitMessage(team, "offset", start)
		if t == plain {
			t.failToLoadOlder()
		}
		t.goOffline()
	}
	head := r.fill(10_000)

	before := plain.historyRequests()
	plain.goOnline()
	plain.awaitMessage(team, "offset", head)
	checkRequests := func() {
		if n := plain.historyRequests() - before; n > catchUpQueries {
			r.fail("catching up took %d requests for history, instead of at most %d", n, catchUpQueries)
		}
	}
	checkRequests()
	plain.awaitWindow(head, maxPage, false)

	reader.goOnline()
	reader.awaitWindow(oldest, 3*maxPage, true)

	follower.goOnline()
	follower.awaitWindow(head, maxPage, false)

	forward := 0 // the window must not wait for the requests that read the gap
	listener.link.play(script{hold: func(method string, params object) bool {
		if method == "histories" || method == "history" && params.num("after") > 0 && params.num("after") < head {
			forward++
			return forward > catchUpQueries
		}
		return false
	}})
	listener.goOnline()
	listener.awaitWindow(head, maxPage, false)
	listener.link.play(script{})
	listener.link.set(healthy, false)
	listener.awaitHeard(team, start+1, head)
	listener.awaitWindow(head, maxPage, false)
	checkRequests()
	r.closeRooms()
}

// awaitHeard waits until the tab's listener has got all entries in a range, each once and in order.
func (t *tab) awaitHeard(room string, from, to int64) {
	t.awaitView(fmt.Sprintf("hear the entries %d to %d of %s", from, to, room), func(view object) string {
		runs := view.room(room).array("heard")
		if len(runs) == 1 {
			if bounds, _ := runs[0].([]any); len(bounds) == 2 && bounds[1] == float64(to) {
				first, _ := bounds[0].(float64)
				return when(int64(first) > from, "the first was %v", first)
			}
		}
		return "it has heard " + abbreviate(encode(runs))
	})
}

// Messages keep arriving while one tab is at the end and two, which page forward, have scrolled up.
func busyRoom(r *run) {
	head := r.fill(150)
	follower := r.open("ann", team)
	follower.awaitMessage(team, "offset", head)
	reader := r.openAndPageForward(head)
	oldest, loaded := reader.loadOlder(head)
	writer := r.openAndPageForward(head)
	writer.loadOlder(head)
	for range 3 {
		head = r.fill(350) // each batch is too small to count as a long gap
		follower.awaitMessage(team, "offset", head)
		for _, t := range []*tab{reader, writer} {
			t.awaitView("list the last message", func(view object) string {
				return when(find(view.list("conversations"), "room", team).num("last.offset") != head, "it does not")
			})
			t.awaitMessage(team, "offset", oldest)
		}
	}
	follower.awaitWindow(head, windowAtEnd, false)
	reader.awaitWindow(oldest, loaded+growthInside, true)
	writer.awaitWindow(oldest, loaded+growthInside, true)
	reader.jump("latest")
	reader.awaitWindow(head, maxPage, false)

	r.together(func() {}) // the other SDKs have checked their windows
	r.awaitResult(writer.call("send", message(team, r.marker())))
	r.together(func() {})
	writer.awaitWindow(r.api("GET /rooms/"+team, nil).num("head"), 2*maxPage, false)
	r.closeRooms()
}

// A chat loads one older page, and never a newer one. It keeps that page and shows every new message.
func olderOnly(r *run) {
	head := r.fill(150)
	chat := r.open("ann", team)
	oldest, _ := chat.loadOlder(head)
	awaitAllMessages := func() {
		chat.awaitWindow(head, int(head), false)
		chat.awaitWindow(oldest, int(head), false)
	}
	for _, missed := range []int{520, 1200} {
		chat.goOffline()
		head = r.fill(missed)
		chat.goOnline()
		awaitAllMessages()
	}
	head = r.fill(10)
	awaitAllMessages()
	r.closeRooms()
}

func openAtMessage(r *run) {
	const target, read = 60, 160
	head := r.fill(300)
	r.together(func() { r.as("ann", "read", object{"room": team, "offset": read}) })
	ann := r.open("ann")
	for _, c := range []struct {
		at     any
		offset int64
	}{{target, target}, {"unread", read + 1}} {
		ann.hideRooms()
		ann.openAt(c.at)
		ann.awaitView("show messages", func(view object) string {
			messages := shownMessages(view.room(team))
			if find(messages, "offset", head) != nil {
				r.fail("it shows the latest page: %s", summary(view.room(team)))
			}
			return when(find(messages, "offset", c.offset) == nil, "it has %s", summary(view.room(team)))
		})
		ann.awaitWindow(c.offset, 2*maxPage, true)
	}
	ann.awaitStatus("ready")
	ann.hideRooms()
	ann.goOffline()
	ann.openAt("unread")
	ann.awaitMessage(team, "offset", read+1) // from the saved window, which does not reach the end
	ann.goOnline()
	ann.awaitStatus("ready")
	ann.jump(head + 1000)
	ann.awaitWindow(head, 2*maxPage, false)
	entries := r.history("", team)
	sentAt := find(entries, "offset", target)["at"]
	ann.logf("jumps to the time %v", sentAt)
	ann.request("jump", object{"room": team, "time": sentAt})
	ann.awaitWindow(find(entries, "at", sentAt).num("offset"), 2*maxPage, true)
	ann.jump("unread")
	ann.awaitWindow(read+1, 2*maxPage, true)
	ann.jump(target)
	ann.awaitWindow(target, 2*maxPage, true)

	r.together(func() {}) // the other SDKs no longer need Ann's read position
	r.awaitResult(ann.call("send", message(team, r.marker())))
	r.awaitResult(ann.call("profile.set", object{"name": "Ann"})) // a jump would have been answered by now
	ann.awaitWindow(target, 2*maxPage, true)                      // settling pages from here to both ends
}
