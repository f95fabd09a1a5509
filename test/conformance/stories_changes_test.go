package conformance

import (
	"fmt"
	"time"
)

// A change prepares the server, and returns the steps that Ann's clients must keep up with.
type change func(r *run) []func()

// changeStories are about the second promise: clients show every change on the server.
func changeStories() (stories []story) {
	for _, c := range append([]change{
		retention, // first, because it waits for a timer
		presenceChanges, ownStatusChanges, contactChanges, newMessages, editsAndDeletions, reactions, pins,
		memberChanges, roomSettings, historySetting, removal, removalUnderSinceJoin, endedRoom, roomCreatedLater,
		directMessages, conversationChanges, receipts, scheduledMessages, scheduledMessageFails, lobbyChanges,
		lobbyEnds, tickets, erasure, erasureWithMessages, longGap, streamedText,
	}, chatChanges...) {
		stories = append(stories, story{name: nameOf(c), body: c.play})
	}
	return stories
}

// play lets three of Ann's tabs experience each step.
func (c change) play(r *run) {
	steps := c(r)
	var tabs [3]*tab
	for i := range tabs {
		tabs[i] = r.openPlayer("ann")
		if r.member(club, "ann") != nil {
			tabs[i].show(team, club)
		}
		tabs[i].watchUsers("bob", "cat")
	}
	r.keepUp(tabs, steps)
}

// keepUp compares the views after each step. The first tab is connected during it, and the second is offline. The third
// has just reconnected, and gets the outdated replies to its requests after the pushes.
func (r *run) keepUp(tabs [3]*tab, steps []func()) {
	asleep, slow := tabs[1], tabs[2]
	r.checkViews()
	for _, step := range steps {
		asleep.goOffline()
		slow.goOffline()
		slow.setFault(holdReplies)
		slow.awaitHeld(`"id":`)
		step()
		slow.setFault(healthy)
		asleep.setFault(healthy)
		r.checkViews()
	}
}

func presenceChanges(r *run) []func() {
	var bob *tab
	return []func(){
		func() { bob = r.open("bob", team) },
		func() { r.as("bob", "status", object{"state": "dnd", "text": "busy", "emoji": "📞"}) },
		func() { r.as("bob", "status", object{"state": "invisible"}) },
		func() { r.as("bob", "status", object{"state": "away", "text": "back soon"}) },
		func() { r.as("bob", "audience", object{"status": object{"rule": "nobody"}}) },
		func() { r.as("bob", "block", object{"add": []string{"ann"}}) },
		func() { r.as("bob", "block", object{"remove": []string{"ann"}}) },
		func() { bob.switchUser("dan") },
	}
}

func ownStatusChanges(r *run) []func() {
	return []func(){
		func() { r.as("ann", "status", object{"state": "dnd", "text": "busy", "emoji": "📞"}) },
		func() { r.as("ann", "status", object{"state": "invisible"}) },
		func() { r.as("ann", "status", object{"state": "online"}) },
	}
}

func contactChanges(r *run) []func() {
	contact := func(user, other, action string) {
		r.as(user, "contact", object{"user": other, "action": action})
		r.await("both sides to agree", func() string {
			mine, theirs := r.contactRow(user, other), r.contactRow(other, user)
			return when((mine == nil) != (theirs == nil), "%s and %s", encode(mine), encode(theirs))
		})
	}
	return []func(){
		func() { contact("bob", "ann", "subscribe"); contact("ann", "cat", "subscribe") },
		func() { contact("ann", "bob", "approve"); contact("cat", "ann", "approve") },
		func() { contact("bob", "ann", "remove"); r.as("ann", "block", object{"add": []string{"dan"}}) },
		func() { r.as("ann", "block", object{"remove": []string{"dan"}}); r.erase("cat", false, team) },
	}
}

func newMessages(r *run) []func() {
	parent := r.post("ann", team)
	return []func(){
		func() { r.post("bob", team); r.post("ann", team); r.post("bob", team) },
		func() { r.as("bob", "send", object{"room": team, "body": "hi", "mentions": []string{"ann"}}) },
		func() { r.as("bob", "send", object{"room": team, "body": "reply", "reply_to": parent}) },
	}
}

func editsAndDeletions(r *run) []func() {
	older := r.post("bob", team)
	mention := r.as("bob", "send", object{"room": team, "body": "hi", "mentions": []string{"ann"}}).num("offset")
	last := r.post("bob", team)
	edit := func(offset int64) {
		r.as("bob", "edit", object{"room": team, "offset": offset, "body": r.marker(), "preview": r.marker()})
	}
	remove := func(offset int64) { r.as("bob", "delete", object{"room": team, "offset": offset}) }
	return []func(){
		func() { edit(older); edit(last); edit(last) },
		func() { remove(older); remove(mention); remove(last) },
	}
}

func reactions(r *run) []func() {
	offset := r.post("bob", team)
	react := func(user, key string, end bool) {
		r.as(user, "react", object{"room": team, "offset": offset, "key": key, "end": end})
	}
	return []func(){
		func() { react("bob", "+1", false); react("ann", "+1", false); react("ann", "wow", false) },
		func() { react("ann", "+1", true); react("cat", "+1", false) },
		func() { r.as("bob", "delete", object{"room": team, "offset": offset}) },
	}
}

func pins(r *run) []func() {
	first, second, third := r.post("bob", team), r.post("bob", team), r.post("bob", team)
	do := func(method string, offset int64) { r.as("bob", method, object{"room": team, "offset": offset}) }
	return []func(){
		func() { do("pin", second); do("pin", first); do("pin", third) },
		func() { r.as("bob", "edit", object{"room": team, "offset": first, "body": "edited"}) },
		func() { do("delete", second) },
		func() { do("unpin", third) },
	}
}

func memberChanges(r *run) []func() {
	setRole := func(user, role string) {
		r.backend("POST /rooms/"+team+"/members", object{"users": []string{user}, "role": role})
	}
	r.backend("POST /rooms/"+team, object{"document": object{"owner": object{"note": "for the owner"}}})
	return []func(){
		func() { r.addMember(team, "eve"); r.removeMember(team, "dan"); setRole("cat", "moderator") },
		func() { r.as("bob", "room.mute", object{"room": team, "users": []string{"eve"}, "until": farFuture}) },
		func() { setRole("ann", "owner") },
		func() { setRole("bob", "owner") },
	}
}

func roomSettings(r *run) []func() {
	return []func(){
		func() {
			r.setRoom(team, object{"send": "moderators", "slow_ms": 1000})
			r.as("bob", "room.set", object{"room": team, "document": object{"public": object{"topic": "news"}}})
		},
		func() { r.setRoom(team, object{"closed": true}) },
		func() { r.setRoom(team, object{"closed": false}); r.awaitListed("ann", team) },
	}
}

// Ann joins the club late. The setting decides whether she sees what came before.
func historySetting(r *run) []func() {
	r.post("cat", club)
	r.addMember(club, "ann")
	return []func(){
		func() { r.setRoom(club, object{"history": "since_join"}) },
		func() { r.setRoom(club, object{"history": "all"}) },
	}
}

func removal(r *run) []func() {
	return []func(){
		func() { r.removeMember(team, "ann"); r.post("bob", team) },
		func() { r.addMember(team, "ann"); r.post("bob", team) },
	}
}

func removalUnderSinceJoin(r *run) []func() {
	r.setRoom(team, object{"history": "since_join"})
	r.as("ann", "conversation", object{"room": team, "hidden": true})
	return []func(){
		func() { r.removeMember(team, "ann"); r.post("bob", team); r.addMember(team, "ann") },
		func() { r.post("bob", team) },
	}
}

func endedRoom(r *run) []func() {
	return []func(){func() { r.backend("DELETE /rooms/"+team, nil) }}
}

// A room is already on screen when it is created.
func roomCreatedLater(r *run) []func() {
	const later = "team:later"
	return []func(){
		func() {
			for _, t := range r.tabs {
				t.show(later)
			}
			r.compareViews(r.tabs[:1])
		},
		func() { r.createRoom(later, object{}, "ann", "bob"); r.post("bob", later) },
	}
}

func directMessages(r *run) []func() {
	send := func(from, to string) { r.as(from, "send", object{"user": to, "body": "hi", "preview": r.marker()}) }
	direct := func() string { return find(r.conversations("ann"), "user", "bob").str("room") }
	return []func(){
		func() { send("bob", "ann"); send("ann", "cat") },
		func() { r.post("bob", team); send("bob", "ann") },
		func() { r.as("ann", "room.quit", object{"room": direct()}) },
		func() { send("bob", "ann") },
		func() { r.erase("bob", true, team) },
	}
}

func conversationChanges(r *run) []func() {
	const closed = "team:closed" // it is not on screen
	r.createRoom(closed, object{}, "ann", "bob")
	r.awaitListed("ann", closed)
	first := r.post("bob", closed)
	set := func(field string, value any) { r.as("ann", "conversation", object{"room": closed, field: value}) }
	return []func(){
		func() { r.post("bob", closed); r.as("ann", "read", object{"room": closed, "offset": first}) },
		func() { set("muted_until", farFuture); set("marked", true); r.post("bob", team) },
		func() { r.as("bob", "delete", object{"room": closed, "offset": r.post("bob", closed)}) },
		func() { r.as("ann", "room.quit", object{"room": closed}) },
	}
}

func receipts(r *run) []func() {
	offset := r.post("ann", team)
	return []func(){func() {
		for _, user := range []string{"bob", "cat", "dan"} {
			r.as(user, "read", object{"room": team, "offset": offset})
		}
		r.await("the ticks", func() string {
			return when(r.query("ann", "history", object{"room": team}).num("ticks.read") < offset, "they are behind")
		})
	}}
}

// makeDue has a scheduled message of Ann's posted as soon as possible, and waits until Muster has tried that.
func (r *run) makeDue(id string) {
	r.as("ann", "scheduled", object{"room": team, "client_id": id, "due": time.Now().UnixMilli()})
	r.await("the scheduled message", func() string {
		m := find(r.scheduledMessages("ann"), "send.client_id", id)
		return when(m != nil && m.str("failed") == "", "it is still waiting")
	})
}

func scheduledMessages(r *run) []func() {
	first, second := newClientID(), newClientID()
	return []func(){
		func() {
			for _, id := range []string{first, second} {
				r.as("ann", "send", object{"room": team, "body": r.marker(), "due": farFuture, "client_id": id})
			}
		},
		func() { r.as("ann", "scheduled", object{"room": team, "client_id": first, "body": "changed"}) },
		func() { r.as("ann", "scheduled", object{"room": team, "client_id": second, "cancel": true}) },
		func() { r.makeDue(first) },
	}
}

func scheduledMessageFails(r *run) []func() {
	id := newClientID()
	r.as("ann", "send", object{"room": team, "body": "later", "due": farFuture, "client_id": id})
	r.backend("POST /rooms/"+team+"/members/mute", object{"users": []string{"ann"}, "until": farFuture})
	return []func(){
		func() { r.makeDue(id) },
		func() { r.removeMember(team, "ann") },
	}
}

func lobbyChanges(r *run) []func() {
	return []func(){
		func() {
			r.as("cat", "room.join", object{"room": lobby})
			r.as("bob", "lobby.seat", object{"room": lobby, "data": object{"public": object{"hero": "owl"}}})
			r.as("ann", "lobby.ready", object{"room": lobby, "ready": true})
		},
		func() { r.backend("POST /rooms/"+lobby, object{"document": object{"public": object{"map": "cave"}}}) },
		func() { r.erase("cat", true, lobby) },
		func() { r.removeMember(lobby, "ann") },
	}
}

func lobbyEnds(r *run) []func() {
	return []func(){func() { r.backend("DELETE /rooms/"+lobby, nil) }}
}

func tickets(r *run) []func() {
	queue := func(method string) { r.as("ann", method, object{"pool": pool}) }
	return []func(){
		func() { queue("queue.join") },
		func() { queue("queue.leave"); queue("queue.join") },
		func() { queue("queue.leave") },
	}
}

// Cat's traces: a pinned message that is the room's latest, a reaction, and a membership.
func leaveTraces(r *run) {
	r.as("cat", "react", object{"room": team, "offset": r.post("bob", team), "key": "+1"})
	r.command("bob", "pin", object{"room": team, "offset": r.post("cat", team)})
}

func erasure(r *run) []func() {
	leaveTraces(r)
	return []func(){func() { r.erase("cat", false, team) }}
}

func erasureWithMessages(r *run) []func() {
	leaveTraces(r)
	return []func(){func() { r.erase("cat", true, team) }}
}

func retention(r *run) []func() {
	leaveTraces(r)
	return []func(){func() { r.expireHistory(team) }}
}

// More happens than one page of history holds.
func longGap(r *run) []func() {
	old := r.post("bob", team)
	return []func(){func() {
		r.as("bob", "edit", object{"room": team, "offset": old, "body": "edited"})
		r.logf("bob sends 120 messages")
		r.concurrently(120, func(i int) { r.command("bob", "send", message(team, fmt.Sprint("message ", i))) })
	}}
}

// startStream starts a streamed message of Bob's with its first chunk, and returns its offset.
func (r *run) startStream(room, text string) int64 {
	offset := r.as("bob", "send", object{"room": room, "body": r.marker(), "open": true}).num("offset")
	r.as("bob", "append", object{"room": room, "offset": offset, "text": text})
	return offset
}

// Chunks are not entries, so a client that has missed one finds no gap in the log. Their positions count UTF-8 bytes.
func streamedText(r *run) []func() {
	const first, second = "Grüße 👋", ", and more"
	var offset int64
	add := func(params object) {
		params["room"], params["offset"] = team, offset
		r.as("bob", "append", params)
	}
	return []func(){
		func() { offset = r.startStream(team, first) },
		func() { add(object{"at": len(first), "text": second}) },
		func() { add(object{"at": len(first + second), "text": ".", "end": true, "outcome": "stopped"}) },
	}
}
