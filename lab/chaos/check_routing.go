package chaos

import (
	"fmt"
	"math"
	"time"
)

const (
	avoidLimit  = 30 * time.Second // until a slow node has neither shards nor users
	spreadLimit = 5 * time.Minute  // from a node's return until the sockets are spread evenly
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
	o.Avoided = max(shed, h.lastMoveFrom[slow]-f.From)
	if shed == never {
		o.Avoided = never
		v.fail("%s still leads shards", slow)
	} else if o.Avoided > limit {
		v.fail("%s had shards or users for %s", slow, seconds(o.Avoided))
	}
	for user, r := range h.residents {
		if r.node == slow && r.left == 0 {
			o.Avoided = never
			v.fail("%s has stayed on %s", user, slow)
		}
	}
	v.Note = fmt.Sprintf("%s, its shards after %s; allowed %s", seconds(o.Avoided), seconds(shed), seconds(limit))
	return v.finish()
}

// checkEven requires that each node's number of sockets is close to the mean.
func checkEven(sockets map[string]float64) verdict {
	v := verdict{Checker: "even again", Of: "nodes", Examined: len(sockets)}
	mean := 0.0
	for _, n := range sockets {
		mean += n / float64(len(sockets))
	}
	for name, n := range sockets {
		if math.Abs(n-mean) > evenWithin*mean {
			v.fail("%s has %.0f sockets, and the mean is %.0f", name, n, mean)
		}
	}
	v.Note = fmt.Sprint(sockets)
	return v.finish()
}
