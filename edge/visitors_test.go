package edge_test

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"muster/actors"
	"muster/actors/link"
	"muster/actors/occupancy"
	"muster/actors/presence"
)

const enterPage = `"room.enter":{"room":"page"}`

func TestEphemeralRoomGrowsToItsLimit(t *testing.T) {
	core := actors.Config{Room: occupancy.Config{Occupants: 3}, MaxEphemeralOccupants: 5}
	withCore(t, core, func(t *testing.T, w *world) {
		ann := user(w, "ann")
		ann.asks(enterPage, `"ann"`, "!mode")
		var others []*client
		for i := range 4 {
			others = append(others, user(w, fmt.Sprint("u", i)))
			others[i].asks(enterPage)
		}
		ann.heard(3*time.Second, `"count":5`, `"counted"`, "!u3")
		ann.asks(`"room.window":{"room":"page","after":"u1","limit":1}`, "u2", "!u3", `"more":true`)
		user(w, "late").asks(enterPage, "LIMIT_EXCEEDED", "at most 5")
		for _, other := range others[1:] {
			other.asks(`"room.leave":{"room":"page"}`)
		}
		ann.heard(5*time.Second, `"user":"u0"`, `"count":2,"all":true}`)
	})
}

func TestInfoAtFrameRateIsFreshAndLeavesTheCommandBudget(t *testing.T) {
	inClusterOnce(t, faults{}, func(t *testing.T, c *cluster) {
		const move = `"room.enter":{"room":"page","info":"at %d","info_only":true}`
		ann := user(&c.world, "ann")
		bob := user(&c.world, "bob")
		time.Sleep(4 * time.Second)
		ann.asks(fmt.Sprintf(move, 0), "CONFLICT")
		ann.asks(enterPage)
		bob.asks(enterPage)
		for i := range 400 {
			has(t, asJSON(ann.reply(ann.send(commandOf(t, fmt.Sprintf(move, i))))), "!error", "!bob")
			bob.heard(40*time.Millisecond, fmt.Sprintf(`"at %d"`, i))
		}
		shard := link.ShardOf(app, link.KindRoom, "page")
		c.move(shard, c.other(shard))
		time.Sleep(5 * time.Second)
		bob.asks(`"room.window":{"room":"page"}`, "at 399")
	})
}

func TestOccupancyEvents(t *testing.T) {
	rules := presence.DefaultConfig()
	rules.Events = true
	inClusterOnce(t, faults{rules: &rules, occupancyEvents: []string{"ephemeral"}}, func(t *testing.T, c *cluster) {
		shard := link.ShardOf(app, link.KindRoom, "page")
		var cursor uint64
		expect := func(after time.Duration, want string) {
			t.Helper()
			time.Sleep(after)
			ask := &link.Ask{App: app, What: &link.Ask_Events{Events: &link.EventsPage{After: cursor, Limit: 100}}}
			d, err := c.edge.Call(t.Context(), &link.Up{Shard: shard, Body: &link.Up_Ask{Ask: ask}})
			var got []string
			for _, e := range d.GetAnswer().GetEvents() {
				cursor = e.Seq
				if kind, ok := strings.CutPrefix(e.Type, "occupancy."); ok {
					got = append(got, kind+" "+e.User+strings.TrimPrefix(e.Json, `{"room":"page"`))
				}
			}
			if err != nil || strings.Join(got, " ") != want {
				t.Errorf("the events are %q (%v), want %q", got, err, want)
			}
		}
		ann := user(&c.world, "ann")
		ann.asks(enterPage)
		bob := user(&c.world, "bob")
		bob.asks(enterPage)
		expect(4*time.Second, "occupied } enter ann} enter bob}")

		tab := c.openTab("ann", "second")
		tab.asks(enterPage)
		tab.raw(`{"bye":{}}`)
		c.move(shard, c.other(shard))
		expect(2*time.Minute, "")

		ann.status("invisible")
		expect(time.Second, `leave ann,"reason":"explicit"}`)
		_ = bob.ws.CloseNow()
		expect(4*time.Second, "")
		expect(2*time.Second, `leave bob,"reason":"timeout"} empty }`)
		ann.asks(`"room.leave":{"room":"page"}`)
		ann.asks(enterPage)
		expect(time.Second, "")
		ann.status("online")
		expect(time.Second, "occupied } enter ann}")
	})
}
