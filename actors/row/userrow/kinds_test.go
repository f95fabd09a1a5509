package userrow

import (
	"testing"

	"muster/actors/row"
)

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
