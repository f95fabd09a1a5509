package main

import (
	"os"
	"os/exec"
	"strings"
	"testing"
)

func TestLobbiesInNode(t *testing.T) {
	server := boot(t, "--pools", "trio:kind=game,trio:min=3,trio:max=3",
		"--room-defaults", "game:lobby.group=game,party:lobby.group=party,party:lobby.code=true")
	cmd := exec.Command("node", "--experimental-websocket", "testdata/lobbies.mjs")
	cmd.Env = append(os.Environ(), "ADDRESS="+server.Addr().String())
	if p := spawnCommand(t, cmd); p.exitWithin(clusterPatience) != 0 {
		t.Error(strings.Join(p.lines, "\n"))
	}
}
