package muster

import (
	"encoding/json"
	"os"
	"reflect"
	"testing"

	"muster/clients/wire"
)

// The vectors of clients/testdata/lobby/README.md.
func TestLobbyVectors(t *testing.T) {
	text, err := os.ReadFile("../testdata/lobby/state.json")
	var vectors []struct {
		Name, User     string
		Snapshot, Want json.RawMessage
		Entries        []json.RawMessage
	}
	if err != nil || json.Unmarshal(text, &vectors) != nil || len(vectors) < 8 {
		t.Fatalf("%d vectors: %v", len(vectors), err)
	}
	for _, v := range vectors {
		t.Run(v.Name, func(t *testing.T) {
			first := stateOf(decoded(t, v.Snapshot, new(RoomState)))
			s, before := first, string(first.AppendJSON(nil))
			for _, entry := range v.Entries {
				s = s.applyEntry(decoded(t, entry, new(wire.RoomMessage)), v.User)
			}
			var got, want any
			if json.Unmarshal(s.AppendJSON(nil), &got) != nil || json.Unmarshal(v.Want, &want) != nil ||
				!reflect.DeepEqual(got, want) {
				t.Errorf("got  %s\nwant %s", s.AppendJSON(nil), v.Want)
			}
			if now := string(first.AppendJSON(nil)); now != before {
				t.Errorf("the earlier state has become %s", now)
			}
		})
	}
}

func decoded[M wire.Message](t *testing.T, text []byte, m M) M {
	t.Helper()
	if err := wire.Decode(text, m); err != nil {
		t.Fatal(err)
	}
	return m
}
