package request

import "muster/clients/wire"

// lobbySettings says what is wrong with the rules of a lobby.
func lobbySettings(m *wire.LobbySettings) *Fault {
	if n := m.GetCapacity(); m != nil && m.Capacity != nil && (n < 1 || n > wire.MaxSeats) {
		return Bad("capacity: want 1 to %d", wire.MaxSeats)
	}
	return nil
}
