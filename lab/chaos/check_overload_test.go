package chaos

import (
	"strings"
	"testing"
	"time"
)

var goodOverload = overloadSpan{
	from: 10 * time.Second, to: 20 * time.Second, calm: 24 * time.Second, offered: 3000, stored: 1000,
}

// expectViolation checks that a verdict has one violation, which contains a text, or none if the text is empty.
func expectViolation(t *testing.T, name string, v verdict, want string) {
	t.Helper()
	if len(v.Violations) != min(len(want), 1) || !strings.Contains(strings.Join(v.Violations, ""), want) {
		t.Errorf("%s: the violations are %q, want %q", name, v.Violations, want)
	}
}

func TestOverloadMustBeHarmless(t *testing.T) {
	for name, c := range map[string]struct {
		change func(*overloadSpan)
		lostAt time.Duration
		want   string
	}{
		"a disconnect before it": {func(*overloadSpan) {}, time.Second, ""},
		"a disconnect during it": {func(*overloadSpan) {}, 15 * time.Second, "ann was disconnected"},
		"a disconnect after it":  {func(*overloadSpan) {}, 25 * time.Second, "ann was disconnected"},
		"a failover":             {func(s *overloadSpan) { s.failovers = 2 }, 0, "2 shards lost"},
		"a killed node":          {func(s *overloadSpan) { s.failovers, s.killed = 2, true }, 15 * time.Second, ""},
		"too little load":        {func(s *overloadSpan) { s.stored = 2000 }, 0, "no overload"},
		"a standstill":           {func(s *overloadSpan) { s.stored = 0 }, 0, "stored none"},
	} {
		s := goodOverload
		c.change(&s)
		v := checkOverloadHarmless([]overloadSpan{s}, []lostConnection{{user: "ann", at: c.lostAt}})
		expectViolation(t, name, v, c.want)
	}
	expectViolation(t, "no overloads", checkOverloadHarmless(nil, nil), "nothing was examined")
}

func TestClusterMustRecoverFromOverload(t *testing.T) {
	const s = time.Second
	quick := probe{call: 25 * s, ret: 25*s + s/10, ok: true}
	for name, c := range map[string]struct {
		probes []probe
		want   string
	}{
		"a failure before the deadline": {[]probe{{call: 21 * s, ret: 23 * s}, quick}, ""},
		"a failure in the next fault":   {[]probe{quick, {call: 30 * s, ret: 31 * s}}, ""},
		"a rejection":                   {[]probe{quick, {call: 26 * s, ret: 26 * s}}, "1 of 2 writes"},
		"a write that still waits":      {[]probe{{call: 22 * s, ret: 25 * s, ok: true}}, "1 of 1 writes"},
		"no probes":                     {nil, "nothing was examined"},
	} {
		expectViolation(t, name, checkOverloadRecovery([]overloadSpan{goodOverload}, c.probes), c.want)
	}
}
