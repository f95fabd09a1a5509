package api

import (
	"context"
	"net/http"
	"time"

	"github.com/danielgtaylor/huma/v2"
	"google.golang.org/protobuf/proto"

	"muster/clients/wire"
)

func init() { operations = append(operations, (*API).life) }

type lobbyReply = reply[wire.RoomState, *wire.RoomState]

type (
	readyRequest struct {
		LastingPath
		Body inRoom[wire.LobbyReady, *wire.LobbyReady]
	}
	startRequest struct {
		LastingPath
		Body inRoom[wire.LobbyStart, *wire.LobbyStart]
	}
	ownerRequest struct {
		LastingPath
		Body newOwner
	}
	serverRequest struct {
		LastingPath
		Body inRoom[wire.LobbyServer, *wire.LobbyServer]
	}
)

// newOwner is lobby.owner, whose user is not in the path.
type newOwner struct {
	command[wire.LobbyOwner, *wire.LobbyOwner]
}

// Schema implements huma.SchemaProvider.
func (newOwner) Schema(huma.Registry) *huma.Schema { return schemaWithout(&wire.LobbyOwner{}, "room") }

func (a *API) life() {
	op := func(name, summary, more string) huma.Operation {
		return huma.Operation{
			OperationID: "lobby-" + name, Method: http.MethodPost, Path: "/v1/lobbies/{room}/" + name,
			Tags: []string{"lobbies"}, Summary: summary, Description: more,
		}
	}
	handle(a, op("ready", "Mark a member as ready or not ready", ""), a.ready)
	handle(a, op("start", "Start a lobby's game, or cancel the start",
		"The countdown begins if enough players are ready. Otherwise the ready check begins."), a.start)
	handle(a, op("owner", "Transfer a lobby's ownership, or name successors", ""), a.owner)
	handle(a, op("server", "Attach a game server, open backfill seats, or end the game",
		"Like every request made with the game server's credential, this renews the server's lease."), a.server)
	handle(a, op("token", "Get a member's join token for the game server",
		"The token is valid for one minute."), a.joinToken)
}

func (a *API) ready(ctx context.Context, in *readyRequest) (lobbyReply, error) {
	m := in.Body.of
	m.Room = in.Room
	r, err := a.tell(ctx, in.User, &wire.Command{Method: &wire.Command_LobbyReady{LobbyReady: m}})
	return lobbyReply{r.GetLobbyReady()}, err
}

func (a *API) start(ctx context.Context, in *startRequest) (lobbyReply, error) {
	m := in.Body.of
	m.Room = in.Room
	r, err := a.tell(ctx, in.User, &wire.Command{Method: &wire.Command_LobbyStart{LobbyStart: m}})
	return lobbyReply{r.GetLobbyStart()}, err
}

func (a *API) owner(ctx context.Context, in *ownerRequest) (lobbyReply, error) {
	m := in.Body.of
	m.Room = in.Room
	r, err := a.tell(ctx, in.User, &wire.Command{Method: &wire.Command_LobbyOwner{LobbyOwner: m}})
	return lobbyReply{r.GetLobbyOwner()}, err
}

func (a *API) server(ctx context.Context, in *serverRequest) (lobbyReply, error) {
	m := in.Body.of
	m.Room = in.Room
	r, err := a.tell(ctx, in.User, &wire.Command{Method: &wire.Command_LobbyServer{LobbyServer: m}})
	return lobbyReply{r.GetLobbyServer()}, err
}

func (a *API) joinToken(ctx context.Context, in *LastingPath) (out reply[wire.JoinToken, *wire.JoinToken], err error) {
	m := &wire.LobbyToken{Room: in.Room}
	r, err := a.tell(ctx, in.User, &wire.Command{Method: &wire.Command_LobbyToken{LobbyToken: m}})
	if err != nil {
		return out, err
	}
	if out.of = proto.CloneOf(r.GetLobbyToken()); a.passes.Sign(ctx, appOf(ctx), out.of) != nil {
		return out, Fail(wire.CodeNotReady, time.Second, "the signing key for join tokens is not available yet")
	}
	return out, nil
}
