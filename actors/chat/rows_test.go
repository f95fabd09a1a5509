package chat

import (
	"strings"
	"testing"
	"time"

	"muster/actors/actorstest"
	"muster/clients/wire"
)

// world is a room with its rows, which is read back before each step: what is not in a row is lost.
type world struct {
	t    *testing.T
	id   string
	rows actorstest.Table
	now  time.Time
	last uint64
	due  int64 // when the room wants to be woken, Unix ms
}

func newWorld(t *testing.T) *world {
	return &world{t: t, id: "team:a", rows: actorstest.Table{}, now: time.UnixMilli(1_800_000_000_000).UTC()}
}

// ask gives the room a command of a user; "" is the application.
func (w *world) ask(user string, c *wire.Command) Output {
	w.t.Helper()
	in := &Input{User: user, Backend: user == "", Wire: c}
	if m := c.GetSend(); m != nil {
		copy(in.ID[:], idAt(w.now, m.ClientId))
		in.Digest = uint64(len(m.Body))
	}
	if m := c.GetEdit(); m != nil {
		copy(in.ID[:], idAt(w.now, m.ClientId))
		in.Digest = uint64(len(m.Body))
	}
	return w.step(in)
}

// step gives the room an input. Its entries follow each other.
func (w *world) step(in *Input) Output {
	w.t.Helper()
	return w.take(Restore(w.id, w.rows, 1).Step(w.now, in, w.rows))
}

func (w *world) take(out Output) Output {
	w.t.Helper()
	w.rows.Put(out.Puts)
	if out.NotDue == w.due {
		w.due = 0
	}
	if out.Due != 0 {
		w.due = out.Due
	}
	for _, m := range out.Said {
		if w.last++; m.Offset != w.last {
			w.t.Fatalf("offset %d follows %d", m.Offset, w.last-1)
		}
		if m.Ended {
			w.last = 0
		}
	}
	return out
}

// pass lets time pass, and returns what the room did by itself.
func (w *world) pass(d time.Duration) (did []Output) {
	w.t.Helper()
	for w.now = w.now.Add(d); w.due != 0 && w.due <= w.now.UnixMilli(); {
		w.due = 0
		did = append(did, w.step(&Input{Due: true}))
		w.now = w.now.Add(time.Millisecond)
	}
	return did
}

// idAt is a client id of that time with a name.
func idAt(at time.Time, name string) []byte {
	ms := uint64(at.UnixMilli())
	id := []byte{byte(ms >> 40), byte(ms >> 32), byte(ms >> 24), byte(ms >> 16), byte(ms >> 8), byte(ms)}
	return append(id, name...)
}

func (w *world) create(members ...string) Output {
	return w.ask("ann", &wire.Command{
		Method: &wire.Command_RoomCreate{RoomCreate: &wire.RoomCreate{Kind: "team", Members: members}},
	})
}

// add, remove, join and quit return what the room answers.
func (w *world) add(by, role string, users ...string) Reply {
	return w.ask(by, &wire.Command{
		Method: &wire.Command_RoomAdd{RoomAdd: &wire.RoomAdd{Users: users, Role: role}},
	}).Reply
}

func (w *world) remove(by string, ban bool, users ...string) Reply {
	return w.ask(by, &wire.Command{
		Method: &wire.Command_RoomRemove{RoomRemove: &wire.RoomRemove{Users: users, Ban: ban}},
	}).Reply
}

func (w *world) join(user string) Reply {
	return w.ask(user, &wire.Command{Method: &wire.Command_RoomJoin{RoomJoin: &wire.RoomJoin{}}}).Reply
}

func (w *world) quit(user string) Reply {
	return w.ask(user, &wire.Command{Method: &wire.Command_RoomQuit{RoomQuit: &wire.RoomQuit{}}}).Reply
}

// roles are who belongs to the room, page by page.
func (w *world) roles(by string, banned bool) (all string) {
	for m := (&wire.RoomMembers{Limit: 2, Banned: banned}); ; {
		p := w.ask(by, &wire.Command{Method: &wire.Command_RoomMembers{RoomMembers: m}}).Reply.Wire.GetRoomMembers()
		for _, m := range p.GetMembers() {
			all += m.User + ":" + m.Role + " "
		}
		if m.After = p.GetNext(); m.After == "" {
			return strings.TrimSpace(all)
		}
	}
}

func (w *world) send(user, id, body string) Reply {
	return w.ask(user, &wire.Command{
		Method: &wire.Command_Send{Send: &wire.Send{Room: "team:a", ClientId: id, Body: body}},
	}).Reply
}

func (w *world) history(user string, h *wire.History) *wire.HistoryReply {
	return w.ask(user, &wire.Command{Method: &wire.Command_History{History: h}}).Reply.Wire.GetHistory()
}
