package chaos

import (
	"fmt"
	"slices"
	"time"
)

// checkOperator requires that every healthy core node shows the faulty node in time. Either end of a cut link counts.
func (h *drillHistory) checkOperator(f faultSpan, limit time.Duration, o *Outcome) verdict {
	v := verdict{Checker: "operator", Of: "readings"}
	shownAfter := map[string]time.Duration{}
	for _, r := range h.readings {
		if slices.Contains(f.Nodes, r.asked) || r.at > f.To {
			continue
		}
		v.Examined++
		if shownAfter[r.asked] > 0 {
			continue
		}
		shownAfter[r.asked] = never
		for _, name := range f.Nodes {
			if cause, ok := r.blamed[name]; ok && r.at > f.From {
				shownAfter[r.asked] = r.at - f.From
				o.Operator = r.at - f.From
				o.Cause = cause
			}
		}
	}
	for asked, after := range shownAfter {
		if after == never {
			o.Operator = never
			v.fail("%s never showed %v as sick", asked, f.Nodes)
		} else if after > limit {
			v.fail("%s showed %v as sick only after %s", asked, f.Nodes, seconds(after))
		}
	}
	v.Note = fmt.Sprintf("%s; allowed %s", seconds(o.Operator), seconds(limit))
	return v.finish()
}

// checkBlame adds to v that no healthy node is shown as sick or lost. It reports each node once.
func (h *drillHistory) checkBlame(v verdict, f faultSpan) verdict {
	reported := map[string]bool{}
	for _, r := range h.readings {
		v.Examined++
		faulty := func(name string) bool { return r.at > f.From && slices.Contains(f.Nodes, name) }
		for name, cause := range r.blamed {
			bothEnds := f.Fault == cutLink && len(r.blamed) > 1
			switch {
			case faulty(name) && !bothEnds:
			case faulty(r.asked):
				v.exempt("the faulty node itself blames a peer")
			case !reported[name]:
				reported[name] = true
				v.fail("after %s, %s showed %s as %s", seconds(r.at-f.From), r.asked, name, cause)
			}
		}
	}
	return v.finish()
}

// checkQuarantineCount requires that the metrics of a node in a healthy cluster count no quarantine.
func (v *verdict) checkQuarantineCount(name string, metrics map[string]float64) {
	v.Examined++
	count, ok := metrics["muster_quarantines_total"]
	if !ok {
		v.exempt("servers without the counter of quarantines")
	} else if count > 0 {
		v.fail("%s has counted %.0f quarantines although no node had a fault", name, count)
	}
}
