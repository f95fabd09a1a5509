package clusterdemo

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"golang.org/x/text/encoding/unicode"
)

// describe returns the first steps of a script as text.
func describe(script *Script, limit int) (lines []string) {
	for s := range script.steps {
		lines = append(lines, fmt.Sprint(s.place, " ", s.command, s.targets, s.duration))
		if len(lines) == limit {
			break
		}
	}
	return lines
}

func TestScriptsAsEditorsSaveThem(t *testing.T) {
	const plain = "kill n1 n2\n\n# a comment\nwait 1m30s # another\nwait ready\n"
	want := []string{"f:1 kill[n1 n2] 0s", "f:4 wait[] 1m30s", "f:5 wait ready[] 0s"}
	windows := strings.ReplaceAll(plain, "\n", "\r\n")
	utf16, err := unicode.UTF16(unicode.LittleEndian, unicode.UseBOM).NewEncoder().String(windows)
	if err != nil {
		t.Fatal(err)
	}
	for name, text := range map[string]string{
		"plain":            plain,
		"BOM and CRLF":     "\ufeff" + windows,
		"UTF-16":           utf16,
		"CR":               strings.ReplaceAll(plain, "\n", "\r"),
		"no final newline": strings.TrimSpace(plain),
		"capitals":         strings.ToUpper(plain),
		"other spaces":     strings.ReplaceAll(plain, " ", "\t\u00a0"),
		"commas":           strings.ReplaceAll(plain, "n1 ", "n1,"),
		"Latin-1 comment":  strings.ReplaceAll(plain, "comment", "caf\xe9"),
	} {
		script, err := ReadScript("f", strings.NewReader(text))
		if err != nil {
			t.Errorf("%s: %v", name, err)
		} else if got := describe(script, 10); !slices.Equal(got, want) {
			t.Errorf("%s: got %q, want %q", name, got, want)
		}
	}
}

func TestScriptErrorsNameTheirLine(t *testing.T) {
	for text, want := range map[string]string{
		"# nothing":                "f has no commands",
		"\r\nexplode n1":           `f:2: "explode" is not a command`,
		"kill":                     "f:1: kill needs a node",
		"kill\nkill n4":            `f:2: "n4" is not a node`,
		"freeze n1 10s":            `f:1: "10s" is not a node`,
		"wait 30":                  `f:1: cannot wait for "30"`,
		"wait -1s":                 `f:1: cannot wait for "-1s"`,
		"recover n1":               "f:1: recover takes no argument",
		strings.Repeat("x", 1<<17): "f:1: cannot read the line",
	} {
		if _, err := ReadScript("f", strings.NewReader(text)); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%.20q: got %v, want %s", text, err, want)
		}
	}
}

func TestScheduleRepeatsOneFaultAtATime(t *testing.T) {
	script, err := Schedule([]string{"kill", "restart"}, time.Second, time.Minute)
	if err != nil {
		t.Fatal(err)
	}
	const round = "wait[] 1s; kill[busiest] 0s; wait[] 1m0s; recover[] 0s; wait ready[] 0s; " +
		"wait[] 1s; restart[busiest] 0s; recover[] 0s; wait ready[] 0s"
	got := strings.ReplaceAll(strings.Join(describe(script, 18), "; "), "--faults ", "")
	if got != round+"; "+round {
		t.Errorf("got %s, want twice %s", got, round)
	}
}

func TestOnlyAnInteractiveScriptSurvivesAMistake(t *testing.T) {
	d := &demo{nodes: []*process{{name: "n1", state: down}}}
	for line, want := range map[string]string{
		"kil n1":       `stdin:1: "kil" is not a command`,
		"kill n1":      "stdin:1: cannot kill n1: the action does not apply, because n1 is down",
		"kill busiest": "stdin:1: there is no node to kill",
		"wait ready":   "stdin:1: the cluster cannot become ready",
	} {
		err := d.play(t.Context(), StreamScript("stdin", strings.NewReader(line), false))
		if err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%s from a pipe: got %v, want %s", line, err, want)
		}
		var log strings.Builder
		d.events.printTo(&log)
		err = d.play(t.Context(), StreamScript("stdin", strings.NewReader(line), true))
		if err != nil || !strings.Contains(log.String(), want) {
			t.Errorf("%s from a terminal: got %v and the log %q", line, err, &log)
		}
	}
}
