package model

// botID is the bot of all apps. It is not one of the model's users, and never writes a message.
const botID = "helper"

// The commands about bots.
func init() {
	register(map[string]command{
		"bot.claim": {1, func(*turn) object { return claimArgs() }, func(r *run, s *step) {
			r.botLeases = append(r.botLeases, s.reply.objects("leases")...)
		}},
		"bot.renew": {1, underLease(func(*turn) object { return object{"wait_ms": 0} }), nil},
		"bot.done":  {1, underLease(func(t *turn) object { return object{"release": t.chance(50)} }), nil},
		"room.stop": {1, inRoom(member, isCreated, justRoom), func(r *run, s *step) {
			r.expect(s, !s.room.view.state.has("working"), "a bot is still working")
		}},
	})
	addOpenings(opening{"a bot's questions", askBot})
}

// claimArgs asks for a lease that outlasts the run, so that only steps end it.
func claimArgs() object { return object{"bot": botID, "wait_ms": 0, "lease_ms": 600_000} }

func underLease(fill func(*turn) object) generator {
	return func(t *turn) object {
		lease := pick(t.run, t.botLeases...)
		if lease == nil {
			return nil
		}
		args := fill(t)
		args["room"], args["term"] = lease.str("room"), lease.num("term")
		return args
	}
}

// askBot has a worker claim questions, of which one is deleted, and a user stop it.
func askBot(r *run) {
	ann := r.users[0]
	m := r.must(r.server(ann, "room.create", object{"room": uniqueName("team:r"), "members": []string{botID}})).room
	r.say(ann, m)
	r.must(r.client(ann, "delete", object{"room": m.id, "offset": r.say(ann, m)}))
	claim := r.must(r.server(nil, "bot.claim", claimArgs()))
	r.expect(claim, len(r.botLeases) == 1 && len(r.botLeases[0].objects("messages")) == 1, "one question is leased")
	term := r.botLeases[0].num("term")
	r.must(r.server(nil, "bot.renew", object{"room": m.id, "term": term, "wait_ms": 0}))
	r.must(r.server(nil, "bot.done", object{"room": m.id, "term": term, "release": true}))
	r.must(r.server(nil, "bot.claim", claimArgs()))
	stop := r.must(r.client(ann, "room.stop", object{"room": m.id}))
	r.say(ann, m)
	r.repeat(stop)
	r.expect(stop, m.view.state.has("working"), "a delayed copy stopped a later question")
}
