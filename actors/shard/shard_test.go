package shard

import (
	"testing"
	"testing/synctest"

	"muster/actors/actorstest"
	"muster/actors/core"
	"muster/actors/link"
	"muster/actors/row"
)

// A shard works without any feature, and ignores messages that it does not know.
func TestUnknownMessage(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		store := &actorstest.Memory{}
		n, err := NewNode(Config{Name: "n1", Store: store}, func(*Shard) {})
		if err != nil || n.Start() != nil {
			t.Fatal(err)
		}
		defer n.Stop()
		store.Open(n, 1)
		n.post(0, "?")
		n.post(0, core.Key{})
		n.Up(&link.Up{Body: &link.Up_Attach{}})
		synctest.Wait()
		if s := n.Stats(); !n.Serves(0) || s.Panics.Load() != 0 || s.Malformed.Load() != 1 {
			t.Errorf("open: %v, %d panics, %d malformed", n.Serves(0), s.Panics.Load(), s.Malformed.Load())
		}
	})
}

func TestDedupeGeneration(t *testing.T) {
	for _, test := range []struct {
		name                      string
		sent, origin, floor, want uint64
	}{
		{"no restore", 1, 0, 1, 1},
		{"created before a restore", 9, 1, 1, 1},
		{"created after a restore", 9, 0, 1, 9},
		{"an earlier release has raised the floor", 9, 1, 9, 9},
		{"from a source that was replaced", 5, 1, 9, 5},
	} {
		ts := transfers{floors: map[uint32]row.Floor{3: {Generation: test.floor}}}
		m := &link.Transfer{Source: 3, Generation: test.sent, OriginGeneration: test.origin}
		if got := ts.dedupeGeneration(m); got != test.want {
			t.Errorf("%s: got %d, want %d", test.name, got, test.want)
		}
	}
}
