package chaos

import (
	"fmt"
	"math"
	"slices"
	"time"
)

const (
	avoidLimit  = 30 * time.Second // until a slow node has neither shards nor users
	spreadLimit = 5 * time.Minute  // from a node's return until the users are spread evenly
	evenWithin  = 0.2              // of the mean
)

// checkAvoided requires that a slow node gives up its shards and its users in time, and gets no shard back while it is
// slow.
func (h *drillHistory) checkAvoided(f faultSpan, limit time.Duration, o *Outcome) verdict {
	v := verdict{Checker: "slow node avoided", Of: "readings"}
	slow := f.Nodes[0]
	shed := never
	for _, r := range h.readings {
		if r.asked == slow || r.at < f.From || r.at > f.To {
			continue
		}
		v.Examined++
		if r.led[slow] > 0 {
			shed = never
		} else if shed == never {
			shed = r.at - f.From
		}
	}
	o.Avoided = max(shed, o.Moved)
	if shed == never {
		o.Avoided = never
		v.fail("%s still leads shards", slow)
	} else if o.Avoided > limit {
		v.fail("%s had shards or users for %s", slow, seconds(o.Avoided))
	}
	if users := h.usersPerNode()[slow]; users > 0 {
		o.Avoided = never
		v.fail("%s still has %d users", slow, users)
	}
	v.Note = fmt.Sprintf("%s, its shards after %s; allowed %s", seconds(o.Avoided), seconds(shed), seconds(limit))
	return v.finish()
}

// usersPerNode counts the residents who have stayed by the node that they last connected to.
func (h *drillHistory) usersPerNode() map[string]int {
	users := map[string]int{}
	for _, r := range h.residents {
		if r.left == 0 {
			users[r.node]++
		}
	}
	return users
}

func isEven(users map[string]int, nodes []string) bool {
	mean := 0.0
	for _, name := range nodes {
		mean += float64(users[name]) / float64(len(nodes))
	}
	return !slices.ContainsFunc(nodes, func(name string) bool {
		return math.Abs(float64(users[name])-mean) > evenWithin*mean
	})
}

// awaitsSpread reports whether the users are spread unevenly, and there is still time for that to change.
func (h *drillHistory) awaitsSpread(f faultSpan, nodes []string) bool {
	h.mu.Lock()
	defer h.mu.Unlock()
	return !isEven(h.usersPerNode(), nodes) && h.now() < f.To+spreadLimit
}

// checkSpreadAgain requires that the users are spread evenly at the end of the drill, which has waited for that.
func (h *drillHistory) checkSpreadAgain(f faultSpan, nodes []string, o *Outcome) verdict {
	h.mu.Lock()
	defer h.mu.Unlock()
	v := verdict{Checker: "even again", Of: "nodes", Examined: len(nodes)}
	users := h.usersPerNode()
	o.Even = f.Whole - f.To
	if !isEven(users, nodes) {
		o.Even = never
		v.fail("the users per node are still %v", users)
	}
	v.Note = fmt.Sprintf("%v after %s; allowed %s", users, seconds(o.Even), seconds(spreadLimit))
	return v.finish()
}
