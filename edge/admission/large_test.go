package admission

import (
	"slices"
	"testing"
	"time"
)

func TestLargeCommandsOfAUserTakeTurns(t *testing.T) {
	const pause = 2 * pauseFactor * largeCommand * time.Microsecond
	g, clock := newTestGate()
	var ann, bob Account
	expect := func(what string, user *Account, work int, want time.Duration) {
		t.Helper()
		if got := g.ReserveTurn(user, work); got != want {
			t.Errorf("%s waits for %v, want %v", what, got, want)
		}
	}
	expect("the first large command", &ann, largeCommand, 0)
	expect("the second", &ann, largeCommand, pause)
	expect("a smaller one", &ann, largeCommand-1, 0)
	expect("that of another user", &bob, largeCommand, 0)
	clock.advance(pause.Milliseconds())
	expect("the second, after the pause,", &ann, largeCommand, 0)
	expect("the third", &ann, largeCommand, pause)
}

func TestLargeRequestStartsInParts(t *testing.T) {
	for name, c := range map[string]struct {
		work int
		want []int64 // the ms after which each call starts
	}{
		"small calls":  {0, []int64{0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 1, 1}},
		"medium calls": {workPerPart / 2, []int64{0, 0, 2, 2, 4}},
		"large calls":  {2000, []int64{0, 6, 12}},
	} {
		g, clock := newTestGate()
		var started []int64
		begin := clock.now
		g.Pace(len(c.want), func(i int) int {
			if i != len(started) {
				t.Fatalf("%s: call %d starts after %d others", name, i, len(started))
			}
			started = append(started, clock.now-begin)
			return c.work
		})
		clock.advance(slices.Max(c.want))
		if !slices.Equal(started, c.want) || len(clock.timers) > 0 {
			t.Errorf("%s start after %v ms, want %v; %d timers are left", name, started, c.want, len(clock.timers))
		}
	}
}
