package node_test

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	muster "muster/clients/go"
	"muster/clients/wire"
	"muster/edge/auth"
	"muster/node"
)

// listRooms follows the pages of GET /v1/rooms and returns the IDs.
func listRooms(t *testing.T, n *node.Node, query string) (ids []string) {
	t.Helper()
	for page := new(wire.RoomListReply); ; {
		text := runStep(t, n, "", "GET /v1/rooms?limit=3&after="+page.Next+"&"+query+" ")
		page = new(wire.RoomListReply)
		must(0, wire.Decode([]byte(text), page))
		for _, room := range page.Rooms {
			ids = append(ids, room.Room)
		}
		if page.Next == "" {
			return ids
		}
	}
}

// asClient returns a function that sends a client's command without a session, and checks the response.
func asClient(t *testing.T, n *node.Node, claims auth.Claims) func(command string, want ...string) string {
	return func(command string, want ...string) string {
		t.Helper()
		return answers(t, alone(t, n, signed(claims), "", "{"+command+"}"), want...)
	}
}

func TestListRooms(t *testing.T) {
	t.Parallel()
	cfg := sseConfig()
	cfg.ClientRooms, cfg.ListedRooms = true, []string{"team"}
	n := start(t, cfg)
	const open, patient = `"settings":{"join":"everyone"}`, `"grace_ms":900000,"empty_ms":900000`
	for _, step := range []string{
		`?user=ann {"room":"team:general",` + open +
			`,"document":{"public":{"title":"General"},"members":{"k":"secret"}}}`,
		` {"room":"team:ask","settings":{"join":"ask"}}`,
		` {"room":"team:readable","settings":{"enter":"everyone"}}`,
		` {"room":"team:private","members":["ann","bob"]}`,
		` {"room":"team:closed","members":["bob"],"settings":{"join":"everyone","closed":true}}`,
		` {"room":"team:lobby","members":["bob"],"settings":{"join":"everyone","lobby":{` + patient + `}}}`,
		` {"room":"team:ended","members":["bob"],` + open + `}`,
		`?user=ann {"room":"link:only",` + open + `}`,
		`/link:only/quit?user=ann `,
		`/team:ask/members/remove {"users":["cat"],"ban":true}`,
	} {
		runStep(t, n, "", "POST /v1/rooms"+step)
	}
	runStep(t, n, "", "DELETE /v1/rooms/team:ended ")
	var numbered []string // several in each shard, of different lengths
	for i := range 150 {
		numbered = append(numbered, fmt.Sprint("n:", i*i))
		runStep(t, n, "", `POST /v1/rooms {"room":"`+numbered[i]+`"}`)
	}
	slices.Sort(numbered)
	team := "team:ask team:closed team:general team:lobby team:private team:readable"
	for query, want := range map[string]string{
		"":                      "link:only " + strings.Join(numbered, " ") + " " + team,
		"kind=team":             team,
		"kind=tea":              "",
		"prefix=n:10":           "n:100 n:10000 n:10201 n:1024 n:10404 n:10609 n:10816 n:1089",
		"member=bob":            "team:closed team:lobby team:private",
		"member=ann":            "team:general team:private",
		"creator=ann":           "link:only team:general",
		"creator=ann&kind=link": "link:only",
		"kind=team&user=bob":    "team:ask team:general team:readable",
		"kind=team&user=cat":    "team:general team:readable",
		"app=other":             "",
	} {
		if got := strings.Join(listRooms(t, n, query), " "); got != want {
			t.Errorf("%q lists %s, want %s", query, got, want)
		}
	}

	page := must(connect(t, n, "ann", muster.Options{}).Commands().RoomList(t.Context(),
		&wire.RoomList{Kind: "team", Prefix: "team:g"}))
	if r := page.Rooms[0]; len(page.Rooms) != 1 || r.Public != `{"title":"General"}` || r.Role != "owner" ||
		r.Owner != "" || r.At != 0 {
		t.Errorf("a client lists %v", page)
	}
	bob := asClient(t, n, auth.Claims{User: "bob"})
	bob(`"room.list":{"kind":"link"}`, "PERMISSION_DENIED", "listed-rooms")
	bob(`"room.list":{}`, "BAD_REQUEST")
	bob(`"room.list":{"kind":"team","member":"ann"}`, "PERMISSION_DENIED")
	bob(`"room.list":{"kind":"team","prefix":"link:"}`, "BAD_REQUEST")
	bob(`"room.list":{"kind":"team","limit":101}`, "LIMIT_EXCEEDED")
	const teams = `"room.list":{"kind":"team"}`
	asClient(t, n, auth.Claims{User: "bob", Only: []string{"team:*"}})(teams, "team:general")
	asClient(t, n, auth.Claims{User: "bob", Only: []string{"team:ask"}})(teams, "PERMISSION_DENIED")
	asClient(t, n, auth.Claims{User: "bob", Caps: []string{"history"}})(teams, "PERMISSION_DENIED")
}

func TestReports(t *testing.T) {
	t.Parallel()
	cfg := sseConfig()
	cfg.ClientRooms, cfg.Events, cfg.Reports.MaxReports = true, true, 3
	n := start(t, cfg)
	api := func(step string) string { return runStep(t, n, "", step) }
	ann, bob := asClient(t, n, auth.Claims{User: "ann"}), asClient(t, n, auth.Claims{User: "bob"})
	api(`POST /v1/rooms {"room":"team:a","members":["ann","bob"],"settings":{"history":"since_join"}}`)
	api(`POST /v1/rooms/team:a/messages?user=bob {"body":"insult"}`)
	api(`POST /v1/rooms/team:a/members {"users":["cat"]}`)

	const message = `"report":{"room":"team:a","offset":2}`
	bob(message, "BAD_REQUEST", "own message")
	asClient(t, n, auth.Claims{User: "cat"})(message, "UNKNOWN_TARGET") // from before she joined
	asClient(t, n, auth.Claims{User: "zoe"})(message, "UNKNOWN_TARGET")
	asClient(t, n, auth.Claims{User: "zoe"})(`"report":{"room":"team:a","user":"bob"}`, "UNKNOWN_TARGET")
	asClient(t, n, auth.Claims{User: "ann", Only: []string{"help:*"}})(message, "PERMISSION_DENIED")
	ann(`"report":{"room":"team:a","offset":1}`, "UNKNOWN_TARGET")
	ann(`"report":{}`, "BAD_REQUEST")
	ann(`"report":{"user":"bob","reason":"not a word"}`, "BAD_REQUEST")
	ann(`"report.list":{}`, "PERMISSION_DENIED")

	clientID := newID()
	first := must(connect(t, n, "ann", muster.Options{}).Commands().Report(t.Context(),
		&wire.Report{Room: "team:a", Offset: 2, Reason: "abuse", Comment: "rude", ClientId: clientID})).Id
	api(`POST /v1/rooms/team:a/messages/delete {"author":"bob"}`)
	ann(message, "EXPIRED")
	api(`DELETE /v1/rooms/team:a `)
	ann(`"report":{"room":"team:a","offset":2,"reason":"abuse","comment":"rude","client_id":"`+clientID+`"}`,
		fmt.Sprint(`"id":`, first))
	if got := api(fmt.Sprintf("GET /v1/reports/%d ", first)); !strings.Contains(got, `"body":"insult"`) {
		t.Errorf("after the message and its room are gone: %s", got)
	}

	// In a direct room, each user can report what they see, and a block changes nothing about that.
	bob(`"send":{"user":"ann","body":"threat","client_id":"`+newID()+`"}`, `"offset":2`)
	ann(`"send":{"user":"bob","body":"stop","client_id":"`+newID()+`"}`, `"offset":3`)
	ann(`"block":{"add":["bob"]}`, "200 ")
	bob(`"edit":{"user":"ann","offset":2,"body":"sorry","client_id":"`+newID()+`"}`, "200 ")
	bob(`"send":{"user":"ann","body":"unseen","client_id":"`+newID()+`"}`, `"offset":5`)
	ann(`"report":{"user":"bob","offset":5}`, "UNKNOWN_TARGET")
	ann(`"report":{"user":"bob","offset":2}`, "200 ")
	bob(`"report":{"user":"ann","offset":3}`, "200 ")

	ann(`"report":{"user":"bob"}`, "200 ")
	ann(`"report":{"user":"bob"}`, "200 ") // it adds to the previous one
	ann(`"report":{"user":"cat"}`, "LIMIT_EXCEEDED")
	api(`POST /v1/reports?user=ann {"user":"dan"}`) // the quota does not bind the backend
	api(fmt.Sprintf(`POST /v1/resolutions {"reports":[%d,1],"note":"warned"}`, first))
	ann(`"report":{"user":"eve"}`, "200 ")

	var queue []string
	for page := new(wire.ReportListReply); queue == nil || page.Next != 0; {
		text := api(fmt.Sprintf("GET /v1/reports?limit=2&after=%d ", page.Next))
		page = new(wire.ReportListReply)
		must(0, wire.Decode([]byte(text), page))
		for _, r := range page.Reports {
			queue = append(queue, r.From+">"+r.User+r.Message.GetBody())
		}
		if len(page.Reports) == 0 {
			break
		}
	}
	if got, want := strings.Join(queue, " "), `ann>bob"threat" bob>ann"stop" ann>bob ann>dan ann>eve`; got != want {
		t.Errorf("the queue has %s, want %s", got, want)
	}
	data := fmt.Sprintf(`{"id":%d,"from":"ann","room":"team:a","offset":2,"reason":"abuse"`, first)
	for path, want := range map[string]string{
		"events?types=report.created": data + "}", "events?types=report.resolved": data + `,"note":"warned"}`,
		"actions": `"what":"delete-all","target":"bob"`, "actions?limit=9": `"detail":"warned"`,
	} {
		awaitAPI(patient(t), t, n, "GET", "/v1/"+path, "", want)
	}
}
