package model

import (
	"cmp"
	"slices"
	"strings"
	"time"
)

// The commands about messages.
func init() {
	register(map[string]command{
		"send": {24, inRoom(member, anyRoom, generateSend), messageSent},
		"edit": {6, onMessage(member, true, anyMessage, func(t *turn, m *message) object {
			args := t.messageContent()
			if m != nil && m.streamed {
				t.maybe(30, args, "clear_text", true)
			}
			return args
		}), messageEdited},
		"delete": {4, onMessage(member, true, anyMessage, justOffset), messageDeleted},
		"append": {5, onMessage(member, true, isOpen, generateAppend), chunkAppended},
		"react": {6, onMessage(member, false, anyMessage, func(t *turn, _ *message) object {
			return object{"key": pick(t.run, "+1", thumbsUp, thumbsUp+emojiStyle), "end": t.chance(30)}
		}), reacted},
		"pin":      {3, onMessage(moderator, false, anyMessage, justOffset), pinChanged},
		"unpin":    {2, onMessage(moderator, false, anyMessage, justOffset), pinChanged},
		"pins":     {1, inRoom(0, isCreated, justRoom), nil},
		"read":     {3, onMessage(member, false, anyMessage, justOffset), markedRead},
		"receipts": {2, onMessage(member, true, anyMessage, justOffset), nil},
		"history": {3, inRoom(0, isCreated, func(t *turn, m *room) object {
			offset := t.rand.Int64N(m.view.state.num("head") + 1)
			return object{pick(t.run, "after", "before", "reply_to", "at"): offset, "limit": 10}
		}), nil},
		"histories": {1, func(t *turn) object {
			var rooms []object
			for _, m := range filter(t.rooms, isCreated) {
				rooms = append(rooms, object{"room": m.id})
			}
			return object{"rooms": rooms[max(0, len(rooms)-10):]}
		}, nil},
		"sync": {1, func(t *turn) object {
			var rooms []object
			for _, m := range filter(t.rooms, isCreated) {
				rooms = append(rooms, object{"room": m.id, "limit": 100})
			}
			return object{"conversations": t.chance(50), "rooms": rooms[max(0, len(rooms)-10):]}
		}, nil},
		"search": {3, func(t *turn) object { // every marker matches
			args := pick(t.run, object{"query": markerPrefix}, object{"query": markerPrefix}, object{"min_at": 1},
				object{"sender": t.other().id}, object{"mentions": t.other().id}, object{"has_files": true})
			if m := t.pickRoom(0, isCreated); m != nil && t.chance(50) {
				return m.address(t.user, args)
			}
			t.backend = false
			return args
		}, nil},
		"scheduled": {4, generateScheduled, scheduleChanged},
	})
}

const (
	thumbsUp   = "\U0001F44D"
	emojiStyle = "\uFE0F"
)

// scheduledMessage is a message that is due in hours. It is posted only when a step moves its time forward.
type scheduledMessage struct {
	room           *room
	clientID, body string
	failed         bool // its time has passed, so any change sends it again
}

func isOpen(m *message) bool { return m.open }

func (t *turn) messageContent() object {
	body := t.content()
	return object{"body": body, "preview": markersIn(body)[0]}
}

func generateSend(t *turn, m *room) object {
	args := t.messageContent()
	switch n := t.rand.IntN(10); {
	case len(m.messages) > 0 && (n < 2 || n > 5 && m.view.hasThreads()):
		args["reply_to"] = t.pickParent(m)
		t.maybe(20, args, "in_room", true)
		t.maybe(30, args, "mentions", pick(t.run, t.others(), t.others(), []string{"room"}))
	case n == 2:
		args["open"] = true
		t.maybe(50, args, "writer", "first")
	case n == 3 && !t.backend && m.id != "":
		args["due"] = inHours(5)
	case n == 4:
		args["mentions"] = pick(t.run, t.others(), []string{"room"})
	case n == 5 && !m.isDirect():
		t.maybe(30, args, "open", true)["only"] = object{"users": t.others()}
	}
	t.maybeForward(args)
	t.attachUpload(m, args)
	return args
}

func messageSent(r *run, s *step) {
	if s.args.has("due") {
		waiting := &scheduledMessage{room: s.room, clientID: s.args.str("client_id"), body: s.args.str("body")}
		s.user.scheduled = append(s.user.scheduled, waiting)
		r.reveal(s.args, erasedWith(s.user, onlyUser(s.user, "access/scheduled")))
		if got := r.readScheduled(s.user, waiting); got.str("send.body") != waiting.body {
			r.violate("truth/scheduled", "the list of scheduled messages has %s", encode(got))
		}
		return
	}
	m := r.addMessage(s, s.reply.object, s.args.str("body"))
	r.filesSent(s, m)
	r.filesForwarded(s, m)
	m.streamed, m.open = s.args.flag("open"), s.args.flag("open")
	m.writer, m.asMember = s.args.str("writer"), s.byClient()
}

// addMessage records a message that the step has stored at the position in entry.
func (r *run) addMessage(s *step, entry object, body string) *message {
	m := &message{offset: entry.num("offset"), at: entry.num("at"), author: s.user, contents: map[*user]*content{}}
	m.silentFor = filter(r.users, func(u *user) bool { return u.blocks[s.user] && !s.room.isDirect() })
	m.mentions, m.follows = s.args.strings("mentions"), map[*user]*follow{}
	viewers := append([]*user{backendView}, s.room.pair...)
	if m.private = s.args.has("only"); m.private {
		viewers = r.privateViewers(s)
	} else if !s.room.isDirect() {
		viewers = []*user{nil}
	} else if s.blocked {
		viewers = []*user{s.user}
	}
	for _, u := range viewers {
		m.contents[u] = &content{body: body, reactions: map[reaction]bool{}}
	}
	if !s.blocked {
		s.room.unknownTo = nil
	} else if !s.roomBefore().exists() {
		s.room.unknownTo = s.room.peer(s.user)
	} else if s.room.unknownTo == s.user {
		s.room.unknownTo = nil
	}
	r.joinThread(s, m)
	s.room.messages = append(s.room.messages, m)
	s.room.noteRead(s.user, m.offset)
	r.reveal(body, s.room.messageAudience(m, func(c *content) bool { return c.body == body }))
	return m
}

// target returns the message that a successful command has changed.
func (r *run) target(s *step) *message {
	m := s.room.messageAt(s.args.num("offset"))
	if m == nil {
		r.violate("truth/"+s.method, "the command succeeded, but there is no such message")
		panic(stopped{})
	}
	return m
}

func messageEdited(r *run, s *step) {
	m, body := r.target(s), s.args.str("body")
	r.expect(s, !m.deleted, "the message is deleted")
	redacts := !m.open && s.user != m.author && !s.args.flag("keep_text")
	m.open = false
	m.withholdFromBlockers(s)
	m.change(s, func(c *content) {
		if c.body = body; redacts || s.args.flag("clear_text") {
			c.text = ""
		}
	})
	r.reveal(body, s.room.messageAudience(m, func(c *content) bool { return c.body == body }))
}

func messageDeleted(r *run, s *step) {
	m := r.target(s)
	m.deleted, m.open = true, false
}

func chunkAppended(r *run, s *step) {
	m, chunk := r.target(s), s.args.str("text")
	m.open = !s.args.flag("end")
	m.withholdFromBlockers(s)
	r.expect(s, m.writer == "" || m.writer == s.args.str("writer"), "the stream has another writer")
	m.writer = s.args.str("writer")
	body := s.args.str("body")
	m.change(s, func(c *content) { c.text, c.body = c.text+chunk, cmp.Or(body, c.body) })
	if body != "" {
		r.reveal(body, s.room.messageAudience(m, func(c *content) bool { return c.body == body }))
	}
	if peer := m.contents[s.room.peer(s.user)]; s.blocked && peer != nil {
		peer.anyText = true
	}
	r.reveal(chunk, s.room.messageAudience(m, func(c *content) bool {
		// A hidden chunk may be delivered with the rest of the text once the block is lifted.
		return strings.Contains(c.text, chunk) || c.anyText && !s.room.isBlocked(m.author)
	}))
}

func reacted(r *run, s *step) {
	key := reaction{s.user, strings.TrimSuffix(s.args.str("key"), emojiStyle)}
	if own := r.target(s).contentFor(s.user); own != nil && own.reactions[key] != s.args.flag("end") {
		return // a repeat does not publish what the user did during a block
	}
	r.target(s).change(s, func(c *content) {
		if c.reactions[key] = true; s.args.flag("end") {
			delete(c.reactions, key)
		}
	})
}

func pinChanged(r *run, s *step) {
	pins, m := s.room.view.pins, r.target(s)
	if s.byClient() && s.room.isDirect() {
		pins = s.user.reader.call("pins", object{"room": s.room.id}).objects("messages")
	} else if s.room.isDirect() {
		return
	}
	pinned := slices.ContainsFunc(pins, func(e object) bool { return e.num("offset") == m.offset })
	r.expect(s, pinned == (s.method == "pin"), "the pins are "+encode(pins))
}

func markedRead(r *run, s *step) {
	s.room.noteRead(s.user, s.args.num("offset"))
	listed := s.user.reader.call("conversations", object{}).index("conversations", "room")[s.room.id]
	if listed != nil && listed.num("read") < s.args.num("offset") {
		r.violate("truth/read", "the list has %s", encode(listed))
	}
}

func generateScheduled(t *turn) object {
	authors := filter(t.users, func(u *user) bool { return len(u.scheduled) > 0 })
	if len(authors) == 0 {
		return object{}
	}
	t.user = pick(t.run, authors...)
	waiting := pick(t.run, t.user.scheduled...)
	args := object{"room": waiting.room.id, "client_id": waiting.clientID}
	switch t.rand.IntN(5) {
	case 0:
		args["cancel"] = true
	case 1:
		return asObject(mergePatch(args, t.messageContent()))
	default:
		t.backend = false
		args["due"] = time.Now().UnixMilli()
	}
	return args
}

func (r *run) readScheduled(u *user, waiting *scheduledMessage) object {
	return u.reader.call("scheduled", object{}).index("messages", "send.client_id")[waiting.clientID]
}

func scheduleChanged(r *run, s *step) {
	waiting := first(s.user.scheduled, func(m *scheduledMessage) bool { return m.clientID == s.args.str("client_id") })
	if waiting == nil {
		return
	}
	if s.args.has("body") {
		r.reveal(waiting.body, func(*viewer) string { return "erasure/edited-message" })
		r.reveal(s.args, erasedWith(s.user, onlyUser(s.user, "access/scheduled")))
		waiting.body = s.args.str("body")
	}
	var entry object
	listed := r.readScheduled(s.user, waiting)
	if s.args.has("due") || waiting.failed && !s.args.flag("cancel") {
		// On its way to the room and back, the message is in neither place.
		r.await("the scheduled message to be posted or to fail", func() bool {
			latest := r.callAPI(0, "", "history", object{"room": s.room.id, "limit": 10})
			entry, listed = latest.index("messages", "client_id")[waiting.clientID], r.readScheduled(s.user, waiting)
			return entry != nil && listed == nil || listed.has("failed")
		})
	}
	if gone := s.args.flag("cancel") || entry != nil; gone != (listed == nil) ||
		!gone && listed.str("send.body") != waiting.body {
		r.violate("truth/scheduled", "the list of scheduled messages has %s", encode(listed))
	}
	if waiting.failed = listed.has("failed"); listed != nil {
		return
	}
	s.user.scheduled = slices.DeleteFunc(s.user.scheduled, func(m *scheduledMessage) bool { return m == waiting })
	r.reveal(waiting.body, func(*viewer) string { return "erasure/deleted-message" })
	if s.posted = entry != nil; s.posted {
		r.observe(s, s.room)
		r.addMessage(s, entry, waiting.body)
	}
}

// expireHistory makes retention remove all messages of a room, by filling its smallest possible size limit.
func (r *run) expireHistory(m *room) {
	r.event("the backend fills "+m.id+" until its history expires", func() {
		call := func(method string, args object) reply { return r.callAPI(0, "", method, m.address(nil, args)) }
		if m.view.isClosed() {
			return
		}
		head := r.require(call("room.set", object{"settings": object{"keep_bytes": 1 << 20}})).num("head")
		s := &step{room: m}
		var fillers []*message
		text := strings.Repeat("x", 64<<10)
		for range 18 {
			p := r.require(call("send", object{"body": "filler", "open": true}))
			r.require(call("append", object{"offset": p.num("offset"), "text": text, "end": true}))
			fillers = append(fillers, r.addMessage(s, p.object, "filler"))
		}
		firstOffset := func() int64 { return call("history", object{"limit": 1, "before": 2}).num("first") }
		r.eventually("erasure/retention", func() string {
			// Each message trims a few entries at once, which is faster than waiting for the room's timer.
			p := r.require(call("send", object{"body": "filler"}))
			fillers = append(fillers, r.addMessage(s, p.object, "filler"))
			return when(firstOffset() <= head, "the old entries are still retained")
		})
		r.require(call("room.set", object{"settings": object{"keep_bytes": 1 << 30}}))
		for _, filler := range fillers {
			call("delete", object{"offset": filler.offset})
			filler.deleted = true
		}
		retained := firstOffset()
		for _, sent := range m.messages {
			sent.expired = sent.offset < retained
		}
	})
}
