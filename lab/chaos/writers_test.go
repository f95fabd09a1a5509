//go:build linux

package chaos

import (
	"bytes"
	"encoding/json"
	"io"
	"os/exec"
	"reflect"
	"strings"
	"testing"
	"time"
)

// What the writers' process has recorded is what the campaign records.
func TestWritersTell(t *testing.T) {
	theirs := &history{start: time.Now()}
	theirs.sends = []send{{"i", "r1", `{"n":1}`, 1, 2, true, 3}, {id: "j", user: "r2", body: "{}", call: 4, ret: 5}}
	theirs.probes = []probe{{7, 8, 9, true}, {shard: 1, call: 2, ret: 3}}
	theirs.violations = []string{"s1 was refused for good"}
	want := history{sends: theirs.sends, probes: theirs.probes, violations: theirs.violations}
	var out bytes.Buffer
	told := &historyWriter{history: theirs, out: json.NewEncoder(&out)}
	told.flush(true)
	told.flush(false) // nothing twice

	w, ours := &writerProcess{sendsStopped: make(chan struct{})}, &history{}
	if err := w.readOutput(ours, &out); err != nil {
		t.Fatal(err)
	}
	select {
	case <-w.sendsStopped:
	default:
		t.Error("that they rest was not heard")
	}
	if !reflect.DeepEqual(ours.sends, want.sends) || !reflect.DeepEqual(ours.probes, want.probes) ||
		!reflect.DeepEqual(ours.violations, want.violations) {
		t.Errorf("%+v %+v %q", ours.sends, ours.probes, ours.violations)
	}
}

func TestWritersRefuse(t *testing.T) {
	for in, want := range map[string]string{
		"":               "no line",
		"{\n":            "parse the writers' configuration",
		"{}\nnonsense\n": `"nonsense"`,
	} {
		if err := Writers(t.Context(), strings.NewReader(in), io.Discard); err == nil ||
			!strings.Contains(err.Error(), want) {
			t.Errorf("%q: %v", in, err)
		}
	}
}

// A campaign whose writers have died says so, and waits for none of their words.
func TestWritersDie(t *testing.T) {
	w, err := new(history).startWriterProcess(t.Context(), exec.Command("sh", "-c", "exit 3"))
	if err != nil {
		t.Fatal(err)
	}
	w.stopSends()
	if err := w.stop(); err == nil || !strings.Contains(err.Error(), "exit status 3") {
		t.Errorf("the end: %v", err)
	}
}
