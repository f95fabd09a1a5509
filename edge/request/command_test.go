package request

import (
	"fmt"
	"testing"

	"muster/actors/link"
	"muster/clients/wire"
)

// TestCore: a command goes to the core in the words of the protocol, and its answer comes back in them.
func TestCore(t *testing.T) {
	l := declare("ping", (*wire.Command).GetPing, nil)
	l.Spec = &wire.CommandSpec{Owner: wire.CommandSpec_USER}
	l.exchange = exchange{[]ask{l.forward}, l.forwardedReply}
	c := &wire.Command{Id: 7, Method: &wire.Command_Ping{Ping: &wire.Ping{}}}
	asks := l.Messages(Caller{App: "acme", User: "ann", Session: "s", Conn: 3}, c)
	if len(asks) != 1 {
		t.Fatalf("%d questions", len(asks))
	}
	if a := asks[0].GetAct(); a.GetCommand() != c || a.User != "ann" || a.Conn != 3 {
		t.Errorf("asked is %v", a)
	}
	said := &wire.Reply{Body: &wire.Reply_Error{Error: &wire.Error{Name: "said"}}}
	for _, c := range []struct {
		said *wire.Reply
		want string
	}{{nil, ""}, {said, "said"}} {
		r := l.Reply(&wire.Command{Id: 7}, &link.Down{Body: &link.Down_Result{Result: &link.Result{Reply: c.said}}})
		if r.Id != 7 || r.GetError().GetName() != c.want || (r.GetPing() == nil) != (c.said != nil) {
			t.Errorf("answered is %v", r)
		}
	}
}

// Every room command validates its room, whether or not it has a validator of its own.
func TestRoomIsAlwaysValidated(t *testing.T) {
	from := Caller{App: "app", User: "ann"}
	for _, entry := range Table {
		if !entry.namesRoom() {
			continue
		}
		from.Backend = entry.Spec.Permission == wire.CommandSpec_BACKEND
		for room, valid := range map[string]bool{"team:a": true, "": false, "no kind": false} {
			c := &wire.Command{}
			if err := wire.Decode(fmt.Appendf(nil, `{%q:{"room":%q}}`, entry.Name, room), c); err != nil {
				t.Fatal(err)
			}
			if bad := entry.Check(from, c); !valid && bad == nil || valid && entry.check == nil && bad != nil {
				t.Errorf("%s with the room %q: %v", entry.Name, room, bad)
			}
		}
	}
}
