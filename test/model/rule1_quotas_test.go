package model

import (
	"fmt"
	"strings"
)

// Rule 1: one account cannot harm others or grow without bound.

const (
	largestContent = 16 << 10  // no field that holds a marker may be larger, except a streamed text
	largestFrame   = 512 << 10 // twice the documented size of a page
	conversations  = 1000      // the documented quota
)

func checkQuotas(r *run, s *step) {
	checkSize(r, "the reply to "+s.method, s.reply.text)
	oversize := strings.Contains(encode(s.args), strings.Repeat("x", largestContent+1))
	if oversize && s.tookEffect() {
		r.violate("quotas/oversize-accepted", "content of more than %d bytes was accepted", largestContent)
	}
	// A few users with a few rooms reach no quota, whatever the other runs on the cluster do.
	limited := s.roomBefore().state.has("settings.max_members") || s.args.has("settings.max_members")
	if s.reply.errorName() == "LIMIT_EXCEEDED" && !oversize && !limited && !r.nearQuota && s.copyOf == nil {
		r.violate("quotas/innocent-refused", "%s", s.reply.text)
	}
}

func checkSize(r *run, what, text string) {
	if len(text) > largestFrame {
		r.violate("quotas/frame-size", "%s has %d bytes", what, len(text))
	}
}

func init() {
	addOpenings(
		opening{"many scheduled messages", manyScheduledMessages},
		opening{"large document changes", largeDocumentChanges},
	)
	addFloods(
		opening{"stranger fills a list", strangerFillsList}, opening{"direct rooms fill a list", directRoomsFillList},
		opening{"endless lobbies", endlessLobbies},
	)
}

// outsider returns a function that sends commands for a user outside the model. Floods use such users, because reading
// a thousand rooms after every step would be slow.
func (r *run) outsider(id string) func(method string, args object) reply {
	s, _ := r.connect(&user{id: id}, sessionDevice, 0, object{})
	r.sockets = r.sockets[:len(r.sockets)-1]
	r.unscanned = append(r.unscanned, s)
	return func(method string, args object) reply {
		if method != "scheduled" && hasField(method, "client_id") {
			args["client_id"] = clientID()
		}
		return s.call(method, args)
	}
}

// flood repeats a command until it is refused, at most n times. It returns the replies to the successful ones.
func (r *run) flood(what string, n int, command func(i int) reply) (accepted []reply) {
	for len(accepted) < n {
		p := command(len(accepted))
		if !p.ok() {
			r.log("%s: refused with %s", what, p.text)
			break
		}
		accepted = append(accepted, p)
	}
	r.log("%s: %d accepted", what, len(accepted))
	return accepted
}

// becomesListed waits until a room is on the first page of a user's list.
func (r *run) becomesListed(check, userID, roomID string) {
	r.eventually(check, func() string {
		p := r.callAPI(0, userID, "conversations", object{})
		return when(p.index("conversations", "room")[roomID] == nil, roomID+" is not in the list of "+userID)
	})
}

func strangerFillsList(r *run) {
	const check = "quotas/stranger-fills-list"
	victim, friend := uniqueName("victim"), uniqueName("friend")
	r.require(r.callRoute(0, "POST", "/v1/users/"+victim+"/contacts",
		object{"contacts": []object{{"user": friend, "subscription": "both"}}}))
	stranger := r.outsider(uniqueName("stranger"))
	r.flood("a stranger creates rooms with the victim", conversations, func(int) reply {
		return stranger("room.create", object{"kind": "spam", "members": []string{victim}})
	})
	if p := r.callAPI(0, "", "room.create", object{"room": "team:work", "members": []string{victim}}); !p.ok() {
		r.violate(check, "the backend cannot add the victim to a room: %s", p.text)
	}
	r.becomesListed(check, victim, "team:work")
	contact := r.outsider(friend)
	if p := contact("send", object{"user": victim, "body": "hello"}); !p.ok() {
		r.violate(check, "a contact cannot start a conversation: %s", p.text)
	}
	r.becomesListed(check, victim, contact("history", object{"user": victim}).str("room"))
}

func directRoomsFillList(r *run) {
	const check = "quotas/direct-rooms-stay"
	id := uniqueName("busy")
	busy := r.outsider(id)
	r.flood("a user starts direct conversations", conversations, func(i int) reply {
		return busy("send", object{"user": fmt.Sprint("peer", i), "body": "hello"})
	})
	oldest := r.require(busy("history", object{"user": "peer0"})).str("room")
	if p := busy("room.quit", object{"room": oldest}); !p.ok() {
		r.violate(check, "the user cannot leave a direct conversation: %s", p.text)
		return
	}
	r.eventually(check, func() string {
		p := busy("send", object{"user": "another", "body": "hello"})
		return when(!p.ok(), "leaving a conversation made no room for another: "+p.text)
	})
	r.becomesListed(check, id, busy("history", object{"user": "another"}).str("room"))
}

func endlessLobbies(r *run) {
	const tooMany = 2000
	token := r.token(uniqueName("stranger"), allRights)
	settings := object{"lobby": object{"listed": true, "grace_ms": forever, "empty_ms": forever}}
	lobbies := r.flood("a stranger creates lobbies that never end", tooMany, func(int) reply {
		return r.callWithoutSession(0, token, "room.create",
			object{"kind": "spam", "client_id": clientID(), "settings": settings})
	})
	if len(lobbies) == tooMany {
		r.violate("quotas/endless-lobbies", "one user created %d lobbies that never end", tooMany)
	}
	// Nobody has ever connected to these lobbies. The list may lag, so a wrong seat is certain but a refusal is not.
	r.awaitSetup("the lobbies to be listed", func() bool {
		return r.callAPI(0, "", "lobby.list", object{"kind": "spam", "limit": 1}).num("total") >= int64(len(lobbies))
	})
	r.eventually("quotas/quick-join-abandoned", func() string {
		p := r.outsider(uniqueName("player"))("room.join", object{"quick": object{"kind": "spam"}})
		return when(p.ok(), "quick join seats players in abandoned lobbies: "+shorten(p.text, 200))
	})
}

func manyScheduledMessages(r *run) {
	author := r.outsider(uniqueName("author"))
	id := r.require(author("room.create", object{"kind": "team"})).str("room")
	schedule := func(int) reply {
		return author("send", object{"room": id, "body": strings.Repeat("x", largestContent-2), "due": inHours(5)})
	}
	r.awaitSetup("the room to become a conversation", func() bool { return schedule(0).ok() })
	want := 1 + len(r.flood("a user schedules large messages", 50, schedule))
	listed := 0
	for args := (object{"limit": 100}); ; {
		page := r.require(author("scheduled", args))
		checkSize(r, "a page of scheduled messages", page.text)
		if listed += len(page.objects("messages")); !page.has("next") {
			break
		}
		args["after"] = page.str("next")
	}
	if listed != want {
		r.violate("truth/scheduled", "the pages have %d of %d scheduled messages", listed, want)
	}
}

func largeDocumentChanges(r *run) {
	creator := r.outsider(uniqueName("creator"))
	settings := object{"keep_bytes": 1 << 20}
	id := r.require(creator("room.create", object{"kind": "team", "settings": settings})).str("room")
	changes := r.flood("a user writes 1.5 MB of document changes", 100, func(i int) reply {
		patch := object{"a": fmt.Sprint(i, strings.Repeat("x", 15_000))}
		return creator("room.set", object{"room": id, "document": object{"members": patch}})
	})
	r.eventually("quotas/entry-size", func() string {
		oldest := creator("history", object{"room": id, "limit": 1}).num("first")
		return when(len(changes) == 100 && oldest <= 1, "a log that is limited to 1 MiB retains all of the changes")
	})
}
