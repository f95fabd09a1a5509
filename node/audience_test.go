package node

import (
	"testing"

	"muster/actors/presence"
)

func TestDefaultAudienceKeepsTheRulesThatItDoesNotName(t *testing.T) {
	for name, c := range map[string]struct {
		config Config
		hidden presence.Mask // from strangers
	}{
		"one more rule": {Config{DefaultAudience: []string{"status=contacts"}},
			presence.FieldStatus | presence.FieldLastSeen | presence.FieldDevices},
		"a wider rule":     {Config{DefaultAudience: []string{"last_seen=everyone"}}, presence.FieldDevices},
		"an empty list":    {Config{}, presence.NoFields},
		"development mode": {Config{Dev: true, DefaultAudience: []string{"status=contacts"}}, presence.FieldStatus},
	} {
		audience, err := c.config.defaultAudience()
		if err != nil {
			t.Fatal(err)
		}
		if got := presence.AllFields &^ audience.Mask(presence.Watcher{User: "bob"}, 0); got != c.hidden {
			t.Errorf("%s: the hidden fields are %07b, want %07b", name, got, c.hidden)
		}
	}
}
