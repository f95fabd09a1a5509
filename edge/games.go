package edge

import (
	"context"

	"google.golang.org/protobuf/proto"

	"muster/clients/wire"
	"muster/edge/auth"
	"muster/edge/pass"
)

// Passes signs and verifies the tokens of games.
func (e *Edge) Passes() *pass.Office { return e.passes }

// verify checks the token of a client, or the credential of a game server. No client is the user of such a server.
func (e *Edge) verify(token string) (auth.Claims, error) {
	if pass.IsCredential(token) && e.cfg.AnyUser() {
		return e.passes.Verify(context.Background(), token)
	}
	claims, err := e.cfg.Auth.Verify(context.Background(), token)
	if _, taken := wire.LaunchOf(claims.User); taken && err == nil {
		return auth.Claims{}, &auth.Error{Reason: auth.BadClaim, Message: "token: ID reserved for game servers"}
	}
	return claims, err
}

// answerSigned signs what a lobby says of a member. The key may have to be fetched, which no hub waits for.
func (s *socket) answerSigned(r *wire.Reply) {
	r = proto.CloneOf(r) // its body belongs to the link message
	if err := s.edge.passes.Sign(context.Background(), s.user.key.App, r.GetLobbyToken()); err != nil {
		s.refuse(r.Id, wire.CodeNotReady, err.Error(), retryMoving)
		return
	}
	s.reply(r)
}
