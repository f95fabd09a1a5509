package wire

import "google.golang.org/protobuf/proto"

// Spectator is the type of seats that all lobbies have beside their capacity.
const Spectator = "spectator"

// Limits of seats.
const (
	MaxSpectators = 100
	MaxSeatTypes  = 32
	MaxSeatType   = 32 // bytes of its name
	MaxGroup      = 64 // users who are given seats together
	MaxMoves      = 100
	MaxBuild      = 64
	MaxMemberData = 4 << 10
)

// ChangeSettings takes over what a change names, as a room does.
func ChangeSettings(of, change *RoomSettings) {
	if of.Lobby != nil && len(change.GetLobby().GetTypes()) > 0 {
		of.Lobby.Types = nil
	}
	proto.Merge(of, change)
}
