package chaos

import (
	"fmt"
	"slices"
	"time"
)

// maxSilence is how long before the end of the history each kind of operation must last have succeeded.
const maxSilence = 5 * time.Second

// livenessLimits bounds the time without service.
type livenessLimits struct {
	outages     []faultSpan // the faults during which the cluster cannot serve everybody
	ordinary    time.Duration
	afterOutage time.Duration // from the end of such a fault
}

// findOutages returns the faults that can take a shard's majority or all frontends, or that exceed the capacity.
func findOutages(faults []faultSpan, t topology) []faultSpan {
	return slices.DeleteFunc(slices.Clone(faults), func(f faultSpan) bool {
		cores := len(t.cores()) - len(without(t.cores(), f.Nodes))
		frontends := len(t.frontends()) - len(without(t.frontends(), f.Nodes))
		switch f.Fault {
		case overload, overloadKill, starvedCPU:
			return false
		case rolling, replaceDisks, bridge: // these cost one node at a time
			cores = min(cores, 1)
			frontends = min(frontends, 1)
		}
		spareCores := (min(len(t.cores()), replicas) - 1) / 2
		return cores <= spareCores && frontends < len(t.frontends())
	})
}

// checkLiveness bounds how long shards accepted no writes and users could not connect.
func checkLiveness(gaps []Gap, connects []nodeSpan, ops []statusOp, limits livenessLimits) verdict {
	v := verdict{Checker: "liveness", Of: "shard outages and connects", Examined: len(gaps) + len(connects)}
	var longest time.Duration
	check := func(what string, from, to time.Duration) {
		longest = max(longest, to-from)
		explains := func(f faultSpan) bool { return f.From <= from+limits.ordinary && to <= f.To+limits.afterOutage }
		switch {
		case to-from <= limits.ordinary:
		case slices.ContainsFunc(limits.outages, explains):
			v.exempt("long waits during an overload, or without a majority or an edge node")
		default:
			v.fail("%s for %v, from %v", what, inMs(to-from), inMs(from))
		}
	}
	for _, g := range gaps {
		check(fmt.Sprintf("shard %d accepted no write", g.Shard), g.From, g.To)
	}
	for _, c := range connects {
		check(c.user+" could not connect", c.from, c.to)
	}
	v.checkStillAnswered(ops)
	v.Note = fmt.Sprintf("longest %s; allowed %s", seconds(longest), seconds(limits.ordinary))
	return v.finish()
}

// checkStillAnswered requires that writes, reads and linearizable reads still succeeded near the end of the history.
func (v *verdict) checkStillAnswered(ops []statusOp) {
	end, last := time.Duration(0), map[string]time.Duration{"write": 0, "read": 0, "linearizable read": 0}
	for _, op := range ops {
		what := "read"
		switch {
		case op.write:
			what = "write"
		case op.linearizable:
			what = "linearizable read"
		}
		end = max(end, op.call)
		if !op.unknown {
			last[what] = max(last[what], op.ret)
		}
	}
	for what, at := range last {
		if end-at > maxSilence {
			v.fail("no %s was answered after %v", what, at)
		}
	}
}
