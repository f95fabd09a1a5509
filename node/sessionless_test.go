package node_test

import (
	"fmt"
	"regexp"
	"strings"
	"testing"
	"time"

	"muster/clients/wire"
	"muster/edge/auth"
	"muster/edge/request"
	"muster/node"
)

// alone is a command without a session.
func alone(t *testing.T, n *node.Node, token, query, command string) func() string {
	return func() string {
		return inWords(fetch(t.Context(), n, "POST", wire.CommandPath+query, command, "Authorization", "Bearer "+token))
	}
}

func TestCommandsWithoutASession(t *testing.T) {
	t.Parallel()
	n := start(t, sseConfig())
	do := func(t *testing.T, user, command string, want ...string) string {
		t.Helper()
		return answers(t, alone(t, n, must(n.Token(user)), "?device_id=phone", command), want...)
	}
	t.Run("a watcher sees nothing", func(t *testing.T) {
		ann, _ := openStream(t, n, n, "ann", `,"watch":["bob","last"],"conversations":true`)
		room := wire.DirectRoom("ann", "bob")
		do(t, "ann", `{"send":{"user":"bob","client_id":"`+newID()+`","body":"there?"}}`, "200 ")
		do(t, "bob", `{"ack":{"rooms":[{"room":"`+room+`","offset":2}]}}`, `200 {"ack":{}}`)
		do(t, "bob", `{"id":7,"send":{"user":"ann","client_id":"`+newID()+`","body":[`+"\n"+`"soon"]}}`,
			`{"id":7,"send":{`)
		do(t, "bob", `{"history":{"room":"`+room+`"}}`, `"body":"there?"`, `"body":["soon"]`)
		do(t, "bob", `{"conversations":{}}`, room)
		do(t, "bob", `{"query":{"users":["ann"]}}`, `"state":"online"`)
		do(t, "bob", `{"contact":{"user":"cy","action":"subscribe"}}`, "200 ")
		explained := awaitAPI(patient(t), t, n, "GET", "/v1/explain/bob", "", `"sessions":[]`)
		if !strings.Contains(string(explained), `"transitions":[]`) {
			t.Errorf("bob was here: %s", explained)
		}
		openStream(t, n, n, "last", "")
		if got := ann.until(`"presence":[`); strings.Contains(got, "bob") {
			t.Errorf("ann sees %s", got)
		}
	})
	t.Run("a device acks its outbox", func(t *testing.T) {
		do(t, "dan", `{"ack":{"outbox":1}}`, "404 ", "no such device")
		do(t, "dan", `{"device":{}}`, "200 ")
		for range 2 {
			do(t, "ann", `{"publish":{"user":"dan","client_id":"`+newID()+`","body":1}}`, "200 ")
		}
		do(t, "dan", `{"ack":{"outbox":3}}`, "400 ")
		do(t, "dan", `{"ack":{"outbox":2,"epoch":"00000000000000aa"}}`, "200 ")
		do(t, "dan", `{"ack":{"outbox":1}}`, "200 ")
		awaitAPI(patient(t), t, n, "GET", "/v1/users/dan/outbox", "", `"entries":1`)
		answers(t, alone(t, n, must(n.Token("dan")), "", `{"ack":{"outbox":2}}`), "400 ", "device_id")
	})
	t.Run("it is a client", func(t *testing.T) {
		made := do(t, "kim", `{"room.create":{"kind":"game","settings":{"lobby":{}},"client_id":"`+newID()+`"}}`)
		lobby := regexp.MustCompile(`game:[^"]+`).FindString(made)
		awaitAPI(patient(t), t, n, "GET", "/v1/rooms/"+lobby, "", `"state":"disconnected"`)
		do(t, "eve", `{"history":{"room":"`+wire.DirectRoom("ann", "bob")+`"}}`, "404 ")
	})
	t.Run("who hides last seen does not see it", func(t *testing.T) {
		s, _ := openStream(t, n, n, "gone", "")
		do(t, "gone", `{"audience":{"last_seen":{"rule":"everyone"}}}`, "200 ")
		s.say(n, `{"bye":{}}`)
		awaitAPI(patient(t), t, n, "GET", "/v1/explain/gone", "", `"state":"offline"`)
		do(t, "fay", `{"query":{"users":["gone"]}}`, "last_seen_at")
		do(t, "fay", `{"audience":{"last_seen":{"rule":"nobody"}}}`, "200 ")
		if got := do(t, "fay", `{"query":{"users":["gone"]}}`, "200 "); strings.Contains(got, "last_seen_at") {
			t.Error(got)
		}
	})
	t.Run("tokens", func(t *testing.T) {
		postSoon(patient(t), n, "/v1/users/ivy/revoke", fmt.Sprintf(`{"jti":"lost","until":%d}`, time.Now().Unix()+999))
		for want, token := range map[string]string{
			"was revoked":        signed(auth.Claims{User: "ivy", ID: "lost"}),
			"does not allow":     signed(auth.Claims{User: "ivy", Caps: []string{"watch"}}),
			"for another device": signed(auth.Claims{User: "ivy", Device: "tv"}),
			"connect first":      signed(auth.Claims{User: "ivy", Guest: time.Hour}),
			"UNAUTHORIZED":       "x",
		} {
			answers(t, alone(t, n, token, "?device_id=phone", `{"status":{"state":"dnd"}}`), want)
		}
	})
	t.Run("each command is answered", func(t *testing.T) {
		for i, line := range request.Table {
			if got := do(t, fmt.Sprint("u", i), `{"`+line.Name+`":{}}`); got[0] == '5' && got[:3] != "501" {
				t.Errorf("%s: %s", line.Name, got)
			}
		}
		for command, want := range map[string]string{
			`{"watch":{}}`: "requires a session", `{"room.enter":{"room":"r"}}`: "requires a session",
			`{"lobby.list":{"watch":"w"}}`: "requires a session", `{"nothing":{}}`: "METHOD_NOT_FOUND",
			`{"ping":{}}{"ping":{}}`: "one command", `{"status":{"state":1}}`: "status.state",
		} {
			do(t, "zoe", command, want)
		}
	})
}

// A user has one bucket on a node, for sockets and requests, though it has no socket.
func TestRatesOverHTTP(t *testing.T) {
	t.Parallel()
	cfg := sseConfig()
	cfg.Edge.UserRate = 2
	n := start(t, cfg)
	elsewhere := eventStream{t: t, token: must(n.Token("cy")), key: "1.secret.another"}
	for command, request := range map[string]func() string{
		"ping": alone(t, n, must(n.Token("ann")), "", `{"ping":{}}`),
		"ack":  alone(t, n, must(n.Token("bob")), "", `{"ack":{"rooms":[{"room":"a:b"}]}}`),
		"typo": alone(t, n, must(n.Token("dan")), "", `{"pign":{}}`),
		"post": elsewhere.post(n, 1, "{}"),
	} {
		ctx := patient(t)
		for got := request(); !strings.HasPrefix(got, "429 "); got = request() {
			if ctx.Err() != nil {
				t.Fatalf("%s is never too many: %s", command, got)
			}
		}
	}
}
