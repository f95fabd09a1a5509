package actors

import (
	"slices"
	"testing"
	"testing/synctest"

	"muster/clients/wire"
)

// Access is decided by a room's latest state, while its earlier entries may still wait for their commit.
func TestOccupantsHearNothingFromBeforeTheirJoin(t *testing.T) {
	const room, add = "team:a", `"room.add":{"users":["bob"]}`
	send := func(text string) string { return `"send":{"body":"` + text + `"}` }
	for name, race := range map[string]func(e *testEdge, d *disk){
		"entering before the join is committed": func(e *testEdge, d *disk) {
			d.hold(true)
			e.orders("", room, send("secret"))
			e.orders("", room, add)
			synctest.Wait()
			e.enter("bob", room, 1)
		},
		"removed and added in one commit": func(e *testEdge, d *disk) {
			e.replied(e.orders("", room, add))
			e.enter("bob", room, 1)
			synctest.Wait()
			d.hold(true)
			e.orders("", room, `"room.remove":{"users":["bob"]}`)
			e.orders("", room, send("secret"))
			e.orders("", room, add)
		},
	} {
		for history, wantSecret := range map[string]bool{"since_join": false, "all": true} {
			t.Run(name+"/"+history, func(t *testing.T) {
				onDisk(t, 1, Config{}, func(c *cluster, d *disk) {
					e := c.edges[0]
					e.replied(e.orders("", room, `"room.create":{"settings":{"history":"`+history+`"}}`))
					race(e, d)
					synctest.Wait()
					d.hold(false)
					e.replied(e.orders("", room, send("welcome")))
					heard := func(text string) bool {
						body := `"` + text + `"`
						return slices.ContainsFunc(e.entries, func(m *wire.RoomMessage) bool { return m.Body == body })
					}
					if heard("secret") != wantSecret || !heard("welcome") {
						e.t.Errorf("Bob's edge node received %v", e.entries)
					}
				})
			})
		}
	}
}
