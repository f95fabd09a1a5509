package api

import (
	"context"
	"net/http"

	"github.com/danielgtaylor/huma/v2"

	"muster/actors/link"
	"muster/clients/wire"
	"muster/edge/access"
)

type explainLobbyRequest struct {
	Room string `path:"room" maxLength:"128" doc:"The lobby's room ID, for example game:7."`
}

func (a *API) addLobbyRoutes() {
	handle(a, access.Reads(access.Lobbies), huma.Operation{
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
	shard := link.ShardOf(appOf(ctx), link.KindRoom, in.Room)
	answer, err := a.queryShard(ctx, shard, &link.Ask{What: &link.Ask_Lobby{Lobby: in.Room}})
	return Document(answer.GetJson()), err
}

type lobbyListRequest struct {
	Body unwatched
}

// unwatched is lobby.list without the fields for a subscription, which needs a socket.
type unwatched struct {
	command[wire.LobbyList, *wire.LobbyList]
}

// Schema implements huma.SchemaProvider.
func (unwatched) Schema(huma.Registry) *huma.Schema {
	return schemaWithout(new(wire.LobbyList), "watch", "end")
}

func (a *API) listLobbies(
	ctx context.Context, in *lobbyListRequest,
) (out reply[wire.LobbyPage, *wire.LobbyPage], _ error) {
	r, err := a.sendCommand(ctx, "", &wire.Command{Method: &wire.Command_LobbyList{LobbyList: in.Body.of}})
	out.of = r.GetLobbyList()
	return out, err
}
