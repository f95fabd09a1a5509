package model

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"muster/test/testkit/flake"
)

// severity decides whether a scenario may be played again after a violation.
type severity int

const (
	safety   severity = iota // something wrong has happened, and once is enough
	liveness                 // the cluster was unavailable, or too slow to prepare a check
)

const maxAttempts = 3

// playWithRetries repeats an attempt while it violates only liveness, as it can on an overloaded machine, and reports
// each retry as a flake. What must hold during an outage is the subject of package chaos.
func playWithRetries(t testing.TB, attempt func() *run) *run {
	isUnsafe := func(v violation) bool { return v.severity == safety }
	for n := 1; ; n++ {
		r := attempt()
		if len(r.violations) == 0 || slices.ContainsFunc(r.violations, isUnsafe) || n == maxAttempts {
			return r
		}
		flake.Report(t, "%s after step %d: %s", r.violations[0].check, r.stepNumber, r.violations[0].detail)
	}
}

type logRecorder struct {
	testing.TB
	text string
}

func (l *logRecorder) Log(args ...any) { l.text += fmt.Sprintln(args...) }

func TestOnlyLivenessIsRetried(t *testing.T) {
	leak := func(r *run) { r.violate("access/private", "a leak") }
	unavailable := func(*run) { panic(outage("no reply")) }
	for _, c := range []struct {
		name   string
		fault  func(*run)
		times  int // how many attempts have the fault
		flakes int
		fails  bool
	}{
		{"a leak that does not repeat", leak, 1, 0, true},
		{"a leak before an outage", func(r *run) { leak(r); unavailable(r) }, 1, 0, true},
		{"a missing effect", func(r *run) { r.eventually("new/check", func() string { return "lost" }) }, 1, 0, true},
		{"an unexpected answer", func(*run) { panic("nil") }, 1, 0, true},
		{"one outage", unavailable, 1, 1, false},
		{"a lasting outage", unavailable, maxAttempts, maxAttempts - 1, true},
	} {
		log, attempts := &logRecorder{TB: t}, 0
		r := playWithRetries(log, func() *run {
			r := &run{stopAt: func(string) bool { return false }}
			if attempts++; attempts <= c.times {
				r.runToEnd(c.fault)
			}
			return r
		})
		if flakes := strings.Count(log.text, flake.Marker); flakes != c.flakes || (len(r.violations) > 0) != c.fails {
			t.Errorf("%s: %d flakes and the violations %v", c.name, flakes, r.violations)
		}
	}
}
