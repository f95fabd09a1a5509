package main

import (
	"encoding/binary"
	"fmt"
	"os"
	"reflect"
	"slices"
	"strings"
	"testing"
	"time"
	"unicode/utf16"
)

// A value means the same in a flag, in a variable and in a file.
func TestValuesMeanTheSameEverywhere(t *testing.T) {
	t.Setenv("HOME", "/home/of/nobody")
	t.Setenv("ELSEWHERE", "/else/where")
	for _, c := range []struct {
		name, text string
		want       any
	}{
		{"origin", "https://a, https://b", []string{"https://a", "https://b"}},
		{"origin", " https://a ,, https://b,", []string{"https://a", "https://b"}},
		{"origin", "https://a https://b", []string{"https://a", "https://b"}},
		{"origin", `"https://a, https://b"`, []string{"https://a", "https://b"}},
		{"origin", `["https://a", "https://b"]`, []string{"https://a", "https://b"}},
		{"trusted-proxy", "::1, 10.0.0.0/8", []string{"::1", "10.0.0.0/8"}},
		{"join", "[::1]:7946, [::2]:7946", []string{"[::1]:7946", "[::2]:7946"}},
		{"cluster-secret", "the new one, the old one", []string{"the new one", "the old one"}},
		{"zone", "007", "007"},
		{"zone", "1.10", "1.10"},
		{"zone", "010000", "010000"},
		{"zone", "no", "no"},
		{"zone", "true", "true"},
		{"zone", "2026-01-02", "2026-01-02"},
		{"zone", `"a"`, "a"},
		{"zone", "'a'", "a"},
		{"zone", " a\r", "a"},
		{"zone", `it's`, "it's"},
		{"jwt-key", `"0123`, `"0123`},
		{"max-conns", "010000", 10000},
		{"max-conns", "1_000", 1000},
		{"max-conns", "1e3", 1000},
		{"conn-rate", "2.50", 2.5},
		{"events", "1", true},
		{"ping", "1m30s", 90 * time.Second},
		{"ping", "'5m'", 5 * time.Minute},
		{"data", "~", "/home/of/nobody"},
		{"data", "~/muster", "/home/of/nobody/muster"},
		{"tls-cert", "$HOME/cert.pem", "/home/of/nobody/cert.pem"},
		{"jwt-key-file", "${ELSEWHERE}/key", "/else/where/key"},
		{"data", "a~b", "a~b"},
	} {
		index := slices.IndexFunc(settings(), func(s setting) bool { return s.Name == c.name })
		variable := envPrefix + strings.ToUpper(strings.ReplaceAll(c.name, "-", "_"))
		quoted := "'" + strings.ReplaceAll(c.text, "'", "''") + "'"
		for source, read := range map[string]func() (Config, sources, error){
			"flag":     func() (Config, sources, error) { return load(t, "", nil, "--"+c.name+"="+c.text) },
			"variable": func() (Config, sources, error) { return load(t, "", []string{variable + "=" + c.text}) },
			"file":     func() (Config, sources, error) { return load(t, c.name+": "+quoted+"\n", nil) },
		} {
			cfg, _, err := read()
			if got := settings()[index].In(cfg).Interface(); err != nil || !reflect.DeepEqual(got, c.want) {
				t.Errorf("%s %q in a %s is %#v, want %#v (%v)", c.name, c.text, source, got, c.want, err)
			}
		}
	}
}

// Without quotes, too, a value in a file is what was typed.
func TestFileKeepsWhatIsTyped(t *testing.T) {
	cfg, from, err := load(t, `# settings
node-name: 007
zone: 1.10
audience: 010000
issuer: yes
log-level: warn   # a comment
max-conns: 010000
storm-guard:
default-audience:
webhook: null
cluster-secret: ["one, with a comma", 0123456789012345678]
origin:
  - https://a
  -
  - https://b
api-key: |
  top secret
`, nil)
	if err != nil {
		t.Fatal(err)
	}
	got := fmt.Sprintln(cfg.NodeName, cfg.Zone, cfg.Audience, cfg.Issuer, cfg.LogLevel, cfg.Edge.MaxConns,
		cfg.StormGuard, len(cfg.DefaultAudience), cfg.Webhook)
	if want := "007 1.10 010000 yes warn 10000 true 2 \n"; got != want {
		t.Errorf("%q, want %q", got, want)
	}
	got = fmt.Sprintf("%q %q %q", cfg.ClusterSecret, cfg.Origin, cfg.APIKey)
	if want := `["one, with a comma" "0123456789012345678"] ["https://a" "https://b"] ["top secret"]`; got != want {
		t.Errorf("%s, want %s", got, want)
	}
	if from["storm-guard"] != "default" || !strings.HasSuffix(from["zone"], "muster.yaml:3: zone") {
		t.Errorf("storm-guard comes from %q, zone from %q", from["storm-guard"], from["zone"])
	}
}

// Editors save the same text in several ways.
func TestFilesOfWindows(t *testing.T) {
	text := "zone: Köln\r\norigin:\r\n  - https://a\r\n  - https://b\r\n"
	wide, err := binary.Append(nil, binary.LittleEndian, utf16.Encode([]rune("\ufeff"+text)))
	if err != nil {
		t.Fatal(err)
	}
	for name, file := range map[string]string{"CRLF": text, "BOM": "\ufeff" + text, "UTF-16": string(wide),
		"documents": "---\n" + text + "...\n---\n"} {
		cfg, _, err := load(t, file, nil)
		if err != nil || cfg.Zone != "Köln" || len(cfg.Origin) != 2 || cfg.Origin[1] != "https://b" {
			t.Errorf("%s: %q %q (%v)", name, cfg.Zone, cfg.Origin, err)
		}
	}
}

// A directory that was made under a name that is now read otherwise is still found.
func TestDirectoryThatExistsStays(t *testing.T) {
	t.Chdir(t.TempDir())
	if err := os.MkdirAll("~/muster", 0o700); err != nil {
		t.Fatal(err)
	}
	cfg, from, err := load(t, "", nil, "--data", "~/muster")
	if err != nil || cfg.Data != "~/muster" {
		t.Errorf("data %q (%v)", cfg.Data, err)
	}
	if why := fmt.Sprint(cfg.doubts(from, nil)); !strings.Contains(why,
		"--data: ~/muster is not in your home directory") {
		t.Errorf("warnings %q", why)
	}
}

// Not all that begins with MUSTER_ is meant for the server.
func TestVariablesOfOthers(t *testing.T) {
	environ := []string{
		"MUSTER_PORT=tcp://10.0.0.1:8000", "MUSTER_SERVICE_HOST=10.0.0.1", "MUSTER_PORT_8000_TCP_ADDR=10.0.0.1",
		// of services named muster-raft and muster-craft
		"MUSTER_RAFT_PORT=tcp://10.0.0.1:7948", "MUSTER_CRAFT_PORT=tcp://10.0.0.1:1",
		"MUSTER_API=https://muster.example", "MUSTER_ZONE=a",
	}
	cfg, from, err := load(t, "", environ, "--dev")
	if err != nil || cfg.RaftPort != 7948 || cfg.Zone != "a" {
		t.Fatalf("port %d, zone %q: %v", cfg.RaftPort, cfg.Zone, err)
	}
	why := fmt.Sprint(cfg.doubts(from, environ))
	for _, name := range []string{"MUSTER_PORT", "MUSTER_SERVICE_HOST", "MUSTER_RAFT_PORT", "MUSTER_API"} {
		if !strings.Contains(why, name) {
			t.Errorf("no warning about %s: %s", name, why)
		}
	}
	if strings.Contains(why, "MUSTER_ZONE") {
		t.Errorf("a setting is warned about: %s", why)
	}
}

func TestOneLetterAway(t *testing.T) {
	for pair, want := range map[string]bool{
		"listen listen":   true,
		"listn listen":    true,
		"lissten listen":  true,
		"lisden listen":   true,
		"lisetn listen":   true,
		"port pong":       false,
		"api api-key":     false,
		"ab ba":           true,
		"abc cba":         false,
		"a b":             true,
		"xlisten listeny": false,
	} {
		a, b, _ := strings.Cut(pair, " ")
		if oneLetterAway(a, b) != want || oneLetterAway(b, a) != want {
			t.Errorf("%s: want %v", pair, want)
		}
	}
}

func TestSecondHookCausesAWarning(t *testing.T) {
	for args, want := range map[string]string{
		"--webhook=https://a --webhook=https://b":       "[--webhook takes one URL",
		"--check-hook=https://a --check-hook=https://b": "[--check-hook takes one URL",
		"--webhook=https://a --webhook=https://a":       "[]",
		"--zone=a --zone=b":                             "[]",
	} {
		flags := serveCommand().Flags()
		if err := flags.Parse(strings.Fields(args)); err != nil {
			t.Fatal(err)
		}
		if got := fmt.Sprint(repeatedHooks(flags)); !strings.HasPrefix(got, want) {
			t.Errorf("%s: got %s, want %s", args, got, want)
		}
	}
}
