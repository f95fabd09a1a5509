package lobby

import (
	"google.golang.org/protobuf/proto"

	"muster/actors/core"
	"muster/actors/kernel"
	"muster/clients/wire"
)

// CheckSettings implements chat.Extension.
func (s *step) CheckSettings(change *wire.LobbySettings) kernel.Reply {
	if change.Conversation != nil && *change.Conversation == s.room.Head().Ephemeral {
		return kernel.Reject(core.BadRequest, "room.set.settings.lobby.conversation: cannot be changed")
	}
	if r := checkGroup(change, s.room.Settings().Lobby); !r.OK() {
		return r
	}
	return s.seats().CheckSettings(change)
}

// checkGroup rejects settings that differ from the exclusive group of the lobby, or of its kind.
func checkGroup(change, current *wire.LobbySettings) kernel.Reply {
	if change.GetGroup() != "" && change.Group != current.GetGroup() ||
		change.GetGroupSeats() != 0 && change.GetGroupSeats() != current.GetGroupSeats() {
		return kernel.Reject(core.Denied,
			"settings.lobby.group: only room-defaults or the backend can set it, at creation")
	}
	return kernel.Reply{}
}

// SettingsChanged implements chat.Extension. It resets the ready flags, unless the change only affects who can join.
// Closing the lobby resets them too, so that no game starts afterwards.
func (s *step) SettingsChanged(m *wire.RoomSet) {
	rules := &wire.LobbySettings{}
	if change := m.Settings.GetLobby(); change != nil {
		s.seats().ApplySettings()
		proto.Merge(rules, change)
	}
	rules.Locked, rules.Listed, rules.Code, rules.Joinable = nil, nil, nil, nil
	if proto.Size(rules) > 0 || m.Document.GetPublic() != "" || m.Settings.GetClosed() {
		s.seats().ResetReady()
	}
}
