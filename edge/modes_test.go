package edge_test

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"muster/actors"
	"muster/actors/occupancy"
	"muster/clients/wire"
	"muster/edge"
)

const (
	enterHall = `"room.enter":{"room":"hall:1"}`
	leaveHall = `"room.leave":{"room":"hall:1"}`
)

// inHall runs a story with a room that is open to all.
func inHall(t *testing.T, borders occupancy.Config, story func(t *testing.T, w *world)) {
	synctest.Test(t, func(t *testing.T) {
		w := newWorldOn(t, actors.Config{Room: borders}, openToRooms, func(c *edge.Config) {
			c.NoPoller, c.ConnRate, c.ConnBurst, c.UserRate = true, 1e6, 1e6, 1e6
		})
		time.Sleep(4 * time.Second)
		if w.backend(`"room.create":{"room":"hall:1","settings":{"enter":"everyone","send":"everyone"}}`) == nil {
			t.Fatal("no room")
		}
		story(t, w)
	})
}

// crowd lets users c000, c001 … enter, all at one time.
func (w *world) crowd(from, to int) (all []*client) {
	for i := from; i < to; i++ {
		c := user(w, fmt.Sprintf("c%03d", i))
		if e := c.reply(c.send(commandOf(w.t, enterHall))).GetError(); e != nil {
			w.t.Fatalf("occupant %d: %v", i+1, e)
		}
		all = append(all, c)
	}
	return all
}

// pages reads all names, so many at a time.
func (c *client) pages(limit int) (names []string) {
	for after, more := "", true; more; after = names[len(names)-1] {
		window := fmt.Sprintf(`"room.window":{"room":"hall:1","after":%q,"limit":%d}`, after, limit)
		page := c.asks(window).GetRoomWindow()
		for _, o := range page.Occupants {
			names = append(names, o.User)
		}
		if more = page.More; len(page.Occupants) > limit || len(page.Occupants) == 0 {
			c.t.Fatalf("a page of %d, after %v", len(page.Occupants), names)
		}
	}
	return names
}

var narrow = occupancy.Config{Occupants: 5, Names: 10}

// A room goes through its modes and back, and stays in one while its size goes to and fro at a border.
func TestModes(t *testing.T) {
	inHall(t, narrow, func(t *testing.T, w *world) {
		crowd := w.crowd(0, 5)
		ann, last := crowd[0], user(w, "last")
		ann.heard(time.Second, `"count":5,"mode":"full"`)
		last.asks(enterHall, `"count":6,"mode":"merged"`, "!occupants")
		ann.heard(0, `"enter":[{"user":"last"`, `"count":6,"mode":"merged"`)
		for _, command := range []string{leaveHall, enterHall, leaveHall} {
			last.asks(command)
			ann.heard(time.Second, `"last"`, `"mode":"merged"`, "!full")
		}
		crowd = append(crowd, w.crowd(5, 11)...)
		ann.heard(time.Second, `"count":11,"all":true,"mode":"counted"`)
		last.asks(enterHall, `"count":11,"mode":"counted"`, "!occupants")
		ann.heard(2*time.Second, `"count":12,"mode":"counted"`, "!last")
		crowd[1].asks(`"status":{"state":"dnd"}`)
		ann.heard(3*time.Second, "!hall:1")
		last.asks(`"room.window":{"room":"hall:1","after":"c000","limit":1}`,
			`"c001","state":"dnd"`, `"count":12,"more":true`)
		if names := last.pages(5); len(names) != 12 || !slices.IsSorted(names) {
			t.Errorf("the pages have %v", names)
		}
		for _, step := range []struct {
			stay int
			told string
		}{
			{8, `"count":9,"mode":"counted"`}, {7, `"count":8,"all":true,"mode":"merged"`},
			{3, `"count":4,"all":true,"mode":"full"`},
		} {
			for _, c := range crowd[step.stay:] {
				c.asks(leaveHall)
			}
			crowd = crowd[:step.stay]
			ann.heard(3*time.Second, step.told)
		}
		last.asks(`"room.window":{"room":"hall:1","after":"c000","limit":1}`, `[{"user":"c001"`, "!c002", `"more":true`)
	})
}

// In no mode is a name, a state or typing shown that a block, invisibility or an audience rule hides.
func TestHiddenInEveryMode(t *testing.T) {
	for mode, size := range map[string]int{"full": 0, "merged": 3, "counted": 9} {
		t.Run(mode, func(t *testing.T) {
			inHall(t, narrow, func(t *testing.T, w *world) {
				ann, bob, foe := user(w, "ann"), user(w, "bob"), user(w, "foe")
				ghost, shy := user(w, "ghost"), user(w, "shy")
				foe.asks(`"block":{"add":["ann"]}`)
				ghost.asks(`"status":{"state":"invisible"}`)
				shy.asks(`"audience":{"state":{"rule":"only","users":["bob"]},"typing":{"rule":"nobody"}}`)
				w.crowd(0, size)
				hidden := []string{"!foe", "!ghost", `!"shy","state":"online"`, `!"shy","state":"dnd"`, "!typing"}
				for _, c := range []*client{bob, foe, ghost, shy} {
					c.asks(enterHall)
				}
				time.Sleep(3 * time.Second)
				ann.asks(enterHall, append(hidden, mode)...)
				for _, c := range []*client{foe, ghost, shy} {
					c.asks(`"typing":{"room":"hall:1"}`)
					c.asks(`"room.enter":{"room":"hall:1","info":1}`)
				}
				foe.asks(`"status":{"state":"dnd"}`)
				shy.asks(`"status":{"state":"dnd"}`)
				ann.heard(3*time.Second, hidden...)
				ann.asks(`"room.window":{"room":"hall:1"}`, append(hidden, `"shy","state":"offline"`)...)
				bob.asks(`"room.window":{"room":"hall:1"}`, `"foe","state":"dnd"`, `"shy","state":"dnd"`, "!ghost")
				if names := ann.pages(1); len(names) != size+3 || slices.Contains(names, "foe") {
					t.Errorf("the pages have %v", names)
				}
				foe.asks(leaveHall)
				ghost.asks(leaveHall)
				ann.heard(3*time.Second, hidden...)
				bob.asks(`"block":{"add":["ann"]}`)
				if ann.heard(3 * time.Second); slices.Contains(ann.pages(2), "bob") {
					t.Error("who blocks later stays on the pages")
				}
			})
		})
	}
}

// More than a slice of occupants get every message once and in order while seats come and go, and no more of the rest
// than a frame a tick.
//
//muster:race release handles large amounts of data
func TestCrowdedRoom(t *testing.T) {
	inHall(t, occupancy.Config{}, func(t *testing.T, w *world) {
		crowd := w.crowd(0, 400)
		time.Sleep(2 * time.Second)
		stay, restless := crowd[100:], crowd[:100]
		for _, c := range stay {
			c.frames()
		}
		const seconds, rounds = 3, 30
		for i := range rounds {
			for j, c := range restless[i%5*20:][:20] {
				c.send(commandOf(t, []string{leaveHall, enterHall}[i/5%2]))
				stay[j].send(commandOf(t, fmt.Sprintf(`"cast":{"room":"hall:1","key":"k","body":%d}`, i)))
				if j%10 == 0 {
					c.send(commandOf(t, `"send":{"room":"hall:1",$id,"body":1}`))
					stay[2*i+j/10].send(commandOf(t, `"typing":{"room":"hall:1"}`))
				}
			}
			time.Sleep(seconds * time.Second / rounds)
		}
		time.Sleep(time.Second)
		for i, c := range stay {
			var offsets []uint64
			var changes, casts, typing int
			var lastCast *wire.Push
			for _, f := range c.frames() {
				p := f.GetPush()
				for _, m := range p.GetMessages() {
					offsets = append(offsets, m.Offset)
				}
				if typing += len(p.GetTyping()); p.GetRoom() != nil {
					changes++
				} else if p.GetCast() != nil {
					casts, lastCast = casts+1, p
				}
			}
			if len(offsets) != 2*rounds || len(slices.Compact(offsets)) != 2*rounds || !slices.IsSorted(offsets) {
				t.Fatalf("occupant %d has heard %v", i, offsets)
			}
			if changes == 0 || max(changes, casts) > seconds+1 || typing == 0 || typing > 3*seconds {
				t.Fatalf("in %d s: %d changes, %d frames of casts, %d typists", seconds, changes, casts, typing)
			}
			last := asJSON(&wire.Reply{Body: &wire.Reply_Push{Push: lastCast}})
			has(t, last, fmt.Sprintf(`!"c%03d"`, 100+i))
			if n := strings.Count(last, fmt.Sprintf(`"body":%d}`, rounds-1)); n != len(lastCast.GetCast()) || n < 19 {
				t.Fatalf("the last casts are %s", last)
			}
		}
	})
}

// Who is in a large room has its messages, and is not also told how it stands as those are who only follow it.
func TestOccupantsOfLargeRoomsGetNoHeads(t *testing.T) {
	inHall(t, occupancy.Config{}, func(t *testing.T, w *world) {
		var members []string
		for i := range 1000 {
			members = append(members, fmt.Sprintf(`"m%d"`, i))
		}
		w.backend(`"room.add":{"room":"hall:1","users":[%s]}`, strings.Join(members, ","))
		w.backend(`"room.add":{"room":"hall:1","users":["ann","bob"]}`)
		time.Sleep(time.Minute)
		ann, bob := conversing(w, "ann"), conversing(w, "bob")
		ann.asks(enterHall)
		w.backend(`"send":{"room":"hall:1",$id,"body":"hello"}`)
		ann.heard(6*time.Second, "hello", "!conversations")
		bob.heard(0, `!"messages"`, "conversations")
	})
}
