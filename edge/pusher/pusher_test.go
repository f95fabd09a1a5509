package pusher

import (
	"bytes"
	"net/url"
	"testing"
	"time"

	"muster/actors/link"
	"muster/clients/wire"
)

func TestRequestText(t *testing.T) {
	query, _ := url.ParseQuery("Info=a%2Cb&auth_signature=0&auth_key=k&a=1&a1=2")
	if got := requestText("GET", "/apps/1/x y", query); got != "GET\n/apps/1/x y\na=1&a1=2&auth_key=k&info=a,b" {
		t.Errorf("got %q", got)
	}
}

// Muster's own codes would make pusher-js give up where it should come back.
func TestClientsComeBackWhereMustersDo(t *testing.T) {
	for _, c := range wire.CloseCodes() {
		if code := closeProblem(c.Code).code; code <= 4000 || code >= 4300 || code >= codeLater != c.Code.Reconnect() {
			t.Errorf("%v becomes %d", c.Code, code)
		}
	}
}

func TestEventIsKnownWhileItMayComeAgain(t *testing.T) {
	var r recentIDs
	began := time.Unix(1e9, 0)
	at := func(second int) time.Time { return began.Add(time.Duration(second) * time.Second) }
	for i := range 200 {
		if !r.addIfNew(uint64(i), at(i)) || r.addIfNew(uint64(max(i-int(callTimeout.Seconds()), 0)), at(i)) {
			t.Fatalf("wrong in second %d", i)
		}
	}
	if n := len(r.now) + len(r.before); n > 100 {
		t.Errorf("%d are kept", n)
	}
}

func TestWatchlistSaysWhatIsNew(t *testing.T) {
	u := &user{watched: map[string]watchState{}}
	const online, offline = `[{"name":"online","user_ids":["bob"]}]`, `[{"name":"offline","user_ids":["bob"]}]`
	for i, c := range []struct {
		view *wire.Presence
		want string
	}{
		{&wire.Presence{State: wire.State_STATE_UNKNOWN}, "null"},
		{&wire.Presence{State: wire.State_STATE_ONLINE, Ver: []uint64{1, 5}}, online},
		{&wire.Presence{State: wire.State_STATE_AWAY, Ver: []uint64{1, 6}}, "null"},
		{&wire.Presence{State: wire.State_STATE_OFFLINE, Ver: []uint64{1, 4}}, "null"},
		{&wire.Presence{Stale: true}, "null"},
		{&wire.Presence{State: wire.State_STATE_OFFLINE, Ver: []uint64{2, 1}}, offline},
	} {
		c.view.User = "bob"
		if got := toJSON(u.applyViews([]*wire.Presence{c.view})); got != c.want {
			t.Errorf("%d: got %s, want %s", i, got, c.want)
		}
	}
}

func TestListOfMembersIsMadeOnceForEachChange(t *testing.T) {
	const odd = `a"\<é`
	ch := &channel{name: "presence-a"}
	ch.applyChange(&link.RoomChange{All: true, Enter: []*link.Occupant{{User: "gone"}, {User: "b"}}})
	if first := ch.successFrame(); &first[0] != &ch.successFrame()[0] {
		t.Error("it is made for each subscriber")
	}
	ch.applyChange(&link.RoomChange{
		Enter: []*link.Occupant{{User: odd, Info: `{"name":"\"A\n"}`}}, Leave: []*link.Occupant{{User: "gone"}},
	})
	want := frame("pusher_internal:subscription_succeeded", ch.name, object{"presence": object{
		"count": 2, "ids": []string{odd, "b"}, "hash": object{odd: object{"name": "\"A\n"}, "b": nil},
	}})
	if got := ch.successFrame(); !bytes.Equal(got, want) {
		t.Errorf("got  %q\nwant %q", got, want)
	}
}
