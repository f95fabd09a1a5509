package api

import (
	"cmp"
	"context"
	"net/http"

	"github.com/danielgtaylor/huma/v2"

	"muster/actors/link"
	"muster/clients/wire"
)

type explainLobbyRequest struct {
	Room string `path:"room" maxLength:"128" doc:"The lobby's room ID, for example game:7."`
}

func (a *API) addLobbyRoutes() {
	handle(a, huma.Operation{
		OperationID: "explain-lobby", Method: http.MethodGet, Path: "/v1/rooms/{room}/explain",
		Tags: []string{"lobbies"}, Summary: "Explain a lobby's state",
		Description: "Returns the lobby's node, seats, invites and waitlist, and its last 500 changes with the cause " +
			"of each. The response is for debugging, and its fields can change.",
	}, a.explainLobby)
}

func (a *API) explainLobby(ctx context.Context, in *explainLobbyRequest) (Document, error) {
	if !wire.ValidRoom(in.Room) {
		return nil, badRequest("path.room: must be the ID of a lobby, such as game:7")
	}
	ask := &link.Ask{App: appOf(ctx), What: &link.Ask_Lobby{Lobby: in.Room}}
	shard := link.ShardOf(ask.App, link.KindRoom, in.Room)
	down, err := a.call(ctx, &link.Up{Shard: shard, Body: &link.Up_Ask{Ask: ask}})
	if err != nil {
		return nil, err
	}
	return Document(down.GetAnswer().GetJson()), refusalOf(down)
}

// leaveLobbies has the lobbies of all shards forget a user. A core that does not know the question has none.
func (a *API) leaveLobbies(ctx context.Context, m *link.Erased) error {
	errs := make([]error, link.Shards)
	eachShard(allShards, func(shard uint32) {
		ask := &link.Ask{App: appOf(ctx), What: &link.Ask_Erased{Erased: m}}
		down, err := a.call(ctx, &link.Up{Shard: shard, Body: &link.Up_Ask{Ask: ask}})
		if errs[shard] = err; err == nil && down.GetAnswer().GetCode() != link.Code_BAD_REQUEST {
			errs[shard] = refusalOf(down)
		}
	})
	return cmp.Or(errs...)
}
