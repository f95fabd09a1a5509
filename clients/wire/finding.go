package wire

import (
	"strings"
	"unicode"

	"google.golang.org/protobuf/proto"
)

// Limits for finding lobbies.
const (
	MaxFilters     = 10
	MaxFilterValue = 1024 // bytes
	MaxSortKeys    = 3
	MaxLobbyPage   = 200
	MaxLobbyLists  = 8  // the lists that one session can watch
	MaxListName    = 64 // bytes in the name of a watched list
	MaxWrongCodes  = 10 // wrong lobby codes per user and minute
)

// A lobby's code consists of LobbyCodeLength characters from LobbyCodeLetters, which is Crockford's base32 alphabet.
const (
	LobbyCodeLength  = 6
	LobbyCodeLetters = "0123456789ABCDEFGHJKMNPQRSTVWXYZ"
)

// LobbyCode normalizes a code that a user has typed, and reports whether it is well formed. It ignores case, spaces and
// dashes, and reads O as 0, and I and L as 1.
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

// Seeks reports whether a join selects its lobby by code, friend or quick join. The server then fills in the room.
func (m *RoomJoin) Seeks() bool {
	return m.GetCode() != "" || m.GetFriend() != "" || m.GetQuick() != nil
}

// Making returns the command with which a quick join creates a lobby. The lobby is listed, so that other quick joins
// find it.
func (m *QuickJoin) Making(room string) *RoomCreate {
	settings, listed := &RoomSettings{Lobby: &LobbySettings{}}, true
	proto.Merge(settings, m.Create.Settings)
	settings.Lobby.Listed = &listed
	return &RoomCreate{Kind: m.Kind, Room: room, Settings: settings, Document: m.Create.Document}
}
