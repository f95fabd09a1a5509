package chat

import (
	"testing"

	"muster/actors/core"
	"muster/clients/wire"
)

// Whoever may write may cast. It leaves nothing behind.
func TestCast(t *testing.T) {
	w, closed := newWorld(t), true
	w.create("bob")
	cast := func(user string) Output {
		return w.ask(user, &wire.Command{Method: &wire.Command_Cast{Cast: &wire.Cast{Key: "cursor", Body: "1"}}})
	}
	if out := cast("bob"); out.Cast.Cast[0].From != "bob" || out.Cast.Cast[0].Room != "team:a" ||
		out.Reply.Code != core.OK || len(out.Puts)+len(out.Said) != 0 {
		t.Errorf("%v", out)
	}
	if out := cast("zoe"); out.Cast != nil || out.Reply.Code != core.NotFound {
		t.Errorf("a stranger: %v", out)
	}
	w.rows.Put([]core.Put{{Row: settingsRow(), Value: &wire.RoomSettings{Closed: &closed}}})
	if out := cast("bob"); out.Cast != nil || out.Reply.Code != core.Denied {
		t.Errorf("closed: %v", out)
	}
}
