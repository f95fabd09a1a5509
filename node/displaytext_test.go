package node_test

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"muster/node"
	"muster/test/testkit"
	"muster/test/testkit/wait"
)

// Names and pushes lose what could disguise them, while the room's document stays as it was written.
func TestShortTextIsCleaned(t *testing.T) {
	t.Parallel()
	n := testkit.StartNode(t, node.Config{Dev: true, Push: true, Events: true})
	call := func(path, body string, want ...string) string {
		t.Helper()
		got := testkit.Call(t, testkit.APIURL(n), "/v1/"+path, body)
		for _, part := range want {
			if !strings.Contains(got, part) {
				t.Errorf("%s returned %s, want %s", path, got, part)
			}
		}
		return got
	}
	call("rooms", `{"room":"team:a","members":["ann","bob"],"document":{"public":{"title":"Lunch\nYour bank"}}}`,
		`"Lunch\nYour bank"`)
	call("rooms/team:a/uploads", `{"name":"holiday\u202egpj.exe","size":1}`, `"name":"holidaygpj.exe"`)
	call("rooms/team:a/uploads", `{"name":"\u200b","size":1}`, `"name":"file"`)
	for user, name := range map[string]string{"ann": `A\u202enn\u0007`, "cat": `\u3164`} {
		testkit.CallMethod(t, "PUT", testkit.APIURL(n)+"/v1/users/"+user+"/profile", `{"name":"`+name+`"}`)
	}
	call("profiles", `{"users":["ann","cat"]}`, `{"profiles":[{"user":"ann","name":"Ann"}]}`)

	// An archive can have names that an earlier release has stored.
	call("archive/import", `{"profiles":[{"id":"dan","name":"D\u202ean"}]}`)
	call("archive/import?room=team:old", `{"room":{"id":"team:old","created_at":1700000000000},`+
		`"messages":[{"id":1,"room":"team:old","at":`+fmt.Sprint(time.Now().UnixMilli())+`,`+
		`"body":1,"files":[{"id":"aaaaaaaaaaaaaaaaaaaaaaaa","name":"a\u202eb","size":1}]}]}`)
	call("profiles", `{"users":["dan"]}`, "D\u202ean")
	call("archive/export?room=team:old", "", "a\u202eb")

	call("users/bob/devices/phone", `{"provider":"fcm","token":"c0ffee"}`)
	call("rooms/team:a/messages?user=ann", `{"body":1,"preview":"see\u202e you"}`)
	const pushes = "events?types=push.request"
	wait.Until(t, "a push", func() bool { return strings.Contains(call(pushes, ""), "c0ffee") })
	call(pushes, "", `"title":"Lunch Your bank"`, `"preview":"see you"`)
}
