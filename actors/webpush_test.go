package actors

import (
	"testing"
	"time"

	"muster/actors/link"
)

// A key that browsers have subscribed with must never be lost, nor another be made beside it.
func TestTheVAPIDKeyIsToldWhenItIsDurable(t *testing.T) {
	onDisk(t, 1, Config{}, func(c *cluster, d *disk) {
		e := c.edges[0]
		ask := func(private bool) uint64 {
			defer pass(time.Second)
			return e.ask(link.VapidShard, link.AskVapid(private).GetAsk())
		}
		key := func(call uint64) *link.VapidKey { return e.answer(call).GetAnswer().GetVapid() }
		d.hold(true)
		lost := ask(false)
		d.lose(link.VapidShard, true)
		first, second := ask(false), ask(true)
		if key(lost) != nil || key(first) != nil || key(second) != nil {
			t.Fatal("a key is told before its commit")
		}
		d.hold(false)
		pass(time.Second)
		d.lose(link.VapidShard, true)
		later, public := ask(false), key(first).GetPublic()
		if public == "" || key(second).GetPublic() != public || key(later).GetPublic() != public {
			t.Fatalf("%q, %q, %q", public, key(second).GetPublic(), key(later).GetPublic())
		}
		if len(key(first).Private) != 0 || len(key(second).Private) != 32 {
			t.Error("the private key is for who asks for it, and nobody else")
		}
	})
}

// Each service has a cursor of its own.
func TestCursorsOfPushServices(t *testing.T) {
	onDisk(t, 1, Config{Push: true}, func(c *cluster, d *disk) {
		google := c.node.PushEvents("google")
		if err := google.SetHookCursor(5, 8, nil); err != nil {
			t.Fatal(err)
		}
		own, _ := google.HookCursor(5)
		other, _ := c.node.PushEvents("apple").HookCursor(5)
		if webhook, _ := c.node.HookCursor(5); own != 8 || other != 0 || webhook != 0 {
			t.Errorf("cursors %d, %d, %d", own, other, webhook)
		}
		for _, list := range []string{"two pushes", ""} {
			if err := google.SetWaiting(5, []byte(list)); err != nil {
				t.Fatal(err)
			}
			stored, err := google.Waiting(5)
			if cursor, _ := google.HookCursor(5); string(stored) != list || err != nil || cursor != 8 {
				t.Errorf("waiting: got %q (%v) and cursor %d, want %q", stored, err, cursor, list)
			}
		}
	})
}
