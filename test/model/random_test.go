package model

import (
	"maps"
	"slices"
	"strings"
	"time"

	"muster/clients/wire"
)

// command tells the model how to send a command of the schema and what its success means.
type command struct {
	// weight is how often the command is chosen, relative to the others.
	weight int
	// generate returns the arguments, or nil if the command does not apply now. It may change the turn's user.
	// The run adds a client_id to a command that writes.
	generate generator
	// effect runs after a success, with the step's room already read again. It gives the request's markers their
	// audience, updates the model, and checks that the effect is visible. It must wait for asynchronous effects, or
	// they would be blamed on a later step. Commands that change nothing need none.
	effect func(*run, *step)
}

type generator func(*turn) object

// commands has an entry for each command of the schema. The commands_*_test.go files fill it.
var commands = map[string]command{}

func register(table map[string]command) { maps.Copy(commands, table) }

// turn is the state of a generator: who sends the command, and how.
type turn struct {
	*run
	user     *user
	backend  bool // the command goes to the HTTP API
	focus    *room
	oversize bool // the next marker is padded beyond every size limit
}

// play takes random steps. Each run favors a different subset of the commands, which reaches deeper states than one
// fixed mix does.
func (r *run) play(steps int) {
	var deck []string
	for _, method := range wire.Methods() {
		deck = append(deck, slices.Repeat([]string{method}, commands[method].weight*pick(r, 1, 1, 1, 4))...)
	}
	var focus *room
	for end := r.stepNumber + steps; r.stepNumber < end; {
		switch n := r.rand.IntN(400); {
		case n < 40 && len(r.repeatable) > 0:
			recent := r.repeatable[max(0, len(r.repeatable)-pick(r, 5, 20, 200)):]
			r.repeat(pick(r, recent...))
		case n == 40 || n == 41:
			r.erase(pick(r, r.users...), r.chance(60))
			r.addUser("new")
		case n == 42 && focus != nil && focus.view.exists() && !focus.isDirect():
			r.expireHistory(focus)
		case n > 42 && n < 48:
			r.audit()
		case n >= 48 && n < 58:
			r.moderateAtRandom(focus)
		default:
			if s := r.randomCommand(pick(r, deck...), focus); s != nil && s.room != nil {
				focus = s.room
			}
		}
	}
	r.audit()
}

func (r *run) randomCommand(method string, focus *room) *step {
	spec := wire.SpecOf(method)
	t := &turn{run: r, user: pick(r, r.users...), focus: focus, oversize: r.chance(2)}
	t.backend = spec.GetPermission() == wire.CommandSpec_BACKEND && r.chance(90) ||
		len(routesOf(method)) > 0 && r.chance(20)
	args := commands[method].generate(t)
	if args == nil {
		return nil
	}
	q := request{user: t.user, via: viaSession, node: t.user.node, method: method, args: args}
	switch {
	case t.backend:
		q.via, q.node = viaAPI, r.rand.IntN(2)
		if !actsAsUser(method) || !isUserRoute(routesOf(method)[0]) && r.chance(40) {
			q.user = nil
		} else if spec.GetPermission() != wire.CommandSpec_BACKEND && q.user.session != nil && r.chance(40) {
			q.via = viaRelay
		}
	case method == "connect":
	case t.user.session == nil || t.user.session.rights != allRights && r.chance(20):
		return r.client(t.user, "connect", r.subscriptions())
	case worksWithoutSession(method) && method != "ack" && r.chance(10):
		q.via = viaCommand
	}
	return r.do(q)
}

// client sends a command on a user's session.
func (r *run) client(u *user, method string, args object) *step {
	return r.do(request{user: u, via: viaSession, node: u.node, method: method, args: args})
}

// server sends a command as the backend, on behalf of a user unless u is nil.
func (r *run) server(u *user, method string, args object) *step {
	return r.do(request{user: u, via: viaAPI, method: method, args: args})
}

// must ends the run unless the step succeeded.
func (r *run) must(s *step) *step {
	r.require(s.reply)
	return s
}

// createRoom creates a room as the backend. The first of its members owns it.
func (r *run) createRoom(kind string, settings object, members ...*user) *room {
	args := object{"room": uniqueName(kind + ":r"), "settings": settings, "members": ids(members[1:])}
	return r.must(r.server(members[0], "room.create", args)).room
}

// say sends a message and returns its offset.
func (r *run) say(u *user, m *room) int64 {
	body := r.mark()
	return r.must(r.client(u, "send", m.address(u, object{"body": body, "preview": body}))).reply.num("offset")
}

// address adds the room to the arguments of a user's command.
func (m *room) address(u *user, args object) object {
	if m.id == "" {
		args["user"] = m.peer(u).id
	} else {
		args["room"] = m.id
	}
	return args
}

func pick[T any](r *run, choices ...T) (choice T) {
	if len(choices) == 0 {
		return choice
	}
	return choices[r.rand.IntN(len(choices))]
}

func (r *run) chance(percent int) bool { return r.rand.IntN(100) < percent }

// inHours returns a time that no run reaches.
func inHours(n int) int64 { return time.Now().Add(time.Duration(n) * time.Hour).UnixMilli() }

// content returns a new marker to use as content.
func (t *turn) content() string {
	if t.oversize {
		t.oversize = false
		return t.mark() + strings.Repeat("x", largestContent+1)
	}
	return t.mark()
}

// other returns a user other than the sender.
func (t *turn) other() *user {
	return pick(t.run, filter(t.users, func(u *user) bool { return u != t.user })...)
}

// others returns the IDs of one or two users other than the sender.
func (t *turn) others() []string {
	return slices.Compact([]string{t.other().id, t.other().id}[t.rand.IntN(2):])
}

// maybe sets an argument in the given percentage of turns.
func (t *turn) maybe(percent int, args object, name string, value any) object {
	if t.chance(percent) {
		args[name] = value
	}
	return args
}

// pickRoom chooses a room that passes a test, and usually a sender who has the given rank in it. It prefers the room of
// the previous step, so that features meet in one room.
func (t *turn) pickRoom(rank int, test func(*room) bool) *room {
	rooms := filter(t.rooms, func(m *room) bool {
		if m.isDirect() {
			return test(m) && !m.pair[0].erased && !m.pair[1].erased && (m.id != "" || !t.backend)
		}
		return test(m) && (m.view.exists() || t.chance(5))
	})
	m := pick(t.run, rooms...)
	if shared := filter(rooms, isShared); len(shared) > 0 && t.chance(30) {
		m = pick(t.run, shared...)
	}
	if slices.Contains(rooms, t.focus) && t.chance(70) {
		m = t.focus
	}
	if m == nil {
		return nil
	}
	qualified := filter(t.users, func(u *user) bool { return m.view.rank(u) >= rank || m.inPair(u) })
	if len(qualified) > 0 && (m.id == "" || t.chance(85) || t.backend && m.isDirect()) {
		t.user = pick(t.run, qualified...)
	}
	return m
}

func anyRoom(*room) bool     { return true }
func isCreated(m *room) bool { return m.id != "" }
func isShared(m *room) bool  { return !m.isDirect() }
func isLobby(m *room) bool   { return m.view.isLobby() }

// inRoom returns a generator for a command about a room that passes the test.
func inRoom(rank int, test func(*room) bool, generate func(*turn, *room) object) generator {
	return func(t *turn) object {
		m := t.pickRoom(rank, test)
		if m == nil {
			return nil
		}
		if args := generate(t, m); args != nil {
			return m.address(t.user, args)
		}
		return nil
	}
}

// onMessage returns a generator for a command about a message that passes the test. With byAuthor, its author usually
// sends the command.
func onMessage(rank int, byAuthor bool, test func(*message) bool, fill func(*turn, *message) object) generator {
	candidates := func(m *room) []*message {
		return filter(m.messages, func(sent *message) bool { return !sent.expired && test(sent) })
	}
	return inRoom(rank, func(m *room) bool { return len(candidates(m)) > 0 }, func(t *turn, m *room) object {
		all := candidates(m)
		sent := pick(t.run, all[max(0, len(all)-pick(t.run, 2, 100)):]...)
		if byAuthor && sent.author != nil && !sent.author.erased && t.chance(80) {
			t.user = sent.author
		}
		args := fill(t, sent)
		args["offset"] = sent.offset
		return args
	})
}

func anyMessage(*message) bool          { return true }
func noArgs(*turn) object               { return object{} }
func justRoom(*turn, *room) object      { return object{} }
func justOffset(*turn, *message) object { return object{} }
