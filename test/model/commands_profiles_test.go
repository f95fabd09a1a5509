package model

import (
	"slices"
	"strings"
)

// The commands about profiles, notification settings, and a member's own view of a conversation.
func init() {
	register(map[string]command{
		"profile.set": {2, func(t *turn) object { return object{"name": t.disguise(t.content())} }, profileSet},
		"profiles": {2, func(t *turn) object {
			return object{"users": ids(t.users), "watch": !t.backend && t.chance(70)}
		}, nil},
		"notifications": {1, noArgs, nil},
		"notifications.set": {1, func(t *turn) object {
			return object{"level": pick(t.run, "all", "mentions", "none")}
		}, func(r *run, s *step) {
			if got := s.user.reader.call("notifications", object{}); got.str("level") != s.args.str("level") {
				r.violate("truth/notifications", "the settings are %s", got.text)
			}
		}},
		"room.open": {2, func(t *turn) object { return object{"user": t.other().id} }, directOpened},
		"room.clear": {2, inRoom(member, isCreated, justRoom), func(_ *run, s *step) {
			if s.room.cleared == nil {
				s.room.cleared = map[*user]int64{}
			}
			s.room.cleared[s.user] = s.reply.num("first") - 1
			s.room.noteRead(s.user, s.reply.num("read"))
		}},
		"reactions": {2, onMessage(member, false, anyMessage, justOffset), reactorsListed},
	})
	addOpenings(opening{"profiles and threads", profilesAndThreads})
}

// profileSet reveals a name to every token that may read profiles. A restricted one needs a room with that user.
func profileSet(r *run, s *step) {
	u, name := s.user, strings.TrimPrefix(s.args.str("name"), disguises)
	u.name = name
	r.reveal(name, erasedWith(u, func(v *viewer) string {
		if u.name != name {
			return "truth/replaced-profile"
		}
		shown := v.user == u || v.user == nil || v.rights.onlyKind() == "" && v.rights != noRights ||
			slices.ContainsFunc(r.rooms, func(m *room) bool { return m.id != "" && v.rights.allowsRoom(m.id) })
		return when(!shown, "access/token-profile")
	}))
	if got := r.callAPI(0, "", "profiles", object{"users": []string{u.id}}); !strings.Contains(got.text, name) {
		r.violate("truth/profile", "the profile is %s", got.text)
	}
}

func directOpened(r *run, s *step) {
	switch m := s.room; {
	case !s.blocked || m.unknownTo == s.user:
		m.unknownTo = nil
	case !s.roomBefore().exists():
		m.unknownTo = m.peer(s.user)
	}
	r.becomesListed("truth/conversation-list", s.user.id, s.room.id)
}

func reactorsListed(r *run, s *step) {
	c := r.target(s).contentFor(s.user)
	if c == nil || c.anyReactions {
		return
	}
	var want, got []string
	for reacted := range c.reactions {
		want = append(want, reacted.user.id+reacted.key)
	}
	for _, reactor := range s.reply.objects("reactors") {
		for _, key := range reactor.strings("keys") {
			got = append(got, reactor.str("user")+strings.TrimSuffix(key, emojiStyle))
		}
	}
	slices.Sort(want)
	if slices.Sort(got); !slices.Equal(got, want) {
		r.violate(s.room.blockCheck("truth", "reactors"), "%s lists %v, want %v", s.user.userID(), got, want)
	}
}

func profilesAndThreads(r *run) {
	ann, bob := r.users[0], r.users[1]
	r.must(r.client(ann, "profile.set", object{"name": r.mark()}))
	r.must(r.client(bob, "profiles", object{"users": []string{ann.id}, "watch": true}))
	r.must(r.client(bob, "notifications.set", object{"level": "mentions"}))
	r.must(r.client(bob, "notifications", object{}))
	m := r.must(r.server(ann, "room.open", object{"user": bob.id})).room
	parent := r.say(bob, m)
	sent := r.must(r.client(ann, "send", object{"room": m.id, "body": r.mark(), "reply_to": parent}))
	r.must(r.client(ann, "react", object{"room": m.id, "offset": parent, "key": "+1"}))
	r.must(r.client(bob, "reactions", object{"room": m.id, "offset": parent}))
	r.must(r.client(bob, "threads", object{"room": m.id}))
	r.must(r.client(bob, "thread.read",
		object{"room": m.id, "reply_to": parent, "offset": sent.reply.num("offset")}))
	r.must(r.client(bob, "room.clear", object{"room": m.id}))
	r.erase(ann, false)
	r.read(bob, "profiles", object{"users": []string{ann.id}})
	r.addUser("new")
}
