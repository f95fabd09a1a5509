package chaos

import (
	"fmt"
	"math"
	"slices"
	"time"
)

// What lobbies promise of single kinds of fault.

// absentEntry is an entry of a lobby's log, with the members whose absence it tells of.
type absentEntry struct {
	at         time.Duration // when the first player had it
	away, back []string
}

const (
	// lossShown is how long after a fault it may still be shown that somebody was away: a new leader waits for 10 s.
	lossShown = aftermath + 5*time.Second
	// blinkShown is the same for a player who has dropped out and is back.
	blinkShown = 3 * time.Second
)

// mayTell is how many entries a fault may cost a member; false: there is no promise.
func mayTell(f faultSpan, fronts []string) (most int, promised bool) {
	others := len(rest(fronts, f.Nodes))
	switch {
	case f.Fault != killCore && f.Fault != killEdge && f.Fault != rolling && f.Fault != drainCore:
		return 0, false
	case len(fronts) == 1 && others == 0: // its players have nowhere to go
		return 0, false
	case others < len(fronts) && (f.Fault == killCore || f.Fault == killEdge):
		return 2, true
	}
	return 0, true
}

// until is when what happens stops belonging to the fault at an index: when the next begins.
func until(faults []faultSpan, i int) time.Duration {
	if i+1 < len(faults) {
		return faults[i+1].From
	}
	return math.MaxInt64
}

// quiet: a restart or the death of a core shows nobody as away, the death of an edge each member at most as away and
// back. There is no verdict without such a fault.
func (b *seatBook) quiet(faults []faultSpan, fronts []string) []verdict {
	v := verdict{Checker: "quiet lobbies", Of: "kills and restarts"}
	entries, excused := 0, time.Duration(0)
	for i, f := range faults {
		most, promised := mayTell(f, fronts)
		if promised {
			v.Examined++
			for user, n := range b.absences(max(f.From, excused), until(faults, i)) {
				entries += n
				if n > most {
					v.fail("%v: %s: %d entries show %s away or back, allowed %d", f.From, label(f), n, user, most)
				}
			}
		}
		if !promised || most > 0 {
			excused = f.Whole + lossShown
		}
	}
	v.Note = fmt.Sprintf("%d entries reported an absence", entries)
	return ifAny(v)
}

// ifAny is the verdict of a checker that needs certain faults, if there were some.
func ifAny(v verdict) []verdict {
	if v.Examined == 0 {
		return nil
	}
	return []verdict{v}
}

// absences counts the entries of a time that show a member as away or back who has not dropped out.
func (b *seatBook) absences(from, to time.Duration) map[string]int {
	counts := map[string]int{}
	for _, e := range b.lost {
		if e.at < from || e.at >= to {
			continue
		}
		for _, user := range slices.Concat(e.away, e.back) {
			own := func(k blink) bool { return k.user == user && k.from <= e.at && e.at <= k.to+blinkShown }
			if !slices.ContainsFunc(b.blinks, own) {
				counts[user]++
			}
		}
	}
	return counts
}

// timer is the grace of a member who never comes.
type timer struct {
	lobby       string
	made        time.Duration // when it was asked for
	first, last timerReading  // that had it
	gone        time.Duration // of the first answer that had it no more; 0: none
}

type timerReading struct {
	at    time.Duration
	term  uint64 // of the shard
	until time.Time
}

const (
	timerGrace    = 15 * time.Second
	failoverGrace = 10 * time.Second // that a new leader adds to each
	outageKnown   = 3 * time.Second  // how well the servers know the length of an outage, with what their clocks differ
)

// timersSurvive: each fires, none early; a new leader makes it longer, and so does the time without any server.
func timersSurvive(timers []timer, faults []faultSpan) verdict {
	v := verdict{Checker: "timers", Of: "grace periods", Examined: len(timers)}
	moved := 0
	for _, t := range timers {
		due := t.made + timerGrace - outageKnown
		for _, f := range faults {
			if f.Fault == blackout && t.first.at < f.From && f.From < due {
				due += f.To - f.From
			}
		}
		longer := t.last.until.Sub(t.first.until)
		if t.last.term > t.first.term {
			moved++
		}
		switch {
		case t.gone == 0:
			v.fail("the grace period in %s began at %v and never ended", t.lobby, t.made)
		case t.gone < due:
			v.fail("the grace period in %s began at %v and ended at %v, before %v", t.lobby, t.made, t.gone, due)
		case t.last.term > t.first.term && longer < failoverGrace:
			v.fail("the grace period in %s began at %v, and a new leader extended it by only %v",
				t.lobby, t.made, longer)
		}
	}
	v.Note = fmt.Sprintf("%d spanned a leader change", moved)
	return v.done()
}

// lobbyPromises are the p99 of a lobby's longest time without an answer, and of that from the healing.
var lobbyPromises = map[fault]promised{
	killCore:  {pause: 3 * time.Second},
	rolling:   {pause: 500 * time.Millisecond},
	drainCore: {pause: 500 * time.Millisecond},
	partition: {healed: 5 * time.Second},
	blackout:  {healed: time.Minute},
}

// lobbyMeasures has, for each fault and lobby, the longest that one of its players waited.
func lobbyMeasures(faults []faultSpan, ops []seatOp) (list []Measure) {
	for _, kind := range kindsOf(faults) {
		var pauses, healed []time.Duration
		for _, f := range faults {
			if f.Fault == kind {
				pauses = append(pauses, longestWaits(ops, f.From, f.Whole)...)
				healed = append(healed, longestWaits(ops, f.To, f.Whole)...)
			}
		}
		p := lobbyPromises[kind]
		list = append(list, measure(string(kind)+": lobby wait", p.pause, pauses),
			measure(string(kind)+": lobby wait after healing", p.healed, healed))
	}
	return list
}

// longestWaits has one for each lobby that was asked in a time. What was waited before it does not count.
func longestWaits(ops []seatOp, from, to time.Duration) (all []time.Duration) {
	longest := map[string]time.Duration{}
	for _, op := range ops {
		if op.verb != isShown && op.call <= to && op.back > from {
			longest[op.lobby] = max(longest[op.lobby], op.back-max(op.call, from))
		}
	}
	for _, took := range longest {
		all = append(all, took)
	}
	return all
}
