package actors

import (
	"testing"
	"time"

	"muster/actors/link"
	"muster/actors/presence"
	"muster/actors/shard"
	"muster/clients/wire"
)

func (e *testEdge) changeRelations(user string, r *link.Relations) {
	e.t.Helper()
	e.replied(e.act(user, &link.Act{What: &link.Act_Relations{Relations: r}}))
	pass(time.Second)
}

func TestInventedUsersLeaveNothing(t *testing.T) {
	var clock movable
	onDisk(t, 1, Config{Config: shard.Config{Clock: clock.now}}, func(c *cluster, d *disk) {
		e := c.edges[0]
		e.changeRelations("ann", &link.Relations{Block: []string{"ghost-blocked"}})
		d.expectKinds(t, "ghost-blocked", "profile")
		e.changeRelations("ann", &link.Relations{Unblock: []string{"ghost-blocked"}})
		for _, action := range []presence.ContactAction{presence.Subscribe, presence.Remove} {
			contact := &link.ContactAct{User: "ghost-contact", Action: uint32(action)}
			e.replied(e.act("ann", &link.Act{What: &link.Act_Contact{Contact: contact}}))
		}
		for _, named := range []string{"ghost-audience", "bob"} {
			rules := []*link.Rule{
				{Field: uint32(presence.FieldState), Rule: uint32(presence.Only), Users: []string{named}},
			}
			e.replied(e.act("ann", &link.Act{What: &link.Act_Audience{Audience: &link.Audience{Rules: rules}}}))
		}
		awaited := &link.NotifyWhen{User: "ghost-awaited"}
		e.replied(e.act("ann", &link.Act{What: &link.Act_NotifyWhen{NotifyWhen: awaited}}))
		e.offset(e.publishFrom("ann", "ghost-recipient", clientID(1), "hello"))
		brief := func(p *link.Publish) { p.Sender, p.TtlMs = "ann", 10_000 }
		e.offset(e.publish("ghost-brief", clientID(2), "1", brief))
		create := &wire.RoomCreate{Kind: "team", Members: []string{"ghost-member"}}
		e.replied(e.tell("team:a", &wire.Command{Method: &wire.Command_RoomCreate{RoomCreate: create}}))
		e.replied(e.tell("team:a", &wire.Command{Method: &wire.Command_RoomEnd{RoomEnd: &wire.RoomEnd{}}}))
		pass(2 * time.Minute)
		clock.set(40 * 24 * time.Hour)
		pass(2 * time.Minute)
		d.expectGone(t, "ghost")
	})
}

func TestUserWhoNeverConnectedKeepsWhatIsStillNeeded(t *testing.T) {
	onDisk(t, 1, Config{}, func(c *cluster, d *disk) {
		e := c.edges[0]
		blockAndUnblock := func() {
			e.changeRelations("ann", &link.Relations{Block: []string{"newcomer"}})
			e.changeRelations("ann", &link.Relations{Unblock: []string{"newcomer"}})
		}
		blockAndUnblock() // deletes the newcomer's rows
		e.offset(e.publish("newcomer", clientID(1), "1"))
		blockAndUnblock() // must not
		d.lose(shardOf("newcomer"), true)
		pass(10 * time.Second)
		if s := e.outbox("newcomer"); s.Entries != 1 {
			t.Errorf("the outbox has lost its entry: %+v", s)
		}
	})
}
