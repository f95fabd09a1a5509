package chat

import (
	"testing"
	"time"

	"muster/actors/kernel"
)

func TestMessagesDoNotPostponeSweep(t *testing.T) {
	const expired = 10_000
	w := roomWith(t, `"keep_ms":60000`)
	for range expired {
		w.do("ann", hi)
	}
	w.now = w.now.Add(time.Minute)
	for range 90 {
		w.now = w.now.Add(time.Second)
		w.do("bob", hi) // it arrives before the timer, which is up to two seconds late
		w.pass(0)
	}
	if first := w.head().First; first <= expired+1 {
		t.Errorf("%d of %d expired messages are left after 90 s", expired+2-first, expired)
	}
}

func TestGamesDoNotPostponeSweep(t *testing.T) {
	w := roomWith(t, `"keep_ms":60000`)
	w.pass(time.Minute)
	for range 10 {
		s := &Step{}
		s.Begin(Restore(w.id, w.rows, 1), w.now, &kernel.Input{}, &Env{}, w.rows, &Effects{}, nil)
		s.HoldLog(0)
		s.Finish(0)
		w.take(s.Out)
		w.pass(trimDelay / 2 * time.Millisecond)
	}
	if w.head().First == 1 {
		t.Error("the expired entry is still stored")
	}
}

func TestNewDeletionsDoNotPostponeEarlierOnes(t *testing.T) {
	w := roomWith(t, "")
	for range 150 {
		w.do("bob", hi)
	}
	w.do("", `"delete_all":{"author":"bob"}`, "pending")
	for range 10 {
		w.pass(deletionPause / 2 * time.Millisecond)
		w.do("ann", hi)
		w.do("", `"delete_all":{"author":"ann"}`)
	}
	w.do("", `"delete_all":{"author":"bob"}`, "!pending")
}

// In a room with steady traffic, each stored timer finds entries to trim.
func TestSweepDoesNotPostponeOtherJobs(t *testing.T) {
	w := roomWith(t, `"keep_ms":600000`)
	w.now = w.now.Add(601*time.Second - limits.StreamSilence)
	w.do("bob", `"send":{"body":1,"open":true}`)
	w.now = w.now.Add(limits.StreamSilence)
	w.step(&kernel.Input{Timer: true})
	if h := w.head(); h.First != 2 || len(h.Streams) > 0 {
		t.Errorf("the log starts at %d, with %d silent streams open", h.First, len(h.Streams))
	}
}

// In a full room, each message trims the entry with which the new index would start.
func TestTrimmingDoesNotPostponeSearchIndex(t *testing.T) {
	w := roomWith(t, `"keep_bytes":10000`)
	for range 100 {
		w.do("ann", hi)
	}
	for range 10 {
		w.now = w.now.Add(10 * time.Millisecond)
		w.step(&kernel.Input{Timer: true, Env: searchable()})
		in := w.input("ann", hi)
		in.Env = searchable()
		w.step(in)
	}
	if index := w.head().Search; index.To < 100 {
		t.Errorf("the index covers the entries from %d to %d", index.From, index.To)
	}
}

func TestLargeBatchesGetTheirOwnSteps(t *testing.T) {
	w := roomWith(t, `"keep_ms":60000`)
	for range 300 {
		w.do("bob", hi)
	}
	w.do("", `"delete_all":{"author":"bob"}`, "pending")
	w.now = w.now.Add(61 * time.Second)
	if out := w.step(&kernel.Input{Timer: true}); !out.Unfinished || w.head().First != 1 {
		t.Errorf("the step that deletes messages trims up to %d; unfinished: %v", w.head().First, out.Unfinished)
	}
	w.step(&kernel.Input{Timer: true})
	if w.head().First == 1 {
		t.Error("the next step does not trim")
	}
}
