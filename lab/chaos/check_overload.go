package chaos

import (
	"fmt"
	"time"
)

const (
	minOverload     = 2               // the offered rate divided by the stored one, below which a run proves nothing
	overloadRecover = 4 * time.Second // after an overload, until the cluster must serve normally
	overloadObserve = 4 * time.Second // for how long that is checked
)

// overloadSpan is one overload.
type overloadSpan struct {
	from, to time.Duration
	calm     time.Duration // when the cluster must serve normally again
	killed   bool          // a node was killed meanwhile, which explains failovers and lost connections

	offered, stored, busy int64 // messages between from and to
	failovers             int
}

// lostConnection is a connection that ended although its client did not close it.
type lostConnection struct {
	user string
	at   time.Duration
	why  string
}

// checkOverloadHarmless requires that each overload exceeded the cluster's capacity, and that it caused no failover and
// disconnected nobody.
func checkOverloadHarmless(spans []overloadSpan, lost []lostConnection) verdict {
	v := verdict{Checker: "harmless overload", Of: "overloads", Examined: len(spans)}
	var seconds, offered, stored, busy float64
	for _, s := range spans {
		seconds += (s.to - s.from).Seconds()
		offered, stored, busy = offered+float64(s.offered), stored+float64(s.stored), busy+float64(s.busy)
		if s.stored == 0 {
			v.fail("the cluster stored none of the %d messages of the overload at %v", s.offered, inMs(s.from))
		} else if s.offered < minOverload*s.stored {
			v.fail("there was no overload at %v: %d of %d messages were stored", inMs(s.from), s.stored, s.offered)
		}
		if s.killed {
			v.exempt("overloads with a kill, which explains failovers and disconnects")
			continue
		}
		if s.failovers > 0 {
			v.fail("%d shards lost their leader during the overload at %v", s.failovers, inMs(s.from))
		}
		for _, l := range lost {
			if s.from <= l.at && l.at <= s.calm+overloadObserve {
				v.fail("%s was disconnected at %v: %s", l.user, inMs(l.at), l.why)
			}
		}
	}
	if seconds > 0 {
		v.Note = fmt.Sprintf("per second: %.0f offered, %.0f stored, %.0f BUSY",
			offered/seconds, stored/seconds, busy/seconds)
	}
	return v.finish()
}

// checkOverloadRecovery requires that writes succeed at the first attempt, and quickly, soon after each overload.
func checkOverloadRecovery(spans []overloadSpan, probes []probe) verdict {
	v := verdict{Checker: "recovery from overload", Of: "probes"}
	for _, s := range spans {
		all, bad := 0, 0
		for _, p := range probes {
			if p.ret < s.calm || p.call > s.calm+overloadObserve {
				continue
			}
			all++
			if !p.ok || p.ret-p.call > slowProbe {
				bad++
			}
		}
		v.Examined += all
		if bad > 0 {
			v.fail("%v after the overload at %v had ended, %d of %d writes still failed or took over %v",
				inMs(s.calm-s.to), inMs(s.from), bad, all, slowProbe)
		}
	}
	return v.finish()
}
