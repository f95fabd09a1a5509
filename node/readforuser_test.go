package node_test

import (
	"encoding/json"
	"fmt"
	"net/http"
	"reflect"
	"regexp"
	"strings"
	"testing"

	"google.golang.org/protobuf/proto"

	"muster/clients/wire"
	"muster/node"
	"muster/test/testkit"
	"muster/test/testkit/wait"
)

// signedParts matches what differs between two replies with the same download links.
var signedParts = regexp.MustCompile(`"(url|expires_at)":("[^"]*"|\d+)`)

// Every read of a room that the backend makes with ?user= gets the response that the user gets. The reads come from the
// schema, so a new one is covered too.
func TestBackendReadsWhatItsUserMay(t *testing.T) {
	t.Parallel()
	n := testkit.StartNode(t, node.Config{Dev: true, Search: []string{"team:/text"}})
	api := testkit.APIURL(n)
	call := func(path, body string) string { return testkit.Call(t, api, "/v1/rooms"+path, body) }
	call("", `{"room":"team:a","members":["ann","bob","banned"],"settings":{"history":"since_join"},
		"document":{"public":{"a":1},"members":{"b":2},"server":{"c":3}}}`)
	upload := testkit.CallJSON[struct {
		URL  string
		File struct{ ID string }
	}](t, n, "/v1/rooms/team:a/uploads", `{"name":"a.txt","size":5}`)
	putFile(t, api+upload.URL, "hello")
	call("/team:a/messages", fmt.Sprintf(`{"body":{"text":"secret"},"files":[%q]}`, upload.File.ID))
	call("/team:a/messages?user=bob", `{"body":{"text":"secret reply"},"reply_to":2}`)
	call("/team:a/messages/2/reactions?user=bob", `{"key":"+1"}`)
	call("/team:a/messages/2/pin", `{}`)
	call("/team:a/members", `{"users":["late"]}`)
	call("/team:a/members/remove", `{"users":["banned"],"ban":true,"final":true}`)
	wait.Until(t, "the room to be indexed", func() bool {
		_, found := testkit.Request(t, node.DevSecret, api+"/v1/rooms/team:a/search?query=secret", "")
		return strings.Contains(found, "secret reply")
	})

	reads := roomReads()
	if len(reads) < 9 {
		t.Fatalf("found only the reads %v", reads)
	}
	for method, path := range reads {
		params, query := `"room":"team:a"`, ""
		if strings.Contains(path, "{offset}") {
			params += `,"offset":2`
		}
		switch method {
		case "search":
			params, query = params+`,"query":"secret"`, "&query=secret"
		case "reactions":
			params, query = params+`,"key":"+1"`, "&key=%2B1"
		}
		path = strings.NewReplacer("{room}", "team:a", "{offset}", "2").Replace(path)
		for _, user := range []string{"ann", "late", "banned", "outsider"} {
			wantStatus, direct := testkit.Request(t, testkit.Token(t, user),
				"http://"+n.Addr().String()+wire.CommandPath, fmt.Sprintf(`{%q:{%s}}`, method, params))
			status, relayed := testkit.Request(t, node.DevSecret, api+path+"?user="+user+query, "")
			if user == "ann" && wantStatus != http.StatusOK {
				t.Errorf("%s by a member: %s", method, direct)
			}
			if status != wantStatus ||
				status == http.StatusOK && !reflect.DeepEqual(decodeReply(t, relayed), decodeReply(t, direct)[method]) {
				t.Errorf("%s for %s: the backend gets %d %s, but the user gets %d %s",
					method, user, status, relayed, wantStatus, direct)
			}
		}
	}
}

// roomReads returns the path of each GET operation on a persistent room, by the name of its command.
func roomReads() map[string]string {
	reads := map[string]string{}
	methods := new(wire.Command).ProtoReflect().Descriptor().Oneofs().ByName("method").Fields()
	for i := range methods.Len() {
		for _, r := range proto.GetExtension(methods.Get(i).Options(), wire.E_Http).([]*wire.Route) {
			if path, isGet := strings.CutPrefix(r.Route, "GET "); isGet && strings.HasPrefix(path, "/v1/rooms/{room}") {
				reads[methods.Get(i).JSONName()] = path
			}
		}
	}
	return reads
}

func decodeReply(t *testing.T, text string) (reply map[string]any) {
	t.Helper()
	if err := json.Unmarshal([]byte(signedParts.ReplaceAllString(text, `"$1":0`)), &reply); err != nil {
		t.Fatalf("%v in %s", err, text)
	}
	return reply
}

func putFile(t *testing.T, url, content string) {
	t.Helper()
	request := must(http.NewRequestWithContext(t.Context(), http.MethodPut, url, strings.NewReader(content)))
	request.Header.Set("Content-Type", "application/octet-stream")
	request.Header.Set("If-None-Match", "*")
	request.Close = true
	response := must(http.DefaultClient.Do(request))
	defer response.Body.Close()
	if response.StatusCode/100 != 2 {
		t.Fatalf("the upload got %s", response.Status)
	}
}
