package actors

import (
	"fmt"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"muster/actors/link"
	"muster/actors/presence"
	"muster/actors/shard"
)

// A restore starts a new generation. A transfer that was delivered before the backup, but not confirmed, is sent
// again and must not take effect again, even after transfers of the new generation have arrived.
func TestTransferIsNotRepeatedAfterRestore(t *testing.T) {
	var sent sync.Map // the latest transfer to each user whose shard is closed
	route := func(_ uint32, m *link.Up) error {
		sent.Store(m.GetTransfer().GetUser(), m)
		return nil
	}
	neighbor := "u0" // in the same shard as bob
	for i := 1; shardOf(neighbor) != shardOf("bob"); i++ {
		neighbor = fmt.Sprint("u", i)
	}
	onDisk(t, 1, Config{Config: shard.Config{Route: route}}, func(c *cluster, d *disk) {
		contact := func(from, to string, action presence.ContactAction) {
			act := &link.ContactAct{User: to, Action: uint32(action)}
			c.edges[0].act(from, &link.Act{What: &link.Act_Contact{Contact: act}})
			pass(5 * time.Second)
		}
		switchShards := func(closed, opened string) {
			d.lose(shardOf(closed), false)
			d.open(shardOf(opened))
			pass(5 * time.Second)
		}
		deliver := func(user string, wantRequests int) {
			t.Helper()
			m, _ := sent.Load(user)
			c.node.Routed(m.(*link.Up))
			pass(3 * time.Minute) // long enough to raise the floors
			page := &link.ContactsPage{User: user, Limit: 10}
			call := c.edges[0].ask(shardOf(user), &link.Ask{What: &link.Ask_Contacts{Contacts: page}})
			synctest.Wait()
			if got := c.edges[0].answer(call).GetAnswer().GetContacts(); len(got) != wantRequests {
				t.Fatalf("%s has the contact requests %v, want %d", user, got, wantRequests)
			}
		}
		d.lose(shardOf("bob"), false)
		contact("ann", "bob", presence.Subscribe)
		switchShards("ann", "bob")
		deliver("bob", 1)
		contact("bob", "ann", presence.Deny)

		d.lost++ // the restore
		switchShards("bob", "ann")
		contact("ann", neighbor, presence.Subscribe)
		switchShards("ann", "bob")
		deliver(neighbor, 1)
		deliver("bob", 0)

		d.open(shardOf("ann"))
		pass(3 * time.Minute)
		if n := c.node.Stats().Transfers.Load(); n != 0 {
			t.Errorf("%d transfers are still open", n)
		}
	})
}
