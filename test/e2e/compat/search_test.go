package compat

import (
	"encoding/json"
	"fmt"
	"os/exec"
	"slices"
	"strings"
	"testing"
	"time"

	"muster/test/testkit"
	"muster/test/testkit/wait"
)

// An index of release 0.3 has no phrases, symbols or filters. Results are right before and after it is rebuilt.
//
//muster:tier release builds releases before the last one
func TestSearchIndexOfThePreviousRelease(t *testing.T) {
	t.Parallel()
	flags := []string{"--data", t.TempDir(), "--search", "team"}
	old := testkit.StartCommand(t, exec.Command(testkit.ReleaseBinary(t, "0.3"), append(flags[:4:4], "serve", "--dev",
		"--listen", "127.0.0.1:0", "--api-listen", "127.0.0.1:0", "--node-name", "n1")...))
	_, api := old.WaitReady()
	api = "http://" + api
	testkit.Call(t, api, "/v1/rooms", `{"room":"team:a","members":["ann","bob"]}`)
	const room = "/v1/rooms/team:a"
	var last struct{ At uint64 }
	for _, text := range []string{"C# 2.0.1", "c 2.1.0 ZEPPELIN", "الكتاب 軟體", "last"} {
		wait.Until(t, "a later time", func() bool { return uint64(time.Now().UnixMilli()) > last.At })
		sent := testkit.Call(t, api, room+"/messages?user=ann", fmt.Sprintf(`{"body":%q}`, text))
		if err := json.Unmarshal([]byte(sent), &last); err != nil {
			t.Fatal(err)
		}
	}
	for range 32 { // enough for an index
		testkit.Call(t, api, room+"/messages?user=bob", `{"body":"filler"}`)
	}
	awaitTerm := func(term string) { // only the index has a word in its folded form
		wait.Until(t, term+" to be indexed", func() bool {
			return strings.Contains(testkit.Call(t, api, "/v1/backup", ""), term)
		})
	}
	awaitTerm("zeppelin")
	old.Kill()

	_, _, api = testkit.Serve(t, flags...)
	check := func() {
		for path, want := range map[string][]int{
			"/search?query=C%23": {2}, "/search?query=2.0.1": {2}, "/search?query=كتاب": {4},
			"/search?sender=ann&limit=2&user=bob": {5, 4}, "/search?has_files=true": nil,
			fmt.Sprint("/search?max_at=", last.At-1): {4, 3, 2}, fmt.Sprint("/messages?limit=1&at=", last.At): {5},
		} {
			var reply oldRoomReply
			err := json.Unmarshal([]byte(testkit.Call(t, api, room+path, "")), &reply)
			var got []int
			for _, m := range reply.Messages {
				got = append(got, m.Offset)
			}
			if err != nil || !slices.Equal(got, want) {
				t.Errorf("%s returns the offsets %v, want %v; error %v", path, got, want, err)
			}
		}
	}
	check()
	awaitTerm("软")
	check()
}
