package node_test

import (
	"context"
	"encoding/json"
	"fmt"
	"strings"
	"sync"
	"testing"
	"time"

	muster "muster/clients/go"
	"muster/clients/wire"
	"muster/node"
)

// Hands, sealed moves and the list of games survive the loss of a node. The backend gets results, and absent players
// get a push.
//
//muster:race release runs a whole cluster in one process
func TestTurnsOutliveANode(t *testing.T) {
	t.Parallel()
	ctx, cancel := context.WithTimeout(t.Context(), 3*time.Minute)
	defer cancel()
	var events sync.Map // by type, and room or user
	nodes := must(node.StartCluster(ctx, 3, node.Config{
		Push: true, RoomEvents: []string{"game"}, APIKey: []string{backendKey}, WebhookSecret: []string{hookSecret},
		Webhook: receiver(t, func(body []byte) string {
			var page struct{ Events []json.RawMessage }
			must(0, json.Unmarshal(body, &page))
			for _, e := range page.Events {
				events.Store(string(e), true)
			}
			return ""
		}),
	}))
	defer nodes.Stop()
	awaitEvent := func(texts ...string) {
		await(ctx, t, func() (missing string) {
			for e := range events.Range {
				if all(texts, func(text string) bool { return strings.Contains(e.(string), text) }) {
					return ""
				}
			}
			return fmt.Sprint("no event has ", texts)
		})
	}
	api := &pushes{t: t, ctx: ctx, api: nodes[2]}
	api.register("bob", "fcm", "bobs-phone")
	ann := connect(t, nodes[1], "ann", muster.Options{}).Commands()
	hands := map[string]*wire.GameItem{}
	for i := range 8 { // so that some are led by the node that dies
		room := fmt.Sprint("game:", i)
		api.call("POST", "/rooms", `{"room":"`+room+`","members":["ann","bob"],"settings":{"lobby":{`+
			`"turn_ms":86400000,"grace_ms":9007199254740991,"turn_order":"together","start":"ready",`+
			`"countdown_ms":0,"piles":[{"name":"deck","items":["a","b","c","d"],"deal":1}]}}}`)
		api.call("POST", "/lobbies/"+room+"/ready?user=bob", `{"ready":true}`)
		hands[room] = must(ann.LobbyReady(ctx, &wire.LobbyReady{Room: room, Ready: true})).Game.Hand[0]
		must(ann.LobbyMove(ctx, &wire.LobbyMove{
			Room: room, Turn: 1, Body: `"sealed"`, Show: []*wire.GameItem{hands[room]},
			Result: &wire.GameResult{Winners: []uint64{1}},
		}))
	}
	awaitEvent(`"push.request`, `"user":"bob"`, `"lobby_event":"turn"`)

	nodes[0].Kill()
	if list := api.call("GET", "/users/bob/turns", ""); strings.Count(list, `"opponents":["ann"]`) != len(hands) {
		t.Errorf("Bob's games are %s", list)
	}
	if list := must(ann.LobbyTurns(ctx, &wire.LobbyTurns{})); len(list.Games) > 0 {
		t.Errorf("Ann must move in %v", list)
	}
	for room, item := range hands {
		for _, path := range []string{"", "?user=bob", "/messages?after=0", "/explain"} {
			if got := api.call("GET", "/rooms/"+room+path, ""); strings.Contains(got, `"sealed"`) ||
				strings.Contains(got, string(item.AppendJSON(nil))) {
				t.Errorf("%s reveals a secret: %s", path, got)
			}
		}
		api.call("POST", "/lobbies/"+room+"/moves?user=bob",
			fmt.Sprintf(`{"client_id":%q,"turn":1,"result":{"winners":[1]}}`, newID()))
		awaitEvent(`"room.move"`, room, `"sealed"`, string(item.AppendJSON(nil)))
		awaitEvent(`"lobby.result"`, room, `"cause":"agreed"`, `{"seat":1,"user":"ann","won":true}`)
	}
	if list := must(ann.LobbyTurns(ctx, &wire.LobbyTurns{All: true})); len(list.Games) > 0 {
		t.Errorf("Ann still plays in %v", list)
	}
}

func TestHookCanVetoAMove(t *testing.T) {
	t.Parallel()
	n, asked := startCheckedNode(t, node.Config{CheckContent: []string{"move"}})
	_, ann := openCaller(t, n, "ann", "")
	created := ann(`"room.create":{"kind":"game","client_id":"$ID","settings":{"lobby":{"turn_ms":86400000,` +
		`"start":"ready","countdown_ms":0}}}`)
	room := `"room":"` + strings.Split(strings.SplitAfter(created, `"room":"`)[1], `"`)[0] + `"`
	laptop := dialRaw(t, n, "ann", "laptop")
	laptop.say(`{"id":2,"lobby.turns":{}}`)
	laptop.until(`{"id":2,"lobby.turns":{}}`)
	wantReply(t, ann(`"lobby.ready":{`+room+`,"ready":true}`))
	laptop.until(`{"command":"lobby.turns",` + room)
	wantReply(t, ann(`"lobby.move":{`+room+`,"turn":1,"body":"darn"}`), "PERMISSION_DENIED")
	wantReply(t, ann(`"lobby.move":{`+room+`,"turn":1,"next":[1]}`))
	wantReply(t, asked(), `"kind":"move"`, `"turn":1,"next":[1]`)
	for _, bad := range []string{
		`"turn":0`, `"turn":2,"resign":true,"body":1`, `"turn":2,"state":[]`, `"turn":2,"next":[1,1]`,
		`"turn":2,"draw":[{"pile":"a b"}]`, `"turn":2,"draw":[{"pile":"a","open":true,"to":1}]`,
		`"turn":2,"show":[{"pile":"a"}]`,
	} {
		wantReply(t, ann(`"lobby.move":{`+room+`,`+bad+`}`), "BAD_REQUEST")
	}
	for _, bad := range []string{
		`"turn_ms":999`, `"clock_ms":1`, `"on_timeout":"lose"`, `"turn_order":"x"`, `"piles":[{"name":"a"}]`,
		`"piles":[{"name":"a","items":["x"]},{"name":"a","items":["x"]}]`, `"piles":[{"name":"a","items":[""]}]`,
	} {
		reply := ann(`"room.create":{"kind":"game","client_id":"$ID","settings":{"lobby":{` + bad + `}}}`)
		wantReply(t, reply, "BAD_REQUEST")
	}
}
