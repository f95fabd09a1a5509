package cluster

import (
	"log/slog"
	"strings"
	"testing"
	"time"

	"muster/test/testkit/virtualtime"
	"muster/test/testkit/wait"
)

// clockWorld is a node's clock among those of its peers, in virtual time.
type clockWorld struct {
	*Clock
	wrong time.Duration   // the machine's clock
	slept time.Duration   // the machine, which virtual time does not know
	peers []time.Duration // off the right time; they answer each second
}

func newClockWorld(wrong time.Duration, peers ...time.Duration) *clockWorld {
	w := &clockWorld{wrong: wrong, peers: peers}
	w.Clock = NewClock(func() time.Time { return time.Now().Add(w.wrong + w.slept) }, slog.New(slog.DiscardHandler))
	w.suspended = func() time.Duration { return w.slept }
	w.Clock.slept = 0
	return w
}

func (w *clockWorld) pass(d time.Duration) {
	for end := time.Now().Add(d); time.Now().Before(end); time.Sleep(time.Second) {
		for i, off := range w.peers {
			w.RecordPeerTime(uint64(i+1), time.Now().Add(off+w.slept-50*time.Millisecond), 100*time.Millisecond)
		}
		w.Now()
	}
}

// ahead is how far the node's time is ahead of the right one.
func (w *clockWorld) ahead() time.Duration { return time.Until(w.Now()) - w.slept }

// A node judges the time that it goes by against all others'.
func TestClocks(t *testing.T) {
	const second, day = time.Second, 24 * time.Hour
	for _, c := range []struct {
		name  string
		own   time.Duration
		peers []time.Duration
		wrong string // what Wrong says
	}{
		{"alone", day, nil, ""},
		{"two that differ", 0, []time.Duration{day}, ""},
		{"all the same", 0, []time.Duration{0, 0}, ""},
		{"ahead of two", 5 * second, []time.Duration{0, 0}, "5s off the median of 3 nodes"},
		{"a little ahead of two", 2 * second, []time.Duration{0, 0}, ""},
		{"behind two", 0, []time.Duration{4 * second, 6 * second}, "-4s off"},
		{"one of the others is wrong", 0, []time.Duration{0, day}, ""},
		{"two against two", 0, []time.Duration{0, day, day}, ""},
		{"one against three", 0, []time.Duration{day, day, day}, "-24h0m0s off"},
		{"ahead of three of four", 0, []time.Duration{-3 * second, -4 * second, -9 * second}, " 3s off"},
		{"five, all apart", 0, []time.Duration{-2 * second, -second, second, 2 * second}, ""},
	} {
		virtualtime.Test(t, func(t *testing.T) {
			w := newClockWorld(c.own, c.peers...)
			w.pass(2 * second)
			if why := w.Wrong(); (why == "") != (c.wrong == "") || !strings.Contains(why, c.wrong) {
				t.Errorf("%s: %q, want %q", c.name, why, c.wrong)
			}
		})
	}
}

// A wrong time is right again when it is right to a second.
func TestClockIsRightAgain(t *testing.T) {
	virtualtime.Test(t, func(t *testing.T) {
		w := newClockWorld(0, 0, 0)
		for i, step := range []struct {
			own   time.Duration
			wrong bool
		}{
			{2 * time.Second, false}, {3500 * time.Millisecond, true}, {1500 * time.Millisecond, true}, {time.Second, false},
			{1500 * time.Millisecond, false}, {-400 * time.Millisecond, false}, {-2300 * time.Millisecond, true}, {0, false},
		} {
			w.wrong = step.own
			w.pass(time.Second)
			if got := w.Wrong() != ""; got != step.wrong {
				t.Errorf("step %d, %v off: %v", i, step.own, got)
			}
		}
	})
}

// The machine's clock jumps, and is set right or not.
func TestClockJumps(t *testing.T) {
	const day = 24 * time.Hour
	for _, c := range []struct {
		name    string
		peers   []time.Duration
		by      time.Duration
		for_    time.Duration
		follows bool
	}{
		{"a day ahead, contradicted", []time.Duration{0, 0}, day, time.Hour, false},
		{"a day behind, contradicted", []time.Duration{0, 0}, -day, time.Hour, false},
		{"three seconds, contradicted", []time.Duration{0, 0}, 3 * time.Second, time.Hour, false},
		{"contradicted by the only other", []time.Duration{0}, day, time.Hour, false},
		{"one of two contradicts, for some seconds", []time.Duration{0, day}, day, 20 * time.Second, false},
		{"one of two contradicts, for long", []time.Duration{0, day}, day, time.Minute, true},
		{"alone, for some seconds", nil, day, 20 * time.Second, false},
		{"alone, for long", nil, day, time.Minute, true},
		{"alone, back for long", nil, -day, time.Minute, true},
		{"all have jumped", []time.Duration{day, day}, day, 2 * time.Second, true},
	} {
		virtualtime.Test(t, func(t *testing.T) {
			w := newClockWorld(0, make([]time.Duration, len(c.peers))...)
			w.pass(5 * time.Second)
			w.wrong, w.peers = c.by, c.peers
			if by := w.ahead(); by != 0 {
				t.Errorf("%s: it followed at once, by %v", c.name, by)
			}
			w.pass(c.for_)
			want := time.Duration(0)
			if c.follows {
				want = c.by
			}
			if by := w.ahead(); by != want {
				t.Errorf("%s: %v off after %v", c.name, by, c.for_)
			}
			if why := w.Wrong(); why != "" {
				t.Errorf("%s: %s", c.name, why)
			}
			w.wrong, w.peers = 0, make([]time.Duration, len(c.peers))
			w.pass(time.Minute)
			if by := w.ahead(); by != 0 {
				t.Errorf("%s: %v off a minute after the clock was set right", c.name, by)
			}
		})
	}
}

// A node that starts with a wrong clock takes over the right time as soon as the clock has it.
func TestClockStartsWrong(t *testing.T) {
	virtualtime.Test(t, func(t *testing.T) {
		w := newClockWorld(-24*time.Hour, 0, 0)
		w.pass(time.Minute)
		if w.Wrong() == "" {
			t.Error("a day behind, and it finds that right")
		}
		w.wrong = 0
		w.pass(time.Second)
		if why := w.Wrong(); why != "" || w.ahead() != 0 {
			t.Errorf("%v off: %q", w.ahead(), why)
		}
	})
}

// A clock that was behind what the node had stored is believed at once when it jumps ahead.
func TestClockWasBehindTheStore(t *testing.T) {
	virtualtime.Test(t, func(t *testing.T) {
		right := time.Now()
		w := newClockWorld(-1000 * time.Hour)
		w.Committed(right)
		w.pass(time.Minute)
		w.wrong = 0
		w.pass(time.Second)
		if w.ahead() != 0 {
			t.Errorf("%v off", w.ahead())
		}
	})
}

// A machine that has slept knows for how long, whatever its clock says then.
func TestClockAfterSleep(t *testing.T) {
	for _, peers := range [][]time.Duration{nil, {0, 0}} {
		for _, wrong := range []time.Duration{0, 24 * time.Hour} {
			virtualtime.Test(t, func(t *testing.T) {
				w := newClockWorld(0, peers...)
				w.pass(5 * time.Second)
				w.slept, w.wrong = 8*time.Hour, wrong
				time.Sleep(followInterval)
				if by := w.ahead(); by != 0 {
					t.Errorf("%v off when it woke, its clock %v", by, wrong)
				}
			})
		}
	}
}

// TestWrongClockLeadsNothing moves the clock of a node in a cluster.
func TestWrongClockLeadsNothing(t *testing.T) {
	c := newCluster(t, 3, 3, 4, func(cfg *EngineConfig) { cfg.Tick = 20 * time.Millisecond }).start()
	n := c.leader(0)
	tell := func(offset time.Duration) {
		for _, p := range c.nodes {
			if p != n {
				n.engine.cfg.Clock.RecordPeerTime(p.id, time.Now().Add(offset), 0)
			}
		}
	}
	tell(3 * time.Second)
	wait.Until(t, "leaderships are given away", func() bool {
		tell(3 * time.Second)
		for shard := range uint32(4) {
			if n.isOpen(shard) {
				return false
			}
		}
		return true
	})
	says := func() bool {
		for _, why := range n.engine.NotReady() {
			if strings.Contains(why, "clock") {
				return true
			}
		}
		return false
	}
	if !says() {
		t.Errorf("not ready because of %q", n.engine.NotReady())
	}
	wait.Until(t, "right again", func() bool { tell(0); return !says() })
	wait.Until(t, "leads again", func() bool {
		_ = c.leader(0).engine.Transfer(0, n.id)
		return n.isOpen(0)
	})
}

// Three nodes start at once, one of them with a wrong clock. It leads at no time, whoever it hears first.
func TestWrongClockIsNotElected(t *testing.T) {
	const wrong = 3
	for first := range uint64(2) {
		virtualtime.Test(t, func(t *testing.T) {
			c := newCluster(t, 3, 3, 8, nil)
			clocks := map[uint64]*Clock{}
			for _, n := range c.nodes {
				off := n.id / wrong * uint64(24*time.Hour)
				clocks[n.id] = NewClock(func() time.Time { return time.Now().Add(time.Duration(off)) }, quiet)
				n.config = func(cfg *EngineConfig) { cfg.Clock = clocks[n.id] }
			}
			c.start()
			for began := time.Now(); time.Since(began) < 5*time.Second; time.Sleep(10 * time.Millisecond) {
				for _, n := range c.nodes {
					for i := range uint64(2) { // the second answers later
						other := (n.id+(first+i)%2)%3 + 1
						if time.Since(began) > time.Duration(i)*500*time.Millisecond {
							clocks[n.id].RecordPeerTime(other, clocks[other].System(), 0)
						}
					}
				}
				for shard := range uint32(8) {
					if c.nodes[wrong-1].isOpen(shard) {
						t.Fatalf("after %v the node with the wrong clock leads", time.Since(began))
					}
				}
			}
			for shard := range uint32(8) {
				c.leader(shard)
			}
		})
	}
}
