package model

import "strings"

// A backend that reads for a user gets what that user gets, and one that writes with rights=user can do what that user
// can. Random steps send such writes, and the other rules judge them as a client's.

// checkReadsForUser reads the step's rooms through the backend for one of the users, who take turns.
func checkReadsForUser(r *run, s *step) {
	u := r.users[r.stepNumber%len(r.users)]
	for _, m := range s.observed {
		if m.id == "" || !m.timersIdle(m.view) {
			continue
		}
		for _, method := range []string{"room.get", "history", "room.members", "room.window", "pins"} {
			args := object{"room": m.id}
			own, relayed := r.read(u, method, args), r.callAPI(0, u.id, method, args)
			r.scan(u.reader.viewer, r.stepNumber, "the backend's "+method+" for them", relayed.text, "")
			if own.ok() != relayed.ok() {
				r.violate("backend/read-for-user", "%s gets %s, but the backend gets %s for them", u.id,
					shorten(own.text, 200), shorten(relayed.text, 200))
			}
		}
	}
}

// relay sends a command through the backend, with the user's own rights.
func (r *run) relay(u *user, method string, args object) *step {
	return r.do(request{user: u, via: viaRelay, method: method, args: args})
}

func (r *run) callWithUserRights(s *step) reply {
	verb, target, body := httpRequest(s.method, s.user.id, s.args)
	separator := when(strings.Contains(target, "?"), "&") + when(!strings.Contains(target, "?"), "?")
	return r.callRoute(s.node, verb, target+separator+"rights=user", body)
}

func init() {
	rules = append(rules, checkReadsForUser)
	addOpenings(opening{"backend as each role", backendAsEachRole})
}

func backendAsEachRole(r *run) {
	ann, bob, cat, dan := r.users[0], r.users[1], r.users[2], r.users[3]
	m := r.createRoom("team", object{}, ann, bob, cat)
	r.must(r.client(ann, "room.add", object{"room": m.id, "users": []string{bob.id}, "role": "moderator"}))
	for _, u := range []*user{dan, cat, bob, ann} { // stranger, member, moderator, owner
		r.relay(u, "send", object{"room": m.id, "body": r.mark()})
		r.relay(u, "room.mute", object{"room": m.id, "users": []string{cat.id}, "until": inHours(5)})
		r.relay(u, "room.set", object{"room": m.id, "settings": object{"send": "members"}})
	}
	r.relay(cat, "send", object{"room": m.id, "body": r.mark()})
}
