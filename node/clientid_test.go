package node_test

import (
	"encoding/json"
	"fmt"
	"regexp"
	"strings"
	"testing"

	"muster/clients/wire"
	"muster/node"
)

// lateRetry is a scenario for a command that its owner deduplicates. A step is "METHOD PATH BODY", or the name of a
// command and its message, which the scenario's user sends as a client.
type lateRetry struct {
	setup  []string
	http   string // the command as an HTTP call; $ID is its client_id
	client string // the same as a client's message, if a client can send it
	undo   string // reverses the command before its retry arrives
	probe  string // returns state that contains effect while the command is in effect
	effect string
}

// lateRetries covers each owner. $U is the scenario's user. The commands of rooms share one path, and edge tests each.
var lateRetries = map[string]lateRetry{
	"contact": {
		http:   `POST /v1/users/$U/contacts/bob {"action":"subscribe","client_id":"$ID"}`,
		client: `{"user":"bob","action":"subscribe","client_id":"$ID"}`,
		undo:   `contact {"user":"bob","action":"remove"}`, probe: `contacts {}`, effect: "pending_out",
	},
	"block": {
		http: `POST /v1/users/$U/blocks {"add":["bob"],"client_id":"$ID"}`, client: `{"add":["bob"],"client_id":"$ID"}`,
		undo: `block {"remove":["bob"]}`, probe: `contacts {}`, effect: "blocked",
	},
	"audience": {
		http:   `POST /v1/users/$U/audience {"state":{"rule":"nobody"},"client_id":"$ID"}`,
		client: `{"state":{"rule":"nobody"},"client_id":"$ID"}`,
		undo:   `audience {"state":{"rule":"everyone"}}`, probe: `GET /v1/explain/$U `, effect: `"nobody"`,
	},
	"device": {
		http:   `POST /v1/users/$U/devices/phone {"client_id":"$ID"}`,
		client: `{"client_id":"$ID"}`,
		undo:   `device {"forget":true}`, probe: `GET /v1/users/$U/outbox `, effect: `"phone"`,
	},
	"conversation": {
		setup:  []string{`POST /v1/rooms {"room":"team:$U","members":["$U"]}`},
		http:   `POST /v1/users/$U/conversations/team:$U {"hidden":true,"client_id":"$ID"}`,
		client: `{"room":"team:$U","hidden":true,"client_id":"$ID"}`,
		undo:   `conversation {"room":"team:$U","hidden":false}`, probe: `conversations {}`, effect: "hidden",
	},
	"room.quit": {
		setup: []string{`POST /v1/rooms {"room":"team:$U","members":["$U","bob"]}`},
		http:  `POST /v1/rooms/team:$U/quit?user=$U&client_id=$ID `, client: `{"room":"team:$U","client_id":"$ID"}`,
		undo: `POST /v1/rooms/team:$U/members {"users":["$U"]}`, probe: `GET /v1/rooms/team:$U `, effect: `"members":1`,
	},
	"queue.join": {
		http: `POST /v1/pools/duel/tickets?user=$U {"client_id":"$ID"}`, client: `{"pool":"duel","client_id":"$ID"}`,
		undo: `queue.leave {"pool":"duel"}`, probe: `lobby.mine {}`, effect: "waiting",
	},
	"queue.leave": {
		setup: []string{`queue.join {"pool":"duel"}`},
		http:  `DELETE /v1/pools/duel/tickets?user=$U&client_id=$ID `, client: `{"pool":"duel","client_id":"$ID"}`,
		undo: `queue.join {"pool":"duel"}`, probe: `lobby.mine {}`, effect: `"lobby.mine":{"ended":`,
	},
	"status": {
		http:   `POST /v1/users/$U/status {"text":"at lunch","client_id":"$ID"}`,
		client: `{"text":"at lunch","client_id":"$ID"}`,
		undo:   `status {"state":"online"}`, probe: `GET /v1/explain/$U `, effect: `"id":"manual"`,
	},
}

// Every command that writes accepts a client_id on each of its routes, and one that is declared as deduplicated takes
// effect only once, on whichever transport its retry arrives.
func TestClientIDs(t *testing.T) {
	t.Parallel()
	cfg := sseConfig()
	cfg.ClientRooms, cfg.RoomDefaults = true, []string{"duel:lobby.group=game", "solo:lobby.group=game"}
	cfg.Pools = []string{"duel:matcher=outside", "solo:matcher=outside"}
	n := start(t, cfg)
	lacking := routesWithoutClientID(t, n)
	for i, method := range wire.Methods() {
		spec := wire.SpecOf(method)
		if !spec.GetWrites() {
			continue
		}
		t.Run(method, func(t *testing.T) {
			if routes := lacking[spec]; routes != nil {
				t.Errorf("%v take no client_id", routes)
			}
			c, user := new(wire.Command), fmt.Sprint("u", i)
			err := wire.Decode(fmt.Appendf(nil, `{%q:{"client_id":"mine"}}`, method), c)
			if err != nil || !strings.Contains(string(c.AppendJSON(nil)), "mine") {
				t.Errorf("the command loses its client_id: %v", err)
			}
			if s, ok := lateRetries[method]; ok {
				s.run(t, n, user+"-http", s.http, method+" "+s.client)
				s.run(t, n, user+"-client", method+" "+s.client, s.http)
			}
		})
	}
	t.Run("a retried queue.claim returns its own lease", func(t *testing.T) {
		claim := `POST /v1/pools/solo/claim {"limit":1,"client_id":"` + newID() + `"}`
		runStep(t, n, "first", `queue.join {"pool":"solo"}`)
		runStep(t, n, "second", `queue.join {"pool":"solo"}`)
		if first, second := runStep(t, n, "", claim), runStep(t, n, "", claim); first != second {
			t.Errorf("the first attempt returned %s, and the second %s", first, second)
		}
	})
	t.Run("a rejection is final", func(t *testing.T) {
		join := `{"queue.join":{"pool":"duel","client_id":"` + newID() + `"}}`
		runStep(t, n, "kim", `queue.join {"pool":"solo"}`)
		answers(t, alone(t, n, must(n.Token("kim")), "", join), "ELSEWHERE")
		runStep(t, n, "kim", `queue.leave {"pool":"solo"}`)
		answers(t, alone(t, n, must(n.Token("kim")), "", join), "ELSEWHERE")
		runStep(t, n, "kim", `queue.join {"pool":"duel","client_id":"`+newID()+`"}`)
	})
	t.Run("an ID cannot be reused, malformed or expired", func(t *testing.T) {
		for _, command := range []string{
			`{"notify_when":{"user":"bob","ttl_ms":%d,"client_id":%q}}`,
			`{"queue.join":{"pool":"duel","ttl_ms":%d,"client_id":%q}}`,
		} {
			send := func(ttl int, id, want string) {
				answers(t, alone(t, n, must(n.Token("zoe")), "", fmt.Sprintf(command, ttl, id)), want)
			}
			id := newID()
			send(60000, id, "200 ")
			send(70000, id, "ID_REUSED")
			send(60000, "nonsense", "must be a UUIDv7")
			send(60000, "0150f3c2-5a10-7d3e-9c41-6b1f0a2d4e55", "ID_EXPIRED")
		}
	})
}

// run sends the command, reverses it, and checks that its retry does not bring the effect back.
func (s lateRetry) run(t *testing.T, n *node.Node, user, first, retry string) {
	t.Helper()
	fill := strings.NewReplacer("$U", user, "$ID", newID()).Replace
	inEffect := func() bool { return strings.Contains(runStep(t, n, user, fill(s.probe)), fill(s.effect)) }
	for _, step := range append(s.setup, first) {
		runStep(t, n, user, fill(step))
	}
	for ctx := patient(t); !inEffect(); { // an effect on another actor may still be on its way
		if ctx.Err() != nil {
			t.Fatalf("%s had no effect: %s", first, runStep(t, n, user, fill(s.probe)))
		}
	}
	runStep(t, n, user, fill(s.undo))
	runStep(t, n, user, fill(retry))
	if inEffect() {
		t.Errorf("the retry %s took effect again", retry)
	}
}

var httpStep = regexp.MustCompile(`^(GET|POST|DELETE) (\S+) (.*)$`)

// runStep runs one step of a scenario, which must succeed, and returns the response.
func runStep(t *testing.T, n *node.Node, user, step string) string {
	t.Helper()
	if m := httpStep.FindStringSubmatch(step); m != nil {
		return string(awaitAPI(patient(t), t, n, m[1], m[2], m[3], ""))
	}
	method, message, _ := strings.Cut(step, " ")
	command := fmt.Sprintf("{%q:%s}", method, message)
	return answers(t, alone(t, n, must(n.Token(user)), "?device_id=phone", command), "200 ")
}

// routesWithoutClientID returns, by command, the routes other than GET that have no client_id in their body or query.
func routesWithoutClientID(t *testing.T, n *node.Node) map[*wire.CommandSpec][]string {
	var document struct {
		Paths      map[string]map[string]json.RawMessage
		Components struct{ Schemas map[string]json.RawMessage }
	}
	if err := json.Unmarshal(awaitAPI(patient(t), t, n, "GET", "/v1/openapi.json", "", ""), &document); err != nil {
		t.Fatal(err)
	}
	bodyName, lacking := regexp.MustCompile(`schemas/(\w+RequestBody)`), map[*wire.CommandSpec][]string{}
	for _, operations := range document.Paths {
		for method, text := range operations {
			var op struct{ OperationID string }
			_ = json.Unmarshal(text, &op) // it was just parsed
			if m := bodyName.FindSubmatch(text); m != nil {
				text = append(text, document.Components.Schemas[string(m[1])]...)
			}
			spec := wire.SpecOfOperation(op.OperationID)
			if method != "get" && !strings.Contains(string(text), `"client_id"`) {
				lacking[spec] = append(lacking[spec], op.OperationID)
			}
		}
	}
	return lacking
}
