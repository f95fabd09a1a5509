package notify_test

import (
	"testing"
	"time"

	"muster/clients/wire"
)

// pushingInACrowd is pushing with enough further members that the room holds messages back. Bob has had a push for a
// first message, 3 s ago.
func pushingInACrowd(t *testing.T) (w *town, want func(time.Duration, ...string)) {
	bystanders := members(9)
	w, want = pushing(t, append(bystanders, "bob")...)
	for _, user := range bystanders {
		w.user(user).NeedsToken = true
	}
	w.say(team, "ann", &wire.Send{Preview: "a"})
	want(1200*time.Millisecond, "bob 2 a 1/1")
	want(3 * time.Second)
	return w, want
}

func TestCrowdedRoomHoldsBackWithoutItsNotifiers(t *testing.T) {
	w, want := pushingInACrowd(t)
	reports := w.told
	w.say(team, "ann", &wire.Send{Preview: "b"})
	want(10 * time.Second)
	w.say(team, "ann", &wire.Send{Preview: "c"})
	w.failover()
	want(16 * time.Second)
	if w.told != reports {
		t.Errorf("the room has sent %d reports that no push can follow", w.told-reports)
	}
	want(6*time.Second, "bob 4 c 3/3")
	want(5 * time.Minute)
	if got := w.decisions("bob"); got != "2 pushed away, 4 pushed away" {
		t.Errorf("the decisions are %s", got)
	}
}

func TestCrowdedRoomHoldsBackOnlyOrdinaryMessagesToTheAbsent(t *testing.T) {
	for name, act := range map[string]func(w *town){
		"a mention":         func(w *town) { w.say(team, "ann", &wire.Send{Mentions: []string{"bob"}}) },
		"a mention of room": func(w *town) { w.say(team, "ann", &wire.Send{Mentions: []string{"room"}}) },
		"a private message": func(w *town) {
			w.say(team, "ann", &wire.Send{Only: &wire.Recipients{Users: []string{"bob"}}})
		},
		"a device that is back": func(w *town) {
			w.got(team, "bob", 2)
			w.say(team, "ann", &wire.Send{})
		},
	} {
		t.Run(name, func(t *testing.T) {
			w, want := pushingInACrowd(t)
			act(w)
			want(8 * time.Second)
			if got := w.decisions("bob"); got != "2 pushed away, 3 held recent" {
				t.Errorf("the decisions are %s", got)
			}
		})
	}
}
