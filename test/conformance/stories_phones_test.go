package conformance

import (
	"slices"
	"time"

	"github.com/coder/websocket"

	"muster/test/testkit/flake"
)

// phoneStories are about a slow line and the background.
var phoneStories = slices.Concat(
	sharingApp(storiesOf(sharedServers, slowLine)),
	storiesOf(sharedServers, inTheBackground, writeInTheBackground),
)

// Two phones return at 200 kbit/s, after more than a page of messages in each of several groups. Both have only the
// team on screen, and one listens for every entry.
func slowLine(r *run) {
	const messages, missed = 110, "missed while offline"
	groups := []string{"team:1", "team:2", "team:3", "team:4", "team:5"}
	r.together(func() {
		for _, room := range groups {
			r.createListed(room)
		}
	})
	plain, listener := r.open("ann", team), r.openWith(object{"listen": true}, "ann", groups...)
	listener.awaitStatus("ready")
	listener.hideRooms() // an SDK can have a listener for each room, which its adapter adds when the room first opens
	listener.show(team)
	earlierSockets := map[*tab]int{}
	for _, t := range r.tabs {
		t.awaitStatus("ready")
		t.goOffline()
		earlierSockets[t] = len(t.sentParams("connect"))
		t.limitBandwidth(200)
	}
	r.logf("backend: sends %d messages to each group", messages)
	r.together(func() {
		r.concurrently(messages*len(groups), func(i int) {
			r.api("POST /rooms/"+groups[i%len(groups)]+"/messages", object{"body": missed, "client_id": newClientID()})
		})
		r.post("bob", team)
	})
	awaitOnOneSocket := func(t *tab, what string, check func() string) {
		r.await(t.name+" to "+what, func() string {
			sockets := len(t.sentParams("connect")) - earlierSockets[t]
			forbid(sockets > 1, "%s has connected %d times on a slow line", t.name, sockets)
			return check()
		})
	}
	plain.setFault(healthy)
	listener.setFault(healthy)
	awaitOnOneSocket(listener, "download the entries", func() string {
		n := listener.link.countReceived(missed)
		return when(n < messages*len(groups), "it has %d", n)
	})
	listener.show(groups...) // only an open room has heard in the view
	for _, room := range groups {
		head := r.api("GET /rooms/"+room, nil).num("head")
		listener.awaitHeard(room, head-messages+1, head)
	}
	listener.hideRooms()
	plain.awaitStatus("ready")
	r.closeRooms()
	for _, t := range r.tabs {
		awaitOnOneSocket(t, "catch up", func() string { return t.differences(t.view()) })
	}
	if n := plain.link.countReceived(missed); n > 0 {
		r.fail("%s has downloaded %d entries that nobody listens for", plain.name, n)
	}
}

// setBackground moves the tab's app to the background, or back to the foreground.
func (t *tab) setBackground(on bool) {
	t.logf("moves to the %s", choose(on, "background", "foreground"))
	t.request("background", object{"on": on})
}

// awaitSuspended waits until the tab has closed its sockets, which must not end its session.
func (t *tab) awaitSuspended() {
	t.awaitView("disconnect", func(view object) string {
		forbid(view.flag("closed"), "%s has ended its session: %s", t.name, view.str("reason"))
		forbid(len(t.sentParams("bye")) > 0, "%s has sent bye", t.name)
		t.link.mu.Lock()
		defer t.link.mu.Unlock()
		isOpen := view.flag("connected")
		for _, s := range t.link.sockets {
			endsSession := s.session != "" && s.closeCode == websocket.StatusNormalClosure
			forbid(endsSession, "%s has closed its socket with the code 1000", t.name)
			isOpen = isOpen || !s.clientGone
		}
		return when(isOpen, "it has not")
	})
}

// finishLimit is how long a client works in the background before it leaves its writes for later.
const finishLimit = 5 * time.Second

// awaitBackgroundCalls waits until the tab's calls have ended. If a slow machine has made the client give up, another
// write wakes it. began is from before the client started to count.
func (t *tab) awaitBackgroundCalls(began time.Time, wasConnected bool) {
	t.run.await("the calls of "+t.name+" to end", func() string {
		isConnected := t.view().flag("connected")
		wasConnected = wasConnected || isConnected
		problem := unfinished(t.calls)
		if problem == "" || isConnected {
			return problem
		}
		if time.Since(began) < finishLimit {
			forbid(wasConnected, "%s has disconnected, although %s", t.name, problem)
			return problem
		}
		flake.Report(t.run.t, "%s has not finished its writes within %v", t.name, finishLimit)
		began, wasConnected = time.Now(), false
		t.send(team)
		return problem
	})
}

// Ann is away before her last message has been accepted. Her phone finishes that write, and then stays disconnected.
func inTheBackground(r *run) {
	ann := r.openWith(object{"lifecycle": true}, "ann", team)
	r.checkViews()
	r.awaitPresence("online")
	session := ann.link.session()
	ann.setFault(holdReplies)
	ann.send(team)
	ann.send(team) // it waits for the reply to the first
	ann.awaitHeld(`"send":`)
	began := time.Now()
	ann.setBackground(true)
	r.await("the report", func() string {
		return when(find(ann.sentParams("activity"), "away", true) == nil, "the client has not sent activity with away")
	})
	ann.setFault(healthy)
	ann.awaitBackgroundCalls(began, true)
	ann.awaitSuspended()
	r.awaitPresence("away")

	connects := len(ann.sentParams("connect"))
	r.post("bob", team)
	r.checkCalls()
	ann.awaitSuspended()
	if len(ann.sentParams("connect")) > connects {
		r.fail("the client has connected in the background")
	}
	ann.setBackground(false)
	ann.awaitConnected()
	ann.call("activity", object{})
	r.awaitPresence("online")
	if ann.link.session() != session {
		r.fail("the client has not resumed its session")
	}
}

// Ann replies from a notification.
func writeInTheBackground(r *run) {
	ann := r.openWith(object{"lifecycle": true}, "ann", team)
	ann.awaitStatus("ready")
	ann.setBackground(true)
	ann.awaitSuspended()
	began := time.Now()
	ann.send(team)
	ann.awaitBackgroundCalls(began, false)
	if connect := ann.lastSent("connect").obj("connect"); !connect.flag("away") || !connect.flag("inactive") {
		r.fail("the client has connected with %s, instead of as away and inactive", describe(connect, "away inactive"))
	}
	ann.awaitSuspended()
	ann.setBackground(false)
}
