package actors

import (
	"fmt"
	"strings"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"muster/actors/link"
	"muster/actors/presence"
	"muster/actors/shard"
)

// TestBehind has a disk that does not keep up: what would have to be written is answered BUSY, and presence goes on.
func TestBehind(t *testing.T) {
	var behind atomic.Bool
	onDisk(t, 2, Config{Config: shard.Config{Behind: behind.Load}}, func(c *cluster, _ *disk) {
		e, w := c.edges[0], c.edges[1]
		w.watch("wendy", "ann")
		e.attach("ann", "a1", 1)
		w.saw("wendy>ann: online")
		behind.Store(true)
		if code := e.code(e.setClaim("ann", "c", "kept", 0)); code != link.Code_BUSY {
			t.Errorf("a claim that is kept: %v", code)
		}
		if code := e.code(e.publish("ann", clientID(1), `"one"`)); code != link.Code_BUSY {
			t.Errorf("a message: %v", code)
		}
		e.status("ann", "a1", 1, presence.Away, "soft")
		w.saw("wendy>ann: away soft")
		behind.Store(false)
		if code := e.code(e.setClaim("ann", "c", "kept", 0)); code != link.Code_OK {
			t.Errorf("when the disk has caught up: %v", code)
		}
	})
}

// TestSlowCommits: a core whose commits take long takes less at a time, and as much as before when they are quick
// again.
func TestSlowCommits(t *testing.T) {
	onDisk(t, 1, Config{}, func(c *cluster, d *disk) {
		e, body := c.edges[0], `"`+strings.Repeat("x", 15_000)+`"`
		fill := func(try int) (taken int) {
			d.hold(true)
			for i := range 100 {
				call := e.publish(fmt.Sprint("u", i), clientID(100*try+i), body)
				if synctest.Wait(); e.open(call) {
					taken++
				}
			}
			return taken
		}
		for try, took := range []time.Duration{100 * time.Millisecond, time.Minute, 0, 0} {
			taken, want := fill(try), []int{70, 35, 9, 70}[try]
			if taken < want-2 || taken > want+2 {
				t.Errorf("%d. try: %d are under way, not %d", try+1, taken, want)
			}
			pass(took)
			d.hold(false)
			pass(time.Second)
		}
	})
}
