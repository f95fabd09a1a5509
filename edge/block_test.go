package edge_test

import (
	"fmt"
	"testing"
	"time"

	"muster/clients/wire"
)

func TestBlockedUsersFirstMessageOpensNoConversation(t *testing.T) {
	talking(t, func(t *testing.T, w *world) {
		ann, bob := conversing(w, "ann"), conversing(w, "bob")
		room := `"room":"` + wire.DirectRoom("ann", "bob") + `"`
		ann.asks(`"block":{"add":["bob"]}`)
		bob.asks(`"send":{"user":"ann",$id,"body":"secret","preview":"secret"}`)
		bob.asks(`"conversations":{}`, `"preview":"secret"`, `"count":1`)
		ann.heard(time.Second, "!direct:")
		ann.asks(`"conversations":{}`, "!direct:")
		ann.asks(`"history":{"user":"bob"}`, "UNKNOWN_TARGET")
		ann.asks(`"room.enter":{`+room+`}`, "UNKNOWN_TARGET")

		ann.asks(`"block":{"remove":["bob"]}`)
		ann.heard(time.Second, "!direct:")
		bob.asks(`"send":{"user":"ann",$id,"body":"hello","preview":"hello"}`)
		ann.heard(time.Second, "hello", "!secret")
		ann.asks(`"conversations":{}`, `"preview":"hello"`, `"unread":1`, `"count":1`)
		bob.asks(`"conversations":{}`, `"preview":"hello"`, `"count":2`)
	})
}

func TestBlockerCanOpenTheConcealedConversation(t *testing.T) {
	talking(t, func(t *testing.T, w *world) {
		ann, bob := conversing(w, "ann"), conversing(w, "bob")
		ann.asks(`"block":{"add":["bob"]}`)
		bob.asks(`"send":{"user":"ann",$id,"body":"secret"}`)
		ann.asks(`"send":{"user":"bob",$id,"body":"stop","preview":"stop"}`)
		bob.heard(time.Second, "stop")
		bob.asks(`"send":{"user":"ann",$id,"body":"secret","preview":"secret"}`)
		ann.asks(`"conversations":{}`, "stop", "!secret", `!"unread"`)
	})
}

func TestBlockedUsersOtherDeviceFollowsTheirStream(t *testing.T) {
	talking(t, func(t *testing.T, w *world) {
		ann, bob, other := conversing(w, "ann"), user(w, "bob"), w.dial()
		other.connectAs(&wire.Connect{Token: "bob", DeviceId: "d2"})
		room := `"room":"` + wire.DirectRoom("ann", "bob") + `"`
		open := bob.asks(`"send":{"user":"ann",$id,"body":{},"open":true}`).GetSend().GetOffset()
		for _, c := range []*client{ann, bob, other} {
			c.asks(`"room.enter":{` + room + `}`)
		}
		ann.asks(`"block":{"add":["bob"]}`)
		ann.heard(time.Second)
		bob.asks(`"typing":{` + room + `}`)
		bob.asks(fmt.Sprintf(`"append":{%s,"offset":%d,"text":"secret"}`, room, open), `"length":6`)
		other.heard(time.Second, `"append"`, "secret")
		hidden := bob.asks(`"send":{"user":"ann",$id,"body":1}`).GetSend().GetOffset()
		w.backend(`"edit":{%s,$id,"offset":%d,"body":"secret edit"}`, room, hidden)
		other.heard(2*time.Minute, "secret edit", `"text":"secret"`)
		ann.heard(0, "!secret", "!typing")
		bob.asks(`"room.enter":{`+room+`}`, `"count":1`, "!ann")
		ann.asks(`"history":{`+room+`}`, "!secret", `!"open"`)
	})
}

func TestBlockSetWhileTheDirectRoomIsClosed(t *testing.T) {
	talking(t, func(t *testing.T, w *world) {
		ann, bob, room := user(w, "ann"), user(w, "bob|caps=*,send,unpin"), wire.DirectRoom("ann", "bob")
		at := bob.asks(`"send":{"user":"ann",$id,"body":1}`).GetSend().GetOffset()
		w.backend(`"pin":{"room":%q,"offset":%d}`, room, at)
		w.backend(`"room.set":{"room":%q,"settings":{"closed":true}}`, room)
		ann.asks(`"block":{"add":["bob"]}`)
		bob.asks(fmt.Sprintf(`"unpin":{"room":%q,"offset":%d}`, room, at))
		ann.asks(fmt.Sprintf(`"pins":{"room":%q}`, room), `"body":1`)
	})
}

func TestBlockDropsHeldOutboxEntries(t *testing.T) {
	talking(t, func(t *testing.T, w *world) {
		ann, cat := user(w, "ann"), user(w, "cat|caps=publish")
		bob := user(w, "bob|caps=*,publish,lobby.invite")
		bob.asks(`"publish":{"user":"ann",$id,"body":"secret"}`)
		cat.asks(`"publish":{"user":"ann",$id,"body":"welcome"}`)
		w.backend(`"room.create":{"room":"game:1","members":["bob"],"settings":{"join":"everyone","lobby":{}}}`)
		w.backend(`"room.add":{"room":"game:1","users":["bob"],"role":"owner"}`)
		bob.asks(`"lobby.invite":{"room":"game:1",$id,"users":["ann"]}`)
		ann.asks(`"block":{"add":["bob"]}`)
		bob.asks(`"lobby.invite":{"room":"game:1",$id,"users":["ann"],"end":true}`)
		time.Sleep(time.Second)

		phone := w.dial()
		reply := phone.connectAs(&wire.Connect{Token: "ann", DeviceId: "phone", Outbox: &wire.OutboxPosition{}})
		time.Sleep(time.Second)
		received := fmt.Sprint(reply, phone.frames())
		has(t, received, "welcome", "!secret", "!game:1")
	})
}
