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
	out := f.step(match.Queues(pools), "duel", now, in)
	if !out.Wait {
		return kernel.Output{Reply: out.Reply}
	}
	granted := &seating.Verdict{Number: out.Messages[0].Body.(*seating.Message).GetHold().Number}
	told := &seating.Message{What: &seating.Message_Verdict{Verdict: granted}}
	f.step(match.Queues(pools), "duel", now, &kernel.Input{From: in.User, Message: told})
	return f.queue(now, in)
}
