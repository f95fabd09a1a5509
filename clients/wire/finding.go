package wire

import (
	"strings"
	"unicode"

	"google.golang.org/protobuf/proto"
)

// Bounds of looking for lobbies.
const (
	MaxFilters     = 10
	MaxFilterValue = 1024 // bytes
	MaxSortKeys    = 3
	MaxLobbyPage   = 200
	MaxLobbyLists  = 8  // that one session watches, …
	MaxListName    = 64 // … and bytes of the name of each
	MaxWrongCodes  = 10 // of one user in a minute
)

// A lobby's code is LobbyCodeLength of LobbyCodeLetters, which are Crockford's base32.
const (
	LobbyCodeLength  = 6
	LobbyCodeLetters = "0123456789ABCDEFGHJKMNPQRSTVWXYZ"
)

// LobbyCode is the code that somebody has typed: in any case, with blanks and dashes, with O for 0, and I or L for 1.
func LobbyCode(typed string) (code string, ok bool) {
	code = strings.Map(func(r rune) rune {
		switch r = unicode.ToUpper(r); {
		case unicode.IsSpace(r) || unicode.Is(unicode.Dash, r):
			return -1
		case r == 'O':
			return '0'
		case r == 'I' || r == 'L':
			return '1'
		}
		return r
	}, typed)
	return code, len(code) == LobbyCodeLength && strings.Trim(code, LobbyCodeLetters) == ""
}

// Seeks reports that a join finds its lobby by code, friend or quick. The server fills in its room then.
func (m *RoomJoin) Seeks() bool {
	return m.GetCode() != "" || m.GetFriend() != "" || m.GetQuick() != nil
}

// Making is the command by which a quick-join makes a lobby. It is listed, so that others are sent there, too.
func (m *QuickJoin) Making(room string) *RoomCreate {
	settings, listed := &RoomSettings{Lobby: &LobbySettings{}}, true
	proto.Merge(settings, m.Create.Settings)
	settings.Lobby.Listed = &listed
	return &RoomCreate{Kind: m.Kind, Room: room, Settings: settings, Document: m.Create.Document}
}
