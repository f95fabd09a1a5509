package api

import (
	"time"

	"muster/actors/chat"
	"muster/actors/core"
	"muster/actors/lobby"
	"muster/actors/match"
	"muster/clients/wire"
)

// queue gives a command to the queue of the pool duel. Its users have no other tickets.
func (f *fakeCore) queue(now time.Time, in *chat.Input) chat.Output {
	pools, err := match.Pools([]string{"duel:matcher=outside"},
		map[string]*wire.RoomSettings{"duel": {Lobby: &wire.LobbySettings{}}})
	if err != nil {
		f.t.Fatal(err)
	}
	restore := func(id string, rows core.Rows, generation uint64) chat.Actor {
		q := match.RestoreQueue(id, rows, generation)
		q.(*match.Queue).Follow(pools)
		return q
	}
	out := f.step(restore, "duel", now, in)
	if !out.Wait {
		return chat.Output{Reply: out.Reply}
	}
	granted := &lobby.Verdict{Number: out.Tells[0].What.GetHold().Number}
	told := &chat.Told{What: &chat.Told_Verdict{Verdict: granted}}
	f.step(restore, "duel", now, &chat.Input{From: in.User, Told: told})
	return f.queue(now, in)
}
