package actors

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"muster/actors/inventory"
	"muster/actors/link"
	"muster/actors/presence"
	"muster/clients/wire"
)

// The erased user's ID, and the text that they write.
const (
	erasedID   = "ann-the-marker"
	erasedText = "written-marker"
)

func allEvents() Config {
	return Config{Presence: withEvents(), Push: true, PushWithoutToken: true, RoomEvents: []string{"*"}}
}

// erase erases a user as the HTTP API does.
func (e *testEdge) erase(user string, messages bool) {
	e.t.Helper()
	pass(time.Millisecond)
	e.replied(e.act(user, &link.Act{What: &link.Act_Erase{Erase: true}, Messages: messages, Everywhere: true}))
	pass(time.Millisecond)
}

func (e *testEdge) answered(shard uint32, ask *link.Ask) *link.Answer {
	e.t.Helper()
	call := e.ask(shard, ask)
	synctest.Wait()
	answer := e.answer(call).GetAnswer()
	if answer == nil || answer.Code != link.Code_OK {
		e.t.Fatalf("shard %d answers %v", shard, answer)
	}
	return answer
}

func (e *testEdge) publishFrom(sender, user string, id []byte, body string) uint64 {
	return e.publish(user, id, fmt.Sprintf("%q", body), func(p *link.Publish) { p.Sender = sender })
}

// kindsWith returns the kinds of the rows that contain a text, sorted. It fails for a row that is not declared.
func (d *disk) kindsWith(t *testing.T, text string) (kinds []string) {
	t.Helper()
	for shard := range d.shards {
		_ = d.Scan(uint32(shard), []byte{0}, []byte{0xff}, func(key, value []byte) bool {
			r := inventory.Identify(key, value)
			if r.Kind == nil {
				t.Errorf("the row %q is not declared", key)
			} else if strings.Contains(string(key)+string(value), text) {
				kinds = append(kinds, r.Kind.Name)
				if text == erasedID && !slices.Contains(r.Users(), presence.Key{App: app, ID: text}) {
					t.Errorf("the declaration of %q misses the user in %q: %q", r.Kind.Name, key, value)
				}
			}
			return true
		})
	}
	return slices.Compact(slices.Sorted(slices.Values(kinds)))
}

func (d *disk) expectKinds(t *testing.T, text string, want ...string) {
	t.Helper()
	kinds := d.kindsWith(t, text)
	if missing := slices.DeleteFunc(want, func(k string) bool { return slices.Contains(kinds, k) }); len(missing) > 0 {
		t.Fatalf("%q is in %q, but not in %q", text, kinds, missing)
	}
}

func (d *disk) expectGone(t *testing.T, texts ...string) {
	t.Helper()
	for _, text := range texts {
		if left := d.naming(text); len(left) > 0 {
			t.Errorf("%q is left in %q:\n%s", text, d.kindsWith(t, text), strings.Join(left[:min(len(left), 5)], "\n"))
		}
	}
}

// leaveTraces has a user use many features. Bob is away and gets pushes, and Cid is active, so his are held.
func leaveTraces(c *cluster, d *disk) {
	e := c.edges[0]
	pass(4 * time.Second) // the shards settle
	e.attach("cid", "s-cid", 1)
	e.attach(erasedID, "s-ann", 2)
	e.status(erasedID, "s-ann", 2, presence.DND, erasedText+" status")
	e.setClaim(erasedID, "trip", "away", 20*24*time.Hour)
	e.setClaim(erasedID, "trip", "away", 10*24*time.Hour) // leaves the first timer behind
	text := fmt.Sprintf(`"body":%[1]q,"preview":%[1]q`, erasedText)
	for _, step := range [][3]string{
		{"bob", "team:a", `"room.create":{"members":["cid"]}`},
		{"bob", "team:a", `"send":{"body":"before"}`},
		{"bob", "team:a", `"room.add":{"users":["` + erasedID + `"]}`},
		{erasedID, "team:a", `"react":{"offset":2,"key":"` + erasedText + `"}`},
		{"bob", "team:a", `"send":{"body":"hello","mentions":["` + erasedID + `"]}`},
		{erasedID, "team:a", `"send":{` + text + `}`},
		{erasedID, "game:a", patientLobby(4)},
		{erasedID, "game:a", `"lobby.invite":{"users":["bob"],"ttl_ms":3600000}`},
		{"bob", "game:b", patientLobby(4)},
		{"bob", "game:b", `"lobby.invite":{"users":["` + erasedID + `"],"ttl_ms":3600000}`},
		{"bob", "team:b", `"room.create":{}`},
		{"bob", "team:b", `"room.remove":{"users":["` + erasedID + `"],"ban":true}`},
	} {
		e.replied(e.orders(step[0], step[1], step[2]))
	}
	later := e.roomAct(erasedID, "", &wire.Command{Method: &wire.Command_Send{Send: &wire.Send{
		Room: "team:a", ClientId: "later", Body: `"` + erasedText + `"`,
		Due: uint64(time.Now().AddDate(0, 6, 0).UnixMilli()),
	}}})
	later.List = true
	e.send(&link.Up{Shard: shardOf(erasedID), Body: &link.Up_Act{Act: later}})
	e.replied(later.Call)
	e.replied(e.publishFrom(erasedID, "bob", clientID(1), erasedText))
	e.replied(e.publish("dot", clientID(2), "1", func(p *link.Publish) { p.Sender, p.TtlMs = erasedID, 10_000 }))
	pass(25 * time.Second)
	e.replied(e.orders(erasedID, "team:a", `"send":{`+text+`}`)) // Bob's push is held too, because his last is recent
	e.act("dot", &link.Act{What: &link.Act_Purge{Purge: 7}})
	pass(3 * time.Second)
	for shard := range uint32(link.Shards) { // the webhook has given up on all events
		events, _, err := c.node.ReadEvents(shard, 0, 1000)
		if err != nil || len(events) > 0 && c.node.SetHookCursor(shard, events[len(events)-1].Seq, events) != nil {
			c.t.Fatal("cannot store dead letters", err)
		}
	}
}

func TestErasureLeavesNoRow(t *testing.T) {
	for _, failover := range []bool{false, true} {
		onDisk(t, 1, allEvents(), func(c *cluster, d *disk) {
			leaveTraces(c, d)
			d.expectKinds(t, erasedID, "dead letter", "dedupe", "event", "expiry", "held push", "invite", "member",
				"outbox entry", "room entry", "scheduled message", "seat", "sender floor")
			d.expectKinds(t, erasedText, "dead letter", "event", "held push", "outbox entry", "reactions", "room entry")
			e := c.edges[0]
			e.erase(erasedID, true)
			e.detach(erasedID, "s-ann", 2, link.Cause_KICKED)
			for shard := uint32(0); failover && shard < link.Shards; shard++ {
				d.lose(shard, true)
			}
			if pass(3 * time.Second); !failover {
				d.expectKinds(t, erasedID, "event") // the backend can still learn that the user went offline
				d.expectGone(t, erasedText)
			}
			pass(12 * time.Second)
			d.expectGone(t, erasedID, erasedText)
			e.detach("cid", "s-cid", 1, link.Cause_BYE) // releases his held push
			pass(11 * time.Minute)
			d.expectGone(t, erasedID, erasedText)
			if kinds := d.kindsWith(t, ""); slices.Contains(kinds, "tombstone") {
				t.Error("tombstones are left")
			}
		})
	}
}

func TestErasureKeepsMessagesWithAMark(t *testing.T) {
	onDisk(t, 1, allEvents(), func(c *cluster, d *disk) {
		leaveTraces(c, d)
		e := c.edges[0]
		e.erase(erasedID, false)
		pass(15 * time.Second)
		d.expectGone(t, erasedID)
		marked := 0
		for _, m := range e.replied(e.orders("bob", "team:a", `"history":{}`)).GetHistory().Messages {
			if written := strings.Contains(m.Body, erasedText); m.FromErased != written || written && m.From != "" {
				t.Errorf("wrong mark: %v", m)
			} else if written {
				marked++
			}
		}
		if marked != 2 {
			t.Errorf("%d messages are kept", marked)
		}
		e.reads("bob", "s-bob", 3, 0, 0)
		e.got(`3: 2 "` + erasedText + `"`) // and not the invite
	})
}

// fillOutboxes makes the sweep of Bob's shard take several seconds before it reaches him.
func fillOutboxes(e *testEdge) {
	for i, filled := 0, 0; filled < 8; i++ {
		if user := fmt.Sprintf("%02x", i); shardOf(user) == shardOf("bobby") { // shorter IDs come first
			for n := range 50 {
				e.replied(e.publishFrom("", user, clientID(n), strings.Repeat("x", 16_000)))
			}
			filled++
		}
	}
}

// The guides of 0.2 and 0.3 create a client ID, erase a user, and then publish to that user with the ID.
func TestBackendPublishesWithAnIDFromBeforeAnErasure(t *testing.T) {
	onDisk(t, 1, Config{}, func(c *cluster, _ *disk) {
		e := c.edges[0]
		pass(4 * time.Second)
		id := clientID(1)
		pass(time.Second)
		e.erase(erasedID, true)
		if offset := e.offset(e.publishFrom("", erasedID, id, "welcome back")); offset != 1 {
			t.Errorf("the entry has offset %d, want 1", offset)
		}
	})
}

func TestErasedSenderIsNotDeliveredBeforeTheSweep(t *testing.T) {
	onDisk(t, 1, Config{}, func(c *cluster, d *disk) {
		e := c.edges[0]
		pass(4 * time.Second)
		fillOutboxes(e)
		first := clientID(1)
		e.replied(e.publishFrom(erasedID, "bobby", first, erasedText))
		e.replied(e.publishFrom(erasedID, "bobby", clientID(2), erasedText))
		e.erase(erasedID, true)
		d.expectKinds(t, erasedText, "outbox entry")

		if code := e.code(e.publishFrom(erasedID, "bobby", first, erasedText)); code != link.Code_ID_EXPIRED {
			t.Errorf("a delayed copy gets %v", code)
		}
		again := clientID(3)
		e.replied(e.publishFrom(erasedID, "bobby", again, "from a new user with the ID"))
		e.reads("bobby", "s", 1, 0, 0)
		e.got(`1: 1 "from a new user with the ID"`) // Bobby had never connected, so his emptied outbox was deleted
		e.detach("bobby", "s", 1, link.Cause_BYE)
		pass(15 * time.Minute)
		d.expectGone(t, erasedText)
		e.replied(e.publishFrom(erasedID, "bobby", again, "from a new user with the ID"))
		if box := e.outbox("bobby"); box.Head != 1 || box.Entries != 1 {
			t.Errorf("the new user's entry is lost or doubled: %+v", box)
		}
	})
}

func TestExpiredGuestLeavesNoRow(t *testing.T) {
	onDisk(t, 1, allEvents(), func(c *cluster, d *disk) {
		e := c.edges[0]
		pass(4 * time.Second)
		e.alter = func(m *link.Up) {
			if a := m.GetAttach(); a != nil {
				a.GuestMs = 60_000
			}
		}
		e.attach(erasedID, "s", 1)
		for i := range 5 {
			e.replied(e.orders(erasedID, fmt.Sprint("game:", i), patientLobby(2)))
			e.replied(e.publishFrom(erasedID, fmt.Sprint("agent", i), clientID(i), "question"))
		}
		e.detach(erasedID, "s", 1, link.Cause_BYE)
		pass(30 * time.Second)
		d.expectKinds(t, erasedID, "dedupe", "event", "guest", "outbox entry", "seat")
		pass(4 * time.Minute)
		d.expectGone(t, erasedID)
		d.expectKinds(t, "question", "outbox entry")
	})
}

//muster:race manual idles through an hour or more of virtual time
func TestDeletedMessageLeavesNoPreview(t *testing.T) {
	onDisk(t, 1, allEvents(), func(c *cluster, d *disk) {
		e := c.edges[0]
		pass(4 * time.Second)
		e.attach("cid", "s-cid", 1)
		for _, room := range []string{"unread", "ended"} {
			e.replied(e.orders("ann", "team:"+room, `"room.create":{"members":["bob","cid"]}`))
			e.replied(e.orders("ann", "team:"+room, fmt.Sprintf(`"send":{"body":1,"preview":"%s-marker"}`, room)))
		}
		pass(6 * time.Second) // the round, and a flush each in the members' shards and the room's
		d.expectKinds(t, "unread-marker", "event", "held push", "room entry")
		e.replied(e.orders("ann", "team:unread", `"delete":{"offset":2}`))
		e.replied(e.orders("ann", "team:ended", `"room.end":{}`))
		pass(12 * time.Second)
		d.expectGone(t, "unread-marker")
		d.expectKinds(t, "ended-marker", "event")
		pass(72 * time.Minute)
		d.expectGone(t, "ended-marker")
	})
}

func TestEditedMessageLeavesOnlyItsNewPreview(t *testing.T) {
	onDisk(t, 1, allEvents(), func(c *cluster, d *disk) {
		e := c.edges[0]
		pass(4 * time.Second)
		for _, room := range []string{"pushed", "early"} {
			e.replied(e.orders("ann", "team:"+room, `"room.create":{"members":["bob"]}`))
			e.replied(e.orders("ann", "team:"+room, fmt.Sprintf(`"send":{"body":1,"preview":"%s-old"}`, room)))
		}
		e.replied(e.orders("ann", "team:early", `"edit":{"offset":2,"body":2,"preview":"early-new"}`))
		pass(3 * time.Second)
		d.expectKinds(t, "pushed-old", "event", "room entry")
		e.replied(e.orders("ann", "team:pushed", `"edit":{"offset":2,"body":2}`))
		pass(12 * time.Second)
		d.expectGone(t, "pushed-old")
		d.expectGone(t, "early-old")
		d.expectKinds(t, "early-new", "event", "room entry")
	})
}

// A purge does not wait for the passes that follow an erasure by themselves.
func TestSettleFinishesAnErasure(t *testing.T) {
	onDisk(t, 1, allEvents(), func(c *cluster, d *disk) {
		leaveTraces(c, d)
		e := c.edges[0]
		e.erase(erasedID, false)
		began := time.Now()
		for round := range uint64(2) {
			for shard := range uint32(link.Shards) {
				m := &link.Settle{Id: round, Sweep: round == 1}
				for e.answered(shard, &link.Ask{What: &link.Ask_Settle{Settle: m}}).More {
					pass(10 * time.Millisecond)
				}
			}
		}
		if d.expectGone(t, erasedID); time.Since(began) > 2*time.Second {
			t.Errorf("settling took %v", time.Since(began))
		}
	})
}

// An erased user's socket closes just after the erasure, and nobody else waits for the deletion of its rows.
func TestSettleDeletesTheRowsOfOccupantsWhoLeft(t *testing.T) {
	onDisk(t, 1, Config{}, func(c *cluster, d *disk) {
		e := c.edges[0]
		e.enter(erasedID, "desk", 1)
		pass(4 * time.Second)
		d.expectKinds(t, erasedID, "occupant")
		e.leaveRoom(erasedID, "desk", 1, link.Cause_BYE)
		e.answered(roomShardOf("desk"), &link.Ask{What: &link.Ask_Settle{Settle: &link.Settle{}}})
		d.expectGone(t, erasedID)
	})
}

func TestErasureSearchesALongLogForMentions(t *testing.T) {
	onDisk(t, 1, Config{}, func(c *cluster, d *disk) {
		e := c.edges[0]
		pass(4 * time.Second)
		e.replied(e.orders("bob", "team:a", `"room.create":{"members":["`+erasedID+`"]}`))
		for range 100 { // large messages use up a step sooner
			e.replied(e.orders("bob", "team:a", fmt.Sprintf(`"send":{"body":"%08000d","mentions":[%q]}`, 0, erasedID)))
		}
		e.erase(erasedID, false)
		d.expectKinds(t, erasedID, "room entry", "transfer")
		pass(5 * time.Second)
		d.expectGone(t, erasedID)
	})
}

// A lobby reports the end of an invite after its shard has stored the tombstone.
func TestErasureRemovesLateEventsSoon(t *testing.T) {
	onDisk(t, 1, allEvents(), func(c *cluster, d *disk) {
		e := c.edges[0]
		pass(4 * time.Second)
		e.replied(e.orders("bob", "game:b", patientLobby(4)))
		e.replied(e.orders("bob", "game:b", `"lobby.invite":{"users":["`+erasedID+`"]}`))
		pass(time.Second)
		d.hold(true)
		e.act(erasedID, &link.Act{What: &link.Act_Erase{Erase: true}, Everywhere: true})
		pass(500 * time.Millisecond)
		d.hold(false)
		pass(15 * time.Second)
		d.expectGone(t, erasedID)
	})
}
