package lobby

import (
	"testing"
	"time"
)

func TestGameServerKeepsItsLeaseWhileClientsReturn(t *testing.T) {
	h, server := launched(t, ``)
	h.does(server, `"lobby.server":{"address":"there"}`)
	h.around.ReturnBy = h.now.Add(time.Minute).UnixMilli()
	h.wait(59 * time.Second)
	h.is("in_game/attached ann*+ bob+")
	h.wait(time.Second)
	h.is("open/server_gone ann* bob")
}
