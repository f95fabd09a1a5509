package main

import (
	"testing"

	"muster/edge/request"
)

func TestDefaultsOfLobbies(t *testing.T) {
	kinds, err := request.RoomDefaults(splitList(
		`a:lobby.types=[{"type":"red", "capacity":2},{"type":"blue","capacity":2}], a:lobby.build=v1,b:lobby={}`))
	if a := kinds["a"].GetLobby(); len(a.GetTypes()) != 2 || a.Build != "v1" || kinds["b"].GetLobby() == nil {
		t.Error(kinds, err)
	}
	for _, wrong := range []string{"a:lobby.capacity=0", "a:lobby.size=1", `a:lobby={"capacity":1,b:join=ask`} {
		if _, err := request.RoomDefaults(splitList(wrong)); err == nil {
			t.Error(wrong, "is taken")
		}
	}
}
