package hooks

import (
	"fmt"
	"net/http"
	"slices"
	"strings"
	"testing"
	"time"
)

// hangOn never answers a request with one of some events, unless a gateway gives up on it with a status.
func hangOn(status int, seqs ...uint64) func(*http.Request, *batch) int {
	return func(r *http.Request, b *batch) int {
		if !slices.ContainsFunc(b.Events, func(e Event) bool { return slices.Contains(seqs, e.Seq) }) {
			return http.StatusOK
		}
		if status == 0 {
			<-r.Context().Done()
		}
		return status
	}
}

// failSlowlyOn works on an event for 40 s and then fails. Like the backend packages, it returns 409 meanwhile.
func failSlowlyOn(seq uint64) func(*http.Request, *batch) int {
	var busyUntil time.Time
	return func(r *http.Request, b *batch) int {
		began := time.Now()
		if began.Before(busyUntil) {
			return http.StatusConflict
		}
		status := hangOn(0, seq)(r, b)
		if status != http.StatusOK {
			busyUntil = began.Add(40 * time.Second)
		}
		return status
	}
}

func deadSeqs(s *store) (seqs []uint64) {
	for _, e := range s.dead() {
		seqs = append(seqs, e.Seq)
	}
	return seqs
}

func TestEventThatAlwaysFailsHoldsUpNoOthers(t *testing.T) {
	for name, c := range map[string]struct {
		answer          func(*http.Request, *batch) int
		within          time.Duration
		delivered, dead string
	}{
		"too large, reported as 400": {rejectAbove(20<<10, 400), time.Minute, "[1 2 5 6]", "[3 4]"},
		"no response":                {hangOn(0, 3), 6 * time.Minute, "[1 2 4 5 6]", "[3]"},
		"504":                        {hangOn(504, 3), 6 * time.Minute, "[1 2 4 5 6]", "[3]"},
		"409 between the timeouts":   {failSlowlyOn(3), 15 * time.Minute, "[1 2 4 5 6]", "[3]"},
		"two in a row":               {hangOn(0, 3, 4), 15 * time.Minute, "[1 2 5 6]", "[3 4]"},
	} {
		t.Run(name, func(t *testing.T) {
			inBubble(t, func(d *Dispatcher, s *store, r *receiver) {
				r.set(c.answer)
				s.happen(1, 2)
				s.addMessages(2, strings.Repeat("x", 30<<10))
				s.happen(1, 2)
				open(d, 1)
				rest(c.within)
				got, dead := slices.Compact(r.seqs(1)), deadSeqs(s)
				if fmt.Sprint(got) != c.delivered || fmt.Sprint(dead) != c.dead || s.at(1) != 6 {
					t.Errorf("delivered %v, with the dead letters %v and the cursor at %d", got, dead, s.at(1))
				}
			})
		})
	}
}

func TestSlowEventWaitsUntilItHoldsUpAnother(t *testing.T) {
	inBubble(t, func(d *Dispatcher, s *store, r *receiver) {
		r.set(hangOn(0, 1))
		s.happen(1, 1)
		open(d, 1)
		rest(time.Hour)
		if dead := deadSeqs(s); dead != nil {
			t.Fatalf("dead letters: %v", dead)
		}
		s.happen(1, 1)
		rest(2 * time.Minute)
		if got, dead := slices.Compact(r.seqs(1)), deadSeqs(s); fmt.Sprint(got, dead) != "[2] [1]" {
			t.Errorf("delivered %v, with the dead letters %v", got, dead)
		}
	})
}

func TestOutageCausesNoDeadLetters(t *testing.T) {
	hang := func(r *http.Request, _ *batch) int {
		<-r.Context().Done()
		return 0
	}
	rejectEvents := func(_ *http.Request, b *batch) int {
		if len(b.Events) > 0 {
			return http.StatusBadRequest
		}
		return http.StatusOK
	}
	for name, c := range map[string]struct {
		answer  func(*http.Request, *batch) int
		ordered bool
	}{
		"it hangs":                      {hang, true},
		"its gateway times out":         {rejectAbove(0, 504), true},
		"it rejects every request":      {rejectAbove(0, 400), true},
		"it rejects every event":        {rejectEvents, true},
		"its database hangs":            {hangOn(0, upTo(20)...), false},
		"its database hangs, with 504s": {hangOn(504, upTo(20)...), false},
	} {
		t.Run(name, func(t *testing.T) {
			inBubble(t, func(d *Dispatcher, s *store, r *receiver) {
				r.set(c.answer)
				s.addMessages(20, strings.Repeat("x", 2000))
				open(d, 1)
				rest(2 * time.Hour)
				r.set(nil)
				rest(2 * time.Minute)
				got := r.seqs(1)
				if !c.ordered {
					slices.Sort(got)
					got = slices.Compact(got)
				}
				if dead := deadSeqs(s); !slices.Equal(got, upTo(20)) || dead != nil {
					t.Errorf("delivered %v, with the dead letters %v", got, dead)
				}
			})
		})
	}
}

func TestRecoveryDuringATrialCausesNoDeadLetter(t *testing.T) {
	inBubble(t, func(d *Dispatcher, s *store, r *receiver) {
		r.set(func(q *http.Request, b *batch) int {
			if len(b.Events) > 0 && b.Events[0].Seq == 2 {
				r.set(nil)
			}
			return hangOn(0, 1)(q, b)
		})
		s.happen(1, 3)
		open(d, 1)
		rest(10 * time.Minute)
		if got, dead := r.seqs(1), deadSeqs(s); fmt.Sprint(got, dead) != "[2 1 2 3] []" {
			t.Errorf("delivered %v, with the dead letters %v", got, dead)
		}
	})
}
