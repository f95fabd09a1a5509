package node_test

import (
	"testing"

	"muster/node"
	"muster/test/testkit"
)

func TestHookAndMuteEndStreams(t *testing.T) {
	t.Parallel()
	n, asked := startCheckedNode(t, node.Config{CheckRooms: []string{"team"}, CheckContent: []string{"stream_end"}})
	api := testkit.APIURL(n)
	testkit.Call(t, api, "/v1/rooms?user=ann", `{"room":"team:a"}`)
	_, ann := openCaller(t, n, "ann", "")
	open := func(offset, text string) (appendTo func(fields string) string, read func() string) {
		wantReply(t, ann(`"send":{"room":"team:a","client_id":"$ID","body":{},"open":true}`), `"offset":`+offset)
		appendTo = func(fields string) string {
			return ann(`"append":{"room":"team:a","offset":` + offset + `,` + fields + `}`)
		}
		wantReply(t, appendTo(`"text":"`+text+`"`))
		return appendTo, func() string { return ann(`"history":{"room":"team:a","limit":2}`) }
	}

	appendTo, read := open("2", "oh da")
	wantReply(t, appendTo(`"outcome":"done"`), "BAD_REQUEST", "append.end: required")
	wantReply(t, appendTo(`"end":true,"outcome":"over"`), "BAD_REQUEST", "append.outcome")
	wantReply(t, appendTo(`"at":5,"text":"boom","end":true`), "NOT_READY")
	wantReply(t, appendTo(`"at":5,"text":"rn","end":true`), "PERMISSION_DENIED", "Mind your language")
	wantReply(t, asked(), `"kind":"stream_end"`, `"value":"oh darn"`, `"offset":2`)
	wantReply(t, read(), `"body":{},"count":1,"outcome":"failed"`)

	appendTo, read = open("4", "fine")
	wantReply(t, appendTo(`"end":true,"body":"darn"`), "Mind your language")
	wantReply(t, appendTo(`"end":true,"preview":"darn"`), "Mind your language")
	wantReply(t, appendTo(`"end":true,"body":"heck"`), `"outcome":"done"`)
	wantReply(t, read(), `"body":"****"`, `"text":"fine"`)

	appendTo, read = open("6", "unchecked")
	testkit.CallMethod(t, "PUT", api+"/v1/users/ann/mute", `{}`)
	wantReply(t, appendTo(`"at":9`), "PERMISSION_DENIED", "muted")
	wantReply(t, read(), `"body":{},"count":3,"outcome":"stopped"`)
}
