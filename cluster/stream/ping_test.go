package stream

import (
	"sync/atomic"
	"testing"
	"time"

	"muster/test/testkit/wait"
)

func TestSilence(t *testing.T) {
	short := func(cfg *Config) { cfg.Silence = 700 * time.Millisecond }
	a, b := startNode(t, 1, short), startNode(t, 2, short)
	p := through(t, a, b)
	p.hang()
	wait.Until(t, "both notice", func() bool { return a.was("silent 2") > 0 && b.was("silent 1") > 0 })
	if !a.Connected(2) || a.was("down 2") > 0 {
		t.Error("silence alone ended the epoch")
	}
	p.resume()
	wait.Until(t, "both hear again", func() bool { return a.was("heard 2") > 0 && b.was("heard 1") > 0 })
}

func TestLongSilenceEndsTheEpoch(t *testing.T) {
	a := startNode(t, 1, func(cfg *Config) { cfg.Silence, cfg.Lost = 500*time.Millisecond, time.Second })
	b := startNode(t, 2)
	p := through(t, a, b)
	p.hang()
	wait.Until(t, "down", func() bool { return a.was("down 2") > 0 })
	p.resume()
	wait.Until(t, "up again", func() bool { return a.was("up 2") > 1 && a.was("heard 2") > 0 })
}

// TestHungLoop: the process lives, but what answers pings does not.
func TestHungLoop(t *testing.T) {
	var hung atomic.Bool
	a := startNode(t, 1, func(cfg *Config) { cfg.Silence = 700 * time.Millisecond })
	b := startNode(t, 2, func(cfg *Config) {
		cfg.Ping = func(_ uint64, pong func()) {
			if !hung.Load() {
				pong()
			}
		}
		cfg.Note = func() []byte { return []byte("a note") }
	})
	join(t, a, b)
	hung.Store(true)
	wait.Until(t, "silent", func() bool { return a.was("silent 2") > 0 })
	hung.Store(false)
	wait.Until(t, "heard", func() bool { return a.was("heard 2") > 0 })
}

func TestNotesAndClocks(t *testing.T) {
	type noted struct {
		from  uint64
		note  string
		clock time.Time
		rtt   time.Duration
	}
	heard := make(chan noted, 100)
	a := startNode(t, 1, func(cfg *Config) {
		cfg.OnPong = func(from Peer, note []byte, clock time.Time, rtt time.Duration) {
			select {
			case heard <- noted{from.Node, string(note), clock, rtt}:
			default:
			}
		}
	})
	b := startNode(t, 2, func(cfg *Config) { cfg.Note = func() []byte { return make([]byte, maxNote+1) } })
	before := time.Now()
	join(t, a, b)
	n := <-heard
	if n.from != 2 || len(n.note) != maxNote || n.clock.Before(before.Add(-time.Millisecond)) ||
		n.clock.After(time.Now()) || n.rtt <= 0 {
		t.Errorf("from %d, %d bytes, %v, %v", n.from, len(n.note), n.clock, n.rtt)
	}
}

// TestOwnStall: what looks like silence while our own pings did not run is none.
func TestOwnStall(t *testing.T) {
	n := startNode(t, 1, func(cfg *Config) { cfg.Silence = 700 * time.Millisecond })
	now := time.Now()
	p := &peer{net: n.Net, node: 2, liveness: liveness{known: true, pong: now}}
	p.ping(now.Add(3*time.Second), 2800*time.Millisecond)
	if p.liveness.silent {
		t.Error("our own stall counts as its silence")
	}
	p.ping(now.Add(4*time.Second), 0)
	if !p.liveness.silent || n.was("silent 0") != 1 {
		t.Error("silence was not noticed", n.history())
	}
}

// TestSlowAnswers: a peer whose answers came late is given that much longer, for as long as they do.
func TestSlowAnswers(t *testing.T) {
	n := startNode(t, 1, func(cfg *Config) { cfg.Silence = 700 * time.Millisecond })
	now := time.Now()
	silentAfter := func(answers ...time.Duration) (silence time.Duration) {
		p := &peer{net: n.Net, node: 2, liveness: liveness{known: true, pong: now}}
		for _, took := range answers {
			now = now.Add(time.Second)
			p.liveness.recordDelay(now, took)
		}
		for p.liveness.pong = now; !p.liveness.silent; silence += 100 * time.Millisecond {
			p.ping(now.Add(silence), 0)
		}
		return silence - 200*time.Millisecond // with which it was not silent yet
	}
	const ms = time.Millisecond
	p := &peer{net: n.Net, node: 2, liveness: liveness{known: true, pong: now}}
	if p.ping(now, 100*ms); p.liveness.delay() != 500*ms {
		t.Errorf("where this node waits for 100 ms others may be late by %v", p.liveness.delay())
	}
	quick := make([]time.Duration, 12)
	for want, answers := range map[time.Duration][]time.Duration{
		700 * ms:  append([]time.Duration{400 * ms}, quick...),
		1100 * ms: append([]time.Duration{400 * ms}, quick[:4]...),
		2000 * ms: {30 * time.Second}, // it stood still
	} {
		if got := silentAfter(answers...); got != want {
			t.Errorf("after answers that took %v it may say nothing for %v, not %v", answers, got, want)
		}
	}
}

func TestAPulseArrivesBeforeThePongThatFollowsIt(t *testing.T) {
	arrivals := make(chan string, 2)
	record := func(what string) {
		select {
		case arrivals <- what:
		default:
		}
	}
	a := startNode(t, 1, func(cfg *Config) {
		cfg.OnPulse = func(_ Peer, pulse []byte) { record(string(pulse)) }
		cfg.OnPong = func(Peer, []byte, time.Time, time.Duration) { record("pong") }
	})
	var responder atomic.Pointer[Net]
	b := startNode(t, 2, func(cfg *Config) {
		cfg.Ping = func(from uint64, pong func()) {
			responder.Load().SendPulse(from, []byte("pulse"))
			pong()
		}
	})
	responder.Store(b.Net)
	join(t, a, b)
	wait.Until(t, "both arrive", func() bool { return len(arrivals) == 2 })
	if first, second := <-arrivals, <-arrivals; first != "pulse" || second != "pong" {
		t.Errorf("got %q, then %q", first, second)
	}
}
