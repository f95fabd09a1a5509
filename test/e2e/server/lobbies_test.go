package server

import (
	"os"
	"os/exec"
	"testing"

	"muster/node"
	"muster/test/testkit"
)

func TestLobbiesInNode(t *testing.T) {
	t.Parallel()
	server := testkit.StartNode(t, node.Config{
		Dev:          true,
		Pools:        []string{"trio:kind=game", "trio:min=3", "trio:max=3"},
		RoomDefaults: []string{"game:lobby.group=game", "party:lobby.group=party", "party:lobby.code=true"},
	})
	cmd := exec.Command("node", "--experimental-websocket", "testdata/lobbies.mjs")
	cmd.Env = append(os.Environ(), "ADDRESS="+server.Addr().String())
	if p := testkit.StartCommand(t, cmd); p.WaitWithin(testkit.LongTimeout) != 0 {
		t.Error(p.Output())
	}
}
