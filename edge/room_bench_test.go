package edge

import (
	"fmt"
	"io"
	"testing"
	"time"

	"muster/actors/link"
)

// Room is one change of an occupant to 50 subscribers over loopback sockets; blocked: one of them has a block with
// another occupant.
func BenchmarkRoom(b *testing.B) {
	b.Run("plain", func(b *testing.B) { benchRoom(b, false) })
	b.Run("blocked", func(b *testing.B) { benchRoom(b, true) })
}

func benchRoom(b *testing.B, blocked bool) {
	const subscribers = 50
	r := newRig(b)
	r.core.mu.Lock()
	r.core.answer = func(m *link.Up) (*link.Down, bool) {
		if c := m.GetRoom(); c != nil {
			return &link.Down{Body: &link.Down_Room{Room: &link.RoomReply{Call: c.Call, Version: 1}}}, c.Call != 0
		}
		s := m.GetAsk().GetSights()
		if s == nil {
			return nil, false
		}
		a := &link.Answer{Call: m.GetAsk().Call}
		for i := range s.Watchers {
			a.Sights = append(a.Sights, uint32(min(i, 1))*12)
		}
		return &link.Down{Body: &link.Down_Answer{Answer: a}}, true
	}
	r.core.mu.Unlock()
	for i := range subscribers {
		p := r.peer(fmt.Sprint("w", i))
		payload := []byte(`{"id":5,"room.enter":{"room":"r"}}`)
		p.Write(append([]byte{opText, 0x80 | byte(len(payload)), 0, 0, 0, 0}, payload...))
		go io.Copy(io.Discard, p.Conn)
	}
	n := roomShard("r")
	change := func(v uint64, user string, sight uint64) {
		r.core.say(n,
			&link.Down{Body: &link.Down_RoomChange{RoomChange: &link.RoomChange{App: "default", Room: "r",
				Version: v, Count: 2, Update: []*link.Occupant{{User: user, State: uint32(1 + v%3), Sight: sight}}}}})
	}
	wait := func() { // until all that was said is done with
		if _, err := r.edge.Call(b.Context(),
			&link.Up{Shard: n,
				Body: &link.Up_Room{Room: &link.RoomCommand{App: "default", Room: "r",
					What: &link.RoomCommand_List{List: true}}}}); err != nil {
			b.Fatal(err)
		}
	}
	wait()
	if blocked {
		change(2, "x", 8)
		time.Sleep(100 * time.Millisecond)
	}
	start, v := cpu(), uint64(2)
	for b.Loop() {
		v++
		if change(v, "u", 0); v%64 == 0 {
			wait()
		}
	}
	wait()
	b.ReportMetric((cpu()-start).Seconds()*1e6/float64(v), "cpu-µs/change")
}
