//go:build linux

package bench

import (
	"fmt"
	"testing"

	"muster/clients/wire"
)

// A connecting user may appear offline once, and only to a watcher whose reply listed them as pending.
func TestChurnAcceptsALateInitialView(t *testing.T) {
	const user = churnWatchers
	for name, c := range map[string]struct {
		pending, pushes int
		wrong           bool
	}{
		"pending":            {user, 1, false},
		"pending, but twice": {user, 2, true},
		"another is pending": {user + 1, 1, true},
	} {
		f := &fleet{}
		f.view = (&churner{f: f, all: 1<<churnWatchers - 1, cycles: []cycle{{at: coming}}}).view
		watcher := &client{owner: &member{f: f}}
		line(watcher, fmt.Appendf(nil, `{"id":2,"watch":{"pending":["u99","u%d"],"done":true}}`, c.pending))
		for range c.pushes {
			line(watcher, fmt.Appendf(nil, `{"push":{"presence":[{"user":"u%d","state":"offline"}]}}`, user))
		}
		if err := f.err(); (err != nil) != c.wrong {
			t.Errorf("%s: %v", name, err)
		}
	}
}

func TestChurnRetriesOnlyRejectedConnects(t *testing.T) {
	const busy = uint16(wire.CloseRateLimited)
	for name, test := range map[string]struct {
		code      uint16
		connected bool
		saw       uint32
		retried   bool
	}{
		"a rejected connect":                    {code: busy, retried: true},
		"a rejected connect that a watcher saw": {code: busy, saw: 1},
		"a connected user":                      {code: busy, connected: true},
		"a broken socket":                       {},
	} {
		t.Run(name, func(t *testing.T) {
			m := &member{f: &fleet{}, ready: test.connected}
			m.owner = m
			m.code = test.code
			ch := &churner{f: m.f, all: 0b11, active: 1, cycles: []cycle{{m: m, at: coming, saw: test.saw}}}
			ch.handleClose(0, nil)
			if failed := len(m.f.failures) > 0; failed == test.retried {
				t.Errorf("failures: %v", m.f.failures)
			}
			if retried := len(ch.free) == 1; retried != test.retried || ch.done != 0 {
				t.Errorf("%d users are back in the pool, and %d cycles are done", len(ch.free), ch.done)
			}
		})
	}
}
