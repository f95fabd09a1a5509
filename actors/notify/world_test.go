package notify_test

import (
	"fmt"
	"maps"
	"slices"
	"time"

	"muster/actors/actorstest"
	"muster/actors/chat"
	"muster/actors/chat/receipts"
	"muster/actors/chat/schema"
	"muster/actors/conversations"
	"muster/actors/domain"
	"muster/actors/kernel"
	"muster/actors/lobby"
	. "muster/actors/notify"
	"muster/clients/wire"
)

// town runs rooms, conversation lists and notifiers as shards do. Messages arrive once and in order. Deadlines apply
// while an actor is in memory. Stored timers always fire, but up to two seconds late.
type town struct {
	now    int64 // Unix ms
	off    bool  // push is disabled
	actors map[domain.Actor]*resident
	order  []*resident
	mail   []letter
	reach  map[string]*Reach
	delay  func() int64 // of a message
	heard  func(user string, e *wire.PushEvent)
	bug    pushBug
	remind func(user string, e *wire.UnreadEvent) // needed only with Reach.RemindAfter

	told, ids int // the numbers of messages to notifiers and of client IDs
}

type resident struct {
	name   domain.Actor
	actor  kernel.Actor // nil: not in memory
	rows   actorstest.Table
	alarms map[int64]bool
}

type letter struct {
	at   int64
	from string
	kernel.Message
}

// pushBug corrupts the inputs or outputs of one kind of actor.
type pushBug struct {
	kind string
	in   func(*kernel.Input)
	out  func(*kernel.Input, *kernel.Output)
}

func newTown(heard func(user string, e *wire.PushEvent)) *town {
	return &town{
		now: 1_800_000_000_000, actors: map[domain.Actor]*resident{}, reach: map[string]*Reach{}, heard: heard,
		delay: func() int64 { return 0 },
	}
}

func (w *town) at(kind, id string) *resident {
	name := domain.Actor{Kind: kind, Key: domain.Key{ID: id}}
	if w.actors[name] == nil {
		w.actors[name] = &resident{name: name, rows: actorstest.Table{}, alarms: map[int64]bool{}}
		w.order = append(w.order, w.actors[name])
	}
	return w.actors[name]
}

func (w *town) user(id string) *Reach {
	if w.reach[id] == nil {
		list := w.at(chat.ListKind, id).rows
		w.reach[id] = &Reach{Outbox: &Unread{}, Conversation: func(room string) *wire.ConversationSettings {
			return conversations.Find(list, room)
		}}
		w.reach[id].Rooms = func(from string, n int) []string { return conversations.Rooms(list, from, n) }
		w.reach[id].Closed = func(room string) *wire.ConversationSettings {
			return conversations.FindClosed(list, room)
		}
	}
	return w.reach[id]
}

var quotas = conversations.Quotas{}.WithDefaults()

var kinds = map[string]*kernel.Kind{
	chat.RoomKind: lobby.Rooms, chat.ListKind: conversations.Lists, NotifierKind: Notifiers,
}

func (w *town) step(r *resident, in *kernel.Input) kernel.Output {
	if r.actor == nil {
		r.actor = kinds[r.name.Kind].Restore(r.name.ID, r.rows, 1)
	}
	switch r.name.Kind {
	case chat.RoomKind:
		env := chat.Env{Push: !w.off, Viewers: &receipts.Viewers{Everyone: true}}
		env.BlockedBy = w.blockersOf(in.User)
		in.Env = &lobby.Env{Env: env}
	case chat.ListKind:
		in.Env = &conversations.Env{Quotas: quotas, IsContact: func(string) bool { return false }}
	case NotifierKind:
		reach := *w.user(r.name.ID)
		reach.ReportedAt = w.now
		in.Env = &reach
	}
	if w.bug.kind == r.name.Kind && w.bug.in != nil {
		w.bug.in(in)
	}
	out := r.actor.Step(time.UnixMilli(w.now), in, r.rows)
	if w.bug.kind == r.name.Kind && w.bug.out != nil {
		w.bug.out(in, &out)
	}
	r.rows.Put(out.Writes)
	if delete(r.alarms, out.Timer.Cancel); out.Timer.At != 0 {
		r.alarms[out.Timer.At] = true
	}
	for _, t := range out.Messages {
		if t.To.Kind == NotifierKind {
			w.told++
		}
		w.mail = append(w.mail, letter{w.now + w.delay(), r.name.ID, t})
	}
	if e, _ := out.Effects.(*Effects); e != nil {
		for _, room := range e.Resend {
			out.Send(chat.RoomKind, room, &schema.Message{What: &schema.Message_ResendUnread{ResendUnread: true}})
			w.mail = append(w.mail, letter{w.now + w.delay(), r.name.ID, out.Messages[len(out.Messages)-1]})
		}
	}
	for _, e := range out.Events {
		if push, ok := e.Data.(*wire.PushEvent); ok {
			w.heard(e.User, push)
		}
		if reminder, ok := e.Data.(*wire.UnreadEvent); ok {
			w.remind(e.User, reminder)
		}
	}
	if e, _ := out.Effects.(*conversations.Effects); e != nil && e.Closed {
		w.recheckBadge(r.name.ID)
	}
	return out
}

// recheckBadge does what a shard does after a user has muted or archived a room, or it was closed.
func (w *town) recheckBadge(user string) {
	if notifier := w.at(NotifierKind, user); Badge(notifier.rows) > 0 {
		w.step(notifier, &kernel.Input{Timer: true})
	}
}

func (w *town) blockersOf(author string) (users []string) {
	for user, r := range w.reach {
		if r.Blocks != nil && r.Blocks(author) {
			users = append(users, user)
		}
	}
	slices.Sort(users)
	return users
}

// failover discards everything except the rows.
func (w *town) failover() {
	for _, r := range w.order {
		r.actor = nil
	}
}

const townTick = 100 // ms

func (w *town) pass(d time.Duration) {
	for end := w.now + d.Milliseconds(); w.now < end; {
		w.now += townTick
		for _, r := range w.order {
			w.wake(r)
		}
		for len(w.mail) > 0 && w.mail[0].at <= w.now {
			l := w.mail[0]
			w.mail = w.mail[1:]
			w.step(w.at(l.To.Kind, l.To.ID), &kernel.Input{From: l.from, Message: l.Body})
		}
	}
}

func (w *town) wake(r *resident) {
	now := time.UnixMilli(w.now)
	if r.actor != nil {
		if at, _ := r.actor.Deadline(); r.actor.Idle(now) {
			r.actor = nil
		} else if !now.Before(at) {
			w.step(r, &kernel.Input{Timer: true})
		}
	}
	if w.now%2000 != 0 {
		return
	}
	for _, at := range slices.Sorted(maps.Keys(r.alarms)) {
		if at <= w.now {
			delete(r.alarms, at)
			w.step(r, &kernel.Input{Timer: true})
		}
	}
}

func (w *town) ask(room, user string, c *wire.Command) kernel.Output {
	in := &kernel.Input{Caller: actorstest.As(user), Command: c}
	if c.GetSend() != nil || c.GetEdit() != nil {
		w.ids++
		in.ClientID = actorstest.ClientID(time.UnixMilli(w.now), fmt.Sprintf("%09d", w.ids))
	}
	return w.step(w.at(chat.RoomKind, room), in)
}

func (w *town) create(room string, members ...string) { w.createWith(room, nil, members...) }

func (w *town) createWith(room string, settings *wire.RoomSettings, members ...string) {
	create := &wire.RoomCreate{Members: members, Settings: settings}
	w.ask(room, "", &wire.Command{Method: &wire.Command_RoomCreate{RoomCreate: create}})
	w.pass(time.Second)
}

// say sends a message and returns its offset, or 0 if it was rejected.
func (w *town) say(room, user string, m *wire.Send) uint64 {
	m.Body = "1"
	return w.ask(room, user, &wire.Command{Method: &wire.Command_Send{Send: m}}).Reply.Body.GetSend().GetOffset()
}

func (w *town) read(room, user string, offset uint64) {
	w.ask(room, user, &wire.Command{Method: &wire.Command_Read{Read: &wire.Read{Offset: offset}}})
}

func (w *town) got(room, user string, offset uint64) {
	ack := &wire.Ack{Rooms: []*wire.RoomAck{{Offset: offset}}}
	w.ask(room, user, &wire.Command{Method: &wire.Command_Ack{Ack: ack}})
}

func (w *town) delete(room string, offset uint64) {
	w.ask(room, "", &wire.Command{Method: &wire.Command_Delete{Delete: &wire.Delete{Offset: offset}}})
}

func (w *town) mute(room, user string, until int64) bool {
	return w.set(user, &wire.ConversationSet{Room: room, MutedUntil: new(uint64(until))})
}

func (w *town) set(user string, m *wire.ConversationSet) bool {
	reply := w.askList(user, &wire.Command{Method: &wire.Command_Conversation{Conversation: m}})
	w.recheckBadge(user)
	return reply.Code == domain.OK
}

func (w *town) askList(user string, c *wire.Command) kernel.Reply {
	return w.step(w.at(chat.ListKind, user), &kernel.Input{Caller: actorstest.As(user), Command: c}).Reply
}

// listOf returns a user's rooms with their settings.
func (w *town) listOf(user string) []*wire.Conversation {
	list := &wire.Command{Method: &wire.Command_Conversations{Conversations: &wire.Conversations{}}}
	return w.askList(user, list).Body.GetConversations().GetConversations()
}

// row returns a room as it appears in a user's list, without their settings.
func (w *town) row(room, user string) *wire.Conversation {
	return w.ask(room, user, &wire.Command{Method: &wire.Command_Read{Read: &wire.Read{}}}).Reply.Body.GetRead()
}

// outbox reports a new state of a user's outbox to their notifier.
func (w *town) outbox(user string, u *Unread) {
	w.user(user).Outbox = u
	w.step(w.at(NotifierKind, user), &kernel.Input{Message: &Message{What: &Message_Outbox{Outbox: true}}})
}
