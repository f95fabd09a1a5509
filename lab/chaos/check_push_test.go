package chaos

import (
	"strings"
	"testing"
	"time"
)

func TestCheckersOfPushes(t *testing.T) {
	const s = time.Second
	k := pushKey{"ann", "push:1"}
	ticks := func(delivered, read uint64, at time.Duration) func(*pushHistory) {
		return func(b *pushHistory) { b.ticks[k] = append(b.ticks[k], ticksReading{delivered, read, at, at}) }
	}
	push := func(id string, offset uint64, at time.Duration) func(*pushHistory) {
		return func(b *pushHistory) { b.recordPush(id, k, pushEvent{offset, at}) }
	}
	for _, v := range newPushHistory().verdicts(nil, 0) {
		if len(v.Violations) == 0 {
			t.Error(v.Checker, "is green with nothing to look at")
		}
	}
	faults := []nodeSpan{{node: "e1", from: 200 * s, to: 210 * s}, {node: "c1", from: 100 * s, to: 110 * s}}
	for name, c := range map[string]struct {
		wrong func(*pushHistory)
		red   string
	}{
		"good":                 {func(*pushHistory) {}, ""},
		"an event read again":  {push("1", 2, 10*s), ""},
		"there":                {push("2", 3, 105*s), "needless pushes"},
		"there, and not heard": {push("2", 3, 205*s), ""},
		"gone":                 {push("2", 3, 301*s), ""},
		"missing":              {func(b *pushHistory) { b.owed[k] = append(b.owed[k], 3) }, "missing pushes"},
		"twice":                {push("2", 2, 50*s), "double pushes"},
		"too soon":             {push("2", 3, 39*s), "double pushes"},
		"delivered goes back":  {ticks(4, 4, 110*s), "ticks"},
		"read goes back":       {ticks(6, 3, 110*s), "ticks"},
		"by a deposed leader":  {ticks(4, 4, 101*s), ""},
	} {
		b, red := newPushHistory(), strings.Builder{}
		b.active[k.user], b.owed[k] = []nodeSpan{{node: "e1", from: 60 * s, to: 300 * s}}, []uint64{2}
		push("1", 2, 10*s)(b)
		ticks(5, 4, 100*s)(b)
		c.wrong(b)
		for _, v := range b.verdicts(faults, 2*s) {
			if len(v.Violations) > 0 {
				red.WriteString(v.Checker)
			}
		}
		if red.String() != c.red {
			t.Errorf("%s: %q is red, want %q", name, red.String(), c.red)
		}
	}
}
