package main

import (
	"bytes"
	"encoding/json"
	"fmt"
	"io"
	"os"
	"strings"

	"muster/test/testkit/flake"
)

// printFlakes prints the retries that tests reported in a log of `go test -json`.
func printFlakes(w io.Writer, log string) error {
	events, err := os.ReadFile(log)
	if err != nil {
		return err
	}
	for line := range bytes.Lines(events) {
		if !bytes.Contains(line, []byte(flake.Marker)) {
			continue
		}
		var event struct{ Package, Test, Output string }
		if err := json.Unmarshal(line, &event); err != nil {
			return fmt.Errorf("%s: %w", log, err)
		}
		_, failure, _ := strings.Cut(event.Output, flake.Marker)
		fmt.Fprintf(w, "%s%s %s: %s\n", flake.Marker, event.Package, event.Test, strings.TrimSpace(failure))
	}
	return nil
}
