//go:build linux

package chaos

import (
	"context"
	"fmt"
	"math"
	"strings"
)

// balanceTolerance is the fraction by which a core node's number of shards may differ from the mean.
const balanceTolerance = 0.2

// awaitBalance waits until replicas and leaders are spread evenly over the core nodes, and returns the last verdict.
func (c *campaign) awaitBalance(ctx context.Context) verdict {
	limited, cancel := context.WithTimeout(ctx, c.opt.Settle)
	defer cancel()
	for {
		s, err := c.fetchClusterState(limited)
		v := checkBalance(s)
		if err != nil {
			v = verdict{Checker: v.Checker, Violations: []string{err.Error()}}
		}
		if len(v.Violations) == 0 || !sleep(limited, pollInterval) {
			return v
		}
	}
}

// checkBalance requires that each active core node has the mean number of replicas and of leaders, within
// balanceTolerance. The limits are rounded outward.
func checkBalance(s clusterState) verdict {
	v := verdict{Checker: "balance", Of: "cores"}
	leads, holds, all := map[string]int{}, map[string]int{}, 0
	for _, shard := range s.Shards {
		leads[shard.Leader]++
		for _, name := range shard.Voters {
			holds[name]++
			all++
		}
	}
	cores := s.activeCores()
	check := func(name, what string, n, all int) {
		mean := float64(all) / float64(len(cores))
		low, high := int(math.Floor(mean*(1-balanceTolerance))), int(math.Ceil(mean*(1+balanceTolerance)))
		if n < low || n > high {
			v.fail("%s %s %d shards, expected %d to %d", name, what, n, low, high)
		}
	}
	var notes []string
	for _, name := range cores {
		v.Examined++
		check(name, "leads", leads[name], len(s.Shards))
		if len(cores) >= replicas {
			check(name, "holds", holds[name], all)
		}
		notes = append(notes, fmt.Sprintf("%s leads %d of %d", name, leads[name], holds[name]))
	}
	v.Note = strings.Join(notes, ", ")
	return v.finish()
}
