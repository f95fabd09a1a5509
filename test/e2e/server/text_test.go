package server

import (
	"encoding/json"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
	"unicode"

	muster "muster/clients/go"
	"muster/test/testkit"
)

// evil clears a screen in two ways, rings, overwrites its line and turns what follows around.
const evil = "\x1b[2J\u009b2J\a\rhi \u202etxt.exe\u2066"

// What a user has written does not steer the terminal of whoever reads it, with any command.
func TestUsersTextStaysText(t *testing.T) {
	t.Parallel()
	p, url, api := testkit.Serve(t, "--data", t.TempDir())
	client, err := muster.Dial(t.Context(), url, muster.Options{Token: testkit.Token(t, "eve"), Name: evil})
	if err != nil {
		t.Fatal(err)
	}
	defer client.Close()
	if err := client.SetStatus(t.Context(), muster.Status{State: muster.Away, Text: evil}); err != nil {
		t.Fatal(err)
	}
	watch := testkit.Start(t, "watch", "eve", "--url", url)
	if line := watch.WaitLine("txt.exe"); strings.ContainsFunc(line, steers) {
		t.Errorf("watch steers: %q", line)
	}
	run := func(args ...string) *exec.Cmd {
		return exec.CommandContext(t.Context(), testkit.Binary(t), args...)
	}
	for _, args := range [][]string{{"explain", "eve"}, {"explain", "eve", "--json"}, {"explain", evil},
		{"drain", evil}} {
		text, _ := run(append(args, "--api", api)...).CombinedOutput() // a node of that name is refused, by name
		if strings.ContainsFunc(string(text), steers) {
			t.Errorf("%q steers: %q", args, text)
		}
		if args[1] == "eve" && !strings.Contains(string(text), "txt.exe") {
			t.Errorf("%q does not show the name of the client: %s", args, text)
		}
		if len(args) == 3 && !strings.Contains(jsonStrings(t, text), evil) {
			t.Errorf("%q: the text is another one in %s", args, text)
		}
	}
	backup, err := run("backup", "-", "--api", api).Output() // is no text
	if err != nil {
		t.Fatal(err)
	}
	file := filepath.Join(t.TempDir(), "backup")
	if err := os.WriteFile(file, backup, 0o600); err != nil {
		t.Fatal(err)
	}
	if text, err := run("restore", file, "--data", filepath.Join(t.TempDir(), "new")).CombinedOutput(); err != nil {
		t.Errorf("a backup that went to standard output: %s", text)
	}
	if log := p.Output(); strings.ContainsFunc(log, steers) {
		t.Errorf("the log steers: %q", log)
	}
}

// jsonStrings are all strings in a document, one a line.
func jsonStrings(t *testing.T, doc []byte) string {
	var b strings.Builder
	for d := json.NewDecoder(strings.NewReader(string(doc))); ; {
		token, err := d.Token()
		if err == io.EOF {
			return b.String()
		}
		if err != nil {
			t.Fatalf("no JSON: %v in %s", err, doc)
		}
		if s, ok := token.(string); ok {
			b.WriteString(s + "\n")
		}
	}
}

// steers reports whether a terminal would act on a character instead of showing it.
func steers(r rune) bool {
	return unicode.IsControl(r) && r != '\n' && r != '\t' || unicode.Is(unicode.Bidi_Control, r)
}
