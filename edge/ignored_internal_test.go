package edge

import (
	"fmt"
	"log/slog"
	"strings"
	"testing"
)

func TestIgnoredLogDoesNotFlood(t *testing.T) {
	var lines strings.Builder
	log := newIgnoredLog(slog.New(slog.NewTextHandler(&lines, nil)))
	log("ping", "ping.colour")
	log("ping", "ping.colour")
	if n := strings.Count(lines.String(), "ping.colour"); n != 1 {
		t.Errorf("a repeated field is logged %d times", n)
	}
	for i := range 2 * maxLoggedFields {
		log("ping", fmt.Sprint("ping.", i))
	}
	if n := strings.Count(lines.String(), "\n"); n != maxLoggedFields {
		t.Errorf("invented fields cause %d lines", n)
	}
}
