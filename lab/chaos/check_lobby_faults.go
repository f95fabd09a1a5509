package chaos

import (
	"fmt"
	"math"
	"slices"
	"time"
)

// This file checks what lobbies guarantee during specific kinds of fault.

// absenceEntry is an entry of a lobby's log that shows members as disconnected (away) or reconnected (back).
type absenceEntry struct {
	at         time.Duration // when the first player received it
	away, back []string
}

const (
	// faultShownFor is how long after a fault an entry may still show an absence. A new leader waits 10 s first.
	faultShownFor = aftermath + 5*time.Second
	// dropoutShownFor is the same limit after a player's deliberate dropout.
	dropoutShownFor = 3 * time.Second
)

// allowedAbsenceEntries returns how many absence entries a fault may cause for each member. promised is false if Muster
// guarantees no limit for this fault.
func allowedAbsenceEntries(f faultSpan, frontends []string) (most int, promised bool) {
	others := len(without(frontends, f.Nodes))
	switch {
	case f.Fault != killCore && f.Fault != killEdge && f.Fault != rolling && f.Fault != drainCore:
		return 0, false
	case len(frontends) == 1 && others == 0: // the only frontend is down, so players cannot reconnect
		return 0, false
	case others < len(frontends) && (f.Fault == killCore || f.Fault == killEdge):
		return 2, true
	}
	return 0, true
}

// nextFaultStart returns when the fault after faults[i] starts. Later events are not attributed to faults[i].
func nextFaultStart(faults []faultSpan, i int) time.Duration {
	if i+1 < len(faults) {
		return faults[i+1].From
	}
	return math.MaxInt64
}

// checkQuietLobbies requires that a restart or a killed core node shows no member as away, and that a killed edge node
// shows each member at most once as away and once as back. It returns no verdict if there was no such fault.
func (b *lobbyHistory) checkQuietLobbies(faults []faultSpan, frontends []string) []verdict {
	v := verdict{Checker: "quiet lobbies", Of: "kills and restarts"}
	entries, excused := 0, time.Duration(0)
	for i, f := range faults {
		most, promised := allowedAbsenceEntries(f, frontends)
		if promised {
			v.Examined++
			for user, n := range b.countAbsenceEntries(max(f.From, excused), nextFaultStart(faults, i)) {
				entries += n
				if n > most {
					v.fail("%v: %s: %d entries show %s away or back, allowed %d", f.From, label(f), n, user, most)
				}
			}
		}
		if !promised || most > 0 {
			excused = f.Whole + faultShownFor
		}
	}
	v.Note = fmt.Sprintf("%d entries reported an absence", entries)
	return ifExamined(v)
}

// ifExamined returns the verdict only if its checker examined something. It is for checkers that need specific faults.
func ifExamined(v verdict) []verdict {
	if v.Examined == 0 {
		return nil
	}
	return []verdict{v}
}

// countAbsenceEntries counts, per member, the entries between from and to that show them as away or back. It skips
// entries that the member's own dropout explains.
func (b *lobbyHistory) countAbsenceEntries(from, to time.Duration) map[string]int {
	counts := map[string]int{}
	for _, e := range b.absenceEntries {
		if e.at < from || e.at >= to {
			continue
		}
		for _, user := range slices.Concat(e.away, e.back) {
			own := func(k dropout) bool { return k.user == user && k.from <= e.at && e.at <= k.to+dropoutShownFor }
			if !slices.ContainsFunc(b.dropouts, own) {
				counts[user]++
			}
		}
	}
	return counts
}

// graceTimer follows the grace period of a lobby member who never connects.
type graceTimer struct {
	lobby       string
	created     time.Duration // when the lobby was requested
	first, last timerReading  // the first and last readings in which the seat existed
	gone        time.Duration // time of the first reading without the seat; 0 if none
}

type timerReading struct {
	at    time.Duration
	term  uint64 // the shard's Raft term
	until time.Time
}

const (
	timerGrace    = 15 * time.Second
	failoverGrace = 10 * time.Second // what a new leader adds to each grace period
	outageMargin  = 3 * time.Second  // error in the servers' estimate of an outage, including clock skew
)

// checkTimers requires that every grace period ends, and none early. A leader change must extend it, and so must the
// time during which all servers were down.
func checkTimers(timers []graceTimer, faults []faultSpan) verdict {
	v := verdict{Checker: "timers", Of: "grace periods", Examined: len(timers)}
	moved := 0
	for _, t := range timers {
		due := t.created + timerGrace - outageMargin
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
			v.fail("the grace period in %s began at %v and never ended", t.lobby, t.created)
		case t.gone < due:
			v.fail("the grace period in %s began at %v and ended at %v, before %v", t.lobby, t.created, t.gone, due)
		case t.last.term > t.first.term && longer < failoverGrace:
			v.fail("the grace period in %s began at %v, and a new leader extended it by only %v",
				t.lobby, t.created, longer)
		}
	}
	v.Note = fmt.Sprintf("%d spanned a leader change", moved)
	return v.finish()
}

// lobbyTargets are the p99 targets for a lobby's longest wait for a reply, from the start of a fault (pause) and from
// its healing (healed).
var lobbyTargets = map[fault]faultTargets{
	killCore:  {pause: 3 * time.Second},
	rolling:   {pause: 500 * time.Millisecond},
	drainCore: {pause: 500 * time.Millisecond},
	partition: {healed: 5 * time.Second},
	blackout:  {healed: time.Minute},
}

// lobbyMeasures returns, for each kind of fault, the distribution of the longest wait in each lobby.
func lobbyMeasures(faults []faultSpan, ops []seatOp) (list []Measure) {
	for _, kind := range kindsOf(faults) {
		var pauses, healed []time.Duration
		for _, f := range faults {
			if f.Fault == kind {
				pauses = append(pauses, longestWaits(ops, f.From, f.Whole)...)
				healed = append(healed, longestWaits(ops, f.To, f.Whole)...)
			}
		}
		p := lobbyTargets[kind]
		list = append(list, newMeasure(string(kind)+": lobby wait", p.pause, pauses),
			newMeasure(string(kind)+": lobby wait after healing", p.healed, healed))
	}
	return list
}

// longestWaits returns the longest wait for a reply in each lobby that had an operation between from and to. Waiting
// before from does not count.
func longestWaits(ops []seatOp, from, to time.Duration) (all []time.Duration) {
	longest := map[string]time.Duration{}
	for _, op := range ops {
		if op.kind != opSnapshot && op.call <= to && op.ret > from {
			longest[op.lobby] = max(longest[op.lobby], op.ret-max(op.call, from))
		}
	}
	for _, took := range longest {
		all = append(all, took)
	}
	return all
}
