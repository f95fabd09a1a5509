package abuse

import (
	"strings"
	"testing"
)

func TestEveryCommandOfTheSchemaIsSent(t *testing.T) {
	if all, err := Methods(""); err != nil || len(all) != len(commands) {
		t.Fatalf("%d of %d commands: %v", len(all), len(commands), err)
	}
	send := commands["send"]
	defer func() { commands["send"] = send }()
	delete(commands, "send")
	if _, err := Methods("ping"); err == nil || !strings.Contains(err.Error(), "cannot send send") {
		t.Errorf("with a command missing: %v", err)
	}
}
