package main

import (
	"strings"
	"testing"
)

// TestChaosSaysWhatItCannot: a scenario that was asked for and cannot run is a failure.
func TestChaosSaysWhatItCannot(t *testing.T) {
	out, err := command("chaos", "partition", "--cores", "1", "--edges", "0", "--loopback", "--report", t.TempDir())
	if exitCode(err) != 1 || !strings.Contains(out, "partition: not on this machine") {
		t.Errorf("%v: %s", err, out)
	}
	for _, line := range []string{"chaos nonsense", "chaos --cores 0", "chaos --minutes -1", "chaos --jobs -1"} {
		if code := quietly(strings.Fields(line)); code != 2 {
			t.Errorf("muster %s: exit code %d", line, code)
		}
	}
}
