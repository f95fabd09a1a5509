package admission

import (
	"math"
	"slices"
	"testing"
	"time"

	"muster/actors/link"
	"muster/internal/codel"
)

func TestLoadDecays(t *testing.T) {
	g, clock := newTestGate()
	clock.advance(5000)
	var user Account
	for range 10 {
		g.Admit(&user, 0, clock.now)
	}
	if !user.Heavy() {
		t.Fatal("a user who has just sent 10 commands is not heavy")
	}
	clock.advance(loadDecay)
	g.Admit(&user, 0, clock.now)
	if want := 10/math.E + 1; user.Heavy() || math.Abs(float64(user.load)-want) > 0.01 {
		t.Errorf("after a pause, the load is %.2f, want %.2f", user.load, want)
	}
}

func TestExpensiveCommandCountsAsSeveral(t *testing.T) {
	for commands, want := range map[int]bool{mediumLoad: false, mediumLoad + 1: true} {
		g, clock := newTestGate()
		var user Account
		g.Admit(&user, commands*link.WorkPerCommand, clock.now)
		if user.Heavy() != want {
			t.Errorf("after the work of %d commands: heavy is %v, want %v", commands, user.Heavy(), want)
		}
	}
}

func TestPatienceFallsWithTheLoad(t *testing.T) {
	const extra = MaxPatience - codel.Target
	for load, want := range map[float32]time.Duration{0: extra, mediumLoad: extra / 2, 2 * mediumLoad: extra / 5} {
		user := Account{load: load}
		if got := user.patience().Round(time.Millisecond); got != codel.Target+want {
			t.Errorf("at a load of %v, the patience is %v, want %v", load, got, codel.Target+want)
		}
	}
}

func TestLateTransientWorkIsRejectedBeforeCommands(t *testing.T) {
	g, clock := newTestGate()
	for range 30 { // every command has waited 150 ms
		clock.advance(100)
		if !g.Admit(nil, 0, clock.now-150) {
			t.Fatal("the backend's command was rejected")
		}
	}
	if g.AdmitTransient(clock.now - 150) {
		t.Error("late transient work was admitted")
	}
	if !g.AdmitTransient(clock.now - 40) {
		t.Error("timely transient work was rejected")
	}
}

func TestRejectedWorkReturnsAfterAPause(t *testing.T) {
	g, clock := newTestGate()
	var connects []time.Duration
	reject := func(after time.Duration) { connects = append(connects, after) }
	for range 500 {
		g.QueueConnect(&Connect{Start: func() {}, Reject: reject})
		if after := RetryAfter(); after < minRetry || after >= 2*minRetry {
			t.Fatalf("a command may return after %v", after)
		}
	}
	clock.advance(MaxConnectWait)
	if first, last := slices.Min(connects), slices.Max(connects); first < time.Second || last < 2*first {
		t.Errorf("connects may return after %v to %v", first, last)
	}
}

func TestConnectsStartInOrderUntilOneIsLate(t *testing.T) {
	for waited, want := range map[int64]string{newestFirstAfter - 1: "older", newestFirstAfter: "newer"} {
		g, clock := newTestGate()
		clock.advance(5000)
		var started string
		queue := func(name string) *Connect {
			c := &Connect{Start: func() { started = name }}
			g.QueueConnect(c)
			return c
		}
		holder := queue("holder")
		for range connectSlots - 1 {
			queue("holder")
		}
		queue("older")
		queue("newer")
		clock.advance(waited)
		g.EndConnect(holder)
		if started != want {
			t.Errorf("after %d ms, the %s connect starts, want the %s one", waited, started, want)
		}
	}
}
