package model

import "slices"

// The commands that list rooms, report abuse and delete in bulk.
func init() {
	register(map[string]command{
		"room.list": {2, func(t *turn) object {
			if t.backend && t.chance(50) {
				return object{pick(t.run, "member", "creator"): t.user.id}
			}
			return object{"kind": pick(t.run, "team", "team", "game", "direct")}
		}, roomsListed},
		"delete_all": {1, inRoom(moderator, isCreated, func(t *turn, _ *room) object {
			return object{"author": t.other().id}
		}), allDeleted},
		"report": {3, generateReport, reported},
		// A copy outlasts its message, so the queue is not searched for markers. These three return no copy.
		"report.list": {1, func(*turn) object { return object{"after": forever} }, nil},
		"report.get": {1, func(t *turn) object {
			return t.reportWithout("message", "content", "additions")
		}, nil},
		"report.files": {1, func(t *turn) object { return t.reportWithout("message.files") }, nil},
		"report.resolve": {1, func(t *turn) object {
			return object{"reports": []int64{max(pick(t.run, t.openReports()...).num("id"), 1)}}
		}, func(r *run, s *step) {
			id := encode(s.args["reports"])
			r.forgetReports(func(kept *report) bool { return id == encode([]int64{kept.id}) })
			if r.get("/v1/reports/" + id[1:len(id)-1]).ok() {
				r.violate("truth/report.resolve", "the report is still open")
			}
		}},
	})
	addOpenings(opening{"moderation", moderation})
}

// reportWithout returns the arguments for an open report that has none of some fields.
func (t *turn) reportWithout(fields ...string) object {
	bare := filter(t.openReports(), func(report object) bool { return !slices.ContainsFunc(fields, report.has) })
	return object{"report": max(pick(t.run, bare...).num("id"), 1)}
}

func (r *run) openReports() []object {
	return r.require(r.get("/v1/reports?limit=100")).objects("reports")
}

// roomsListed checks that a client finds only open rooms from which its user is not banned.
func roomsListed(r *run, s *step) {
	for _, listed := range s.reply.objects("rooms") {
		m := r.roomByID(listed.str("room"))
		if m == nil || !s.byClient() {
			continue
		}
		v := m.view
		open := slices.Contains([]string{"everyone", "ask"}, v.setting("join")) || v.setting("enter") == "everyone"
		if !open || v.isClosed() || v.isLobby() || v.isBanned(s.user) || !s.rights.allowsRoom(m.id) {
			r.violate("access/room-list", "%s lists %s", s.user.id, encode(listed))
		}
	}
}

func allDeleted(r *run, s *step) {
	r.expect(s, !s.reply.flag("pending"), "a few messages take more than one step")
	for _, m := range s.room.messages {
		if m.author.userID() == s.args.str("author") && !(s.byClient() && s.room.beforeJoin(s.user, m)) {
			m.deleted, m.open = true, false
		}
	}
}

func generateReport(t *turn) object {
	switch {
	case t.chance(20):
		return object{"user": t.other().id, "comment": t.content()}
	case t.chance(20):
		return inRoom(0, isShared, func(t *turn, _ *room) object { return object{"comment": t.content()} })(t)
	}
	return onMessage(member, false, anyMessage, func(t *turn, _ *message) object {
		return t.maybe(20, object{"reason": "spam", "comment": t.content()}, "reaction", "+1")
	})(t)
}

// reported checks that a report is stored with a copy of what its reporter can read, and nothing else.
func reported(r *run, s *step) {
	r.reveal(s.args, onlyUser(nil, "access/report"))
	stored := r.require(r.get("/v1/reports/" + encode(s.reply.num("id"))))
	r.noteReport(s, stored.object)
	if offset := stored.num("message.offset") + stored.num("content.offset"); offset != s.args.num("offset") {
		r.violate("reports/copy", "the queue has %s", stored.text)
	}
	all := append([]object{stored.object}, stored.objects("additions")...)
	latest := all[len(all)-1]
	if latest.str("comment") != s.args.str("comment") {
		r.violate("truth/report", "the queue has %s", stored.text)
	}
	if s.byClient() {
		copied := encode(latest.obj("message")) + encode(latest.obj("content.document"))
		r.scan(s.user.reader.viewer, r.stepNumber-1, "a report's copy", copied, "")
	}
}

func moderation(r *run) {
	ann, bob, cat := r.users[0], r.users[1], r.users[2]
	m := r.createRoom("team", object{"join": "everyone"}, ann, bob, cat)
	r.createRoom("team", object{}, ann)
	r.must(r.client(bob, "room.list", object{"kind": "team"}))
	r.must(r.client(cat, "report", object{"room": m.id, "offset": r.say(bob, m), "comment": r.mark()}))
	report := r.must(r.client(cat, "report", object{"user": ann.id, "comment": r.mark()}))
	r.must(r.server(nil, "report.get", object{"report": report.reply.num("id")}))
	deletion := r.must(r.client(ann, "delete_all", object{"room": m.id, "author": bob.id}))
	r.say(bob, m)
	r.repeat(deletion)
	r.erase(bob, true)
	r.addUser("new")
}
