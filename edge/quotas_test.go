package edge_test

import (
	"fmt"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"muster/actors"
	"muster/actors/conversations"
	"muster/actors/link"
	"muster/clients/wire"
	"muster/edge"
)

// withQuotas runs a test in virtual time, with default rate limits and the given quotas.
func withQuotas(t *testing.T, quotas conversations.Quotas, test func(t *testing.T, w *world)) {
	synctest.Test(t, func(t *testing.T) {
		w := newWorldOn(t, actors.Config{Quotas: quotas}, openToRooms, func(c *edge.Config) { c.NoPoller = true })
		time.Sleep(4 * time.Second)
		test(t, w)
	})
}

// createRoom returns the field "room" for a new room.
func (c *client) createRoom(fields string, want ...string) string {
	c.t.Helper()
	return `"room":"` + c.asks(`"room.create":{$id,`+fields+`}`, want...).GetRoomCreate().GetRoom() + `"`
}

func (c *client) countConversations() int {
	c.t.Helper()
	return len(c.asks(`"conversations":{}`).GetConversations().GetConversations())
}

// userList returns a JSON array of n user IDs.
func userList(prefix string, n int) string {
	ids := make([]string, n)
	for i := range ids {
		ids[i] = fmt.Sprintf(`"%s%d"`, prefix, i)
	}
	return "[" + strings.Join(ids, ",") + "]"
}

const (
	withAnn  = `"kind":"team","members":["ann"]`
	greetAnn = `"send":{"user":"ann",$id,"body":1}`
)

func TestStrangersCannotFillAConversationList(t *testing.T) {
	quotas := conversations.Quotas{Conversations: 3, FromStrangers: 3, FromOneUser: 2}
	withQuotas(t, quotas, func(t *testing.T, w *world) {
		ann, eve, bob, cat, dan := user(w, "ann"), user(w, "eve"), user(w, "bob"), user(w, "cat"), user(w, "dan")
		eve.createRoom(withAnn, `"members":2`)
		eve.createRoom(withAnn, `"members":2`)
		eve.createRoom(withAnn, `"members":1`) // one user's share is used up
		bob.asks(greetAnn)
		cat.asks(greetAnn, "LIMIT_EXCEEDED") // and now that of all strangers
		if n := cat.countConversations(); n != 0 {
			t.Errorf("the rejected message has left %d conversations", n)
		}

		dan.asks(`"contact":{"user":"ann","action":"subscribe"}`)
		ann.asks(`"contact":{"user":"dan","action":"approve"}`)
		dan.asks(greetAnn)
		ann.createRoom(`"kind":"team"`)
		ann.createRoom(`"kind":"team"`)
		ann.createRoom(`"kind":"team"`, "LIMIT_EXCEEDED")
		if w.backend(`"room.create":{"room":"team:all","members":["ann"]}`) == nil || ann.countConversations() != 7 {
			t.Errorf("the backend could not add the user: %d conversations", ann.countConversations())
		}
	})
}

func TestReopenedRoomsCountTowardsTheirOrigin(t *testing.T) {
	withQuotas(t, conversations.Quotas{FromOneUser: 2}, func(t *testing.T, w *world) {
		ann, eve := user(w, "ann"), user(w, "eve")
		var rooms []string
		for range 4 {
			rooms = append(rooms, eve.createRoom(withAnn+`,"settings":{"closed":true}`, `"members":2`))
		}
		for _, room := range rooms {
			eve.asks(`"room.set":{`+room+`,"settings":{"closed":false}}`, `"members":2`)
			ann.asks(`"room.get":{`+room+`}`, `"role":"member"`)
		}
		if n := ann.countConversations(); n != 2 {
			t.Errorf("one stranger has added %d conversations", n)
		}
	})
}

func TestReopeningIgnoresTheQuotaForOwnRoomsAndTheBackend(t *testing.T) {
	withQuotas(t, conversations.Quotas{Conversations: 1, FromStrangers: 1}, func(t *testing.T, w *world) {
		const closed = `,"settings":{"closed":true}`
		ann, eve := user(w, "ann"), user(w, "eve")
		own, added := ann.createRoom(`"kind":"team"`+closed), eve.createRoom(withAnn+closed)
		ann.createRoom(`"kind":"team"`)
		eve.createRoom(withAnn, `"members":2`)
		ann.asks(`"room.set":{`+own+`,"settings":{"closed":false}}`, `"role":"owner"`)
		if w.backend(`"room.set":{%s,"settings":{"closed":false}}`, added) == nil || ann.countConversations() != 4 {
			t.Errorf("%d of 4 conversations are listed", ann.countConversations())
		}
	})
}

func TestQuittingADirectRoomFreesItsSlot(t *testing.T) {
	withQuotas(t, conversations.Quotas{FromStrangers: 1}, func(t *testing.T, w *world) {
		ann, bob, cat := conversing(w, "ann"), conversing(w, "bob"), user(w, "cat")
		room := `"room":"` + wire.DirectRoom("ann", "bob") + `"`
		bob.asks(`"send":{"user":"ann",$id,"body":"first"}`)
		cat.asks(greetAnn, "LIMIT_EXCEEDED")
		ann.heard(time.Second, "direct:")
		bob.heard(0)

		ann.raw(`{"room.quit":{` + room + `}}`)
		ann.heard(time.Second, `"gone":true`)
		bob.heard(0, "!direct:")
		bob.asks(`"react":{` + room + `,"offset":2,"key":"x"}`)
		ann.heard(2*time.Second, "!direct:")
		cat.asks(greetAnn)

		bob.asks(`"send":{"user":"ann",$id,"body":"no room"}`, "LIMIT_EXCEEDED")
		ann.asks(`"room.quit":{"room":"` + wire.DirectRoom("ann", "cat") + `"}`)
		bob.asks(`"send":{"user":"ann",$id,"body":"second"}`)
		ann.heard(time.Second, wire.DirectRoom("ann", "bob"))
		ann.asks(`"history":{`+room+`}`, "first", "second", "!no room")

		ann.asks(`"room.quit":{` + room + `}`)
		ann.asks(`"send":{"user":"bob",$id,"body":"back"}`)
		if n := ann.countConversations(); n != 1 {
			t.Errorf("%d conversations after the user's own message", n)
		}
	})
}

func TestScheduledMessagesBringBackADirectRoom(t *testing.T) {
	withQuotas(t, conversations.Quotas{}, func(t *testing.T, w *world) {
		ann, bob := user(w, "ann"), user(w, "bob")
		room := `"room":"` + wire.DirectRoom("ann", "bob") + `"`
		bob.asks(greetAnn)
		due := time.Now().Add(2 * time.Second).UnixMilli()
		for i, c := range []*client{ann, ann, bob, bob} {
			c.asks(fmt.Sprintf(`"send":{%s,$id,"body":"later%d","due":%d}`, room, i, due))
		}
		ann.asks(`"room.quit":{` + room + `}`)
		bob.asks(`"room.quit":{` + room + `}`)
		time.Sleep(4 * time.Second)
		for _, c := range []*client{ann, bob} {
			c.asks(`"history":{`+room+`}`, "later0", "later1", "later2", "later3")
			if n := c.countConversations(); n != 1 {
				t.Errorf("%d conversations after the scheduled messages", n)
			}
			c.asks(`"send":{` + room + `,$id,"body":"now"}`)
		}
	})
}

func TestCreatedRoomsCountUntilTheyEnd(t *testing.T) {
	withQuotas(t, conversations.Quotas{CreatedRooms: 3, CreatedLobbies: 2}, func(t *testing.T, w *world) {
		eve, bob := user(w, "eve"), user(w, "bob")
		eve.asks(`"room.quit":{` + eve.createRoom(`"kind":"team"`) + `}`)
		eve.asks(greetAnn)
		last := eve.createRoom(`"kind":"team"`)
		eve.createRoom(`"kind":"team"`, "LIMIT_EXCEEDED", "created too many rooms")
		eve.asks(`"send":{"user":"bob",$id,"body":1}`, "LIMIT_EXCEEDED")
		if n := bob.countConversations(); n != 0 {
			t.Errorf("the rejected message has given its recipient %d conversations", n)
		}
		eve.asks(greetAnn) // only creation is refused
		eve.asks(`"room.end":{` + last + `}`)
		eve.asks(`"send":{"user":"bob",$id,"body":1}`)

		const lobby = `"kind":"game","settings":{"lobby":{}}`
		const quick = `"room.join":{$id,"quick":{"kind":"solo","create":{"settings":{"lobby":{"capacity":1}}}}}`
		eve.asks(`"room.quit":{` + eve.createRoom(lobby) + `}`)
		eve.asks(quick)
		eve.createRoom(lobby, "LIMIT_EXCEEDED", "created too many lobbies")
		eve.asks(quick, "LIMIT_EXCEEDED")
		time.Sleep(2 * time.Minute) // the empty lobby ends
		eve.createRoom(lobby)
	})
}

func TestBansAndInvitesCountTowardsNamedUsers(t *testing.T) {
	withQuotas(t, conversations.Quotas{NamedUsers: 5}, func(t *testing.T, w *world) {
		eve := user(w, "eve")
		room := eve.createRoom(`"kind":"game","settings":{"lobby":{}},"members":` + userList("m", 2))
		eve.asks(`"lobby.invite":{` + room + `,"users":` + userList("i", 2) + `}`)
		eve.asks(`"room.remove":{`+room+`,"ban":true,"users":`+userList("b", 2)+`}`, "LIMIT_EXCEEDED")
		eve.asks(`"room.remove":{` + room + `,"ban":true,"users":["b0"]}`)
		eve.asks(`"room.add":{`+room+`,"users":["new"]}`, "LIMIT_EXCEEDED")
		eve.asks(`"room.mute":{`+room+`,"users":["new"],"until":9007199254740991}`, "LIMIT_EXCEEDED")
		eve.asks(`"room.remove":{` + room + `,"ban":true,"users":["m0"]}`)
		if w.backend(`"room.remove":{%s,"ban":true,"users":%s}`, room, userList("x", 10)) == nil {
			t.Error("the quota binds the backend")
		}
	})
}

func TestQuickJoinSkipsAbandonedLobbies(t *testing.T) {
	withQuotas(t, conversations.Quotas{}, func(t *testing.T, w *world) {
		const endless = `"settings":{"lobby":{"listed":true,"grace_ms":9007199254740991,"empty_ms":9007199254740991}}`
		const quick = `"room.join":{$id,"quick":{"kind":"game"}}`
		eve, ann := user(w, "eve"), user(w, "ann")
		eve.asks(`"room.quit":{` + eve.createRoom(`"kind":"game",`+endless) + `}`)
		room := eve.createRoom(`"kind":"game",` + endless)
		eve.asks(`"room.leave":{` + room + `}`)
		time.Sleep(5 * time.Second)
		ann.asks(quick, "UNKNOWN_TARGET")
		ann.asks(`"lobby.list":{"kind":"game"}`, `"total":2`, `"unattended":true`)

		eve.asks(`"room.enter":{` + room + `}`)
		time.Sleep(time.Second)
		ann.asks(quick, room)

		w.backend(`"room.create":{"room":"open:1","members":["bob"],%s}`, endless)
		time.Sleep(5 * time.Second)
		ann.asks(`"room.join":{$id,"quick":{"kind":"open"}}`, "open:1")
	})
}

func TestOneMemberCannotUseUpWhatARoomShares(t *testing.T) {
	withQuotas(t, conversations.Quotas{}, func(t *testing.T, w *world) {
		w.backend(`"room.create":{"room":"game:1","settings":{"join":"everyone","lobby":{}}}`)
		ann, eve, bob := user(w, "ann"), user(w, "eve"), user(w, "bob")
		for _, c := range []*client{ann, eve, bob} {
			c.asks(joinGame)
		}
		const stream = `"send":{"room":"game:1",$id,"body":1,"open":true}`
		for _, c := range []struct {
			limit   int
			command func(i int) string
		}{
			{32, func(int) string { return stream }},
			{5, func(i int) string {
				return `"lobby.invite":{"room":"game:1","users":` + userList(fmt.Sprint("u", i, "-"), 50) + `}`
			}},
		} {
			for i := range c.limit {
				eve.asks(c.command(i))
			}
			eve.asks(c.command(c.limit), "LIMIT_EXCEEDED")
			bob.asks(c.command(c.limit))
		}
		if w.backend(stream) == nil {
			t.Error("users have used up the backend's streams")
		}
	})
}

func TestEveryKindOfEntryCountsTowardsKeepBytes(t *testing.T) {
	withQuotas(t, conversations.Quotas{}, func(t *testing.T, w *world) {
		long := strings.Repeat("x", 120)
		for name, command := range map[string]func(room string, i int) string{
			"documents": func(room string, i int) string {
				return fmt.Sprintf(`"room.set":{%s,"document":{"members":{"k":"%016000d"}}}`, room, i)
			},
			"members": func(room string, i int) string {
				return fmt.Sprintf(`"room.mute":{%s,"users":%s,"until":%d}`, room, userList(long, 100), wire.NoEnd-i)
			},
		} {
			room := `"room":"team:` + name + `"`
			w.backend(`"room.create":{%s,"members":%s,"settings":{"keep_bytes":1048576}}`, room, userList(long, 100))
			for i := range 100 {
				w.backend("%s", command(room, i))
			}
			time.Sleep(5 * time.Second)
			page := w.backend(`"history":{%s,"limit":1}`, room).GetHistory()
			if kept := page.GetHead() - page.GetFirst(); kept < 60 || kept > 80 {
				t.Errorf("%s: 1 MiB holds %d entries of 14 to 16 KB", name, kept)
			}
		}
	})
}

func TestExpensiveCommandsAreChargedToTheirUser(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		w := bubble(t, openToRooms, func(c *edge.Config) { c.UserRate = 2 }) // a budget of 24 ms
		time.Sleep(4 * time.Second)
		for i := range 50 {
			w.backend(`"room.create":{"room":"game:%d","settings":{"lobby":{"listed":true,"empty_ms":3600000}},`+
				`"document":{"public":{"a":[%s1]}}}`, i, strings.Repeat("0,", 900))
		}
		w.backend(`"room.create":{"room":"team:big","members":["reader","writer"]}`)
		for range 20 {
			w.backend(`"send":{"room":"team:big",$id,"body":"%016000d"}`, 0)
		}
		query := `"kind":"game","filters":[` + strings.Repeat(`{"key":"public.a","op":"has","value":1},`, 8) +
			`{"key":"free","op":"<","value":-N}]`
		ann := user(w, "ann")
		for name, command := range map[string]string{
			"lister": `"lobby.list":{` + query + `}`,
			"joiner": `"room.join":{$id,"quick":{` + query + `}}`,
			"writer": `"send":{"room":"team:big",$id,"body":"` + strings.Repeat(" ", 16000) + `"}`,
			"adder":  `"room.add":{"room":"team:none","users":` + userList("u", 1000) + `}`,
			"reader": `"histories":{"rooms":[` + strings.Repeat(`{"room":"team:big"},`, 49) + `{"room":"team:big"}]}`,
		} {
			eve, limited := user(w, name), (*wire.Error)(nil)
			for i := 1; i < 100 && limited.GetName() != "RATE_LIMITED"; i++ {
				time.Sleep(time.Second / 2) // within the limit on commands
				unique := commandOf(t, strings.Replace(command, "-N", fmt.Sprint(-i), 1))
				limited = eve.reply(eve.send(unique)).GetError()
			}
			if !strings.Contains(limited.GetMessage(), "too expensive") {
				t.Fatalf("%s was never limited: %v", name, limited)
			}
			ann.asks(`"contacts":{}`)
			if name == "adder" { // reconnecting does not help
				eve.asks(`"room.add":{"room":"","users":[""]}`, "too expensive") // not even validated
				eve.reply(eve.send(commandOf(t, `"bye":{}`)))
				w.dial().asks(`"connect":{"token":"`+name+`","device_id":"d2"}`, "RATE_LIMITED")
			}
			time.Sleep(time.Duration(limited.RetryAfterMs)*time.Millisecond + time.Second)
			user(w, name).asks(`"contacts":{}`)
		}
		ann.asks(`"lobby.list":{"kind":"game","limit":1}`, `"total":50`)
	})
}

// A quota limits what a user creates, but not how often a room is created and then removed for exceeding it.
func TestUndoneCommandsAreCharged(t *testing.T) {
	withQuotas(t, conversations.Quotas{CreatedRooms: 1}, func(t *testing.T, w *world) {
		eve := user(w, "eve")
		eve.asks(greetAnn)
		for i := range 100 {
			time.Sleep(time.Second / 20) // within the limit on commands
			greeting := commandOf(t, fmt.Sprintf(`"send":{"user":"u%d",$id,"body":1}`, i))
			if err := eve.reply(eve.send(greeting)).GetError(); err.GetName() != "LIMIT_EXCEEDED" {
				if i < 50 || !strings.Contains(err.GetMessage(), "too expensive") {
					t.Fatalf("message %d: %v", i, err)
				}
				return
			}
		}
		t.Error("the user was never limited")
	})
}

// The command that clears a rule is tiny, but it notifies everybody whom the rule has named.
func TestClearingLargeRuleIsCharged(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		w := bubble(t, func(c *edge.Config) { c.UserRate = 2 }) // a budget of 24 ms, which refills in a minute
		time.Sleep(4 * time.Second)
		eve := user(w, "eve")
		eve.asks(`"audience":{"status":{"rule":"only","users":` + userList("u", 300) + `}}`)
		time.Sleep(80 * time.Second)
		eve.asks(`"audience":{"status":{"rule":"everyone"}}`)
		eve.asks(`"contacts":{}`, "too expensive")
	})
}

func TestScheduledMessagesArePaged(t *testing.T) {
	withQuotas(t, conversations.Quotas{}, func(t *testing.T, w *world) {
		ann := user(w, "ann")
		room, due := ann.createRoom(`"kind":"team"`), time.Now().Add(time.Hour).UnixMilli()
		for i := range int64(20) {
			ann.asks(fmt.Sprintf(`"send":{%s,$id,"due":%d,"body":"%016000d"}`, room, due-i%3, i))
		}
		all := ann.asks(`"scheduled":{}`).GetScheduled()
		if len(all.Messages) != 20 || all.Next != "" {
			t.Fatalf("a client that does not page gets %d messages", len(all.Messages))
		}
		for limit, wantPages := range map[int]int{3: 7, 100: 2} {
			n, pages := 0, 0
			for after := ""; pages == 0 || after != ""; pages++ {
				page := ann.asks(fmt.Sprintf(`"scheduled":{"limit":%d,"after":%q}`, limit, after)).GetScheduled()
				for _, m := range page.Messages {
					has(t, m.Send.ClientId, all.Messages[n].Send.ClientId)
					n++
				}
				after = page.Next
			}
			if n != 20 || pages != wantPages {
				t.Errorf("limit %d: %d messages in %d pages", limit, n, pages)
			}
		}
		ann.asks(`"scheduled":{"after":"nonsense"}`, "BAD_REQUEST")
		ann.asks(`"scheduled":{"limit":101}`, "BAD_REQUEST")
	})
}

// While a reply that is not paged is under way, the socket's next command has not started.
func TestUnpagedRepliesRunOneAtATime(t *testing.T) {
	movingLobby(t, faults{}, func(t *testing.T, c *cluster, ann *client) {
		home := link.ShardOf(app, link.KindUser, "ann")
		c.shut(home, c.home[home])
		list, get := ann.send(commandOf(t, `"scheduled":{}`)), ann.send(commandOf(t, `"room.get":{"room":"game:1"}`))
		ann.heard(100*time.Millisecond, "!room.get")
		c.open(home, c.other(home))
		has(t, asJSON(ann.reply(list)), `"scheduled"`)
		has(t, asJSON(ann.reply(get)), `"room.get"`)
	})
}

func TestCommandsThatWaitForAShardAreBoundedInBytes(t *testing.T) {
	movingLobby(t, faults{}, func(t *testing.T, c *cluster, ann *client) {
		bob := user(&c.world, "bob")
		bob.asks(joinGame)
		message := fmt.Sprintf(`"send":{"room":"game:1",$id,"body":"%016000d"}`, 0)
		var first, others uint64
		c.handOver(func() {
			first = ann.send(commandOf(t, message))
			for range 39 {
				ann.send(commandOf(t, message))
			}
			has(t, asJSON(ann.reply(first+39)), "MOVING")
			others = bob.send(commandOf(t, message))
		})
		has(t, asJSON(ann.reply(first)), `"offset"`)
		has(t, asJSON(bob.reply(others)), `"offset"`)
	})
}
