package runner

import (
	"cmp"
	"slices"

	"muster/actors/link"
	"muster/clients/wire"
	"muster/edge/request"
)

// ListTurns runs the command lobby.turns for the rooms that only allows. Each shard knows who plays in its own lobbies.
func (r *Run) ListTurns(from request.Caller, only request.Only) {
	m := r.Command.GetLobbyTurns()
	query := &link.Ask_Games{Games: &link.GamesQuery{User: from.User, All: m.All, Finished: m.Finished}}
	queries := make([]*link.Up, link.Shards)
	for n := range queries {
		queries[n] = &link.Up{Shard: uint32(n), Body: &link.Up_Ask{Ask: &link.Ask{App: from.App, What: query}}}
	}
	r.gatherAll(queries, func(responses []*link.Down) {
		var games []*wire.OwnGame
		for _, d := range responses {
			games = append(games, d.GetAnswer().GetGames()...)
		}
		games = slices.DeleteFunc(games, func(g *wire.OwnGame) bool { return !only.Has(g.Room) })
		slices.SortFunc(games, compareGames)
		reply := &wire.LobbyTurnsReply{Games: games[:min(len(games), wire.MaxOwnGames)]}
		r.Transport.Finish(&wire.Reply{Id: r.Command.Id, Body: &wire.Reply_LobbyTurns{LobbyTurns: reply}}, nil)
	})
}

func compareGames(a, b *wire.OwnGame) int {
	return cmp.Or(cmp.Compare(urgency(b), urgency(a)), cmp.Compare(a.Until, b.Until), cmp.Compare(a.Room, b.Room))
}

func urgency(g *wire.OwnGame) int {
	switch {
	case g.YourTurn:
		return 2
	case g.Cause == "":
		return 1
	}
	return 0
}
