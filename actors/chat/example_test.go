package chat_test

import (
	"fmt"
	"time"

	"muster/actors/actorstest"
	"muster/actors/chat"
	"muster/actors/kernel"
	"muster/clients/wire"
)

// Ann makes a room and writes. All that the room knows is in the rows that its steps return.
func Example() {
	noon, rows := time.Date(2026, 1, 1, 12, 0, 0, 0, time.UTC), actorstest.Table{}
	room := chat.Restore("team:a", rows, 1)
	ann := func(c *wire.Command, id kernel.ClientID) kernel.Output {
		out := room.Step(noon, &kernel.Input{Caller: actorstest.As("ann"), Command: c, ClientID: id}, rows)
		rows.Put(out.Writes)
		return out
	}

	create := &wire.RoomCreate{Kind: "team", Members: []string{"bob"}}
	made := ann(&wire.Command{Method: &wire.Command_RoomCreate{RoomCreate: create}}, kernel.ClientID{})
	fmt.Println("lists to be told:", len(made.Messages))

	send := &wire.Command{Method: &wire.Command_Send{Send: &wire.Send{Body: `"hello"`}}}
	id := kernel.ClientID{0x01, 0x9b, 0x79, 0x6d, 0xd6, 0x00} // made at noon
	for range 2 {
		out := ann(send, id)
		fmt.Println("offset:", out.Reply.Body.GetSend().GetOffset(), "new entries:",
			len(out.Effects.(*chat.Effects).Entries))
	}

	fmt.Println("unread:", chat.Restore("team:a", rows, 1).Conversation("bob", rows).Unread)
	// Output:
	// lists to be told: 2
	// offset: 2 new entries: 1
	// offset: 2 new entries: 0
	// unread: 1
}
