package node_test

import (
	"testing"

	muster "muster/clients/go"
	"muster/clients/wire"
	"muster/node"
)

// The shard replaces the state in a join's reply if the join has waited for its group, and the edge node replaces it if
// the seat was disconnected. Both must keep the field existed.
func TestJoinReportsExistingSeat(t *testing.T) {
	t.Parallel()
	kinds := []string{"duel:lobby.group=game", "game:lobby.capacity=8"}
	ctx, n := patient(t), start(t, node.Config{RoomDefaults: kinds})
	for _, kind := range []string{"game", "duel"} {
		host := connect(t, n, kind+"-host", muster.Options{})
		lobby := must(host.JoinLobby(ctx, &muster.Join{Quick: &muster.QuickJoin{Kind: kind, Create: &wire.NewLobby{
			Settings: &muster.RoomSettings{Lobby: &muster.LobbySettings{Code: new(true), Capacity: new(uint32(8))}},
		}}}))
		code := must(lobby.Await(ctx, func(s muster.LobbyState) bool { return s.Lobby.Code != "" })).Lobby.Code
		for by, join := range map[string]*muster.Join{
			"id": {Room: lobby.ID()}, "code": {Code: code}, "quick": {Quick: &muster.QuickJoin{Kind: kind}},
		} {
			user := kind + "-" + by
			joinAnew := func(what string, want bool) *muster.Client {
				c := connect(t, n, user, muster.Options{})
				if state := must(c.Commands().RoomJoin(ctx, join)); state.Existed != want || state.Room != lobby.ID() {
					t.Errorf("%s, %s: existed is %v in %s", user, what, state.Existed, state.Room)
				}
				if must(c.GetRoom(ctx, lobby.ID())).Existed {
					t.Errorf("%s, %s: room.get returned existed", user, what)
				}
				return c
			}
			first := joinAnew("the first client", false)
			joinAnew("a second client", true).Close()
			first.Close()
			must(lobby.Await(ctx, func(s muster.LobbyState) bool { return s.Seat(user).GetState() == "disconnected" }))
			joinAnew("after a disconnect", true)
		}
	}
}
