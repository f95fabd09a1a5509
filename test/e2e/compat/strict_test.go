package compat

import (
	"fmt"
	"io"
	"net/http"
	"strings"
	"testing"

	muster "muster/clients/go"
	"muster/clients/go/backend"
	"muster/node"
	"muster/test/testkit"
)

// wantParts requires a reply to have each part, except those that start with "!".
func wantParts(t *testing.T, reply string, parts ...string) {
	t.Helper()
	for _, want := range parts {
		if part, absent := strings.CutPrefix(want, "!"); strings.Contains(reply, part) == absent {
			t.Errorf("got %s, want %s", reply, want)
		}
	}
}

// postStrictly posts to the HTTP API with the header X-Muster-Strict.
func postStrictly(t *testing.T, url, body string) string {
	t.Helper()
	return postWithHeader(t, url, body, "X-Muster-Strict", "true")
}

func postWithHeader(t *testing.T, url, body, header, value string) string {
	t.Helper()
	r, err := http.NewRequestWithContext(t.Context(), http.MethodPost, url, strings.NewReader(body))
	if err != nil {
		t.Fatal(err)
	}
	r.Header.Set("Authorization", "Bearer "+node.DevSecret)
	r.Header.Set(header, value)
	response, err := http.DefaultClient.Do(r)
	if err != nil {
		t.Fatal(err)
	}
	defer response.Body.Close()
	text, err := io.ReadAll(response.Body)
	if err != nil {
		t.Fatal(err)
	}
	return string(text)
}

func TestUnknownFields(t *testing.T) {
	t.Parallel()
	server, socket, api := testkit.Serve(t, "--room-defaults", "open:join=everyone")
	testkit.Call(t, api, "/v1/rooms?user=ann", `{"room":"team:1","members":["bob","eve"]}`)
	ann := testkit.Connect(t, socket, "ann", "d", "", `"hidden":true`)
	request := func(command string) string {
		return ann.Request(strings.ReplaceAll(command, "$id", newClientID()))
	}

	t.Run("are logged", func(t *testing.T) {
		server.WaitLine("connect.hidden: unknown field")
		testkit.Call(t, api, "/v1/rooms/team:1?colour=red", "")
		server.WaitLine("query.colour: unknown parameter")
	})
	t.Run("fail a strict connect", func(t *testing.T) {
		d, _, err := testkit.Dial(t, socket, nil)
		if err != nil {
			t.Fatal(err)
		}
		token := testkit.Token(t, "bob")
		connect := fmt.Sprintf(`"connect":{"token":%q,"device_id":"d","strict":true,"colour":1}`, token)
		wantParts(t, d.Request(connect), "IGNORED_FIELD", "connect.colour")
	})
	t.Run("fail the calls of strict Go packages", func(t *testing.T) {
		client, err := muster.Dial(t.Context(), socket, muster.Options{Token: testkit.Token(t, "bob"), Strict: true})
		if err != nil {
			t.Fatal(err)
		}
		defer client.Close()
		err = client.SetStatus(t.Context(), muster.Status{State: "invisible", Text: strings.Repeat("x", 200)})
		wantParts(t, fmt.Sprint(err), "IGNORED_FIELD")

		strict, err := backend.New(backend.Options{URLs: []string{api}, Key: node.DevSecret, Strict: true})
		if err != nil {
			t.Fatal(err)
		}
		err = strict.NotifyWhen(t.Context(), "bob", backend.NotifyWhenRequest{User: "eve", End: true, TTLMs: 60_000})
		wantParts(t, fmt.Sprint(err), "IGNORED_FIELD")
	})
	t.Run("cannot make a message public", func(t *testing.T) {
		wantParts(t, request(`"send":{"room":"team:1",$id,"body":"leak","private":true}`), "send.private")
		wantParts(t, request(`"send":{"room":"team:1",$id,"body":"all"}`), `"offset":2`)
		wantParts(t, request(`"send":{"room":"team:1",$id,"body":"few","only":{"users":["bob"]}}`), `"offset":3`)
		const edit = `"edit":{"room":"team:1",$id,"offset":%d,"body":"leak","only":{"users":["bob"]}}`
		wantParts(t, request(fmt.Sprintf(edit, 2)), "BAD_REQUEST", "edit.only")
		wantParts(t, request(fmt.Sprintf(edit, 3)), "!error")
		wantParts(t, testkit.Call(t, api, "/v1/rooms/team:1/messages?user=eve", ""), "all", "!leak")
	})
	t.Run("cannot make a room public", func(t *testing.T) {
		for _, command := range []string{
			`"room.create":{"kind":"open",$id,"private":true}`,
			`"room.create":{"kind":"open",$id,"listed":false}`,
			`"room.create":{"kind":"team",$id,"listed":false,"settings":{"lobby":{"listed":true}}}`,
			`"room.set":{"room":"team:1","private":true,"settings":{"enter":"everyone"}}`,
			`"room.join":{$id,"quick":{"kind":"quick","create":{"settings":{"lobby":{"listed":false}}}}}`,
		} {
			wantParts(t, command+" gets "+request(command), "BAD_REQUEST")
		}
		for _, command := range []string{
			`"room.create":{"kind":"team",$id,"private":true}`,
			`"room.create":{"kind":"open",$id,"private":true,"settings":{"join":"invite"}}`,
			`"room.create":{"kind":"open",$id,"listed":false,"settings":{"lobby":{}}}`,
			`"room.set":{"room":"team:1","private":true,"settings":{"slow_ms":1}}`,
		} {
			wantParts(t, command+" gets "+request(command), "!error")
		}
	})
}

// Release 0.3 replaced a streamed message's text with every edit, so backends redact with one.
func TestBackendRedactsAStreamedMessage(t *testing.T) {
	t.Parallel()
	_, socket, api := testkit.Serve(t, "--search", "team")
	testkit.Call(t, api, "/v1/rooms?user=ann", `{"room":"team:1","members":["bob"],"settings":{"threads":true}}`)
	ann, bob := testkit.Connect(t, socket, "ann", "d", ""), testkit.Connect(t, socket, "bob", "d", "")
	ann.Command(`"send":{"room":"team:1",` + newClientID() + `,"body":1,"open":true}`)
	ann.Command(`"append":{"room":"team:1","offset":2,"text":"swordfish","end":true,"preview":"swordfish"}`)
	bob.Command(`"send":{"room":"team:1",` + newClientID() + `,"body":2,"reply_to":2}`)
	reads := []string{
		`"history":{"room":"team:1"}`, `"search":{"room":"team:1","query":"swordfish"}`, `"threads":{"room":"team:1"}`,
		`"conversations":{}`,
	}
	for _, read := range reads {
		wantParts(t, bob.Request(read), "swordfish")
	}
	testkit.CallMethod(t, http.MethodPut, api+"/v1/rooms/team:1/messages/2", `{"body":"removed"}`)
	for _, read := range reads {
		wantParts(t, bob.Request(read), "!swordfish", "!error")
	}
}
