package edge_test

import (
	"fmt"
	"testing"
	"time"

	"muster/actors/link"
	"muster/clients/wire"
)

// roomsApart returns the IDs of two rooms of a kind, which share no shard with each other or with a third.
func roomsApart(kind string, third uint32) (ids []string) {
	taken := map[uint32]bool{third: true}
	for i := 0; len(ids) < 2; i++ {
		id := fmt.Sprint(kind, ":", i)
		if shard := link.ShardOf(app, link.KindRoom, id); !taken[shard] {
			taken[shard] = true
			ids = append(ids, id)
		}
	}
	return ids
}

// within fails the test if a step takes longer than a limit, in virtual time.
func within(t *testing.T, limit time.Duration, step func()) {
	t.Helper()
	began := time.Now()
	step()
	if took := time.Since(began); took > limit {
		t.Errorf("it took %v, want at most %v", took, limit)
	}
}

func TestPartialConversationList(t *testing.T) {
	seeking(t, func(t *testing.T, c *cluster) {
		ids := roomsApart("team", link.ShardOf(app, link.KindUser, "ann"))
		up, down, shard := ids[0], ids[1], link.ShardOf(app, link.KindRoom, ids[1])
		for _, id := range ids {
			c.backend(`"room.create":{"room":%q,"members":["ann"]}`, id)
		}
		time.Sleep(time.Second)
		c.shut(shard, c.home[shard])
		time.Sleep(time.Second)

		ann, call := c.dial(), c.calls()
		overHTTP := func(query string, want ...string) {
			_, body := call("GET", "/v1/users/ann/conversations"+query, "")
			has(t, body, want...)
		}
		partial := []string{up, "!" + down, `"partial":true`}
		within(t, time.Second, func() {
			connect := &wire.Connect{Token: "ann", DeviceId: "d1", Conversations: true, PartialConversations: true}
			reply := ann.reply(ann.send(&wire.Command{Method: &wire.Command_Connect{Connect: connect}}))
			has(t, asJSON(reply), partial...)
			ann.asks(`"conversations":{"partial":true}`, partial...)
			overHTTP("?partial=true", partial...)
		})
		ann.asks(`"conversations":{}`, "MOVING")
		overHTTP("", "!"+up, `"retryable":true`)

		c.open(shard, c.other(shard))
		ann.heard(time.Second, down)
		ann.asks(`"conversations":{"partial":true}`, up, down, "!partial")
		overHTTP("?partial=true", up, down, "!partial")
	})
}

func TestPartialLobbyList(t *testing.T) {
	seeking(t, func(t *testing.T, c *cluster) {
		const list = `"lobby.list":{"kind":"game","partial":true}`
		home := link.ListShard(app, "game")
		ids, bob := roomsApart("game", home), user(&c.world, "bob")
		if home == link.ShardOf(app, link.KindUser, "bob") {
			t.Fatal("the test needs a user in another shard")
		}
		up, down, shard := ids[0], ids[1], link.ShardOf(app, link.KindRoom, ids[1])
		for _, id := range ids {
			c.backend(`"room.create":{"room":%q,"settings":{"lobby":{"listed":true,"empty_ms":600000}}}`, id)
		}
		bob.asks(list, up, down, "!partial") // a new directory waits for healthy shards
		c.shut(shard, c.home[shard])
		c.shut(home, c.home[home])
		time.Sleep(time.Second)
		within(t, 200*time.Millisecond, func() { bob.asks(list, "!game:", `"partial":true`) })

		c.open(home, c.other(home))
		partial := []string{up, "!" + down, `"partial":true`}
		bob.asks(`"lobby.list":{"kind":"game","partial":true,"watch":"all"}`, partial...)
		within(t, 200*time.Millisecond, func() {
			_, body := c.calls()("POST", "/v1/lobbies/list", `{"kind":"game","partial":true}`)
			has(t, body, partial...)
		})
		bob.asks(`"lobby.list":{"kind":"game"}`, "NOT_READY")

		c.open(shard, c.other(shard))
		bob.heard(3*time.Second, up, down, "!partial")
	})
}
