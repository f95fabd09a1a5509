package admission

import (
	"slices"
	"testing"
	"time"
)

// testClock is a virtual clock that advances in steps of 1 ms.
type testClock struct {
	now    int64
	timers map[int64][]func()
}

func newTestGate() (*Gate, *testClock) {
	c := &testClock{now: 1, timers: map[int64][]func(){}}
	return NewGate(c), c
}

func (c *testClock) Now() int64 { return c.now }

func (c *testClock) After(delay time.Duration, task func()) {
	at := c.now + max(delay.Milliseconds(), 1)
	c.timers[at] = append(c.timers[at], task)
}

func (c *testClock) advance(ms int64) {
	for range ms {
		c.now++
		for _, task := range c.timers[c.now] {
			task()
		}
		delete(c.timers, c.now)
	}
}

func TestLightUsersAreAdmittedBeforeHeavyOnes(t *testing.T) {
	g, clock := newTestGate()
	var heavy, light, expensive Account
	for range 30 { // every command has waited 150 ms
		clock.advance(100)
		g.Admit(&heavy, 0, clock.now-150)
	}
	for name, c := range map[string]struct {
		user *Account
		work int
		want bool
	}{
		"a heavy user": {&heavy, 0, false}, "a light user": {&light, 0, true}, "the backend": {nil, 0, true},
		"an expensive command": {&expensive, largeCommand, false},
	} {
		if got := g.Admit(c.user, c.work, clock.now-150); got != c.want {
			t.Errorf("%s: admitted is %v, want %v", name, got, c.want)
		}
	}
	if g.Admit(nil, 0, clock.now-MaxPatience.Milliseconds()-1) {
		t.Error("a command was admitted after more than MaxPatience")
	}
	if !g.Admit(&heavy, 0, clock.now-40) {
		t.Error("a heavy user's command was rejected after a short wait")
	}
}

// storm records what happens to connects that each take a fixed time.
type storm struct {
	gate                *Gate
	clock               *testClock
	takes               time.Duration
	running, mostAtOnce int
	started, rejected   []int64 // how long each had waited
}

func newStorm(takes time.Duration) *storm {
	g, clock := newTestGate()
	return &storm{gate: g, clock: clock, takes: takes}
}

func (s *storm) connect() *Connect {
	c, arrived := new(Connect), s.clock.now
	c.Reject = func(time.Duration) { s.rejected = append(s.rejected, s.clock.now-arrived) }
	c.Start = func() {
		s.running++
		s.started, s.mostAtOnce = append(s.started, s.clock.now-arrived), max(s.mostAtOnce, s.running)
		s.clock.After(s.takes, func() {
			s.running--
			s.gate.EndConnect(c)
		})
	}
	s.gate.QueueConnect(c)
	return c
}

func TestBurstOfConnectsWaits(t *testing.T) {
	s := newStorm(16 * time.Millisecond) // 2,000 a second
	for range 5000 {
		s.connect()
	}
	s.gate.EndConnect(s.connect()) // its socket has closed
	s.clock.advance(10_000)
	if len(s.started) != 5000 || len(s.rejected) > 0 || s.mostAtOnce != connectSlots {
		t.Errorf("%d started, %d at once, and %d were rejected", len(s.started), s.mostAtOnce, len(s.rejected))
	}
}

func TestSustainedStormServesNewConnectsQuickly(t *testing.T) {
	s := newStorm(16 * time.Millisecond)
	offer := func(ms, perMs int) {
		s.started, s.rejected = nil, nil
		for range ms {
			for range perMs {
				s.connect()
			}
			s.clock.advance(1)
		}
	}
	offer(5000, 6)
	offer(10_000, 6)
	if len(s.started) < 19_900 || slices.Max(s.started) > 100 || slices.Max(s.rejected) > overloadWait {
		t.Errorf("%d started after up to %d ms, and others were rejected after up to %d ms",
			len(s.started), slices.Max(s.started), slices.Max(s.rejected))
	}
	offer(1000, 1)
	if offer(1000, 1); len(s.started) != 1000 || slices.Max(s.started) > 0 {
		t.Errorf("after the storm, %d of 1,000 started, after up to %d ms", len(s.started), slices.Max(s.started))
	}
}

func TestUnansweredConnectsLoseTheirSlots(t *testing.T) {
	s := newStorm(time.Hour)
	for range 200 {
		s.connect()
	}
	s.clock.advance(MaxConnectWait)
	if want := connectSlots * (1 + MaxConnectWait/slotTime); len(s.started) != want || len(s.rejected) != 200-want {
		t.Errorf("%d started and %d were rejected, want %d and the rest", len(s.started), len(s.rejected), want)
	}
}
