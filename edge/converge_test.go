package edge_test

import (
	"fmt"
	"testing"
	"testing/synctest"
	"time"

	"muster/actors"
	"muster/actors/match"
	"muster/clients/wire"
	"muster/edge"
)

// cancels sends a copy of a command with the flag cancel, and checks the reply.
func (c *client) cancels(command *wire.Command, want ...string) {
	c.t.Helper()
	has(c.t, asJSON(c.reply(c.send(&wire.Command{Method: command.Method, Cancel: true}))), want...)
}

func TestCancelledCommandNeverHappens(t *testing.T) {
	due := `"due":` + fmt.Sprint(time.Date(2000, 2, 1, 0, 0, 0, 0, time.UTC).UnixMilli()) // a month into the test
	for name, text := range map[string]string{
		"send":         say,
		"scheduled":    `"send":{"room":"x:1",$id,"body":1,` + due + `}`,
		"create":       `"room.create":{"kind":"team",$id}`,
		"join":         `"room.join":{"room":"x:2",$id}`,
		"conversation": `"conversation":{"room":"x:1","hidden":true,$id}`,
		"block":        `"block":{"add":["bob"],$id}`,
		"status":       `"status":{"state":"dnd",$id}`,
		"publish":      `"publish":{"user":"bob","body":1,$id}`,
	} {
		t.Run(name, func(t *testing.T) {
			talking(t, func(t *testing.T, w *world) {
				w.backend(`"room.create":{"room":"x:1","members":["ann"]}`)
				w.backend(`"room.create":{"room":"x:2","settings":{"join":"everyone"}}`)
				ann := user(w, "ann|caps=*,send,room.create,room.join,publish")
				time.Sleep(time.Second)
				delayed, applied := commandOf(t, text), commandOf(t, text)
				ann.cancels(delayed, "CONFLICT", "cancelled")
				ann.resends(delayed, "CONFLICT")
				ann.resends(applied, `!"error"`)
				ann.cancels(applied, `!"error"`)
			})
		})
	}
}

func TestInvalidCancelAndEpoch(t *testing.T) {
	talking(t, func(t *testing.T, w *world) {
		ann := user(w, "ann")
		for _, command := range []string{
			`"cancel":true,"block":{"add":["bob"]}`, `"cancel":true,"delete":{"room":"x:1","offset":2,$id}`,
			`"cancel":true,"ping":{}`, `"epoch":"1","room.get":{"room":"x:1"}`, `"epoch":"0000000000000001","ping":{}`,
		} {
			ann.asks(command, "BAD_REQUEST")
		}
	})
}

func TestRetryKeepsTheStatusOfAnotherDevice(t *testing.T) {
	for _, c := range []struct{ first, later, want string }{
		{`"status":{"state":"dnd",$id}`, `"status":{"state":"away"}`, `"state":"away"`},
		{`"status":{"state":"dnd",$id}`, `"status":{"state":"invisible"}`, `"invisible":true`},
		{`"status":{"state":"invisible","text":"gone",$id}`, `"status":{"state":"online"}`, `!"invisible"`},
		{`"claim":{"id":"call","text":"first","ttl_ms":600000,$id}`, `"claim.end":{"id":"call"}`, "!first"},
	} {
		talking(t, func(t *testing.T, w *world) {
			laptop, phone, first := user(w, "ann"), w.dial(), commandOf(t, c.first)
			phone.connectAs(&wire.Connect{Token: "ann", DeviceId: "phone"})
			laptop.resends(first, `!"error"`)
			phone.asks(c.later)
			time.Sleep(time.Second)
			laptop.resends(first, `!"error"`)
			self := w.dial().connectAs(&wire.Connect{Token: "ann", DeviceId: "tablet"}).Self
			has(t, string(self.AppendJSON(nil)), c.want)
		})
	}
}

func TestRetrySetsASessionClaimInANewSession(t *testing.T) {
	talking(t, func(t *testing.T, w *world) {
		first, claim := user(w, "ann"), commandOf(t, `"claim":{"id":"call","text":"in a call",$id}`)
		first.resends(claim, `!"error"`)
		first.asks(`"bye":{}`)
		user(w, "ann").resends(claim, `!"error"`)
		self := w.dial().connectAs(&wire.Connect{Token: "ann", DeviceId: "tablet"}).Self
		has(t, string(self.AppendJSON(nil)), "in a call")
	})
}

func TestScheduledChangesAreAnnouncedAndAppliedOnce(t *testing.T) {
	talking(t, func(t *testing.T, w *world) {
		w.backend(`"room.create":{"room":"x:1","members":["ann"]}`)
		phone, restricted, laptop := conversing(w, "ann"), w.dial(), w.dial()
		restricted.connectAs(&wire.Connect{Token: "ann|only=y:1", DeviceId: "d2", Conversations: true})
		laptop.connectAs(&wire.Connect{Token: "ann", DeviceId: "d3"})
		send := fmt.Sprintf(`"send":{"room":"x:1",$id,"body":1,"due":%d}`, time.Now().UnixMilli()+9000)
		id := laptop.asks(send).GetSend().ClientId
		phone.heard(time.Second, `"scheduled":["x:1"]`)
		restricted.heard(0, "!x:1")

		change := func(body string) *wire.Command {
			c := commandOf(t, `"scheduled":{"room":"x:1",$id,"body":"`+body+`"}`)
			m := c.GetScheduled()
			m.ChangeId, m.ClientId = m.ClientId, id
			return c
		}
		first := change("first")
		laptop.resends(first, "first")
		laptop.resends(change("second"), "second")
		laptop.resends(first, "second")
		phone.heard(time.Second, `"scheduled":["x:1"]`)
		phone.heard(10*time.Second, `"scheduled":["x:1"]`, `"body":"second"`)
	})
}

func TestHistorySettingReloadsClients(t *testing.T) {
	talking(t, func(t *testing.T, w *world) {
		w.backend(`"room.create":{"room":"x:1"}`)
		w.backend(`"send":{"room":"x:1",$id,"body":1,"preview":"early"}`)
		w.backend(`"room.add":{"room":"x:1","users":["ann"]}`)
		ann := conversing(w, "ann")
		w.backend(`"room.set":{"room":"x:1","settings":{"history":"since_join"}}`)
		ann.heard(time.Second, `"reload":{"from":1,"to":3}`, `"conversations":[`, `"first":3`, "!early")
		w.backend(`"room.set":{"room":"x:1","settings":{"history":"since_join"}}`)
		ann.heard(time.Second, "changed", "!reload")
		w.backend(`"room.set":{"room":"x:1","settings":{"history":"all"}}`)
		ann.heard(time.Second, `"reload":{"from":1,"to":5}`, "early", `!"first"`)
	})
}

func TestRetentionIsPushed(t *testing.T) {
	talking(t, func(t *testing.T, w *world) {
		w.backend(`"room.create":{"room":"x:1","members":["ann","bob"],"settings":{"keep_ms":60000}}`)
		w.backend(`"send":{"room":"x:1",$id,"body":1}`)
		time.Sleep(time.Second)
		follower, occupant := conversing(w, "ann"), user(w, "bob")
		occupant.asks(`"room.enter":{"room":"x:1"}`)
		follower.heard(70*time.Second, `"trimmed":[{"room":"x:1","first":3}]`)
		occupant.heard(0, `"trimmed":[{"room":"x:1","first":3}]`)
		follower.asks(`"conversations":{}`, `"first":3`)
	})
}

func TestEndedTicketKeepsItsReason(t *testing.T) {
	kinds := map[string]*wire.RoomSettings{"duel": {Lobby: &wire.LobbySettings{Group: "game"}}}
	pools, err := match.Pools([]string{"duel:kind=duel", "other:kind=duel"}, kinds)
	if err != nil {
		t.Fatal(err)
	}
	synctest.Test(t, func(t *testing.T) {
		core := actors.Config{RoomDefaults: kinds, Pools: pools}
		w := newWorldOn(t, core, openToRooms, func(c *edge.Config) { c.NoPoller = true })
		time.Sleep(4 * time.Second)
		ann := user(w, "ann")
		ann.asks(`"queue.join":{"pool":"other"}`)
		ann.asks(`"queue.join":{"pool":"duel","ttl_ms":10000,"switch":true}`)
		time.Sleep(15 * time.Second)
		ann.asks(`"lobby.mine":{}`, `"ended":[`, `"reason":"replaced"`, `"reason":"expired"`, `"users":["ann"]`)
		ann.asks(`"queue.join":{"pool":"duel"}`)
		ann.asks(`"lobby.mine":{}`, "waiting", "!expired")
	})
}

func TestConnectDeclaresResends(t *testing.T) {
	for _, c := range []struct {
		client  string
		resends bool
		want    string
	}{{"muster.js", false, "UNKNOWN_TARGET"}, {"my-app", true, `"offset":3`}} {
		talking(t, func(t *testing.T, w *world) {
			ann, message := w.dial(), commandOf(t, say)
			ann.connectAs(&wire.Connect{
				Token: "ann", DeviceId: "d1", Client: c.client, Attempt: 2e12, Resends: &c.resends,
			})
			w.backend(`"room.create":{"room":"x:1"}`)
			ann.resends(message, "UNKNOWN_TARGET")
			w.backend(`"room.add":{"room":"x:1","users":["ann"]}`)
			ann.resends(message, c.want)
		})
	}
}

func TestRefreshListsDeniedSubscriptions(t *testing.T) {
	talking(t, func(t *testing.T, w *world) {
		ann := user(w, "ann")
		ann.asks(`"refresh":{"token":"ann|caps=watch,lobby.list"}`,
			`"denied":["room.enter","conversations","profiles"]`)
		ann.asks(`"refresh":{"token":"ann"}`, `"refresh"`, "!denied")
	})
}
