package edge_test

import (
	"fmt"
	"testing"
)

func searchMembers(query, more string) string {
	return fmt.Sprintf(`"room.members":{"room":"x:1","query":%q%s}`, query, more)
}

func TestMemberSearchMatchesAnyPartOfAName(t *testing.T) {
	talking(t, func(_ *testing.T, w *world) {
		w.backend(`"room.create":{"room":"x:1","members":["ann","u1","u2","u3"]}`)
		w.rename("u1", "María Silva")
		w.rename("u2", "Rosemarie Müller")
		w.rename("u3", "山田太郎")
		w.rename("u4", "Maria Sinclair")
		ann := user(w, "ann")
		ann.asks(searchMembers("Maria Si", ""), "u1", "!u2", "!u4")
		ann.asks(searchMembers("MULL", ""), "u2", "!u1")
		ann.asks(searchMembers("太郎", ""), "u3", "!u1")
		ann.asks(searchMembers("an", ""), `"ann"`, "!u1")
		ann.asks(searchMembers("mari", `,"limit":1`), `"next":"u1"`, "!u2")
		ann.asks(searchMembers("mari", `,"after":"u1"`), "u2", "!u1", "!next")
		ann.asks(searchMembers("mari", `,"banned":true`), "BAD_REQUEST")
		user(w, "u4").asks(searchMembers("nobody", ""), "UNKNOWN_TARGET")

		w.rename("u3", "Marian")
		ann.asks(searchMembers("mari", ""), "u3")
		w.backend(`"room.add":{"room":"x:1","users":["u4"]}`)
		ann.asks(searchMembers("mari", ""), "u4")
		w.backend(`"room.remove":{"room":"x:1","users":["u1"]}`)
		ann.asks(searchMembers("mari", ""), "u2", "!u1")
		w.backendFor("u2", `"audience":{"profile":{"rule":"contacts"}}`)
		ann.asks(searchMembers("mari", ""), "u3", "!u2")
	})
}
