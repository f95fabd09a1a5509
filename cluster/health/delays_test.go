package health

import (
	"encoding/json"
	"maps"
	"testing"
)

func TestDelaysSurviveEncoding(t *testing.T) {
	sent := Observation{Delays: Delays{Actor: {}, Commit: {Silent: second, Slowest: 2 * second, Total: 3 * second}}}
	encoded, err := json.Marshal(sent)
	if err != nil {
		t.Fatal(err)
	}
	var got Observation
	if err := json.Unmarshal(encoded, &got); err != nil || !maps.Equal(got.Delays, sent.Delays) {
		t.Errorf("%s decodes to %v, %v", encoded, got.Delays, err)
	}
	for _, damaged := range []string{"1 2 3", "1 2 x 4"} {
		if got.Delays.UnmarshalText([]byte(damaged)) == nil {
			t.Errorf("%q was accepted", damaged)
		}
	}
}
