package actors

import (
	"fmt"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"muster/actors/link"
)

// claimWithin sets a status claim with a request that the edge node gives up on after a timeout.
func (e *testEdge) claimWithin(timeout time.Duration, heavy bool, user, text string) uint64 {
	claim := &link.Claim{Id: "c", Source: "api", Text: text, Durable: true, Priority: -1, TtlMs: 60_000}
	act := &link.Act{Call: e.call(), App: app, User: user, What: &link.Act_Claim{Claim: claim}}
	e.send(&link.Up{
		Shard: shardOf(user), TimeoutMs: uint32(timeout.Milliseconds()), Heavy: heavy, Body: &link.Up_Act{Act: act},
	})
	return act.Call
}

func TestShardSkipsRequestsThatHaveTimedOut(t *testing.T) {
	onDisk(t, 1, Config{}, func(c *cluster, _ *disk) {
		e := c.edges[0]
		c.node.stall(shardOf("ann"), time.Second)
		expired := e.claimWithin(time.Second/2, false, "ann", "a")
		patient := e.claimWithin(2*time.Second, false, "ann", "b")
		pass(2 * time.Second)
		if e.code(expired) != link.Code_BUSY || e.code(patient) != link.Code_OK {
			t.Errorf("the expired request got %v and the other %v, want BUSY and OK", e.code(expired), e.code(patient))
		}
	})
}

func TestOverloadedShardRejectsHeavyUsersFirst(t *testing.T) {
	onDisk(t, 1, Config{}, func(c *cluster, _ *disk) {
		e := c.edges[0]
		var calls []uint64
		c.node.stall(shardOf("ann"), 150*time.Millisecond)
		for i := range 10 { // each request waits for 150 ms
			calls = append(calls, e.claimWithin(2*time.Second, true, "ann", fmt.Sprint(i)))
			time.Sleep(time.Millisecond)
			c.node.stall(shardOf("ann"), 100*time.Millisecond)
			time.Sleep(99 * time.Millisecond)
		}
		attach, light := e.attach("ann", "s", 1), e.claimWithin(2*time.Second, false, "ann", "light")
		pass(time.Second)
		if first, last := e.code(calls[0]), e.code(calls[9]); first != link.Code_OK || last != link.Code_BUSY {
			t.Errorf("the first command got %v and the last %v, want OK and BUSY", first, last)
		}
		if code := e.code(light); code != link.Code_OK {
			t.Errorf("the light user's command got %v", code)
		}
		if a := e.answer(attach).GetAttached(); a == nil || a.Code != link.Code_OK {
			t.Errorf("the attach got %v", a)
		}
	})
}

func TestSlowCommitsLeaveRoomForLightUsers(t *testing.T) {
	onDisk(t, 1, Config{}, func(c *cluster, d *disk) {
		e := c.edges[0]
		d.hold(true)
		e.claimWithin(time.Second, false, "ann", "takes 200 ms")
		pass(200 * time.Millisecond)
		d.hold(false)
		synctest.Wait()
		d.hold(true)
		for i := range 8 { // 120 KB, between the limits for heavy users and for others
			e.publish(fmt.Sprint("u", i), clientID(i), `"`+strings.Repeat("x", 15_000)+`"`)
		}
		synctest.Wait()
		heavy, light := e.claimWithin(time.Second, true, "bob", "a"), e.claimWithin(time.Second, false, "cat", "b")
		synctest.Wait()
		d.hold(false)
		if e.code(heavy) != link.Code_BUSY || e.code(light) != link.Code_OK {
			t.Errorf("the heavy user got %v and the light one %v, want BUSY and OK", e.code(heavy), e.code(light))
		}
	})
}
