package row

import (
	"testing"

	"muster/actors/presence"
)

// TestLaterKinds: rows that not all nodes can read wait for the version that has them. Their removal does not.
func TestLaterKinds(t *testing.T) {
	relation := kinds[presence.OfRelation]
	defer relation.since(relation.first)
	relation.since(Version)
	set, gone := presence.RelationSet{Other: "bob", Relation: presence.RelationTo}, presence.RelationSet{Other: "bob"}
	for _, c := range []struct {
		record  presence.Record
		version uint8
		want    bool
	}{{set, Version - 1, true}, {set, Version, false}, {gone, Version - 1, false},
		{presence.Marker{}, Version - 1, false}} {
		if got := NeedsNewer([]presence.Record{presence.Marker{}, c.record}, c.version); got != c.want {
			t.Errorf("%+v in version %d: later is %v", c.record, c.version, got)
		}
	}
}

// TestName: each kind has a name, and what is none is said to be unknown.
func TestName(t *testing.T) {
	for _, l := range kinds {
		if l != nil && Name(userRow(ann, l.letter)) != l.name {
			t.Errorf("%c is %q, not %q", l.letter, Name(userRow(ann, l.letter)), l.name)
		}
	}
	for key, want := range map[string]string{
		"": "unknown", "~": "unknown", "u": "unknown", string(userRow(ann, '~')): "unknown", "\x00": "recovery record",
		string(ProfileKey(ann)): "profile", string(OnlineKey(ann)): "online index",
	} {
		if got := Name([]byte(key)); got != want {
			t.Errorf("%q is %q, not %q", key, got, want)
		}
	}
}
