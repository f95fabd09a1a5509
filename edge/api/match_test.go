package api

import (
	"time"

	"muster/actors/kernel"
	"muster/actors/lobby/seating"
	"muster/actors/match"
	"muster/clients/wire"
)

// queue gives a command to the queue of the pool duel. Its users have no other tickets.
func (f *fakeCore) queue(now time.Time, in *kernel.Input) kernel.Output {
	pools, err := match.Pools([]string{"duel:matcher=outside"},
		map[string]*wire.RoomSettings{"duel": {Lobby: &wire.LobbySettings{}}})
	if err != nil {
		f.t.Fatal(err)
	}
	queue, rows := match.Queues(pools).Restore("duel", f.rows("duel"), 1), f.rows("duel")
	for ; ; in.Resumed = true {
		out := queue.Step(now, in, rows)
		if rows.Put(out.Writes); !out.Wait {
			return kernel.Output{Reply: out.Reply}
		}
		hold, verdict := out.Messages[0].Body.(*seating.Message).GetHold(), &seating.Verdict{}
		if hold.IsProbe() {
			verdict = seating.ProbeAnswer(false)
		}
		verdict.Number = hold.Number
		answer := &seating.Message{What: &seating.Message_Verdict{Verdict: verdict}}
		rows.Put(queue.Step(now, &kernel.Input{From: in.User, Message: answer}, rows).Writes)
	}
}
