package node_test

import (
	"fmt"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"muster/edge/auth"
	"muster/edge/request"
	"muster/node"
	"muster/test/testkit"
	"muster/test/testkit/rawsocket"
)

// startCheckedNode starts a node whose hook rejects the word darn, fails on boom, and tries to rewrite heck. It also
// returns the latest request to the hook.
func startCheckedNode(t *testing.T, cfg node.Config) (*node.Node, func() string) {
	var asked atomic.Value
	cfg.Dev, cfg.CheckTimeout, cfg.WebhookSecret = true, 5*time.Second, []string{hookSecret}
	cfg.Edge.ConnRate, cfg.Edge.UserRate = 1e6, 1e6
	cfg.CheckHook = receiver(t, func(body []byte) string {
		asked.Store(string(body))
		switch text := string(body); {
		case strings.Contains(text, "darn"):
			return `{"allow":false,"reason":"Mind your language"}`
		case strings.Contains(text, "boom"):
			return `{}`
		case strings.Contains(text, "heck"):
			return `{"allow":true,"body":"****"}`
		}
		return `{"allow":true}`
	})
	return testkit.StartNode(t, cfg), func() string { text, _ := asked.Load().(string); return text }
}

// openCaller connects a user who may send every command. It returns the reply to connect, and a function that sends a
// command, in which $ID stands for a new client ID, and returns its reply.
func openCaller(t *testing.T, n *node.Node, user, connectFields string) (connected string, call func(string) string) {
	cfg := node.Config{Dev: true}
	socket, id := rawsocket.Open(t, n.URL(), nil), 0
	call = func(command string) string {
		id++
		socket.Send(fmt.Sprintf(`{"id":%d,%s}`, id, strings.ReplaceAll(command, "$ID", newID())))
		return socket.Until(fmt.Sprintf(`{"id":%d,`, id))
	}
	token := must(cfg.Sign(auth.Claims{User: user, Caps: auth.All()}, time.Hour))
	return call(fmt.Sprintf(`"connect":{"token":%q,"device_id":"phone"%s}`, token, connectFields)), call
}

func wantReply(t *testing.T, reply string, want ...string) {
	t.Helper()
	if len(want) == 0 && strings.Contains(reply, `"error"`) {
		t.Errorf("got %s, want success", reply)
	}
	for _, text := range want {
		if !strings.Contains(reply, text) {
			t.Errorf("got %s, want %s", reply, text)
		}
	}
}

func TestHookChecksEveryKindOfContent(t *testing.T) {
	t.Parallel()
	cfg := node.Config{CheckRooms: []string{"strict"}, CheckContent: []string{"*", "cast:allow"}}
	n, asked := startCheckedNode(t, cfg)
	api := testkit.APIURL(n)
	testkit.Call(t, api, "/v1/rooms?user=ann", `{"room":"team:a"}`)
	testkit.Call(t, api, "/v1/rooms?user=ann", `{"room":"strict:a"}`)
	testkit.Call(t, api, "/v1/rooms", `{"room":"game:a","settings":{"join":"everyone","lobby":{"empty_ms":900000}}}`)
	connected, ann := openCaller(t, n, "ann", `,"rooms":[{"room":"a","info":"darn"},{"room":"b","info":"nice"}]`)
	wantReply(t, connected, `"room":"a","error"`, "Mind your language", `"info":"nice"`)
	wantReply(t, ann(`"send":{"room":"team:a","client_id":"$ID","body":"darn, but this kind is not checked"}`))

	commands := map[string][]string{
		"reaction": {`"react":{"room":"team:a","offset":2,"key":"WORD","client_id":"$ID"}`},
		"profile": {
			`"profile.set":{"name":"WORD","client_id":"$ID"}`, `"profile.set":{"picture":"https://example.com/WORD"}`,
		},
		"status": {
			`"status":{"state":"dnd","text":"WORD","client_id":"$ID"}`,
			`"status.update":{"text":"WORD"}`,
			`"claim":{"id":"a","source":"game","activity":["WORD"]}`,
		},
		"room": {
			`"room.create":{"kind":"team","client_id":"$ID","document":{"public":{"title":"WORD"}}}`,
			`"room.set":{"room":"team:a","document":{"members":{"topic":"WORD"}}}`,
			`"room.join":{"client_id":"$ID","quick":{"kind":"duel","create":{"document":{"public":{"title":"WORD"}}}}}`,
		},
		"player": {
			`"room.join":{"room":"game:a","client_id":"$ID","data":{"public":{"nick":"WORD"}}}`,
			`"lobby.seat":{"room":"game:a","data":{"public":{"nick":"WORD"}}}`,
			`"room.enter":{"room":"c","info":"WORD"}`,
			`"room.enter":{"room":"c","info":["WORD"],"info_only":true}`,
		},
		"cast":    {`"cast":{"room":"c","body":"WORD"}`},
		"publish": {`"publish":{"user":"bob","client_id":"$ID","body":"WORD"}`},
		"stream":  nil, // see below
		"file":    nil,
		"move":    nil, // see TestHookCanVetoAMove
	}
	for _, kind := range request.ContentKinds() {
		name := request.ContentName(kind)
		list, covered := commands[name]
		if !covered {
			t.Errorf("no command shows content of the kind %s", name)
		}
		for _, command := range list {
			with := func(word string) string { return ann(strings.ReplaceAll(command, "WORD", word)) }
			wantReply(t, with("darn"), "PERMISSION_DENIED", "Mind your language")
			wantReply(t, asked(), `"user":"ann"`, `"kind":"`+name+`"`)
			wantReply(t, with("heck"), "PERMISSION_DENIED")
			wantReply(t, with("nice"))
			if name == "cast" {
				wantReply(t, with("boom"))
			} else {
				wantReply(t, with("boom"), "NOT_READY")
			}
		}
	}
	wantReply(t, ann(`"profile.set":{"name":"da\u202ern"}`), "Mind your language")
	wantReply(t, ann(`"react":{"room":"team:a","offset":2,"key":"darn","end":true}`))

	wantReply(t, ann(`"send":{"room":"strict:a","client_id":"$ID","body":{},"open":true}`), `"offset":2`)
	wantReply(t, ann(`"append":{"room":"strict:a","offset":2,"text":"oh da"}`))
	wantReply(t, ann(`"append":{"room":"strict:a","offset":2,"at":5,"text":"rn"}`), "Mind your language")
	wantReply(t, ann(`"append":{"room":"strict:a","offset":2,"at":9,"text":"rn"}`), "CONFLICT", "has 5 bytes")
	wantReply(t, ann(`"append":{"room":"strict:a","offset":2,"at":5,"text":"isy","end":true}`))
	wantReply(t, asked(), `"offset":2`, `"value":"oh daisy"`)

	upload := testkit.CallJSON[struct {
		URL  string
		File struct{ ID string }
	}](t, n, "/v1/rooms/team:a/uploads?user=ann", `{"name":"darn.txt","size":5}`)
	putFile(t, api+upload.URL, "hello")
	wantReply(t, ann(`"send":{"room":"team:a","client_id":"$ID","body":{},"files":["`+upload.File.ID+`"]}`),
		"Mind your language")
}

func TestHookChecksOnlyTheListedContent(t *testing.T) {
	t.Parallel()
	n, _ := startCheckedNode(t, node.Config{CheckContent: []string{"profile"}})
	_, ann := openCaller(t, n, "ann", "")
	wantReply(t, ann(`"status":{"text":"darn"}`))
	wantReply(t, ann(`"profile.set":{"name":"darn"}`), "PERMISSION_DENIED")
	wantReply(t, ann(`"send":{"user":"bob","client_id":"$ID","body":{},"open":true}`), "cannot be streamed")
	testkit.CallMethod(t, "PUT", testkit.APIURL(n)+"/v1/users/ann/profile", `{"name":"darn"}`)
}

func TestInfoThatWaitsForTheHookDelaysNothingAndUndoesNothing(t *testing.T) {
	t.Parallel()
	release := make(chan struct{})
	n := testkit.StartNode(t, node.Config{
		Dev: true, CheckContent: []string{"player"}, CheckTimeout: 5 * time.Second, WebhookSecret: []string{hookSecret},
		CheckHook: receiver(t, func([]byte) string {
			<-release
			return `{"allow":true}`
		}),
	})
	ann := dialRaw(t, n, "ann", "phone")
	ann.say(`{"id":2,"room.enter":{"room":"page"}}`)
	ann.until(`"id":2`)
	ann.say(`{"id":3,"room.enter":{"room":"page","info":"old","info_only":true}}`)
	ann.say(`{"id":4,"room.enter":{"room":"page"}}`)
	ann.until(`"id":4`)
	close(release)
	ann.until(`"id":3`, "CONFLICT")
}
