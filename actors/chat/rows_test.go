package chat

import (
	"slices"
	"strings"
	"testing"
	"time"

	"muster/actors/actorstest"
	"muster/actors/kernel"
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
func (w *world) ask(user string, c *wire.Command) kernel.Output {
	w.t.Helper()
	in := &kernel.Input{Caller: actorstest.As(user), Command: c}
	if m := c.GetSend(); m != nil {
		in.ClientID = actorstest.ClientID(w.now, m.ClientId)
		in.Digest = uint64(len(m.Body))
	}
	if m := c.GetEdit(); m != nil {
		in.ClientID = actorstest.ClientID(w.now, m.ClientId)
		in.Digest = uint64(len(m.Body))
	}
	return w.step(in)
}

// step gives the room an input. Its entries follow each other.
func (w *world) step(in *kernel.Input) kernel.Output {
	w.t.Helper()
	if in.Env == nil {
		in.Env = &Env{}
	}
	return w.take(Restore(w.id, w.rows, 1).Step(w.now, in, w.rows))
}

func (w *world) take(out kernel.Output) kernel.Output {
	w.t.Helper()
	w.rows.Put(out.Writes)
	if out.Timer.Cancel == w.due {
		w.due = 0
	}
	if out.Timer.At != 0 {
		w.due = out.Timer.At
	}
	for _, m := range entries(out) {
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
func (w *world) pass(d time.Duration) (did []kernel.Output) {
	w.t.Helper()
	for w.now = w.now.Add(d); w.due != 0 && w.due <= w.now.UnixMilli(); {
		w.due = 0
		did = append(did, w.step(&kernel.Input{Timer: true}))
		w.now = w.now.Add(time.Millisecond)
	}
	return did
}

// entries returns the entries that a step has published.
func entries(out kernel.Output) []*wire.RoomMessage { return kernel.EffectsOf[Effects](&out).Entries }

// pushTo returns the first push that a step has sent to one user, or with "" to all subscribers.
func pushTo(user string, out kernel.Output) *wire.Push {
	for _, p := range out.Publishes {
		if strings.Join(p.Users, " ") == user {
			return p.Push
		}
	}
	return nil
}

func fetchRequired(out kernel.Output) bool {
	return slices.ContainsFunc(out.Publishes, func(p kernel.Publish) bool { return p.FetchRequired })
}

func (w *world) create(members ...string) kernel.Output {
	return w.ask("ann", &wire.Command{
		Method: &wire.Command_RoomCreate{RoomCreate: &wire.RoomCreate{Kind: "team", Members: members}},
	})
}

// add, remove, join and quit return what the room answers.
func (w *world) add(by, role string, users ...string) kernel.Reply {
	return w.ask(by, &wire.Command{
		Method: &wire.Command_RoomAdd{RoomAdd: &wire.RoomAdd{Users: users, Role: role}},
	}).Reply
}

func (w *world) remove(by string, ban bool, users ...string) kernel.Reply {
	return w.ask(by, &wire.Command{
		Method: &wire.Command_RoomRemove{RoomRemove: &wire.RoomRemove{Users: users, Ban: ban}},
	}).Reply
}

func (w *world) join(user string) kernel.Reply {
	return w.ask(user, &wire.Command{Method: &wire.Command_RoomJoin{RoomJoin: &wire.RoomJoin{}}}).Reply
}

func (w *world) quit(user string) kernel.Reply {
	return w.ask(user, &wire.Command{Method: &wire.Command_RoomQuit{RoomQuit: &wire.RoomQuit{}}}).Reply
}

// roles are who belongs to the room, page by page.
func (w *world) roles(by string, banned bool) (all string) {
	for m := (&wire.RoomMembers{Limit: 2, Banned: banned}); ; {
		p := w.ask(by, &wire.Command{Method: &wire.Command_RoomMembers{RoomMembers: m}}).Reply.Body.GetRoomMembers()
		for _, m := range p.GetMembers() {
			all += m.User + ":" + m.Role + " "
		}
		if m.After = p.GetNext(); m.After == "" {
			return strings.TrimSpace(all)
		}
	}
}

func (w *world) send(user, id, body string) kernel.Reply {
	return w.ask(user, &wire.Command{
		Method: &wire.Command_Send{Send: &wire.Send{Room: "team:a", ClientId: id, Body: body}},
	}).Reply
}

func (w *world) history(user string, h *wire.History) *wire.HistoryReply {
	return w.ask(user, &wire.Command{Method: &wire.Command_History{History: h}}).Reply.Body.GetHistory()
}
