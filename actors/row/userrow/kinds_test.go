package userrow

import (
	"testing"

	"muster/actors/presence"
	"muster/actors/row"
)

// TestLaterKinds: rows that not all nodes can read wait for the version that has them. Their removal does not.
func TestLaterKinds(t *testing.T) {
	relation := kinds[presence.OfRelation]
	defer relation.since(relation.first)
	relation.since(row.Version)
	set, gone := presence.RelationSet{Other: "bob", Relation: presence.RelationTo}, presence.RelationSet{Other: "bob"}
	for _, c := range []struct {
		record  presence.Record
		version uint8
		want    bool
	}{{set, row.Version - 1, true}, {set, row.Version, false}, {gone, row.Version - 1, false},
		{presence.Marker{}, row.Version - 1, false}} {
		if got := NeedsNewer([]presence.Record{presence.Marker{}, c.record}, c.version); got != c.want {
			t.Errorf("%+v in version %d: later is %v", c.record, c.version, got)
		}
	}
}

// TestName: each kind has a name, and what is none is said to be unknown.
func TestName(t *testing.T) {
	for _, l := range kinds {
		if l != nil && Name(row.UserRow(ann, l.letter)) != l.name {
			t.Errorf("%c is %q, not %q", l.letter, Name(row.UserRow(ann, l.letter)), l.name)
		}
	}
	for key, want := range map[string]string{
		"": "unknown", "~": "unknown", "u": "unknown", string(row.UserRow(ann, '~')): "unknown",
		"\x00":                      "recovery record",
		string(row.ProfileKey(ann)): "profile", string(row.OnlineKey(ann)): "online index",
	} {
		if got := Name([]byte(key)); got != want {
			t.Errorf("%q is %q, not %q", key, got, want)
		}
	}
}
