package notify_test

import (
	"fmt"
	"testing"
	"time"

	"muster/actors/domain"
	. "muster/actors/notify"
	"muster/clients/wire"
)

func (w *town) countNotes(user string) int {
	return len(domain.Keys(w.at(NotifierKind, user).rows, NoteRow(""), NoteRow("\xff"), 1000))
}

func TestNotesFromBeforeTheSettingDoNotGoStale(t *testing.T) {
	const rooms = 250 // more than one step deletes
	w := newTown(func(string, *wire.PushEvent) {})
	for i := range rooms {
		room := fmt.Sprint("team:", i)
		w.create(room, "ann", "bob")
		w.say(room, "ann", &wire.Send{})
	}
	w.pass(time.Minute)
	var got []string
	w.heard = func(_ string, e *wire.PushEvent) {
		if e.Reason == "" {
			got = append(got, fmt.Sprintf("%s %d/%d", e.Room, e.Unread, e.UnreadTotal))
		}
	}
	w.user("bob").NeedsToken = true
	w.say("team:0", "ann", &wire.Send{})
	w.pass(time.Minute)
	if notes := w.countNotes("bob"); notes != 0 || !IgnoresRooms(w.at(NotifierKind, "bob").rows) {
		t.Errorf("the notifier still tracks rooms, with %d notes", notes)
	}
	w.read("team:1", "bob", 2)
	w.pass(5 * time.Minute)

	w.user("bob").TokenSince = w.now
	w.outbox("bob", &Unread{})
	w.pass(time.Minute)
	w.say("team:2", "ann", &wire.Send{})
	w.pass(time.Minute)
	if want := fmt.Sprintf("[team:2 2/%d]", rooms+1); fmt.Sprint(got) != want {
		t.Errorf("the pushes are %v, want %s", got, want)
	}
}

func TestOutboxNeedsNoToken(t *testing.T) {
	w, want := pushing(t, "bob")
	w.user("bob").NeedsToken = true
	w.say(team, "ann", &wire.Send{Preview: "a"})
	want(5 * time.Minute)
	w.outbox("bob", &Unread{Epoch: 1, Count: 1, Last: &Teaser{Offset: 1}})
	want(time.Minute, "bob 1  1/1")

	w.user("bob").NeedsToken = false // the notifier knows that it lacks the room's report
	w.outbox("bob", &Unread{Epoch: 1, Count: 1, Last: &Teaser{Offset: 1}})
	want(time.Minute)
	w.outbox("bob", &Unread{Epoch: 1, Count: 2, Last: &Teaser{Offset: 2}})
	want(time.Minute, "bob 2  2/3")
}

func TestTrackingEndsADayAfterItBeganWithoutAToken(t *testing.T) {
	w, want := pushing(t, "bob")
	bob := w.user("bob")
	bob.NeedsToken = true
	bob.TokenSince = w.now
	w.say(team, "ann", &wire.Send{Preview: "a"})
	want(time.Minute, "bob 2 a 1/1")
	bob.TokenSince = 0
	w.say(team, "ann", &wire.Send{Preview: "b"})
	want(time.Minute, "bob 3 b 2/2")

	w.now += (24 * time.Hour).Milliseconds()
	w.say(team, "ann", &wire.Send{Preview: "c"})
	want(5 * time.Minute)
	if notes := w.countNotes("bob"); notes != 0 || !IgnoresRooms(w.at(NotifierKind, "bob").rows) {
		t.Errorf("the notifier still tracks rooms, with %d notes", notes)
	}

	bob.TokenSince = w.now
	w.outbox("bob", &Unread{})
	want(time.Minute)
	w.say(team, "ann", &wire.Send{Preview: "d"})
	want(time.Minute, "bob 5 d 4/4")
}

func TestFirstTokenGetsOnlyTheLastOfTheMessagesThatARoomHolds(t *testing.T) {
	w, want := pushing(t, append(members(9), "bob")...)
	for _, user := range append(members(9), "bob") {
		w.user(user).NeedsToken = true
	}
	w.say(team, "ann", &wire.Send{Preview: "a"})
	want(14 * time.Second)
	w.say(team, "ann", &wire.Send{Preview: "b"})
	want(5 * time.Second)
	w.user("bob").TokenSince = w.now
	w.outbox("bob", &Unread{})
	want(5*time.Minute, "bob 3 b 2/2")
}

func TestFirstTokenCountsMessagesThatNoRoundHasSeen(t *testing.T) {
	w, want := pushing(t, "bob")
	w.create("team:other", "ann", "bob")
	w.user("bob").NeedsToken = true
	w.off = true // like an import, this starts no round
	w.say(team, "ann", &wire.Send{Preview: "a"})
	w.off = false
	want(time.Second)
	w.user("bob").TokenSince = w.now
	w.outbox("bob", &Unread{})
	want(time.Minute)
	w.say("team:other", "ann", &wire.Send{Preview: "b"})
	want(time.Minute, "bob 2 b 1/2")
}
