package node_test

import (
	"context"
	"encoding/json"
	"fmt"
	"io"
	"net/http"
	"strings"
	"sync"
	"testing"
	"time"

	"muster/node"
)

// postSoon sends a call again as long as its answer says so.
func postSoon(ctx context.Context, n *node.Node, path, body string) string {
	for {
		r := must(http.NewRequestWithContext(ctx, "POST", fmt.Sprint("http://", n.APIAddr(), path),
			strings.NewReader(body)))
		r.Header.Set("Authorization", "Bearer "+backendKey)
		r.Header.Set("Content-Type", "application/json")
		r.Close = true
		answer := must(http.DefaultClient.Do(r))
		text := string(must(io.ReadAll(answer.Body)))
		if answer.Body.Close(); !strings.Contains(text, `"retryable":true`) {
			return text
		}
		<-time.After(100 * time.Millisecond)
	}
}

type foundLobby struct {
	Room  string
	Lobby struct{ Code string }
}

// poster makes calls whose answers have to hold some texts.
func poster(ctx context.Context, t *testing.T, n *node.Node) func(path, body string, want ...string) foundLobby {
	return func(path, body string, want ...string) (state foundLobby) {
		t.Helper()
		got := postSoon(ctx, n, path, body)
		for _, text := range want {
			if !strings.Contains(got, text) {
				t.Fatalf("%s %s: %s, want %s", path, body, got, text)
			}
		}
		must(0, json.Unmarshal([]byte(got), &state))
		return state
	}
}

// The list, codes and quick-joins are as before when a node has died, which has led a third of all shards.
//
//muster:race release runs a whole cluster in one process
func TestFindingOutlivesANode(t *testing.T) {
	t.Parallel()
	ctx, cancel := context.WithTimeout(t.Context(), 3*time.Minute)
	defer cancel()
	nodes := must(node.StartCluster(ctx, 3, node.Config{APIKey: []string{backendKey}}))
	defer nodes.Stop()
	post := poster(ctx, t, nodes[1])
	const rules = `"settings":{"lobby":{"capacity":2,"code":true,"listed":true,"grace_ms":900000,"empty_ms":900000}}`
	type kind struct{ name, room, code, quick string }
	var kinds []kind
	for i := range 5 {
		k := kind{name: fmt.Sprint("game", i)}
		made := post("/v1/rooms?user=ann", fmt.Sprintf(`{"kind":%q,"client_id":%q,%s}`, k.name, newID(), rules))
		k.room, k.code = made.Room, made.Lobby.Code
		k.quick = fmt.Sprintf(`{"client_id":%q,"quick":{"kind":%q,"create":{%s}}}`, newID(), k.name, rules)
		post("/v1/lobbies/join?user=bob", k.quick, k.room)
		kinds = append(kinds, k)
	}
	const crowd = 24
	var coming sync.WaitGroup
	for i := range crowd {
		quick := fmt.Sprintf(`{"client_id":%q,"quick":{"kind":"crowd","create":{%s}}}`, newID(), rules)
		coming.Go(func() { postSoon(ctx, nodes[1+i%2], fmt.Sprint("/v1/lobbies/join?user=u", i), quick) })
	}
	nodes[0].Kill()
	coming.Wait()
	for _, k := range kinds {
		post("/v1/lobbies/join?user=bob", k.quick, k.room)
		post("/v1/lobbies/list", fmt.Sprintf(`{"kind":%q,"full":true}`, k.name), k.room, `"total":1`)
		others := fmt.Sprintf(`{"code":%q,"others":{"kind":%q,"full":true}}`, k.code, kinds[0].name)
		post("/v1/lobbies/join?user=cid", others, "FULL")
		if k != kinds[0] {
			post("/v1/lobbies/join?user=cid", others, `"lobbies":[{"room":"`+kinds[0].room)
		}
	}
	await(ctx, t, func() string { // the list may lag
		var page struct{ Lobbies []struct{ Taken int } }
		list := postSoon(ctx, nodes[2], "/v1/lobbies/list", `{"kind":"crowd","full":true}`)
		seats := must(0, json.Unmarshal([]byte(list), &page))
		for _, l := range page.Lobbies {
			seats += l.Taken
		}
		if seats > crowd {
			t.Fatalf("%d users have %d seats", crowd, seats)
		} else if seats < crowd {
			return list
		}
		return ""
	})
	post("/v1/lobbies/list", `{"kind":"game0","sort":["size"]}`, "body.sort[0]")
	post("/v1/lobbies/join", `{"code":"000000"}`, "requires a user")
}

// A party goes on to a lobby that holds all of it, and nobody finds a second seat in a group.
func TestPartyFindsALobby(t *testing.T) {
	t.Parallel()
	n := start(t, node.Config{
		APIKey: []string{backendKey}, RoomDefaults: []string{"game:lobby.group=game", "game:lobby.grace_ms=900000"},
	})
	post := poster(t.Context(), t, n)
	const two = `"settings":{"lobby":{"capacity":2,"listed":true,"code":true}}`
	const quick = `"quick":{"kind":"game","create":{` + two + `}}`
	made := post("/v1/rooms?user=cid", `{"kind":"game","client_id":"`+newID()+`",`+two+`}`, `"code":"`)
	const party = `"settings":{"lobby":{"group":"party","grace_ms":900000}}`
	post("/v1/rooms?user=ann", `{"room":"party:a","members":["bob"],`+party+`}`, "bob")
	went := post("/v1/lobbies/join?user=ann", `{"party":"party:a",`+quick+`}`, `"user":"bob"`)
	post("/v1/lobbies/join?user=bob", `{"code":"`+made.Lobby.Code+`"}`, went.Room)
	post("/v1/lobbies/join?user=bob", `{"switch":true,"code":"`+made.Lobby.Code+`"}`, `"user":"cid"`)
}
