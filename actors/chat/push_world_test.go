package chat

import (
	"fmt"
	"maps"
	"slices"
	"time"

	"muster/actors/actorstest"
	"muster/actors/core"
	"muster/clients/wire"
)

// town is rooms, lists and pushers as shards run them: tells arrive once and in order, deadlines are kept while an
// actor is in memory, and alarms, up to two seconds late, also when it is not.
type town struct {
	now    int64 // Unix ms
	off    bool  // push is
	actors map[core.Actor]*resident
	order  []*resident
	mail   []letter
	reach  map[string]*Reach
	delay  func() int64 // of a tell
	heard  func(user string, e *wire.PushEvent)
	bug    pushBug

	told, ids int // tells to pushers; client ids
}

type resident struct {
	name   core.Actor
	actor  Actor // nil: not in memory
	rows   actorstest.Table
	alarms map[int64]bool
}

type letter struct {
	at   int64
	from string
	Tell
}

// pushBug spoils what an actor of a kind is given, or returns.
type pushBug struct {
	kind string
	in   func(*Input)
	out  func(*Input, *Output)
}

func newTown(heard func(user string, e *wire.PushEvent)) *town {
	return &town{
		now: 1_800_000_000_000, actors: map[core.Actor]*resident{}, reach: map[string]*Reach{}, heard: heard,
		delay: func() int64 { return 0 },
	}
}

func (w *town) at(kind, id string) *resident {
	name := core.Actor{Kind: kind, Key: core.Key{User: id}}
	if w.actors[name] == nil {
		w.actors[name] = &resident{name: name, rows: actorstest.Table{}, alarms: map[int64]bool{}}
		w.order = append(w.order, w.actors[name])
	}
	return w.actors[name]
}

func (w *town) user(id string) *Reach {
	if w.reach[id] == nil {
		w.reach[id] = &Reach{List: w.at(ListKind, id).rows, Outbox: &Unread{}}
	}
	return w.reach[id]
}

var restores = map[string]func(string, core.Rows, uint64) Actor{
	RoomKind: RestoreRoom, ListKind: RestoreList, PusherKind: RestorePusher,
}

func (w *town) step(r *resident, in *Input) Output {
	if r.actor == nil {
		r.actor = restores[r.name.Kind](r.name.User, r.rows, 1)
	}
	if in.Push = !w.off; r.name.Kind == PusherKind {
		in.Reach = new(*w.user(r.name.User))
	}
	if w.bug.kind == r.name.Kind && w.bug.in != nil {
		w.bug.in(in)
	}
	out := r.actor.Step(time.UnixMilli(w.now), in, r.rows)
	if w.bug.kind == r.name.Kind && w.bug.out != nil {
		w.bug.out(in, &out)
	}
	r.rows.Put(out.Puts)
	if delete(r.alarms, out.NotDue); out.Due != 0 {
		r.alarms[out.Due] = true
	}
	for _, t := range out.Tells {
		if t.To.Kind == PusherKind {
			w.told++
		}
		w.mail = append(w.mail, letter{w.now + w.delay(), r.name.User, t})
	}
	for _, e := range out.Pushes {
		w.heard(r.name.User, e)
	}
	return out
}

// failover leaves nothing but rows.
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
			w.step(w.at(l.To.Kind, l.To.User), &Input{From: l.from, Told: l.What})
		}
	}
}

func (w *town) wake(r *resident) {
	now := time.UnixMilli(w.now)
	if r.actor != nil {
		if at, _ := r.actor.Deadline(); r.actor.Idle(now) {
			r.actor = nil
		} else if !now.Before(at) {
			w.step(r, &Input{Due: true})
		}
	}
	if w.now%2000 != 0 {
		return
	}
	for _, at := range slices.Sorted(maps.Keys(r.alarms)) {
		if at <= w.now {
			delete(r.alarms, at)
			w.step(r, &Input{Due: true})
		}
	}
}

func (w *town) ask(room, user string, c *wire.Command) Output {
	in := &Input{User: user, Backend: user == "", Wire: c, Viewers: &Viewers{Everyone: true}}
	if c.GetSend() != nil {
		w.ids++
		copy(in.ID[:], idAt(time.UnixMilli(w.now), fmt.Sprintf("%09d", w.ids)))
	}
	return w.step(w.at(RoomKind, room), in)
}

func (w *town) create(room string, members ...string) {
	w.ask(room, "", &wire.Command{Method: &wire.Command_RoomCreate{RoomCreate: &wire.RoomCreate{Members: members}}})
	w.pass(time.Second)
}

// say returns the offset; 0: it was refused.
func (w *town) say(room, user string, m *wire.Send) uint64 {
	m.Body = "1"
	return w.ask(room, user, &wire.Command{Method: &wire.Command_Send{Send: m}}).Reply.Wire.GetSend().GetOffset()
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
	set := &wire.ConversationSet{Room: room, MutedUntil: new(uint64(until))}
	in := &Input{User: user, Wire: &wire.Command{Method: &wire.Command_Conversation{Conversation: set}}}
	return w.step(w.at(ListKind, user), in).Reply.Code == core.OK
}

// outbox tells a user's pusher that this is what waits there now.
func (w *town) outbox(user string, u *Unread) {
	w.user(user).Outbox = u
	w.step(w.at(PusherKind, user), &Input{Told: &Told{What: &Told_Outbox{Outbox: true}}})
}
