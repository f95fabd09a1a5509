package api

import (
	"context"
	"time"

	"google.golang.org/protobuf/proto"

	"muster/clients/wire"
)

// joinToken gets the claims of a join token from the lobby, and signs them.
func (a *API) joinToken(ctx context.Context, in *RoomPath) (out reply[wire.JoinToken, *wire.JoinToken], err error) {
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
