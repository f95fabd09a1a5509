package model

import "cmp"

// The commands about games with turns.
func init() {
	register(map[string]command{
		"lobby.move": {6, inRoom(member, hasTurns, func(t *turn, m *room) object {
			args := object{"turn": m.view.state.num("game.turn")}
			if t.chance(5) {
				return t.maybe(100, args, "resign", true)
			}
			return t.maybe(30, t.maybe(100, args, "body", t.content()), "draw", []object{{"pile": "deck"}})
		}), movePlayed},
		"lobby.turns": {1, func(t *turn) object {
			return t.maybe(50, t.maybe(50, object{}, "all", true), "finished", true)
		}, nil},
	})
	addOpenings(opening{"sealed turns", sealedTurns}, opening{"a dispute", dispute})
}

func hasTurns(m *room) bool { return m.view.state.has("game.waiting") }

// movePlayed gives a move to its author while it is sealed, and then to the room's readers.
func movePlayed(r *run, s *step) {
	m, author, readers := s.room, s.user, s.room.readers()
	r.reveal(s.args, func(v *viewer) string {
		if hasTurns(m) && m.view.state.num("game.turn") == s.args.num("turn") {
			return when(v.user != author, "access/sealed-move")
		}
		return cmp.Or(when(author.messagesErased, "erasure/erased-message"), readers(v))
	})
}

// sealedTurns plays in a lobby that non-members may read. One player is muted, and another is erased.
func sealedTurns(r *run) {
	ann, bob, cat, dan := r.users[0], r.users[1], r.users[2], r.users[3]
	m := r.createRoom("game", object{"enter": "everyone", "lobby": object{
		"turn_ms": 86_400_000, "turn_order": "together",
		"piles": []object{{"name": "deck", "items": []string{"a", "b", "c", "d", "e"}, "deal": 1}},
	}}, ann, bob, cat)
	r.must(r.client(dan, "room.enter", object{"room": m.id}))
	r.startGame(m, ann, bob, cat)
	r.must(r.client(ann, "room.mute", object{"room": m.id, "users": []string{bob.id}, "until": inHours(5)}))
	move := func(u *user, turn int) {
		r.must(r.client(u, "lobby.move", object{"room": m.id, "turn": turn, "body": r.mark()}))
	}
	for _, u := range []*user{ann, bob, cat} {
		move(u, 1)
	}
	move(cat, 2)
	move(ann, 2)
	list := r.must(r.client(bob, "lobby.turns", object{}))
	r.expect(list, len(list.reply.objects("games")) == 1, "the game is not listed")
	r.erase(cat, true)
	r.addUser("new")
	move(bob, 2)
}

// dispute ends a game with zones in a standoff, which the lobby keeps. One of its players is then erased.
func dispute(r *run) {
	ann, bob := r.users[0], r.users[1]
	m := r.createRoom("game", object{"lobby": object{
		"turn_ms": 86_400_000, "push_per_game": true, "rematch_ms": 86_400_000,
		"piles":     []object{{"name": "deck", "items": []string{"a", "b", "c", "d", "e"}, "deal": 1}},
		"transfers": []object{{"from": "deck", "to": "hand", "max": 1}},
	}}, ann, bob)
	r.startGame(m, ann, bob)
	for turn, u := range []*user{ann, bob, ann, bob} {
		r.must(r.client(u, "lobby.move", object{
			"room": m.id, "turn": turn + 1, "body": r.mark(), "transfer": []object{{"from": "deck", "to": "hand"}},
			"result": object{"winners": []int{turn%2 + 1}},
		}))
	}
	list := r.must(r.client(ann, "lobby.turns", object{"finished": true}))
	games := list.reply.objects("games")
	r.expect(list, len(games) == 1 && games[0]["cause"] == "disputed", "the disputed game is not listed")
	r.erase(bob, true)
	r.addUser("new")
	r.must(r.client(ann, "lobby.turns", object{"finished": true}))
}
