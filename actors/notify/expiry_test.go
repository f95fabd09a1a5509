package notify_test

import (
	"testing"
	"time"

	"muster/clients/wire"
)

func (w *town) keepFor(room string, d time.Duration) {
	set := &wire.RoomSet{Settings: &wire.RoomSettings{KeepMs: new(uint64(d.Milliseconds()))}}
	w.ask(room, "", &wire.Command{Method: &wire.Command_RoomSet{RoomSet: set}})
}

func TestHeldMessageIsNotPushedOnceExpired(t *testing.T) {
	w, want := pushing(t, "bob")
	w.keepFor(team, time.Hour)
	w.user("bob").ActiveUntil = w.now + time.Hour.Milliseconds() + 1000 // the sweep is not due by then
	w.say(team, "ann", &wire.Send{Preview: "secret"})
	want(2 * time.Hour)
}
