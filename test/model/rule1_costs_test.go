package model

import (
	"strings"
)

// The author pays: what a user stores is bounded, and takes nothing from others. The checks belong to rule 1.

// storedLimit is the cluster's --max-user-message-bytes.
const storedLimit = 2 << 20

var largeBody = strings.Repeat("x", largestContent-2)

func init() {
	addOpenings(opening{"author fills their quota", authorFillsQuota}, opening{"hidden flood", hiddenFlood})
}

func isOverQuota(p reply) bool {
	return p.errorName() == "LIMIT_EXCEEDED" && !p.err.flag("retryable") &&
		strings.Contains(p.text, "max-user-message-bytes")
}

func authorFillsQuota(r *run) {
	id := uniqueName("author")
	author, rooms := r.outsider(id), make([]string, 8)
	for i := range rooms {
		rooms[i] = r.require(author("room.create", object{"kind": "team", "members": []string{"reader"}})).str("room")
	}
	fresh, used := rooms[0], rooms[1:]
	send := func(i int) reply { return author("send", object{"room": used[i%len(used)], "body": largeBody}) }
	const fitting = storedLimit / (largestContent + 100)
	sent := r.flood("a user sends large messages to several rooms", fitting+fitting/16+1, send)
	if len(sent) < fitting-1 {
		r.violate("quotas/innocent-refused", "only %d of %d messages were accepted", len(sent), fitting)
	}
	r.eventually("quotas/stored-bytes", func() string {
		p := r.callWithoutSession(1, r.token(id, allRights), "send",
			object{"room": fresh, "body": 1, "client_id": clientID()})
		return when(!isOverQuota(p), "over the quota, another node and room answer "+p.text)
	})
	r.eventually("quotas/stored-bytes", func() string {
		p := author("send", object{"room": fresh, "body": 1, "due": inHours(5)})
		return when(!isOverQuota(p), "over the quota, scheduling a message gets "+p.text)
	})
	r.eventually("quotas/stored-bytes", func() string {
		p := r.callRoute(0, "POST", "/v1/rooms/"+fresh+"/messages?rights=user&user="+id,
			object{"body": 1, "client_id": clientID()})
		return when(!isOverQuota(p), "over the quota, a call with the user's rights gets "+p.text)
	})
	for who, p := range map[string]reply{
		"the backend":  r.callAPI(0, id, "send", object{"room": fresh, "body": largeBody, "client_id": clientID()}),
		"another user": r.outsider("reader")("send", object{"room": fresh, "body": largeBody}),
	} {
		if !p.ok() {
			r.violate("quotas/innocent-refused", "%s gets %s", who, p.text)
		}
	}
	r.require(author("room.end", object{"room": used[0]}))
	for i := 1; i < len(sent); i += len(used) {
		r.require(author("delete", object{"room": used[1], "offset": sent[i].num("offset")}))
	}
	r.eventually("quotas/space-freed", func() string {
		p := send(2)
		return when(!p.ok(), "after freeing space, the user gets "+p.text)
	})
}

func hiddenFlood(r *run) {
	victimID, senderID := uniqueName("victim"), uniqueName("sender")
	victim, sender := r.outsider(victimID), r.outsider(senderID)
	evidence := r.require(sender("send", object{"user": victimID, "body": "evidence"})).num("offset")
	id := r.require(victim("history", object{"user": senderID})).str("room")
	r.require(victim("pin", object{"room": id, "offset": evidence}))
	r.require(r.callAPI(0, "", "room.set", object{"room": id, "settings": object{"keep_bytes": 1 << 20}}))
	r.require(victim("block", object{"add": []string{senderID}}))
	const n = 80
	sent := r.flood("a blocked user sends more than the room keeps", n, func(int) reply {
		return sender("send", object{"room": id, "body": largeBody})
	})
	r.eventually("blocks/usual-trimming", func() string {
		first := sender("history", object{"room": id, "limit": 1}).num("first")
		return when(len(sent) < n || first <= evidence, "the blocked user's history is not trimmed as usual")
	})
	for method, args := range map[string]object{"history": {"room": id, "messages_only": true}, "pins": {"room": id}} {
		if p := victim(method, args); !strings.Contains(p.text, "evidence") {
			r.violate("quotas/hidden-evicts", "the blocker's %s has lost the message: %s", method, shorten(p.text, 200))
		}
	}
}
