package chaos

import (
	"cmp"
	"fmt"
	"math"
	"slices"
	"strings"
	"time"
)

// This file checks what lobbies guarantee during specific kinds of fault.

// absenceEntry is an entry of a lobby's log that shows members as disconnected.
type absenceEntry struct {
	at   time.Duration // when the first player received it
	away []string
}

// dropoutShownFor is how long after a player's deliberate dropout an entry may still show it.
const dropoutShownFor = 3 * time.Second

// nextFaultStart returns when the fault after faults[i] starts. Later events are not attributed to faults[i].
func nextFaultStart(faults []faultSpan, i int) time.Duration {
	if i+1 < len(faults) {
		return faults[i+1].From
	}
	return math.MaxInt64
}

// checkQuietLobbies requires that no fault shows a member as away. Only a member's own dropout may do that.
func (b *lobbyHistory) checkQuietLobbies(faults []faultSpan) []verdict {
	v := verdict{Checker: "quiet lobbies", Of: "faults", Examined: len(faults)}
	for where, e := range b.absenceEntries {
		for _, user := range e.away {
			own := func(k dropout) bool {
				inLog := k.lobby == where.lobby && k.after < where.n && where.n <= k.upTo
				inTime := k.from <= e.at && e.at <= k.to+dropoutShownFor
				return k.user == user && (inLog || inTime)
			}
			if !slices.ContainsFunc(b.dropouts, own) {
				v.fail("%v: entry %d of %s shows %s as away, who did not leave: %s",
					e.at, where.n, where.lobby, user, b.describeConnection(user, e.at))
			}
		}
	}
	return ifExamined(v)
}

// connectionEvent is a change of a player's connection, as their client sees it.
type connectionEvent struct {
	user, what string
	at         time.Duration
}

func (b *lobbyHistory) recordConnection(user string, at time.Duration, what string) {
	b.withLock(func() { b.connections = append(b.connections, connectionEvent{user: user, what: what, at: at}) })
}

// describeConnection returns what happened to a player's connection around a time.
func (b *lobbyHistory) describeConnection(user string, at time.Duration) string {
	const window = 20 * time.Second
	var events []string
	for _, e := range b.connections {
		if e.user == user && (e.at-at).Abs() <= window {
			events = append(events, fmt.Sprintf("%v %s", e.at.Round(time.Millisecond), e.what))
		}
	}
	return cmp.Or(strings.Join(events, "; "), "their connection did not change")
}

// ifExamined returns the verdict only if its checker examined something. It is for checkers that need specific faults.
func ifExamined(v verdict) []verdict {
	if v.Examined == 0 {
		return nil
	}
	return []verdict{v}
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
