package notify_test

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"testing"
	"time"

	"muster/actors/chat"
	"muster/actors/chat/schema"
	"muster/actors/kernel"
	"muster/clients/wire"
)

// roomActivity is what a room has sent to notifiers, and how many member rows its rounds have written.
type roomActivity struct {
	reports      []string
	memberWrites int
}

// playRoom runs random commands in a room. Those with more than 200 members take several steps for a round. Unless
// implies is set, members are stored without FollowsRounds, so that each round has to write them.
func playRoom(seed uint64, size int, implies bool) (activity roomActivity) {
	const room = "team:a"
	w, random := newTown(func(string, *wire.PushEvent) {}), rand.New(rand.NewPCG(seed, 1))
	w.bug = pushBug{
		kind: chat.RoomKind,
		out: func(in *kernel.Input, out *kernel.Output) {
			for _, m := range out.Messages {
				activity.reports = append(activity.reports, fmt.Sprint(w.now, m.To.ID, m.Body))
			}
			out.Messages = nil
			for _, put := range out.Writes {
				if m, ok := put.Value.(*schema.Member); ok && !implies {
					m.FollowsRounds = false
				}
				if in.Timer && put.Kind == schema.OfMember {
					activity.memberWrites++
				}
			}
		},
	}
	members := make([]string, size)
	for i := range members {
		members[i] = fmt.Sprintf("u%03d", i)
	}
	w.ask(room, "", &wire.Command{Method: &wire.Command_RoomCreate{RoomCreate: &wire.RoomCreate{Members: members}}})
	active := []string{members[0], members[1], members[size/2], members[size-1]}
	head := uint64(1)
	for range 120 {
		user, offset := active[random.IntN(len(active))], head-min(head-1, random.Uint64N(3))
		caller, c := user, &wire.Command{}
		switch random.IntN(10) {
		case 0, 1, 2:
			c.Method = &wire.Command_Send{Send: &wire.Send{Body: "1", Preview: "hi"}}
		case 3, 4:
			c.Method = &wire.Command_Read{Read: &wire.Read{Offset: offset}}
		case 5:
			c.Method = &wire.Command_Ack{Ack: &wire.Ack{Rooms: []*wire.RoomAck{{Room: room, Offset: offset}}}}
		case 6:
			caller, c.Method = "", &wire.Command_Delete{Delete: &wire.Delete{Offset: offset}}
		case 7:
			caller, c.Method = "", &wire.Command_RoomRemove{RoomRemove: &wire.RoomRemove{Users: []string{user}}}
		case 8:
			caller, c.Method = "", &wire.Command_RoomAdd{RoomAdd: &wire.RoomAdd{Users: active}}
		default:
			w.failover()
			continue
		}
		head = max(head, w.ask(room, caller, c).Reply.Body.GetSend().GetOffset())
		w.pass([]time.Duration{100, 100, 1100, 1200, 10_000}[random.IntN(5)] * time.Millisecond)
	}
	return activity
}

func TestImpliedReportsEqualStoredOnes(t *testing.T) {
	for seed := range uint64(8) {
		size := []int{8, 210}[seed%2]
		stored, implied := playRoom(seed, size, false), playRoom(seed, size, true)
		if !slices.Equal(stored.reports, implied.reports) {
			t.Fatalf("seed %d: the reports differ; %d when stored, %d when implied", seed, len(stored.reports),
				len(implied.reports))
		}
		if size > 100 && implied.memberWrites*2 > stored.memberWrites {
			t.Errorf("seed %d: rounds wrote %d members, want under half of %d", seed, implied.memberWrites,
				stored.memberWrites)
		}
	}
}
