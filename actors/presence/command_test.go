package presence

import (
	"testing"
	"time"

	"muster/clients/wire"
)

// pings is a record that the user has as it is.
type pings struct{ n int }

func (pings) Row() RecordRow    { return RecordRow{Kind: 'P'} }
func (r pings) restore(u *User) { u.loadRecord(r) }

// TestCommand: a command in the words of clients finds its rule, and what the rule keeps is there after a restart.
func TestCommand(t *testing.T) {
	defer func(was []command) { commands = was }(commands)
	commands = append(commands,
		answer((*wire.Command).GetPing, func(u *User, _ int64, _ *wire.Ping, out *Output) Reply {
			r := findRecord(u, pings{})
			r.n++
			u.storeRecord(r, out)
			return Reply{Wire: &wire.Reply{Id: uint64(r.n)}}
		}))
	cfg, now := DefaultConfig(), time.Unix(1_800_000_000, 0)
	ping := Command{Wire: &wire.Command{Method: &wire.Command_Ping{Ping: &wire.Ping{}}}}
	var kept []Record
	u := NewUser(&cfg, time.Time{})
	for i := range uint64(6) {
		if i%2 == 0 {
			u = NewUser(&cfg, time.Time{})
			u.Restore(kept...)
		}
		out := u.Step(now, ping)
		if kept = Fold(kept, out.Records...); out.Reply.Wire.GetId() != i+1 || len(kept) != 1 {
			t.Fatalf("after %d pings: %v, kept %v", i+1, out.Reply, kept)
		}
	}
	if out := u.Step(now, Command{Wire: &wire.Command{}}); out.Reply.Code != BadRequest {
		t.Errorf("no command: %v", out.Reply)
	}
}
