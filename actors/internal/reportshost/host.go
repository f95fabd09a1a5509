// Package reportshost runs the review queues of apps in a shard: their admission, their expiry and their part in an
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
}

// Register adds review queues to a shard.
func Register(s *shard.Shard, limits reports.Limits, erasures *erasurehost.Host) {
	h := &host{shard: s, limits: limits, erasures: erasures}
	h.queues = shard.RegisterDurable(s, shard.DurableSpec{
		Kind: reports.Queues, Owner: wire.CommandSpec_REPORTS, Prepare: h.prepare,
		Admit:  func(_ core.Key, in *kernel.Input) (link.Code, string) { return s.Storage.Admit(DiskNeed(in.Command)) },
		Events: func(string) bool { return s.Config.Events },
	})
	s.On.Minute.Add(h.expire)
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

// expire wakes the queues that have expired reports.
func (h *host) expire(now time.Time) {
	for span := row.DurableOfKind(reports.Queues.Name); ; {
		queue, found := h.shard.Storage.FirstOwner(span)
		if !found {
			return
		}
		span.From = row.DurableOfActor(queue).To
		if reports.HasExpired(h.queues.Rows(queue.Key), now.UnixMilli(), h.limits) {
			h.queues.FireTimer(queue.Key, now)
		}
	}
}

// erase implements erasurehost.Handler. It reads the report again, because its deletion may be in flight.
func (h *host) erase(p *shard.Proposal, r inventory.Row, _ time.Time) {
	puts := reports.Erase(h.queues.Rows(r.Owner.Key), r.Offset, h.tombstonesOf(r.Owner.App))
	p.Writes = row.Puts(p.Writes, r.Owner, puts)
}
