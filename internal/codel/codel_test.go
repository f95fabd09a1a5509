package codel

import (
	"testing"
	"time"
)

const ms = time.Millisecond

// server takes 1 ms for an item, and a tenth of that to reject one.
type server struct {
	Queue
	now              time.Duration
	served, rejected int
	longestWait      time.Duration // of the items that were served
}

// offer lets items arrive at a fixed gap from one time to another.
func (s *server) offer(from, to, gap time.Duration) {
	s.served, s.rejected, s.longestWait = 0, 0, 0
	for arrived := from; arrived < to; arrived += gap {
		s.now = max(s.now, arrived)
		if waited := s.now - arrived; s.Rejects(waited, 2*Target, s.now) {
			s.now, s.rejected = s.now+ms/10, s.rejected+1
		} else {
			s.now, s.served, s.longestWait = s.now+ms, s.served+1, max(s.longestWait, waited)
		}
	}
}

func TestOverloadKeepsWaitsShortAndEnds(t *testing.T) {
	var s server
	s.offer(time.Second, 2*time.Second, ms/3)
	s.offer(2*time.Second, 12*time.Second, ms/3)
	if s.served < 7500 || s.longestWait > 2*Target {
		t.Errorf("in 10 s of overload, %d items were served after waits of up to %v", s.served, s.longestWait)
	}
	s.offer(12*time.Second, 12*time.Second+2*Target, 2*ms)
	s.offer(12*time.Second+2*Target, 20*time.Second, 2*ms)
	if s.rejected > 0 {
		t.Errorf("%d items were rejected after the overload", s.rejected)
	}
}

func TestBurstsAndPausesAreNotOverload(t *testing.T) {
	var s server
	if s.offer(time.Second, time.Second+ms, ms/250); s.rejected > 0 || s.longestWait < 2*Target {
		t.Errorf("a burst: %d items were rejected, and the longest wait was %v", s.rejected, s.longestWait)
	}
	for at := 2 * time.Second; at < 10*time.Second; at += time.Second {
		s.now = at + 900*ms
		if s.offer(at, at+900*ms, 10*ms); s.rejected > 0 {
			t.Errorf("%d items were rejected after the pause at %v", s.rejected, at)
		}
	}
}

// Rejections shorten the wait, which must not let in another interval of excess work.
func TestOverloadOutlastsAShortWait(t *testing.T) {
	const late = 4 * Target
	for pause, want := range map[time.Duration]bool{hold - ms: true, hold: false} {
		var q Queue
		now := time.Second
		for !q.Rejects(late, Target, now) {
			now += ms
		}
		if now != time.Second+interval {
			t.Fatalf("the first rejection comes after %v, want %v", now-time.Second, interval)
		}
		q.Rejects(0, Target, now)
		if got := q.Rejects(late, Target, now+pause); got != want {
			t.Errorf("%v after the last rejection, a late item is rejected: %v, want %v", pause, got, want)
		}
	}
}
