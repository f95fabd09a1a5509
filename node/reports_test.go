package node_test

import (
	"fmt"
	"strings"
	"testing"

	muster "muster/clients/go"
	"muster/clients/wire"
	"muster/edge/auth"
)

// Each kind of content is reported, and then changed or removed.
func TestReportsKeepEveryKindOfContent(t *testing.T) {
	t.Parallel()
	cfg := sseConfig()
	cfg.ClientRooms = true
	n := start(t, cfg)
	api := func(step string) string { return runStep(t, n, "", step) }
	ann, zoe := asClient(t, n, auth.Claims{User: "ann"}), asClient(t, n, auth.Claims{User: "zoe"})
	api(`POST /v1/rooms?user=bob {"room":"team:a","members":["ann","cat"],"settings":{"enter":"everyone"},` +
		`"document":{"public":{"title":"bad title"},"members":{"a":"bad topic"},"server":{"a":"secret"}}}`)
	api(`POST /v1/rooms?user=bob {"room":"duel:a",` +
		`"settings":{"lobby":{"capacity":4,"listed":true,"build":"bad build"}},` +
		`"document":{"public":{"title":"bad lobby"},"members":{"a":"secret"}}}`)
	api(`POST /v1/rooms {"room":"team:private","document":{"public":{"title":"secret"}}}`)
	profile := func(body string) { awaitAPI(patient(t), t, n, "PUT", "/v1/users/bob/profile", body, "") }
	profile(`{"name":"bad name","picture":"https://example.com/bad.png"}`)
	api(`POST /v1/rooms/team:a/messages?user=bob {"body":1,"open":true}`)
	api(`POST /v1/rooms/team:a/messages?user=ann {"body":2}`)
	bob := connect(t, n, "bob", muster.Options{})
	must(0, bob.SetStatus(t.Context(), muster.Status{State: "away", Text: "bad status"}))
	must(bob.Commands().Append(t.Context(), &wire.Append{Room: "team:a", Offset: 2, Text: "bad stream"}))
	must(bob.Commands().React(t.Context(), &wire.React{Room: "team:a", Offset: 3, Key: "bad key"}))
	must(bob.Commands().LobbySeat(t.Context(),
		&wire.LobbySeat{Room: "duel:a", Data: &wire.MemberData{Public: `{"a":"bad data"}`, Self: `{"a":"secret"}`}}))
	must(bob.EnterRoom(t.Context(), muster.RoomOptions{Room: "cursors", Info: "bad info"}))
	api(`POST /v1/rooms/duel:a/members/remove {"users":["zoe"],"ban":true}`)
	ann(`"block":{"add":["bob"]}`, "200 ") // which hides his status from her

	for _, report := range []string{
		`"room":"team:a"`, `"room":"team:a","offset":2`, `"user":"bob","room":"duel:a"`,
		`"room":"team:a","offset":3,"reaction":"bad key","reactor":"bob"`, `"user":"bob","room":"cursors"`,
	} {
		ann(`"report":{`+report+`}`, "200 ")
	}
	zoe(`"report":{"room":"duel:a"}`, "200 ") // she sees only the listing
	zoe(`"report":{"room":"team:a","offset":3,"reaction":"bad key"}`, "200 ")
	zoe(`"report":{"room":"team:a","offset":3,"reaction":"bad key","reactor":"bob"}`, "UNKNOWN_TARGET")
	zoe(`"report":{"room":"team:private"}`, "UNKNOWN_TARGET")
	zoe(`"report":{"room":"team:none"}`, "UNKNOWN_TARGET")
	ann(`"report":{"room":"team:a","offset":3,"reaction":"other"}`, "UNKNOWN_TARGET")
	ann(`"report":{"room":"team:a","offset":3,"reaction":"bad key","reactor":"cat"}`, "UNKNOWN_TARGET")
	ann(`"report":{"room":"team:a","reaction":"bad key"}`, "BAD_REQUEST")
	reactor := asClient(t, n, auth.Claims{User: "bob"})
	reactor(`"report":{"room":"team:a","offset":3,"reaction":"bad key"}`, "own reaction")

	profile(`{"name":"worse name"}`)
	ann(`"report":{"user":"bob","room":"cursors"}`, "200 ")
	profile(`{}`)
	api(`DELETE /v1/rooms/team:a `)
	api(`DELETE /v1/rooms/duel:a `)
	queue := api("GET /v1/reports?reported=bob ")
	for _, want := range strings.Fields("title topic stream key name status data info lobby build") {
		if !strings.Contains(queue, `"bad `+want+`"`) {
			t.Errorf("no report has the %s", want)
		}
	}
	got := fmt.Sprint(strings.Count(queue, `"subject"`), strings.Count(queue, "worse"), strings.Count(queue, "secret"))
	if got != "7 1 0" || !strings.Contains(queue, "bad.png") {
		t.Errorf("the queue has %s", queue)
	}
	for user, want := range map[string]string{"ann": "6 4", "zoe": "2 0"} { // zoe has never seen who is behind them
		export := api("GET /v1/archive/export?after=1:&user=" + user + " ")
		got := fmt.Sprint(strings.Count(export, `\"report\"`), strings.Count(export, "bob"))
		if got != want || strings.Contains(export, "bad") {
			t.Errorf("the export of %s has %s", user, export)
		}
	}
}
