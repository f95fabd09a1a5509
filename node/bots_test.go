package node_test

import (
	"fmt"
	"testing"

	"muster/clients/wire"
	"muster/node"
	"muster/test/testkit"
	"muster/test/testkit/wait"
)

func claimWork(t *testing.T, api, format string, args ...any) []*wire.BotLease {
	t.Helper()
	reply := new(wire.BotClaimReply)
	response := testkit.Call(t, api, "/v1/bots/helper/claim", fmt.Sprintf(format, args...))
	must(0, wire.Decode([]byte(response), reply))
	return reply.Leases
}

// claimAll claims leases that outlast the test, until it has a number of them.
func claimAll(t *testing.T, api string, count int) (leases []*wire.BotLease) {
	t.Helper()
	wait.Until(t, fmt.Sprint(count, " leases"), func() bool {
		more := claimWork(t, api, `{"limit":%d,"lease_ms":600000,"wait_ms":1000}`, count-len(leases))
		leases = append(leases, more...)
		return len(leases) == count
	})
	return leases
}

// Leases, their answers and unclaimed questions survive the loss of a node.
//
//muster:race release runs a whole cluster in one process
func TestBotsOutliveANode(t *testing.T) {
	t.Parallel()
	nodes := must(node.StartCluster(t.Context(), 3, node.Config{Dev: true, Bots: []string{"helper"}}))
	defer nodes.Stop()
	api := testkit.APIURL(nodes[1])
	for i := range 12 { // so that some are led by the node that dies
		testkit.Call(t, api, "/v1/rooms", fmt.Sprintf(`{"room":"team:%d","members":["ann","helper"]}`, i))
		question := fmt.Sprintf(`{"body":1,"client_id":%q}`, newID())
		testkit.Call(t, api, fmt.Sprintf("/v1/rooms/team:%d/messages?user=ann", i), question)
	}
	var held []*wire.BotLease
	for i := range 6 { // a lease whose reply is lost is left out
		for _, l := range claimWork(t, api, `{"room":"team:%d","lease_ms":600000}`, i) {
			body := fmt.Sprintf(`{"body":2,"open":true,"term":%d,"client_id":%q}`, l.Term, newID())
			testkit.Call(t, api, "/v1/rooms/"+l.Room+"/messages?user=helper", body)
			held = append(held, l)
		}
	}
	nodes[0].Kill()
	api = testkit.APIURL(nodes[2])
	for _, l := range held {
		path := "/v1/rooms/" + l.Room
		testkit.Call(t, api, path+"/bot/renew", fmt.Sprintf(`{"term":%d,"wait_ms":0}`, l.Term))
		last := fmt.Sprintf(`{"text":"yes","end":true,"done":{},"term":%d}`, l.Term)
		wantReply(t, testkit.Call(t, api, path+"/messages/3/append?user=helper", last), `"outcome":"done"`)
	}
	claimed := map[string]bool{}
	wait.Until(t, "the other rooms", func() bool {
		for _, l := range claimWork(t, api, `{"limit":6,"lease_ms":3000,"wait_ms":1000}`) {
			claimed[l.Room] = true
		}
		return len(claimed) == 6
	})
	if len(held) == 0 {
		t.Error("no lease was held during the failover")
	}
}

// A bot is subject to bans and blocks, but not to the quotas of a person, and exists only in its app.
func TestBotsAmongUsers(t *testing.T) {
	t.Parallel()
	cfg := node.Config{Dev: true, Events: true, Bots: []string{"default:helper"}}
	cfg.Quotas.Conversations, cfg.Quotas.FromStrangers = 1, 1
	n := testkit.StartNode(t, cfg)
	api := testkit.APIURL(n)
	refused := func(path, body string, want ...string) {
		t.Helper()
		_, response := testkit.Request(t, node.DevSecret, api+path, body)
		wantReply(t, response, want...)
	}
	refused("/v1/bots/helper/claim?app=shop", `{}`, "UNKNOWN_TARGET", "--bots")
	refused("/v1/bots/helper/claim", `{"lease_ms":5}`, "BAD_REQUEST")
	testkit.Call(t, api, "/v1/users/helper/blocks", `{"add":["max"]}`)
	for _, user := range []string{"max", "ann", "bob", "cat"} {
		_, call := openCaller(t, n, user, "")
		wantReply(t, call(`"send":{"user":"helper","client_id":"$ID","body":1}`))
		if user == "cat" {
			wantReply(t, call(`"room.get":{"room":"`+wire.DirectRoom(user, "helper")+`"}`), `"working":["helper"]`)
			wantReply(t, call(`"room.stop":{"user":"helper"}`))
		}
	}
	leases := claimAll(t, api, 2)
	if rest := testkit.Call(t, api, "/v1/bots/helper/claim", `{"wait_ms":0}`); rest != "{}\n" {
		t.Errorf("after the questions of Ann and Bob: %s", rest)
	}

	for l := leases[0]; ; l = claimAll(t, api, 1)[0] {
		retryNow := fmt.Sprintf(`{"term":%d,"retry":true,"wake_at":1}`, l.Term)
		testkit.Call(t, api, "/v1/rooms/"+l.Room+"/bot/done", retryNow)
		if l.Attempt == 5 {
			break
		}
	}
	wantReply(t, testkit.Call(t, api, "/v1/events?types=bot.gave_up", ""), `"user":"helper"`, leases[0].Key)
	wantReply(t, testkit.Call(t, api, "/metrics", ""), "muster_bot_gave_up_total 1", "muster_bot_waiting 0")

	testkit.CallMethod(t, "PUT", api+"/v1/users/helper/ban", `{}`)
	refused("/v1/rooms/"+leases[1].Room+"/messages?user=helper", fmt.Sprintf(`{"body":1,"term":%d}`, leases[1].Term),
		"BANNED")
	refused("/v1/bots/helper/claim", `{}`, "BANNED")
}
