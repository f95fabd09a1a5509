//go:build linux

package chaos

import (
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"muster/actors/link"
)

// judgement runs all checkers over what was recorded.
func (c *campaign) judgement(acks []acknowledged) []verdict {
	if c.scenario.birth {
		return []verdict{c.born.done(), c.orderly()}
	}
	stale := time.Duration(0)
	if len(c.top.cores()) > 1 {
		stale = staleReads
	}
	ids := map[string][]string{}
	for name, n := range c.nodes {
		ids[name] = n.belonged()
	}
	still := standstills(c.faults)
	falsely := falseOffline("false offline", c.views, c.spans, still, c.opt.Settle)
	left := falseOffline("false leave", c.places, c.spans, still, c.opt.Settle)
	if len(falsely.Violations)+len(left.Violations) > 0 {
		c.keepViews()
	}
	killed := slices.ContainsFunc(c.faults, func(f faultSpan) bool { return f.Fault == killEdge })
	all := append(c.verdicts, c.load.ledger.verdicts()...)
	if c.scenario.retries {
		all = append(all, retriedWrites(c.sends, c.devices))
	}
	if c.scenario.flood {
		all = append(all, checkOverloadHarmless(c.overloads, c.lost), checkOverloadRecovery(c.overloads, c.probes))
	}
	return append(all,
		ackedSet(c.sends, c.devices, c.steps), streamOrder(c.sends, c.steps), linearizable(c.ops, stale, c.picture("status")),
		outboxReads(c.sends, c.steps, c.lookups, stale), fence(acks, c.sends),
		monotone(c.views), falsely, left, offlineInTime(c.views, c.absences, c.bound.earliest, killed),
		available(c.probes, link.Shards),
		oneCluster(ids), leaks(c.samples), c.orderly())
}

// orderly is what no history shows.
func (c *campaign) orderly() verdict {
	v := verdict{Checker: "processes", Examined: len(c.joined), Of: "servers", Violations: c.crashes}
	return v.done()
}

// keepViews writes who was connected when, and what the observers were told, beside the report.
func (c *campaign) keepViews() {
	var b strings.Builder
	for _, s := range c.spans {
		fmt.Fprintf(&b, "%s connected to %s from %v to %v\n", s.user, s.node, s.from, s.to)
	}
	for _, v := range slices.Concat(c.views, c.places) {
		fmt.Fprintf(&b, "%s %s at %v: %s %s (%d, %d) stale %v, over %s, socket %d\n", v.user, v.watcher, v.at, v.state, v.reason, v.term, v.number, v.stale, v.over, v.socket)
	}
	if err := os.WriteFile(filepath.Join(c.dir, "views.txt"), []byte(b.String()), 0o644); err != nil {
		c.tell(err.Error())
	}
}

// picture keeps the history of a user's status, or of a lobby, beside the report.
func (c *campaign) picture(of string) func(string, func(io.Writer) error) {
	return func(name string, draw func(io.Writer) error) {
		f, err := os.Create(filepath.Join(c.dir, of+"-"+name+".html"))
		if err == nil {
			err = errors.Join(draw(f), f.Close())
		}
		if err != nil {
			c.tell(fmt.Sprintf("cannot write the diagram of the %s of %s: %v", of, name, err))
		}
	}
}

// staleReads is by how much a read may be behind while a leader has not noticed that it is cut off: the
// hard bound that the project promises.
const staleReads = 2500 * time.Millisecond
