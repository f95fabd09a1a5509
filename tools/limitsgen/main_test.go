//muster:kind pure
package main

import (
	"os"
	"regexp"
	"strings"
	"testing"
)

func TestFresh(t *testing.T) {
	want, err := generate("../..")
	if err != nil {
		t.Fatal(err)
	}
	if got, err := os.ReadFile("../../" + page); err != nil || string(got) != want {
		t.Errorf("%s is stale (%v): make docs", page, err)
	}
}

// A number in the template would be a second source of a limit.
func TestTemplateHasNoNumbers(t *testing.T) {
	names := regexp.MustCompile(`HTTP \d{3}|UUIDv7|/v1/`)
	for line := range strings.Lines(template) {
		if strings.ContainsAny(names.ReplaceAllString(placeholder.ReplaceAllString(line, ""), ""), "0123456789") {
			t.Errorf("use a placeholder for the number in: %s", line)
		}
	}
}

// A constant that is renamed must fail the generator, instead of becoming 0.
func TestUnknownNames(t *testing.T) {
	src, err := openSource("../..")
	if err != nil {
		t.Fatal(err)
	}
	for _, name := range []string{
		"--max-nothing", "wire.MaxNothing", "nowhere.Max", "chat.limits.Nothing", "chat.limits", "wire.Decode",
		"api.publishRequestBody.Users.nothing", "wire.MaxBody / 3.0",
	} {
		if n, err := src.evaluate(name); err == nil {
			t.Errorf("%s is %d, want an error", name, n)
		}
	}
}
