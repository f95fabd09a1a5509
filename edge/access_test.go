package edge_test

import (
	"testing"
	"testing/synctest"
	"time"

	"muster/actors"
	"muster/actors/match"
	"muster/clients/wire"
	"muster/edge"
	"muster/edge/hooks"
)

func TestRefreshAppliesNewCaps(t *testing.T) {
	talking(t, func(t *testing.T, w *world) {
		w.backend(`"room.create":{"room":"team:a","members":["ann","bob"]}`)
		w.backend(`"room.create":{"room":"team:b","members":["ann","bob"]}`)
		ann, bob, cat, dan := user(w, "ann"), user(w, "bob", "ann"), user(w, "cat"), user(w, "dan")
		ann.asks(`"contact":{"user":"cat","action":"subscribe"}`)
		cat.asks(`"contact":{"user":"ann","action":"approve"}`)
		for _, command := range []string{
			`"watch":{"add":["bob"],"contacts":true}`, `"conversations":{}`, `"room.enter":{"room":"team:b"}`,
			`"room.enter":{"room":"page"}`, `"lobby.list":{"kind":"game","watch":"all"}`,
			`"claim":{"id":"c","text":"playing"}`,
		} {
			ann.asks(command)
		}
		// act causes one push of each kind for Ann, and returns a text from each.
		act := func(n string) []string {
			bob.asks(`"status":{"text":"watched` + n + `"}`)
			cat.asks(`"status":{"text":"contact` + n + `"}`)
			bob.asks(`"send":{"room":"team:a",$id,"body":"followed` + n + `"}`)
			bob.asks(`"send":{"room":"team:b",$id,"body":"entered` + n + `"}`)
			dan.asks(`"room.enter":{"room":"page","info":"occupant` + n + `"}`)
			user(w, "stranger"+n).asks(`"contact":{"user":"ann","action":"subscribe"}`)
			w.backend(`"room.create":{"room":"game:listed%s","settings":{"lobby":{"listed":true}}}`, n)
			w.backend(`"room.create":{"room":"team:added%s","members":["ann"]}`, n)
			var texts []string
			for _, kind := range []string{
				"watched", "contact", "followed", "entered", "occupant", "stranger", "listed", "added",
			} {
				texts = append(texts, kind+n)
			}
			return texts
		}
		ann.asks(`"refresh":{"token":"ann|caps=*"}`)
		ann.heard(3*time.Second, act("1")...)
		bob.asks(`"query":{"users":["ann"]}`, "playing")

		id := ann.send(commandOf(t, `"refresh":{"token":"ann|caps=ping"}`))
		ann.heard(time.Second, `"refresh":{`, `"expelled":["team:b"]`, `"expelled":["page"]`,
			`{"user":"bob","state":"unknown"}`, `{"user":"cat","state":"unknown"}`)
		act("2")
		ann.heard(3*time.Second, `!"push"`)
		bob.asks(`"query":{"users":["ann"]}`, `"online"`, "!playing")
		dan.asks(`"room.window":{"room":"page"}`, "dan", "!ann")
		if ann.asks(`"ping":{}`).Id != id+1 {
			t.Error("the session has ended")
		}
	})
}

func TestRefreshKeepsWhatCapsStillAllow(t *testing.T) {
	talking(t, func(t *testing.T, w *world) {
		w.backend(`"room.create":{"room":"game:1","settings":{"join":"everyone","lobby":{}}}`)
		ann, bob := user(w, "ann", "bob"), user(w, "bob")
		ann.asks(`"room.join":{"room":"game:1"}`)
		ann.asks(`"room.enter":{"room":"page"}`)
		ann.asks(`"status":{"text":"lunch","ttl_ms":60000}`)
		ann.send(commandOf(t, `"refresh":{"token":"ann|caps=watch,status,room.join"}`))
		ann.heard(time.Second, `"expelled":["page"]`, `!"expelled":["game:1"]`)
		bob.asks(`"status":{"text":"visible"}`)
		w.backend(`"send":{"room":"game:1",$id,"body":"audible"}`)
		ann.heard(2*time.Second, "visible", "audible")
		bob.asks(`"query":{"users":["ann"]}`, "lunch")
	})
}

// Commands that wait for connect, or for a join, start after the token that allowed them has been replaced.
func TestRefreshAppliesToPendingCommands(t *testing.T) {
	const refresh = `{"id":9,"refresh":{"token":"ann|caps=ping"}}`
	for _, frames := range [][]string{
		{`{"id":1,"connect":{"token":"ann","device_id":"d","watch":["bob"],"conversations":true}}` + "\n" + refresh},
		{
			`{"id":1,"connect":{"token":"ann","device_id":"d"}}`,
			`{"id":2,"room.join":{"room":"game:1"}}` + "\n" + `{"id":3,"watch":{"add":["bob"]}}` + "\n" +
				`{"id":4,"conversations":{}}` + "\n" + refresh,
		},
	} {
		talking(t, func(t *testing.T, w *world) {
			w.backend(`"room.create":{"room":"game:1","settings":{"join":"everyone","lobby":{}}}`)
			w.backend(`"room.create":{"room":"team:a","members":["ann"]}`)
			ann, bob := w.dial(), user(w, "bob")
			for _, frame := range frames {
				ann.raw(frame)
				ann.heard(time.Second)
			}
			bob.asks(`"status":{"text":"secret"}`)
			w.backend(`"send":{"room":"game:1",$id,"body":"secret"}`)
			w.backend(`"send":{"room":"team:a",$id,"body":"secret"}`)
			ann.heard(2*time.Second, "!secret")
			ann.asks(`"ping":{}`)
		})
	}
}

func TestResumedSessionLosesForbiddenClaims(t *testing.T) {
	talking(t, func(t *testing.T, w *world) {
		first, bob := w.dial(), user(w, "bob")
		id := first.asks(`"connect":{"token":"ann","device_id":"d","attempt":1}`).GetConnect().SessionId
		first.asks(`"claim":{"id":"c","text":"playing"}`)
		w.dial().asks(`"connect":{"token":"ann|caps=ping","device_id":"d","attempt":2,"session_id":"`+id+`"}`,
			`"resumed":true`)
		bob.asks(`"query":{"users":["ann"]}`, `"online"`, "!playing")
	})
}

func TestRestrictedTokenReachesNoOtherUser(t *testing.T) {
	talking(t, func(t *testing.T, w *world) {
		w.backend(`"room.create":{"room":"game:party","members":["ann","bob"],"settings":{"lobby":{"group":"p"}}}`)
		w.backend(`"room.add":{"room":"game:party","users":["ann"],"role":"owner"}`)
		w.backend(`"room.create":{"room":"game:1","settings":{"join":"everyone","lobby":{"listed":true}}}`)
		ann := user(w, "ann|only=game:*")
		ann.asks(`"room.join":{"room":"game:1","party":"game:party"}`, "restricted")
		ann.asks(`"room.join":{"quick":{"kind":"game"},"party":"game:party",$id}`, "restricted")
		ann.asks(`"room.join":{"room":"game:1"}`, `"members":1`)
		user(w, "cat").asks(`"contact":{"user":"ann","action":"subscribe"}`)
		ann.heard(time.Second, "!cat")
	})
}

func TestTypingNeedsPermissionToWrite(t *testing.T) {
	talking(t, func(t *testing.T, w *world) {
		w.backend(`"room.create":{"room":"team:a","members":["ann","bob"]}`)
		ann, bob := user(w, "ann"), user(w, "bob")
		ann.asks(`"room.enter":{"room":"team:a"}`)
		bob.asks(`"room.enter":{"room":"team:a"}`)
		for _, step := range [][2]string{
			{`"room.mute":{"room":"team:a","users":["bob"],"until":9999999999999}`, `!"typing"`},
			{`"room.mute":{"room":"team:a","users":["bob"]}`, `"typing"`},
			{`"room.set":{"room":"team:a","settings":{"closed":true}}`, `!"typing"`},
		} {
			w.backend("%s", step[0])
			bob.asks(`"typing":{"room":"team:a"}`)
			ann.heard(4*time.Second, step[1])
		}
	})
}

func TestLobbySecretsReachOnlyMembers(t *testing.T) {
	talking(t, func(t *testing.T, w *world) {
		w.backend(`"room.create":{"room":"game:1","members":["ann","bob"],"settings":{"enter":"everyone",` +
			`"lobby":{"owner":"oldest","countdown_ms":0,"min_ready":1,"conversation":true}}}`)
		ann, bob, zoe := user(w, "ann"), conversing(w, "bob"), user(w, "zoe")
		ann.asks(`"room.enter":{"room":"game:1"}`)
		zoe.asks(`"room.enter":{"room":"game:1"}`)
		ann.asks(`"lobby.start":{"room":"game:1"}`)
		w.backend(`"room.set":{"room":"game:1","settings":{"lobby":{"code":true}}}`)
		w.backend(`"lobby.server":{"room":"game:1","address":"udp://secret","data":{"key":"secret"}}`)
		time.Sleep(time.Second)
		code := `"` + w.backend(`"room.get":{"room":"game:1"}`).GetRoomGet().GetLobby().GetCode() + `"`
		if len(code) != wire.LobbyCodeLength+2 {
			t.Fatalf("the code is %s", code)
		}
		ann.heard(0, code, "udp://secret", `"key":"secret"`)
		bob.heard(0, code, "udp://secret")
		zoe.heard(0, `"phase":"in_game"`, "!"+code, "!secret", "!missed")
		zoe.asks(`"history":{"room":"game:1"}`, `"phase":"in_game"`, "!"+code, "!secret")

		w.backend(`"room.remove":{"room":"game:1","users":["ann","bob"]}`)
		w.backend(`"lobby.server":{"room":"game:1","address":"udp://moved"}`)
		ann.heard(time.Second, `"reason":"kicked"`, "!moved")
		bob.heard(0, `"gone":true`, "!moved")
	})
}

func TestTicketPushesNeedPermission(t *testing.T) {
	kinds := map[string]*wire.RoomSettings{"duel": {Lobby: &wire.LobbySettings{Group: "game"}}}
	pools, err := match.Pools([]string{"duel:kind=duel"}, kinds)
	if err != nil {
		t.Fatal(err)
	}
	synctest.Test(t, func(t *testing.T) {
		core := actors.Config{RoomDefaults: kinds, Pools: pools}
		w := newWorldOn(t, core, openToRooms, func(c *edge.Config) { c.NoPoller = true })
		time.Sleep(4 * time.Second)
		ann, allowed, forbidden := user(w, "ann"), w.dial(), w.dial()
		allowed.connectAs(&wire.Connect{Token: "ann|caps=lobby.mine", DeviceId: "allowed"})
		forbidden.connectAs(&wire.Connect{Token: "ann|caps=ping", DeviceId: "forbidden"})
		ann.asks(`"queue.join":{"pool":"duel"}`)
		allowed.heard(time.Second, `"ticket"`)
		forbidden.heard(0, `!"ticket"`)
	})
}

func TestRefreshAppliesToHeldCommands(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		verdict := make(chan struct{})
		w := bubble(t, openToRooms, func(c *edge.Config) {
			c.Check.Kinds = map[string]bool{"*": true}
			c.Check.Ask = func([]byte) (hooks.Verdict, error) {
				<-verdict
				return hooks.Verdict{Allow: new(true)}, nil
			}
		})
		time.Sleep(4 * time.Second)
		w.backend(`"room.create":{"room":"team:a","members":["ann"]}`)
		ann := user(w, "ann")
		ann.send(commandOf(t, `"send":{"room":"team:a",$id,"body":1}`)) // holds back the watch
		watch := ann.send(commandOf(t, `"watch":{"add":["bob"]}`))
		ann.asks(`"refresh":{"token":"ann|caps=ping"}`)
		close(verdict)
		has(t, asJSON(ann.reply(watch)), "PERMISSION_DENIED")
	})
}
