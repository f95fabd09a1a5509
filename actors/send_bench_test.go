package actors

import (
	"encoding/binary"
	"fmt"
	"testing"
	"time"

	"muster/actors/actorstest"
	"muster/actors/link"
	"muster/clients/wire"
)

// BenchmarkSend is what a message costs a core node, without the store.
func BenchmarkSend(b *testing.B) {
	for name, create := range map[string]string{"room": `"room.create":{}`, "lobby": patientLobby(4)} {
		b.Run(name, func(b *testing.B) {
			_, s := benchNode(b)
			var calls uint64
			sendToAll := func(c *wire.Command) {
				for i := range batch {
					calls++
					id := binary.BigEndian.AppendUint64(nil, uint64(time.Now().UnixMilli())<<16)
					a := &link.Act{Call: calls, App: app, Room: fmt.Sprint("team:", i)}
					a.Id, a.What = binary.BigEndian.AppendUint64(id, calls), &link.Act_Command{Command: c}
					_ = s.up.Up(&link.Up{Shard: roomShardOf(a.Room), Body: &link.Up_Act{Act: a}})
				}
				<-s.batches
			}
			sendToAll(actorstest.Command("", create).Command)
			send := actorstest.Command("", `"send":{"body":"hello"}`).Command
			b.ReportAllocs()
			b.ResetTimer()
			for range (b.N + batch - 1) / batch {
				sendToAll(send)
			}
		})
	}
}
