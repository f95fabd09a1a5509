package wire

// AnyKind is the key in the server's room-defaults setting that matches all kinds.
const AnyKind = "*"

// DefaultsOf returns the default settings of a kind, or nil if it has none. The server's action logs never have any.
func DefaultsOf(defaults map[string]*RoomSettings, kind string) *RoomSettings {
	if own, ok := defaults[kind]; ok || kind == ActionsKind {
		return own
	}
	return defaults[AnyKind]
}
