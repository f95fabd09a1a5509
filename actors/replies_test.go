package actors

import (
	"testing"
	"testing/synctest"
	"time"

	"muster/actors/link"
	"muster/actors/presence"
)

// Whoever meets a limit of another user is told, and neither side keeps anything, whatever becomes of the messages and
// whoever leads.
func TestLimitsOfOthers(t *testing.T) {
	cfg := presence.DefaultConfig()
	cfg.Requests, cfg.Waiters, cfg.BlockedBy = 1, 1, 1
	subscribe := &link.Act{
		What: &link.Act_Contact{Contact: &link.ContactAct{User: "bob", Action: uint32(presence.Subscribe)}},
	}
	for _, limit := range []struct {
		name string
		eve  *link.Act // was there first
		ann  any
	}{
		{"contact", subscribe, presence.Subscribe},
		{"block", &link.Act{What: &link.Act_Relations{Relations: block}}, block},
		{"notify_when", &link.Act{What: &link.Act_NotifyWhen{NotifyWhen: &link.NotifyWhen{User: "bob"}}},
			&link.NotifyWhen{User: "bob"}},
	} {
		for _, mishap := range mishaps {
			t.Run(limit.name+": "+mishap.name, func(t *testing.T) {
				inCoupleWith(t, Config{Presence: &cfg}, func(c *couple) {
					if code := c.ann.code(c.ann.act("eve", limit.eve)); code != link.Code_OK {
						t.Fatal(code)
					}
					c.tricks(mishap.trick)
					call := c.ask(limit.ann)
					synctest.Wait()
					mishap.then(c)
					c.within(mishap.in+100*time.Millisecond, "done", c.settled)
					pass(5 * time.Second)
					got := c.ann.code(call)
					if late := got == link.Code_UNKNOWN_OUTCOME || got == link.Code_OK &&
						limit.name != "notify_when"; got != link.Code_LIMIT && (mishap.trick == nil || !late) {
						t.Errorf("answered with %v", got)
					}
					for _, user := range []string{"ann", "bob"} {
						page := c.ann.ask(shardOf(user),
							&link.Ask{What: &link.Ask_Contacts{Contacts: &link.ContactsPage{User: user, Limit: 10}}})
						synctest.Wait()
						for _, r := range c.ann.answer(page).GetAnswer().GetContacts() {
							if r.User != "eve" {
								t.Errorf("%s: %s is %s", user, r.User, relation(r))
							}
						}
					}
					if n, stored := c.owed(); n+stored != 0 {
						t.Errorf("%d are open, %d stored", n, stored)
					}
				})
			})
		}
	}
}

// An answer that waits for other shards waits for the disk, too.
func TestHeldAnswerIsDurable(t *testing.T) {
	onDisk(t, 1, Config{}, func(c *cluster, d *disk) {
		e := c.edges[0]
		d.hold(true)
		call := e.act("ann", &link.Act{
			What: &link.Act_Contact{Contact: &link.ContactAct{User: "bob", Action: uint32(presence.Subscribe)}},
		})
		pass(5 * time.Second)
		if !e.open(call) {
			t.Error("answered before anything was stored")
		}
		d.hold(false)
		pass(2 * time.Second)
		if code := e.code(call); code != link.Code_OK {
			t.Error(code)
		}
	})
}
