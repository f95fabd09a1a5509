package api

import (
	"context"
	"net/http"

	"github.com/danielgtaylor/huma/v2"

	"muster/actors/link"
	"muster/clients/wire"
	"muster/edge/lobby"
	"muster/edge/request"
)

type (
	lobbyListRequest struct {
		Body unwatched
	}
	findRequest struct {
		AsUser
		Body command[wire.RoomJoin, *wire.RoomJoin]
	}
	lobbyPageReply = reply[wire.LobbyPage, *wire.LobbyPage]
	foundReply     = reply[wire.RoomState, *wire.RoomState]
)

// unwatched is a request for one page.
type unwatched struct {
	command[wire.LobbyList, *wire.LobbyList]
}

// Schema implements huma.SchemaProvider.
func (unwatched) Schema(huma.Registry) *huma.Schema {
	return schemaWithout(new(wire.LobbyList), "watch", "end")
}

func init() { operations = append(operations, (*API).finding) }

func (a *API) finding() {
	tags := []string{"lobbies"}
	handle(a, huma.Operation{
		OperationID: "list-lobbies", Method: http.MethodPost, Path: "/v1/lobbies/list", Tags: tags,
		Summary: "List lobbies",
		Description: "Returns the listed lobbies of one kind. While the list is still being assembled, the request " +
			"fails with NOT_READY instead of returning a partial list.",
	}, a.listLobbies)
	handle(a, huma.Operation{
		OperationID: "find-lobby", Method: http.MethodPost, Path: "/v1/lobbies/join", Tags: tags,
		Summary: "Find a lobby and join it as a user",
		Description: "Joins by code, by friend or by quick join, with the permissions of that user. Set client_id to " +
			"make the request idempotent.",
	}, a.findLobby)
}

func (a *API) listLobbies(ctx context.Context, in *lobbyListRequest) (out lobbyPageReply, _ error) {
	from, m := request.Caller{}, in.Body.of
	if err := a.check(ctx, &from, &wire.Command{Method: &wire.Command_LobbyList{LobbyList: m}}); err != nil {
		return out, err
	}
	d := a.directory(ctx).List(from.App, m)
	return lobbyPageReply{lobby.Page(d, "")}, refusalOf(d)
}

func (a *API) findLobby(ctx context.Context, in *findRequest) (foundReply, error) {
	m := in.Body.of
	m.ClientId = newID(m.ClientId)
	r, err := a.tell(ctx, in.User, &wire.Command{Method: &wire.Command_RoomJoin{RoomJoin: m}})
	return foundReply{r.GetRoomJoin()}, err
}

func (a *API) directory(ctx context.Context) lobby.Directory {
	return func(up *link.Up) (*link.Down, error) { return a.call(ctx, up) }
}
