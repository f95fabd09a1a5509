package cluster

import (
	"fmt"
	"strings"

	"muster/test/testkit"
)

// notes are searchable rooms of the user cat, whose indexes pass between two releases during an upgrade.
type notes struct {
	chat
}

func (f *fleet) newNotes(m *testkit.Member) *notes {
	n := &notes{chat{f: f}}
	for i := range 6 {
		n.rooms = append(n.rooms, fmt.Sprint("notes:r", i))
		n.post(m, "/v1/rooms", fmt.Sprintf(`"room":%q,"members":["cat"]`, n.rooms[i]))
	}
	return n
}

// addAndSearch sends a message to each room that is large enough to be indexed, and searches through each node.
func (n *notes) addAndSearch(nodes ...*testkit.Member) {
	n.f.T.Helper()
	n.sent++
	for _, room := range n.rooms {
		n.post(nodes[0], "/v1/rooms/"+room+"/messages?user=cat", `"body":"needle 上海`+strings.Repeat(" ", 4096)+`"`)
	}
	for _, m := range nodes {
		n.expectAll(m, `{"query":"上海 need","limit":100}`)
	}
}

// expectAll requires that a search finds every message.
func (n *notes) expectAll(m *testkit.Member, search string) {
	n.f.T.Helper()
	found := testkit.Call(n.f.T, m.API, "/v1/users/cat/search", search)
	if got, want := strings.Count(found, "needle"), n.sent*len(n.rooms); got != want {
		n.f.T.Errorf("%s through %s finds %d of %d messages", search, m.Name, got, want)
	}
}
