package edge_test

import (
	"fmt"
	"log/slog"
	"maps"
	"net/http/httptest"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"muster/actors/link"
	"muster/clients/wire"
	"muster/edge"
	"muster/edge/api"
)

// occupant is a client in the room r that knows who is there from what it is told alone.
type occupant struct {
	*client
	there  map[string]string
	count  uint32
	pushes int
	typing []string
}

func occupies(w *world, name string) *occupant {
	w.t.Helper()
	o := &occupant{client: w.dial()}
	r := o.connectAs(&wire.Connect{Token: name, DeviceId: "d", Rooms: []*wire.RoomEnter{{Room: "r"}}}).Rooms[0]
	o.all(r.Occupants, r.Count)
	return o
}

func (o *occupant) all(list []*wire.Occupant, count uint32) {
	o.there, o.count = map[string]string{}, count
	for _, x := range list {
		o.there[x.User] = x.State.Name()
	}
}

// sees says who is in the room, and how many if that is another number.
func (o *occupant) sees() string {
	time.Sleep(2 * time.Second)
	synctest.Wait()
	for len(o.in) > 0 {
		p := (<-o.in).GetPush()
		for _, t := range p.GetTyping() {
			o.typing = append(o.typing, t.User)
		}
		r := p.GetRoom()
		if r == nil {
			continue
		}
		if o.pushes++; r.All {
			o.there = map[string]string{}
		}
		for _, x := range r.Leave {
			if o.there[x.User] == "" {
				o.t.Errorf("%s leaves, who was not there", x.User)
			}
			delete(o.there, x.User)
		}
		for _, x := range slices.Concat(r.Enter, r.Update) {
			o.there[x.User] = x.State.Name()
		}
		o.count = r.Count
	}
	var list []string
	for _, user := range slices.Sorted(maps.Keys(o.there)) {
		list = append(list, user+":"+o.there[user])
	}
	if int(o.count) != len(list) {
		list = append(list, fmt.Sprint("of ", o.count))
	}
	return strings.Join(list, " ")
}

func doAct(w *world, user string, a *link.Act) {
	w.t.Helper()
	a.App, a.User = app, user
	if d, err := w.edge.Call(w.t.Context(), &link.Up{Shard: shardOf(user), Body: &link.Up_Act{Act: a}}); err != nil ||
		d.GetResult().GetCode() != link.Code_OK {
		w.t.Fatal(d, err)
	}
}

func roomOverHTTP(t *testing.T, w *world) string {
	t.Helper()
	key, err := api.ParseKey("k", true)
	if err != nil {
		t.Fatal(err)
	}
	a, err := api.New(api.Config{Caller: w.edge, Keys: []api.Key{key}, Log: slog.New(slog.DiscardHandler)})
	if err != nil {
		t.Fatal(err)
	}
	r, rec := httptest.NewRequest("GET", "/v1/rooms/r/occupants", nil), httptest.NewRecorder()
	r.Header.Set("Authorization", "Bearer k")
	a.ServeHTTP(rec, r)
	return rec.Body.String()
}

// Everyone in a room sees who is in it, but for blocks. Who sees somebody's state and typing elsewhere sees them there,
// too, and nobody else.
//
//muster:race release handles large amounts of data
func TestRoomShowsWhatMayBeSeen(t *testing.T) {
	for _, hubs := range []int{1, 4} {
		inBubble(t, func(t *testing.T, w *world) {
			expect := func(what string, o *occupant, want string) {
				t.Helper()
				if got := o.sees(); got != want {
					t.Errorf("%d hubs, %s: sees %s; want %s", hubs, what, got, want)
				}
			}
			ann, bob, cat, dan := occupies(w, "ann"), occupies(w, "bob"), occupies(w, "cat"), occupies(w, "dan")
			expect("all are plain", bob, "ann:online bob:online cat:online dan:online")
			doAct(w, "cat", &link.Act{
				What: &link.Act_Import{Import: &link.Import{Rows: []*link.ContactRow{{User: "ann", From: true}}}},
			})
			cat.raw(`{"audience":{"state":{"rule":"contacts"},"typing":{"rule":"contacts"}}}`)
			expect("no contact", bob, "ann:online bob:online cat:offline dan:online")
			expect("a contact", ann, "ann:online bob:online cat:online dan:online")
			expect("oneself", cat, "ann:online bob:online cat:online dan:online")
			told := bob.pushes
			cat.status("dnd")
			expect("a contact", ann, "ann:online bob:online cat:dnd dan:online")
			if expect("no contact", bob, "ann:online bob:online cat:offline dan:online"); bob.pushes != told {
				t.Errorf("bob is told %d times of what it may not see", bob.pushes-told)
			}

			if got := roomOverHTTP(t, w); !strings.Contains(got, `{"user":"cat","state":"dnd"`) {
				t.Errorf("a backend sees %s", got)
			}

			told = ann.pushes
			bob.raw(`{"block":{"add":["dan"]}}`)
			expect("who blocks", bob, "ann:online bob:online cat:offline")
			expect("who is blocked", dan, "ann:online cat:offline dan:online")
			if expect("another", ann, "ann:online bob:online cat:dnd dan:online"); ann.pushes != told {
				t.Errorf("ann is told %d times that two others have a block", ann.pushes-told)
			}
			for _, o := range []*occupant{cat, dan} {
				o.raw(`{"typing":{"room":"r"}}`)
			}
			bob.sees()
			ann.sees()
			if slices.Sort(ann.typing); fmt.Sprint(ann.typing, bob.typing) != "[cat dan] []" {
				t.Errorf("typing: ann sees %v, bob %v", ann.typing, bob.typing)
			}
			dan.status("away")
			expect("who blocks", bob, "ann:online bob:online cat:offline")
			expect("another", ann, "ann:online bob:online cat:dnd dan:away")
			r := bob.reply(
				bob.send(
					&wire.Command{Method: &wire.Command_RoomWindow{
						RoomWindow: &wire.RoomWindow{Room: "r"},
					}})).GetRoomWindow()
			if r.GetCount() != 3 || len(r.GetOccupants()) != 3 {
				t.Errorf("bob asks for the room: %v", r)
			}
			eve := occupies(w, "eve")
			expect("one more", bob, "ann:online bob:online cat:offline eve:online")
			dan.raw(`{"room.leave":{"room":"r"}}`)
			expect("the blocked one has left", bob, "ann:online bob:online cat:offline eve:online")
			dan.raw(`{"room.enter":{"room":"r"}}`)
			expect("and is back", bob, "ann:online bob:online cat:offline eve:online")

			w.rows.Open(w.node, uint64(time.Now().Unix())+1)
			time.Sleep(10 * time.Second)
			expect("another leader", bob, "ann:online bob:online cat:offline eve:online")
			expect("another leader", ann, "ann:online bob:online cat:dnd dan:away eve:online")
			bob.raw(`{"block":{"remove":["dan"]}}`)
			expect("no block any more", bob, "ann:online bob:online cat:offline dan:away eve:online")
			doAct(w,
				"cat", &link.Act{What: &link.Act_Import{
					Import: &link.Import{Rows: []*link.ContactRow{{User: "ann"}, {User: "eve", From: true}}},
				}})
			expect("no contact any more", ann, "ann:online bob:online cat:offline dan:away eve:online")
			expect("a new contact", eve, "ann:online bob:online cat:dnd dan:away eve:online")
			cat.raw(`{"audience":{"state":{"rule":"everyone"},"typing":{"rule":"everyone"}}}`)
			expect("everyone again", bob, "ann:online bob:online cat:dnd dan:away eve:online")
		}, func(c *edge.Config) { c.Hubs = hubs })
	}
}

// Who enters is not told by the count that somebody is there with whom it has a block.
func TestEnteringBesideABlock(t *testing.T) {
	inBubble(t, func(t *testing.T, w *world) {
		ann, bob := occupies(w, "ann"), occupies(w, "bob")
		ann.raw(`{"block":{"add":["bob"]}}`)
		bob.sees()
		for _, before := range []string{`{"room.leave":{"room":"r"}}`,
			`{"room.enter":{"room":"r","enter_only":true}}`} {
			for _, step := range []struct {
				by   *occupant
				line string
			}{{ann, `{"room.leave":{"room":"r"}}`}, {bob, before}, {ann, `{"room.enter":{"room":"r"}}`}} {
				step.by.raw(step.line)
				bob.sees()
			}
			bob.raw(`{"id":9,"room.enter":{"room":"r","info":1}}`)
			told := bob.frames()
			for _, r := range told {
				if r.GetPush().GetRoom().GetCount()+r.GetRoomEnter().GetCount() != 1 {
					t.Errorf("after %s: %s", before, asJSON(r))
				}
			}
			if len(told) == 0 {
				t.Error("no answer")
			}
		}
	})
}

func TestBlockHidesAnOccupantInTheirGracePeriod(t *testing.T) {
	inBubble(t, func(t *testing.T, w *world) {
		ann, bob, cat := occupies(w, "ann"), occupies(w, "bob"), occupies(w, "cat")
		bob.sees()
		ann.ws.CloseNow()
		synctest.Wait()
		bob.raw(`{"block":{"add":["ann"]}}`)
		if got := bob.sees(); got != "bob:online cat:online" {
			t.Errorf("the blocker sees %s", got)
		}
		if got := cat.sees(); got != "ann:online bob:online cat:online" {
			t.Errorf("another occupant sees %s", got)
		}
	})
}

func TestPrivacyChangesReachRoomsDuringTheGracePeriod(t *testing.T) {
	for hide, want := range map[string]string{
		`"audience":{"state":{"rule":"nobody"}}`: "ann:offline bob:online",
		`"status":{"state":"invisible"}`:         "bob:online",
	} {
		inBubble(t, func(t *testing.T, w *world) {
			ann, bob := occupies(w, "ann"), occupies(w, "bob")
			bob.sees()
			ann.ws.CloseNow()
			synctest.Wait()
			otherTab := w.dial()
			otherTab.asks(`"connect":{"token":"ann","device_id":"other"}`)
			otherTab.asks(hide)
			if got := bob.sees(); got != want {
				t.Errorf("after %s, the other occupant sees %s", hide, got)
			}
		})
	}
}

func TestUnblockShowsAnOccupantWithoutASocket(t *testing.T) {
	inBubble(t, func(t *testing.T, w *world) {
		ann, bob := occupies(w, "ann"), occupies(w, "bob")
		bob.raw(`{"block":{"add":["ann"]}}`)
		bob.sees()
		ann.ws.CloseNow()
		synctest.Wait()
		bob.raw(`{"block":{"remove":["ann"]}}`)
		if got := bob.sees(); got != "ann:online bob:online" {
			t.Errorf("the other occupant sees %s", got)
		}
	})
}
