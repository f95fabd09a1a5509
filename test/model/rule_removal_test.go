package model

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"
)

// After a removal, no marker of that user reaches anybody, and those of all other users stay. A user who is muted in
// the whole app shows no new marker, and a banned one cannot connect.

// shownMarker is a marker that a user has shown to others.
type shownMarker struct {
	text string
	user *user
	room *room // nil if it is not in a room
}

// shownMarkers returns the markers of a command that other users see as its sender's.
func shownMarkers(s *step) []string {
	switch s.method {
	case "report", "device", "upload": // a file's name is shown with its message
		return nil
	case "edit", "append":
		if sent := s.room.messageAt(s.args.num("offset")); sent == nil || sent.author != s.user {
			return nil
		}
	}
	private := markersIn([]any{s.args.get("data.self"), s.args.get("document.server")})
	return filter(markersIn(s.args), func(text string) bool { return !slices.Contains(private, text) })
}

// checkRemoval records what each user shows, and checks that a muted one shows nothing.
func checkRemoval(r *run, s *step) {
	if !s.tookEffect() || s.user == nil {
		return
	}
	for _, text := range shownMarkers(s) {
		r.shown = append(r.shown, shownMarker{text, s.user, s.room})
		if s.user.muted && s.byClient() && s.method != "room.enter" {
			r.violate("removal/muted-content", "%s succeeded for a muted user", s.method)
		}
	}
	if s.user.muted && s.posted {
		r.violate("removal/muted-content", "the scheduled message of a muted user was posted")
	}
}

// removeContent removes what a user has shown in a room, or in the whole app if that is nil.
func (r *run) removeContent(u *user, only *room) {
	target, query := "/v1/users/"+u.id+"/content", ""
	if only != nil {
		query = "?room=" + only.id
	}
	covers := func(m *room) bool { return only == nil || m == only }
	r.event("DELETE "+target+query, func() {
		before := r.readState()
		pending := r.require(r.callRoute(r.rand.IntN(2), "DELETE", target+query, nil)).flag("pending")
		r.await("the removal to finish", func() bool {
			return !pending || !r.require(r.get(target+"/removal"+query)).flag("pending")
		})
		for _, m := range filter(r.rooms, covers) {
			m.removeAuthor(u)
		}
		u.scheduled = filter(u.scheduled, func(waiting *scheduledMessage) bool { return !covers(waiting.room) })
		after := r.readState()
		for _, shown := range r.shown {
			removed, marker := shown.user == u && covers(shown.room), r.markers[shown.text]
			switch was, is := strings.Contains(before, shown.text), strings.Contains(after, shown.text); {
			case removed && is:
				r.violate("removal/content-remains", "this remains: %s", excerpt(after, shown.text))
			case removed:
				marker.audience = func(*viewer) string { return "removal/content-remains" }
			case was && !is && r.timersIdle():
				r.violate("removal/other-content", "this is gone: %s", excerpt(before, shown.text))
			}
		}
		if only == nil {
			checkPublishesRemoved(r, u)
		}
	})
}

func (m *room) removeAuthor(u *user) {
	for _, sent := range m.messages {
		if sent.author == u {
			sent.open, sent.deleted = false, true
		}
		for _, c := range sent.contents {
			maps.DeleteFunc(c.reactions, func(key reaction, _ bool) bool { return key.user == u })
		}
	}
}

// readState returns all rooms, profiles, statuses and scheduled messages as text.
func (r *run) readState() string {
	text := r.readRooms() + r.callAPI(0, "", "profiles", object{"users": ids(r.users)}).text
	for _, u := range r.users {
		text += u.reader.call("scheduled", object{}).text + encode(r.get("/v1/explain/"+u.id).get("activation.claims"))
	}
	return text
}

func (r *run) timersIdle() bool {
	return !slices.ContainsFunc(r.rooms, func(m *room) bool { return !m.timersIdle(m.view) })
}

func checkPublishesRemoved(r *run, u *user) {
	for _, to := range filter(r.users, func(to *user) bool { return u.published[to] }) {
		outbox, from := r.readOutbox(to), `"from":"`+u.id+`","type":"message"`
		if strings.Contains(outbox, from) {
			r.violate("removal/outbox", "a new device receives %s", excerpt(outbox, from))
		}
	}
	clear(u.published)
}

// setMuted mutes a user in the whole app, or lifts that.
func (r *run) setMuted(u *user, muted bool) {
	verb, target := cmp.Or(when(muted, "PUT"), "DELETE"), "/v1/users/"+u.id+"/mute"
	r.event(verb+" "+target, func() {
		r.require(r.callRoute(r.rand.IntN(2), verb, target, nil))
		u.muted = muted
		u.awaitStanding()
		// The edge node rejects some commands by itself, and then nothing records the rejection.
		r.repeatable = filter(r.repeatable, func(s *step) bool {
			return s.user != u || !s.errorMentions("the user is muted") || s.args.has("room")
		})
	})
}

// moderateAtRandom removes a user's content, or mutes or unmutes a user.
func (r *run) moderateAtRandom(focus *room) {
	u, muted := pick(r, r.users...), first(r.users, func(u *user) bool { return u.muted })
	switch {
	case muted != nil || r.chance(30):
		r.setMuted(cmp.Or(muted, u), muted == nil)
	case focus != nil && isCreated(focus) && r.chance(50):
		r.removeContent(u, focus)
	default:
		r.removeContent(u, nil)
	}
}

func init() {
	rules = append(rules, checkRemoval)
	addOpenings(opening{"removed spammer", removedSpammer}, opening{"muted and banned", mutedAndBanned})
}

func removedSpammer(r *run) {
	ann, bob, cat := r.users[0], r.users[1], r.users[2]
	titled := func(m *room) object {
		return object{"room": m.id, "document": object{"public": object{"title": r.mark()}}}
	}
	team, left := r.createRoom("team", object{}, ann, bob), r.createRoom("team", object{}, bob, ann)
	empty, game := r.createRoom("team", object{"join": "everyone"}, ann), r.createRoom("game", object{}, bob, ann)
	r.must(r.client(ann, "room.set", titled(empty)))
	r.must(r.client(ann, "room.set", titled(team)))
	r.must(r.server(nil, "room.set", titled(team)))
	r.must(r.client(ann, "react", object{"room": team.id, "offset": r.say(bob, team), "key": "+1"}))
	r.must(r.client(ann, "pin", object{"room": team.id, "offset": r.say(ann, team)}))
	r.must(r.client(ann, "send", object{"room": team.id, "body": r.mark(), "due": inHours(5)}))
	r.must(r.client(ann, "room.enter", object{"room": team.id, "info": r.mark()}))
	r.must(r.client(ann, "lobby.seat", object{"room": game.id, "data": object{"public": object{"note": r.mark()}}}))
	r.must(r.client(ann, "profile.set", object{"name": r.mark()}))
	r.must(r.client(ann, "status", object{"text": r.mark()}))
	r.must(r.client(ann, "publish", object{"user": cat.id, "body": r.mark()}))
	reported := r.must(r.client(bob, "report", object{"room": left.id, "offset": r.say(ann, left)}))
	r.say(ann, r.directRoom(ann, cat))
	r.must(r.client(ann, "room.quit", object{"room": left.id}))
	r.awaitPushDecision(bob.id, team.id) // held, because Bob is active

	r.removeContent(ann, game)
	r.removeContent(ann, nil)
	r.must(r.client(bob, "room.enter", object{"room": team.id}))
	r.must(r.client(bob, "query", object{"users": []string{ann.id}}))
	r.must(r.client(bob, "search", object{"query": markerPrefix}))
	if p := r.must(r.client(cat, "room.list", object{"kind": "team"})).reply; strings.Contains(p.text, empty.id) {
		r.violate("removal/listing", "a room that nobody uses is listed: %s", p.text)
	}
	if p := r.get("/v1/reports/" + encode(reported.reply.num("id"))); !p.has("message.body") {
		r.violate("removal/report", "the report has lost its copy: %s", p.text)
	}
	r.goAway(bob)
	r.say(cat, r.directRoom(bob, cat))
	r.awaitPush(bob, cat)
	r.scan(r.backend, r.stepNumber, "Bob's notifications", encode(r.pushesFor(bob)), "")
}

// goAway releases the notifications that are held for a user.
func (r *run) goAway(u *user) {
	u.reader.call("activity", object{"away": true})
	r.must(r.client(u, "activity", object{"away": true}))
}

func (r *run) pushesFor(u *user) []object {
	return filter(r.events("push.request"), func(e object) bool { return e.str("user") == u.id })
}

// awaitPush returns the first notification for a user about a message of another.
func (r *run) awaitPush(to, from *user) (push object) {
	r.await("a notification for "+to.id, func() bool {
		push = first(r.pushesFor(to), func(e object) bool { return e.str("data.from") == from.id })
		return push != nil
	})
	return push
}

func mutedAndBanned(r *run) {
	ann, bob := r.users[0], r.users[1]
	m := r.createRoom("team", object{}, ann, bob)
	offset := r.say(bob, m)
	earlier := r.must(r.client(ann, "send", object{"room": m.id, "body": r.mark()}))
	later := r.must(r.client(ann, "send", object{"room": m.id, "body": r.mark(), "due": inHours(5)})).args
	r.setMuted(ann, true)
	refused := r.client(ann, "send", object{"user": bob.id, "body": r.mark()})
	r.do(request{user: ann, via: viaCommand, method: "profile.set", args: object{"name": r.mark()}})
	r.client(ann, "publish", object{"user": bob.id, "body": r.mark()})
	r.client(ann, "status", object{"text": r.mark()})
	r.must(r.do(request{user: ann, via: viaCommand, method: "send", args: earlier.args, copyOf: earlier}))
	r.must(r.client(ann, "scheduled", object{"room": m.id, "client_id": later["client_id"], "due": inHours(0)}))
	r.must(r.client(ann, "room.enter", object{"room": m.id, "info": r.mark()}))
	r.must(r.client(bob, "room.enter", object{"room": m.id}))
	r.must(r.client(ann, "report", object{"room": m.id, "offset": offset, "comment": r.mark()}))
	r.must(r.client(ann, "block", object{"add": []string{r.users[2].id}}))
	r.setMuted(ann, false)
	r.repeat(refused)
	r.say(ann, m)

	r.event("PUT /v1/users/"+ann.id+"/ban", func() {
		r.require(r.callRoute(1, "PUT", "/v1/users/"+ann.id+"/ban", object{"until": inHours(5)}))
		r.eventually("removal/ban", func() string {
			return when(!ann.session.hasReceived(`"reason":"banned"`), "the session goes on")
		})
		token := r.token(ann.id, allRights)
		connected, _ := r.dial(ann.reader.viewer, 0).try("connect", object{"token": token, "device_id": "new"})
		alone := r.callWithoutSession(1, token, "conversations", object{})
		if got := fmt.Sprint(connected.errorName(), " ", alone.errorName()); got != "BANNED BANNED" {
			r.violate("removal/ban", "a banned user gets %s and %s", connected.text, alone.text)
		}
		r.require(r.callRoute(1, "DELETE", "/v1/users/"+ann.id+"/ban", nil))
		ann.reader, _ = r.connect(ann, "reader", 0, object{})
		r.openSession(ann, r.subscriptions())
	})
}
