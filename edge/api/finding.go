package api

import (
	"cmp"
	"context"
	"errors"
	"net/http"

	"github.com/danielgtaylor/huma/v2"

	"muster/actors/link"
	"muster/clients/wire"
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

func (a *API) asking(ctx context.Context) request.Ask {
	return request.Asking(func(up *link.Up) (*link.Down, error) { return a.call(ctx, up) })
}

func notFound(answer *link.Answer) error {
	err := coreError(answer.Code, answer.Message)
	if e, ok := err.(*Error); ok {
		e.RetryAfterMs = cmp.Or(answer.GetFound().GetWaitMs(), e.RetryAfterMs)
	}
	return err
}

func (a *API) listLobbies(ctx context.Context, in *lobbyListRequest) (out lobbyPageReply, _ error) {
	from, m := request.Caller{}, in.Body.of
	if err := a.check(ctx, &from, &wire.Command{Method: &wire.Command_LobbyList{LobbyList: m}}); err != nil {
		return out, err
	}
	answer := a.asking(ctx).Lobbies(from.App, m)
	return lobbyPageReply{request.LobbyPage(answer, "")}, notFound(answer)
}

func (a *API) findLobby(ctx context.Context, in *findRequest) (out foundReply, _ error) {
	from, m, ask := request.Caller{User: in.User}, in.Body.of, a.asking(ctx)
	m.ClientId = newID(m.ClientId)
	if err := a.check(ctx, &from, request.Joining(0, m, m.Room)); err != nil {
		return out, err
	}
	for {
		if m.Seeks() {
			answer := ask.Locate(from, m)
			if err := notFound(answer); err != nil {
				return out, err
			}
			m.Room = answer.GetFound().GetRoom()
		}
		c := request.Joining(0, m, m.Room)
		down, err := a.run(ctx, from, c)
		switch bad, refused := errors.AsType[*Error](err); {
		case err == nil:
			return foundReply{cmp.Or(request.Of(c).Answer(c, down).GetRoomJoin(), &wire.RoomState{Room: m.Room})}, nil
		case refused && request.GoesOn(m, wire.Code(bad.Code)):
			continue
		case refused && request.WantsOthers(m, wire.Code(bad.Code)):
			for _, l := range ask.Others(from.App, m) {
				bad.Lobbies = append(bad.Lobbies, Document(l.AppendJSON(nil)))
			}
		}
		return out, err
	}
}
