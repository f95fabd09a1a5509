package request

import "muster/clients/wire"

// lobbySettings says what is wrong with the rules of a lobby.
func lobbySettings(m *wire.LobbySettings) *Fault {
	if bad := seatSettings(m); bad != nil {
		return bad
	}
	return groupSettings(m)
}
