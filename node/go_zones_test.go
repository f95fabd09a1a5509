package node_test

import (
	"testing"

	muster "muster/clients/go"
	"muster/clients/wire"
	"muster/node"
)

// Two players swap their only cards, so no hand changes its size.
func TestGoLobbyFollowsZones(t *testing.T) {
	t.Parallel()
	ctx, n := patient(t), start(t, node.Config{Dev: true, APIKey: []string{backendKey}})
	api := &pushes{t: t, ctx: ctx, api: n}
	api.call("POST", "/rooms", `{"room":"game:1","members":["ann","bob"],"settings":{"lobby":{`+
		`"turn_ms":86400000,"turn_order":"together","start":"ready","countdown_ms":0,`+
		`"piles":[{"name":"deck","items":["a","b"],"deal":1}],`+
		`"transfers":[{"from":"hand","to":"hands"},{"from":"hand","to":"table"}]}}}`)
	ann, bob := connect(t, n, "ann", muster.Options{}), connect(t, n, "bob", muster.Options{})
	lobby := must(bob.JoinLobby(ctx, &wire.RoomJoin{Room: "game:1"}))
	must(ann.JoinLobby(ctx, &wire.RoomJoin{Room: "game:1"}))
	ready := &wire.LobbyReady{Room: "game:1", Ready: true}
	must(bob.Commands().LobbyReady(ctx, ready))
	hers := must(ann.Commands().LobbyReady(ctx, ready)).Game.Hand
	move := func(c *muster.Client, m *wire.LobbyMove) {
		m.Room = "game:1"
		must(c.Commands().LobbyMove(ctx, m))
	}
	pass := func(items []*wire.GameItem, to *wire.GamePlayer) *wire.LobbyMove {
		transfer := &wire.ItemTransfer{From: "hand", To: "hand", ToSeat: to.Seat, Items: items}
		return &wire.LobbyMove{Turn: 1, Transfer: []*wire.ItemTransfer{transfer}}
	}

	var his []*wire.GameItem
	step := 0
	for change, err := range lobby.Changes(ctx) {
		switch s := must(change, err).State; {
		case step == 0 && s.Game != nil:
			step++
			his = s.Game.Hand
			move(bob, pass(his, s.Player("ann")))
		case step == 1 && s.Game.Sealed != nil:
			step++
			move(ann, pass(hers, s.Player("bob")))
		case step == 2 && s.Game.Turn == 2:
			step++
			if got := s.Game.Hand[0].Item; got != hers[0].Item {
				t.Fatalf("Bob holds %s, want %s", got, hers[0].Item)
			}
			move(ann, &wire.LobbyMove{Turn: 2, Show: his})
			move(bob, &wire.LobbyMove{Turn: 2})
		case step == 3 && s.Game.Turn == 3:
			if table := s.Zone("table"); len(table) != 1 || table[0].Item != his[0].Item {
				t.Fatalf("the table has %v, want %v", table, his)
			}
			return
		}
	}
	t.Fatal("the changes have ended at step", step)
}
