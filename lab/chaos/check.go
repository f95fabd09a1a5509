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

// runCheckers runs all checkers on the history.
func (c *campaign) runCheckers(acks []auditEntry) []verdict {
	processes := []verdict{checkLeaks(c.samples), c.processVerdict()}
	if c.scenario.formation { // it has no clients
		return append([]verdict{c.formations.finish()}, processes...)
	}
	all := slices.Concat(c.verdicts, c.checkData(acks))
	if !c.scenario.drill { // a drill has judged these by what its residents saw
		all = append(all, c.checkPresenceAndService()...)
	}
	return append(all, processes...)
}

// checkData runs the checkers of stored data, which apply to every scenario with clients.
func (c *campaign) checkData(acks []auditEntry) []verdict {
	stale := time.Duration(0)
	if len(c.top.cores()) > 1 {
		stale = staleReads
	}
	ids := map[string][]string{}
	for name, n := range c.nodes {
		ids[name] = n.clusterIDs()
	}
	return append(c.load.chat.verdicts(),
		checkAckedSet(c.sends, c.devices, c.deliveries), checkStreamOrder(c.sends, c.deliveries),
		checkLinearizable(c.ops, stale, c.diagramSaver("status")),
		checkOutboxReads(c.sends, c.deliveries, c.outboxReads, stale), checkFencing(acks, c.sends),
		checkOneCluster(ids))
}

// checkPresenceAndService runs the checkers of the main workload's watchers and probes.
func (c *campaign) checkPresenceAndService() (all []verdict) {
	isolated := isolationSpans(c.faults)
	falseOffline := checkFalseOffline("false offline", c.views, c.spans, isolated)
	falseLeave := checkFalseOffline("false leave", c.roomViews, roomStays(c.spans, c.roomViews), isolated)
	if len(falseOffline.Violations)+len(falseLeave.Violations) > 0 {
		c.saveViews()
	}
	killed := slices.ContainsFunc(c.faults, func(f faultSpan) bool { return f.Fault == killEdge })
	if c.scenario.retries {
		all = append(all, checkRetriedWrites(c.sends, c.devices))
	}
	if c.scenario.flood {
		all = append(all, checkOverloadHarmless(c.overloads, c.lost), checkOverloadRecovery(c.overloads, c.probes))
	}
	return append(all,
		checkMonotonic(c.views), falseOffline, falseLeave,
		checkOfflineInTime(c.views, c.absences, earliestOffline(), killed),
		checkAvailability(c.probes, link.Shards),
		checkLiveness(findGaps(c.probes), c.connects, c.ops, livenessLimits{
			outages: findOutages(c.faults, c.top), ordinary: normalLimit + c.opt.Slack, afterOutage: c.opt.Settle,
		}))
}

// processVerdict returns the violations that were recorded directly, such as crashes and permanent rejections.
func (c *campaign) processVerdict() verdict {
	v := verdict{Checker: "processes", Examined: len(c.joined), Of: "servers", Violations: c.violations}
	return v.finish()
}

// saveViews writes the users' stays and the watchers' views to a file next to the report.
func (c *campaign) saveViews() {
	var b strings.Builder
	for _, s := range c.spans {
		fmt.Fprintf(&b, "%s arrived on %s and stayed from %v to %v\n", s.user, s.node, s.from, s.to)
	}
	for _, v := range slices.Concat(c.views, c.roomViews) {
		fmt.Fprintf(&b, "%s %s at %v: %s %s (%d, %d) stale %v, over %s, socket %d\n",
			v.user, v.watcher, v.at, v.state, v.reason, v.term, v.number, v.stale, v.via, v.socket)
	}
	if err := os.WriteFile(filepath.Join(c.dir, "views.txt"), []byte(b.String()), 0o644); err != nil {
		c.log(err.Error())
	}
}

// diagramSaver returns a function that saves the diagram of a status or lobby history next to the report.
func (c *campaign) diagramSaver(of string) func(string, func(io.Writer) error) {
	return func(name string, draw func(io.Writer) error) {
		f, err := os.Create(filepath.Join(c.dir, of+"-"+name+".html"))
		if err == nil {
			err = errors.Join(draw(f), f.Close())
		}
		if err != nil {
			c.log(fmt.Sprintf("cannot write the diagram of the %s of %s: %v", of, name, err))
		}
	}
}

// staleReads is the guaranteed limit on how far a read can lag while a leader has not noticed that it is partitioned.
const staleReads = 2500 * time.Millisecond
