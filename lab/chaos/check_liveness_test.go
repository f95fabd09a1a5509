package chaos

import (
	"testing"
	"time"
)

func TestLiveness(t *testing.T) {
	const s = time.Second
	top := newTopology(Options{Both: 3})
	for name, test := range map[string]struct {
		fault fault
		nodes []string
		wait  time.Duration
		want  string
	}{
		"a failover":                      {killCore, []string{"b1"}, 3 * s, ""},
		"one node takes the service":      {killCore, []string{"b1"}, 21 * s, "for 21s"},
		"so does a rolling restart":       {rolling, top.cores(), 21 * s, "for 21s"},
		"no majority":                     {killMajority, []string{"b1", "b2"}, 40 * s, ""},
		"long after the majority is back": {killMajority, []string{"b1", "b2"}, 101 * s, "for 1m41s"},
	} {
		outages := findOutages([]faultSpan{{Fault: test.fault, Nodes: test.nodes, To: 30 * s}}, top)
		limits := livenessLimits{outages, normalLimit, defaultSettle}
		red(t, name, checkLiveness([]Gap{{To: test.wait}}, nil, nil, limits), test.want)
		red(t, name, checkLiveness(nil, []nodeSpan{{to: test.wait}}, nil, limits), test.want)
	}
	unanswered := []statusOp{op(true, "a", 0, 1), op(false, "a", 2, 3), op(true, "b", 20000, 20003, true)}
	red(t, "no answers later", checkLiveness([]Gap{{}}, nil, unanswered, livenessLimits{}), "was answered after")
	red(t, "which is linearizable", checkLinearizable(unanswered, 0, nil), "")
}
