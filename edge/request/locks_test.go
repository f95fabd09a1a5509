package request

import (
	"slices"
	"strings"
	"testing"
)

func TestRoomLocks(t *testing.T) {
	entries := []string{
		"tug:unlock=lobby.build", "tug:unlock=keep_ms", "tug:lock=lobby", "*:lock=keep_ms", "team:lock=history",
		"all:lock=all",
	}
	kinds, err := RoomLocks(entries)
	if err != nil {
		t.Fatal(err)
	}
	for text, want := range map[string]bool{
		"tug lobby.types": true, "tug lobby.build": false, "tug keep_ms": false, "tug join": false,
		"team history": true, "team keep_ms": true, "team lobby": false, "other keep_ms": true, "other history": false,
		"all closed": true, "all lobby.locked": true,
	} {
		if kind, path, _ := strings.Cut(text, " "); slices.Contains(kinds.Of(kind), path) != want {
			t.Errorf("%s: want locked = %v", text, want)
		}
	}
	if defaults, err := RoomDefaults(entries); len(defaults) > 0 || err != nil {
		t.Errorf("locks give the defaults %v, %v", defaults, err)
	}
	for _, entry := range []string{"tug:lock=lobby.typs", "tug:lock=", "tug:unlock=true", "a b:lock=all"} {
		if _, err := RoomDefaults([]string{entry}); err == nil {
			t.Errorf("%s is accepted", entry)
		}
	}
}
