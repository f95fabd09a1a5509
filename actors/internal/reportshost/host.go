// Package reportshost runs the review queues of apps in a shard: their admission, their timers and their part in an
// erasure.
package reportshost

import (
	"time"

	"muster/actors/core"
	"muster/actors/erasure"
	"muster/actors/internal/erasurehost"
	"muster/actors/inventory"
	"muster/actors/kernel"
	"muster/actors/link"
	"muster/actors/reports"
	"muster/actors/row"
	"muster/actors/shard"
	"muster/clients/wire"
)

type host struct {
	shard    *shard.Shard
	limits   reports.Limits
	erasures *erasurehost.Host
	queues   *shard.DurableKind

	unreviewed row.Range // the queues that reviewTimers has yet to wake; From is nil if there are none
}

const queuesPerFlush = 100

// Register adds review queues to a shard.
func Register(s *shard.Shard, limits reports.Limits, erasures *erasurehost.Host) {
	h := &host{shard: s, limits: limits, erasures: erasures}
	h.queues = shard.RegisterDurable(s, shard.DurableSpec{
		Kind: reports.Queues, Owner: wire.CommandSpec_REPORTS, Prepare: h.prepare,
		Admit:  func(_ core.Key, in *kernel.Input) (link.Code, string) { return s.Storage.Admit(DiskNeed(in.Command)) },
		Events: func(string) bool { return s.Config.Events },
	})
	s.On.Start.Add(func(shard.Start, time.Time) { h.unreviewed = row.DurableOfKind(reports.Queues.Name) })
	s.On.Flush.Add(h.reviewTimers)
	erasures.Handle(inventory.Report, h.erase)
}

// DiskNeed classifies a command for a review queue.
func DiskNeed(c *wire.Command) shard.DiskNeed {
	if c.GetReportResolve() != nil {
		return shard.NeedsReserve
	}
	return shard.DeclaredNeed(c)
}

func (h *host) prepare(step *shard.DurableStep, _ time.Time) {
	step.In.Env = &reports.Env{
		Limits: h.limits, Reported: step.Cause.GetAct().GetReported(), Tombstone: h.tombstonesOf(step.Key.App),
	}
}

func (h *host) tombstonesOf(app string) func(string) *erasure.Tombstone {
	return func(user string) *erasure.Tombstone {
		return h.erasures.Tombstones.Find(core.Key{App: app, ID: user})
	}
}

// reviewTimers wakes each queue once in a term, so that it sets its timer. This node may keep reports for a shorter
// time than the previous leader did, and 0.3 stored no timer.
func (h *host) reviewTimers(now time.Time) (busy bool) {
	for range queuesPerFlush {
		if h.unreviewed.From == nil || !h.shard.Storage.KeepsUp() {
			break
		}
		queue, found := h.shard.Storage.FirstOwner(h.unreviewed)
		if found {
			h.unreviewed.From = row.DurableOfActor(queue).To
			h.queues.FireOrStoreTimer(queue.Key, now)
		} else {
			h.unreviewed.From = nil
		}
	}
	return h.unreviewed.From != nil
}

// erase implements erasurehost.Handler. It reads the report again, because its deletion may be in flight.
func (h *host) erase(p *shard.Proposal, r inventory.Row, _ time.Time) {
	puts := reports.Erase(h.queues.Rows(r.Owner.Key), r.Offset, h.tombstonesOf(r.Owner.App))
	p.Writes = row.Puts(p.Writes, r.Owner, puts)
}
