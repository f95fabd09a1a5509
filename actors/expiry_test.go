package actors

import (
	"fmt"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"muster/actors/actorstest"
	"muster/actors/link"
)

func TestReadsOfUnloadedRoomOmitExpiredMessages(t *testing.T) {
	onDisk(t, 1, Config{Presence: withEvents(), RoomEvents: []string{"*"}}, func(c *cluster, _ *disk) {
		const room = "team:a"
		e, shard := c.edges[0], link.ShardOf(app, link.KindRoom, room)
		for _, command := range []string{
			`"room.create":{"kind":"team","members":["bob"],"settings":{"keep_ms":60000}}`,
			`"send":{"client_id":"1","body":"secret","preview":"secret"}`,
			`"pin":{"offset":2}`,
		} {
			e.replied(e.tell(room, actorstest.Command("", command).Command))
		}
		check := func(want bool) {
			follow := &link.Follow{Call: e.call(), App: app, User: "bob", Rooms: []string{room}}
			e.send(&link.Up{Shard: shard, Body: &link.Up_Follow{Follow: follow}})
			export := e.ask(shard, &link.Ask{What: &link.Ask_Export{Export: &link.Export{Room: room}}})
			synctest.Wait()
			events, _, err := c.node.ReadEvents(shard, 0, 10)
			if err != nil {
				t.Fatal(err)
			}
			conversation, archive := e.answer(follow.Call).String(), e.answer(export).String()
			for read, has := range map[string]bool{
				"the last message":  strings.Contains(conversation, "secret"),
				"the unread count":  strings.Contains(conversation, "unread_visible"),
				"the export":        strings.Contains(archive, "secret"),
				"the export's pins": strings.Contains(archive, "pins"),
				"the event":         strings.Contains(fmt.Sprint(events), "secret"),
			} {
				if has != want {
					t.Errorf("%s has the message: %v, want %v", read, has, want)
				}
			}
		}
		pass(time.Minute - 10*time.Millisecond)
		check(true)
		pass(20 * time.Millisecond) // the sweep is not due yet
		check(false)
	})
}
