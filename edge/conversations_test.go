package edge_test

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"muster/clients/wire"
)

func TestListHasTitlesAndFollowsDeletions(t *testing.T) {
	talking(t, func(t *testing.T, w *world) {
		ann, bob := user(w, "ann"), conversing(w, "bob")
		room := ann.createRoom(`"kind":"team","members":["bob"],` +
			`"document":{"public":{"title":"Lunch"},"members":{"a":"x"}}`)
		bob.heard(time.Second, `"public":{"title":"Lunch"}`, `!"a":"x"`)
		ann.asks(`"room.set":{` + room + `,"document":{"public":{"title":"Dinner"}}}`)
		ann.asks(`"send":{` + room + `,$id,"body":1}`)
		spam := ann.asks(`"send":{` + room + `,$id,"body":2}`).GetSend().GetOffset()
		bob.asks(`"conversations":{}`, `"public":{"title":"Dinner"}`, `"unread_visible":2`)
		ann.asks(fmt.Sprintf(`"delete":{%s,"offset":%d}`, room, spam))
		bob.heard(2*time.Second, `"unread":1`, `"unread_visible":1`)
		bob.asks(`"room.clear":{`+room+`,$id}`, `!"unread"`, `!"last"`)
	})
}

func TestMarkedMessagesAreCounted(t *testing.T) {
	talking(t, func(t *testing.T, w *world) {
		ann, bob := user(w, "ann"), conversing(w, "bob")
		room := ann.createRoom(`"kind":"team","members":["bob"]`)
		for range 3 {
			ann.asks(`"send":{` + room + `,$id,"body":1}`)
		}
		bob.asks(`"read":{`+room+`,"offset":4}`, `!"unread_visible"`)
		phone := w.dial() // asks would skip a push that arrives before its reply
		phone.connectAs(&wire.Connect{Token: "bob", DeviceId: "phone", Conversations: true})
		for _, unmark := range []func(){
			func() { bob.asks(`"conversation":{` + room + `,"marked":false}`) },
			func() { // a room that leaves the list loses its settings
				ann.asks(`"room.set":{` + room + `,"settings":{"closed":true}}`)
				time.Sleep(time.Second)
				ann.asks(`"room.set":{` + room + `,"settings":{"closed":false}}`)
			},
		} {
			phone.asks(`"conversation":{` + room + `,"marked_from":3}`)
			bob.heard(time.Second, `"unread_visible":2`)
			bob.asks(`"conversations":{}`, `"unread_visible":2`, `!"unread":`)
			unmark()
			time.Sleep(time.Second)
			bob.asks(`"conversations":{}`, `"read":4`, `!"unread_visible"`)
		}
	})
}

// A second tab can repeat a read late, and another device can deliver one that has waited in its queue.
func TestEarlierReadKeepsTheMark(t *testing.T) {
	talking(t, func(t *testing.T, w *world) {
		ann, bob := user(w, "ann"), user(w, "bob")
		room := ann.createRoom(`"kind":"team","members":["bob"]`)
		for range 3 {
			ann.asks(`"send":{` + room + `,$id,"body":1}`)
		}
		early := fmt.Sprintf(`"read":{%s,"offset":4,"client_id":%q}`, room, uuidAt(time.Now()))
		bob.asks(early, `!"unread_visible"`)
		time.Sleep(time.Second)
		bob.asks(`"conversation":{` + room + `,$id,"marked_from":2}`)
		time.Sleep(time.Second)
		bob.asks(early, `"unread_visible":3`)
		bob.asks(`"room.clear":{`+room+`,$id,"offset":2}`, `"unread_visible":2`)
		bob.asks(early, `"unread_visible":2`)
		bob.asks(`"read":{`+room+`,$id,"offset":4}`, `!"unread_visible"`)

		for _, c := range []struct{ markID, readID string }{
			{markID: `,$id`},
			{readID: fmt.Sprintf(`,"client_id":%q`, uuidAt(time.Now()))},
			{markID: fmt.Sprintf(`,"client_id":%q`, uuidAt(time.Now().Add(time.Minute))), readID: `,$id`},
		} {
			time.Sleep(time.Second)
			bob.asks(`"conversation":{` + room + c.markID + `,"marked_from":3}`)
			time.Sleep(time.Second)
			bob.asks(`"conversations":{}`, `"unread_visible":2`)
			bob.asks(`"read":{`+room+c.readID+`,"offset":4}`, `!"unread_visible"`)
		}
	})
}

func TestPinArchiveAndMarkConversations(t *testing.T) {
	talking(t, func(t *testing.T, w *world) {
		ann, phone := user(w, "ann"), w.dial()
		phone.connectAs(&wire.Connect{Token: "ann", DeviceId: "phone", Conversations: true})
		set := func(i int, fields string, want ...string) {
			t.Helper()
			ann.asks(fmt.Sprintf(`"conversation":{"room":"team:%d",%s}`, i, fields), want...)
		}
		for i := range 51 {
			w.backend(`"room.create":{"room":"team:%d","members":["ann"]}`, i)
			time.Sleep(time.Millisecond)
		}
		set(0, `"pinned":true`)
		set(1, `"hidden":true,"marked_from":7,"level":"mentions"`)
		phone.heard(0, `"pinned_at"`, `{"hidden":true,"marked":true,"marked_from":7,"level":"mentions"}`)
		page := ann.asks(`"conversations":{"limit":1}`).GetConversations()
		if len(page.Conversations) != 1 || len(page.Pinned) != 1 || page.Pinned[0].Room != "team:0" {
			t.Errorf("the first page is %v", page)
		}
		ann.asks(`"conversations":{"hidden":true}`, `"team:1"`, `!"team:0"`)
		ann.asks(`"conversations":{"hidden":false}`, `!"team:1"`, `"team:0"`)
		set(1, `"marked":false,"level":"default"`)
		phone.heard(0, `"settings":{"hidden":true}`)
		set(1, `"marked":false,"marked_from":1`, "BAD_REQUEST")
		set(1, `"level":"some"`, "BAD_REQUEST")

		for i := range 50 {
			set(i, `"pinned":true`)
		}
		set(50, `"pinned":true,"hidden":true`, "LIMIT_EXCEEDED")
		ann.asks(`"conversations":{"hidden":true}`, `!"team:50"`)
		set(0, `"pinned":false`)
		set(50, `"pinned":true`)
	})
}

func TestNotificationSettings(t *testing.T) {
	talking(t, func(t *testing.T, w *world) {
		ann, phone := user(w, "ann"), w.dial()
		phone.connectAs(&wire.Connect{Token: "ann", DeviceId: "phone", Conversations: true})
		quiet := func(start, zone string) string {
			return fmt.Sprintf(`"notifications.set":{$id,"quiet_hours":{"start":%q,"end":"07:00","time_zone":%q}}`,
				start, zone)
		}
		ann.asks(quiet("22:00", "America/Argentina/Buenos_Aires"), "22:00")
		phone.heard(time.Second, `"notifications":{"quiet_hours":{"start":"22:00"`)
		weekly := func(days string) string { return strings.Replace(quiet("22:00", "UTC"), "}}", ","+days+"}}", 1) }
		const weekend = `"saturday":{},"sunday":{"start":"00:00","end":"24:00"}`
		ann.asks(weekly(weekend), weekend)
		for _, bad := range []string{`{"start":"09:00"}`, `{"start":"24:00","end":"09:00"}`} {
			ann.asks(weekly(`"monday":`+bad), "quiet_hours.monday: start and end")
		}
		for _, bad := range [][2]string{
			{"7:30", "UTC"}, {"24:00", "UTC"}, {"07:00", "UTC"},
			{"21:00", ""}, {"21:00", "Local"}, {"21:00", "Mars/Base"},
		} {
			ann.asks(quiet(bad[0], bad[1]), "BAD_REQUEST")
		}
		ann.asks(`"notifications":{}`, "22:00")
		ann.asks(`"notifications.set":{}`)
		phone.heard(time.Second, `"notifications":{}`)
		ann.asks(`"notifications":{}`, "!22:00")
	})
}

func TestBackendOpensADirectConversation(t *testing.T) {
	talking(t, func(t *testing.T, w *world) {
		ann, bob, cat := conversing(w, "ann"), conversing(w, "bob"), conversing(w, "cat")
		room := wire.DirectRoom("ann", "bob")
		ann.asks(`"room.open":{"user":"bob"}`, "PERMISSION_DENIED")
		has(t, w.backendFor("ann", `"room.open":{"user":"bob",$id}`), room, `"members":2`)
		ann.heard(time.Second, room, `"user":"bob"`)
		bob.heard(0, room, `"user":"ann"`, `!"unread"`)

		ann.asks(`"room.quit":{"room":"` + room + `"}`)
		ann.asks(`"conversations":{}`, "!"+room)
		has(t, w.backendFor("ann", `"room.open":{"room":"`+room+`",$id}`), `"members":2`)
		ann.asks(`"conversations":{}`, room)
		w.backend(`"room.create":{"room":"team:1","members":["ann"]}`)
		has(t, w.backendFor("ann", `"room.open":{"room":"team:1"}`), "there is no room")

		cat.asks(`"block":{"add":["ann"]}`)
		has(t, w.backendFor("ann", `"room.open":{"user":"cat",$id}`), `"members":2`)
		ann.asks(`"send":{"user":"cat",$id,"body":"secret"}`)
		cat.heard(time.Second, "!direct:")
		cat.asks(`"conversations":{}`, "!direct:")
	})
}

func TestCastInAnEphemeralRoom(t *testing.T) {
	talking(t, func(t *testing.T, w *world) {
		ann, bob, cat, dan := user(w, "ann"), user(w, "bob"), user(w, "cat"), user(w, "dan")
		cast := func(body, rest string) string { return fmt.Sprintf(`"cast":{"room":"page","body":%q%s}`, body, rest) }
		ann.asks(cast("early", ""), "PERMISSION_DENIED")
		ann.asks(`"block":{"add":["bob"]}`)
		dan.asks(`"status":{"state":"invisible"}`)
		for _, c := range []*client{ann, bob, cat, dan} {
			c.asks(`"room.enter":{"room":"page"}`)
		}
		time.Sleep(time.Second)
		cat.asks(cast("cat-all", `,"key":"cursor"`))
		cat.asks(cast("cat-ann", `,"to":"ann"`))
		dan.asks(cast("dan-all", ""))
		ann.heard(0, `{"room":"page","from":"cat","key":"cursor","body":"cat-all"}`, "cat-ann", "!dan-all")
		bob.heard(0, "cat-all", "!cat-ann")

		bob.asks(cast("bob-all", ""))
		bob.asks(cast("bob-ann", `,"to":"ann"`))
		ann.heard(time.Second, "!bob-")
		ann.asks(cast("ann-all", ""))
		has(t, w.backendFor("", cast("backend", "")), `"cast":{}`)
		bob.heard(time.Second, "backend", "!ann-all")
		cat.heard(0, "bob-all", "ann-all", "!bob-ann", "!cat-")
	})
}
