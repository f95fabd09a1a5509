package reports

import (
	"strings"
	"testing"

	"muster/actors/actorstest"
	"muster/clients/wire"
)

func TestMoveCanBeReported(t *testing.T) {
	f := newFixture(t)
	f.env.Reported = &wire.RoomMessage{
		Offset: 5, From: "bob", Move: &wire.GameMove{Body: `"an insult"`}, Members: []*wire.MemberChange{{User: "cat"}},
	}
	if out := f.step(actorstest.Command("ann", `"report":{"room":"game:1","offset":5}`)); !out.Reply.OK() {
		t.Fatal(out.Reply)
	}
	list := string(f.step(actorstest.Command("", `"report.list":{}`)).Reply.Body.AppendJSON(nil))
	if !strings.Contains(list, "an insult") || strings.Contains(list, `"cat"`) {
		t.Errorf("the report must have the move, and name no other player: %s", list)
	}
}
