package node_test

import (
	"encoding/json"
	"net/http"
	"net/http/httptest"
	"slices"
	"strings"
	"testing"

	"muster/clients/wire"
	"muster/node"
)

// A party grows while it waits, a player signs out, and the match reaches the launch hook without any owner.
func TestTicketsFromPartyToLaunch(t *testing.T) {
	t.Parallel()
	ctx, launches := patient(t), make(chan json.RawMessage, 1)
	hook := httptest.NewServer(http.HandlerFunc(func(_ http.ResponseWriter, r *http.Request) {
		var request struct{ State json.RawMessage }
		_ = json.NewDecoder(r.Body).Decode(&request) // the test fails on an empty state
		select {
		case launches <- request.State:
		default:
		}
	}))
	defer hook.Close()
	n := start(t, node.Config{
		JWTKey: gamersKey, APIKey: []string{backendKey}, RoomEvents: []string{"trio"},
		LaunchHook: hook.URL, WebhookAllowHTTP: true, WebhookSecret: []string{"whsec_" + strings.Repeat("A", 32)},
		RoomDefaults: []string{
			"trio:lobby.group=game", "trio:lobby.countdown_ms=0", "party:lobby.group=party", "party:join=everyone",
		},
		Pools: strings.Fields("trio:max=3 trio:equal=mode trio:client=mode trio:near=rating:50 trio:ready_ms=600000"),
	})
	const queue = `"queue.join":{"pool":"trio","party":%q,"attributes":{"mode":%q}}`
	ann, bob := newGamer(ctx, t, n, "ann", `{"rating":1000}`), newGamer(ctx, t, n, "bob", `{"rating":2000}`)
	gone, cid := newGamer(ctx, t, n, "gone", `{"rating":1500}`), newGamer(ctx, t, n, "cid", `{"rating":1510}`)
	gone.want("waiting", queue, "", "flag")
	gone.ws.Close(1000, "")
	untilAnswered(ctx, t, n, "GET", "/v1/events?types=queue.ticket", `"users":\["gone"\][^}]*"reason":"offline"`)

	party := ann.want("owner", `"room.create":{"kind":"party","client_id":%q}`, newID()).GetRoomCreate().Room
	ann.want("waiting", queue, party, "flag")
	bob.want("member", `"room.join":{"room":%q}`, party)
	cid.want("waiting", queue, "", "race")
	cid.want("waiting", queue, "", "flag")
	room := ""
	for _, g := range []*gamer{ann, bob, cid} {
		room = g.ticket("matched").Room
		g.want(`"role":"member"`, `"room.join":{"room":%q}`, room)
	}
	ann.want("PERMISSION_DENIED", `"room.remove":{"room":%q,"users":["cid"],"ban":true}`, room)
	for _, g := range []*gamer{ann, bob, cid} {
		g.want("ready_by", `"lobby.ready":{"room":%q,"ready":true}`, room)
	}
	state := &wire.RoomState{}
	select {
	case text := <-launches:
		good(t, wire.Decode(text, state))
	case <-ctx.Done():
	}
	got := []string{state.Match.GetPool() + state.Match.GetAttributes()}
	for _, p := range state.Match.GetPlayers() {
		got = append(got, p.User+p.Party+p.Attributes)
	}
	want := []string{
		"ann" + party + `{"mode":"flag","rating":1000}`, "bob" + party + `{"mode":"flag","rating":2000}`,
		`cid{"mode":"flag","rating":1510}`, `trio{"mode":"flag"}`,
	}
	if slices.Sort(got); !slices.Equal(got, want) {
		t.Errorf("the launch hook received %q, want %q", got, want)
	}
}

// The other tickets match Dee's only with the ratings in their users' later tokens.
func TestTicketsFollowTheLatestToken(t *testing.T) {
	t.Parallel()
	ctx := patient(t)
	n := start(t, node.Config{
		JWTKey:       gamersKey,
		RoomDefaults: []string{"quad:lobby.group=game", "party:lobby.group=party", "party:join=everyone"},
		Pools:        strings.Fields("quad:max=4 quad:near=rating:50"),
	})
	const low, high = `{"rating":1000}`, `{"rating":2500}`
	ann, bob := newGamer(ctx, t, n, "ann", low), newGamer(ctx, t, n, "bob", low)
	cid, dee := newGamer(ctx, t, n, "cid", low), newGamer(ctx, t, n, "dee", high)
	party := ann.want("owner", `"room.create":{"kind":"party","client_id":%q}`, newID()).GetRoomCreate().Room
	bob.want("member", `"room.join":{"room":%q}`, party)
	ann.want("waiting", `"queue.join":{"pool":"quad","party":%q}`, party)
	cid.want("waiting", `"queue.join":{"pool":"quad"}`)
	dee.want("waiting", `"queue.join":{"pool":"quad"}`)

	newGamer(ctx, t, n, "cid", high)
	cid.want("waiting", `"queue.join":{"pool":"quad"}`) // the older session brings its rating back
	ann.want("refresh", `"refresh":{"token":%q}`, gamerToken("ann", high))
	cid.want("refresh", `"refresh":{"token":%q}`, gamerToken("cid", high))
	newGamer(ctx, t, n, "bob", high)
	dee.ticket("matched")
}

// A party with roles is matched by the latencies that an engine prints. One member declines, and is then erased.
func TestRolesAndCooldowns(t *testing.T) {
	t.Parallel()
	ctx := patient(t)
	n := start(t, node.Config{
		JWTKey: gamersKey, APIKey: []string{backendKey}, RoomEvents: []string{"raid"},
		RoomDefaults: []string{"raid:lobby.group=game", "party:lobby.group=party", "party:join=everyone"},
		Pools: strings.Fields("raid:max=3 raid:role=tank:1 raid:role=damage:2 raid:region=eu raid:region=us " +
			"raid:cooldown_ms=600000"),
	})
	ann, bob := newGamer(ctx, t, n, "ann", "{}"), newGamer(ctx, t, n, "bob", "{}")
	cid := newGamer(ctx, t, n, "cid", "{}")
	party := ann.want("owner", `"room.create":{"kind":"party","client_id":%q}`, newID()).GetRoomCreate().Room
	const joinParty = `"room.join":{"room":%q,"data":{"match":{"roles":[%q],"regions":{"us":40.5}}}}`
	bob.want("room.join.data.match.roles", joinParty, party, "no such name")
	bob.want("member", joinParty, party, "tank")
	const queue = `"queue.join":{"pool":"raid","party":%q,"regions":{"eu":%s,"us":35.5},"ttl_ms":599999.9}`
	ann.want("queue.join.regions", queue, party, "-1")
	ann.want("waiting", queue, party, "10.0")
	cid.want("waiting", queue, "", "1e1")
	ticket := cid.ticket("matched")
	if ticket.Region != "us" || len(ticket.Seats) != 1 || ticket.Seats[0].Role != "damage" {
		t.Errorf("Cid has %v", ticket)
	}
	bob.ticket("matched")
	bob.want(`"role":"tank"`, `"room.join":{"room":%q}`, ticket.Room)
	bob.want(`"room.quit":{`, `"room.quit":{"room":%q}`, ticket.Room)
	untilAnswered(ctx, t, n, "GET", "/v1/events?types=queue.ticket", `"reason":"declined".*"declined_by":\["bob"\]`)
	untilAnswered(ctx, t, n, "GET", "/v1/events?types=queue.cooldown", `"user":"bob".*"count":1`)
	ann.want(`"cooldown_until"`, queue, party, "10")
	bob.want(`"cooldowns":[{"pool":"raid"`, `"lobby.mine":{}`)

	untilAnswered(ctx, t, n, "DELETE", "/v1/users/bob", "")
	untilAnswered(ctx, t, n, "GET", "/v1/users/bob/seats", `^{}$`)
}

// The tickets of absent players wait in a queue that has no reason to run. A restart loads it, a reload of its rules
// wakes it, and their game with turns starts without them.
func TestAbsentPlayersGetAGameWithTurns(t *testing.T) {
	t.Parallel()
	ctx := patient(t)
	cfg := node.Config{
		Data: t.TempDir(), JWTKey: gamersKey, APIKey: []string{backendKey},
		RoomDefaults: []string{"chess:lobby.group=chess", "chess:lobby.group_seats=5", "chess:lobby.turn_ms=3d"},
		Pools:        []string{"chess:accept=auto", "chess:widen_ms=1", "chess:near=rating:50"},
	}
	n := start(t, cfg)
	for user, attributes := range map[string]string{"ann": `{"rating":1000}`, "bob": `{"rating":1100}`} {
		g := newGamer(ctx, t, n, user, attributes)
		g.want("waiting", `"queue.join":{"pool":"chess","ttl_ms":2592000000}`)
		g.ws.Close(1000, "")
	}
	untilAnswered(ctx, t, n, "GET", "/metrics", `muster_pool_oldest_wait_seconds{pool="chess"} (0\.[2-9]|[1-9])`)
	n.Stop()
	n = start(t, cfg)
	untilAnswered(ctx, t, n, "GET", "/metrics", `muster_pool_tickets{pool="chess"} 2\n`)
	cfg.Pools = []string{"chess:accept=auto", "chess:near=rating:200"}
	must(n.Reload(cfg))
	room := untilAnswered(ctx, t, n, "GET", "/v1/users/bob/seats", `"room":"([^"]+)".*"reason":"joined"`)[1]
	first := untilAnswered(ctx, t, n, "GET", "/v1/rooms/"+room, `"game":.*?"players":\[{[^}]*"user":"(\w+)"`)[1]
	second := map[string]string{"ann": "bob", "bob": "ann"}[first]
	for turn, user := range []string{first, second} {
		untilAnswered(ctx, t, n, "GET", "/v1/users/"+user+"/turns", room)
		g := newGamer(ctx, t, n, user, "{}")
		g.want(`"phase":"in_game"`, `"room.join":{"room":%q}`, room)
		g.want(`"head"`, `"lobby.move":{"room":%q,"turn":%d,"body":"e4"}`, room, turn+1)
	}
}
