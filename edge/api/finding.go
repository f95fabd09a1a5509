package api

import (
	"context"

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
	lobbyPageReply = reply[wire.LobbyPage, *wire.LobbyPage]
)

// unwatched is a request for one page.
type unwatched struct {
	command[wire.LobbyList, *wire.LobbyList]
}

// Schema implements huma.SchemaProvider.
func (unwatched) Schema(huma.Registry) *huma.Schema {
	return schemaWithout(new(wire.LobbyList), "watch", "end")
}

func (a *API) listLobbies(ctx context.Context, in *lobbyListRequest) (out lobbyPageReply, _ error) {
	from, m := request.Caller{}, in.Body.of
	if err := a.check(ctx, &from, &wire.Command{Method: &wire.Command_LobbyList{LobbyList: m}}); err != nil {
		return out, err
	}
	d := a.directory(ctx).List(from.App, m)
	return lobbyPageReply{lobby.Page(d, "")}, refusalOf(d)
}

func (a *API) directory(ctx context.Context) lobby.Directory {
	return func(up *link.Up) (*link.Down, error) { return a.call(ctx, up) }
}
