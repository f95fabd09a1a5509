package cluster

import (
	"context"
	"fmt"
	"slices"
	"time"

	"go.etcd.io/raft/v3"
	"go.etcd.io/raft/v3/tracker"

	"muster/persistence"
)

// maxLogs bounds the total size of all logs, as a multiple of LogBytes. Within it, a leader's log may exceed its own
// bound to serve live followers.
const maxLogs = 128

// planTruncation returns the index up to which the log can be truncated, or 0, and records it in s.
func (g *group) planTruncation(s *persistence.State) uint64 {
	to := max(g.overflowIndex(s), g.replicatedIndex(s), g.expiredIndex())
	if to <= s.Truncated || to > g.state.Applied {
		return 0
	}
	term, err := g.log.Term(to)
	if err != nil {
		panic(fmt.Sprintf("cluster: group %d: term of applied entry %d: %v", g.id, to, err))
	}
	s.Truncated, s.TruncatedTerm = to, term
	return to
}

// truncateDivisor sets the step size of early truncation: replicated entries are dropped once the log exceeds its bound
// divided by this.
const truncateDivisor = 128

// replicatedIndex returns the last entry that every member has, or 0 if the log is too short to be worth truncating.
// Dropping entries early deletes them while they are still in the memtable. Logs kept at their bound would make up most
// of the store, and every compaction would rewrite them. A follower truncates as far as its leader has.
func (g *group) replicatedIndex(s *persistence.State) uint64 {
	if !g.leading {
		return min(g.leaderTruncated, g.state.Applied)
	}
	cfg := &g.host.cfg
	if s.Applied-s.Truncated <= cfg.LogEntries/truncateDivisor && g.log.bytes <= cfg.LogBytes/truncateDivisor {
		return 0
	}
	least := g.state.Applied
	g.raft.WithProgress(func(_ uint64, _ raft.ProgressType, p progress) { least = min(least, p.Match) })
	return least
}

// hasLeftovers reports whether a large part of the log can be dropped. Logs are truncated when entries are applied, so
// a group that has become idle would otherwise keep the end of its last burst.
func (g *group) hasLeftovers() bool {
	return g.log.bytes > g.host.cfg.LogBytes/truncateDivisor && g.replicatedIndex(&g.state) > g.state.Truncated ||
		g.expiredIndex() > g.state.Truncated
}

// expiredIndex returns the last entry that can be dropped now because of ExpireLogs, or 0. A leader keeps the entries
// that its live followers need. Other followers will need a snapshot.
func (g *group) expiredIndex() uint64 {
	switch {
	case g.expired <= g.state.Truncated:
		return 0
	case g.leading:
		return min(g.expired, g.liveFollowersIndex(g.state.Truncated))
	}
	return g.expired
}

// ExpireLogs makes every replica drop the entries that it has applied so far, however few they are. An idle group would
// otherwise keep them forever, with data that has since been deleted from its rows.
func (h *Host) ExpireLogs() {
	for _, g := range h.order {
		g.expired = g.state.Applied
	}
}

// HasExpiredLogs reports whether a replica still has entries that ExpireLogs has expired.
func (h *Host) HasExpiredLogs() bool {
	return slices.ContainsFunc(h.order, func(g *group) bool { return g.state.Truncated < g.expired })
}

// DropLogs deletes all applied entries from this node's logs, and waits until they are gone.
func (e *Engine) DropLogs(ctx context.Context) error {
	e.AwaitApplied()
	err := e.call(func() error { e.host.ExpireLogs(); return nil })
	for left := true; err == nil && left; {
		select {
		case <-time.After(e.cfg.Tick):
			err = e.call(func() error { left = e.host.HasExpiredLogs(); return nil })
		case <-ctx.Done():
			err = ctx.Err()
		}
	}
	return err
}

// overflowIndex returns the last entry to drop because the log is near its bound, or 0.
func (g *group) overflowIndex(s *persistence.State) uint64 {
	kept, most := s.Applied-s.Truncated, g.host.cfg.LogEntries
	over := kept > most || g.log.bytes > g.host.cfg.LogBytes
	if !over && kept <= most/2+most/8 && g.log.bytes <= g.host.cfg.LogBytes/2 {
		return 0
	}
	half := min(kept/2, most/2)
	to := s.Applied - half
	if g.log.bytes > g.host.cfg.LogBytes/2 {
		to = s.Applied - half/2
	}
	if !over || g.leading && g.host.totalLogBytes() <= maxLogs*g.host.cfg.LogBytes {
		to = min(to, g.liveFollowersIndex(s.Truncated))
	}
	if to < s.Truncated+kept/16 {
		return 0
	}
	return to
}

// liveFollowersIndex returns the last entry that every live follower has, or will have once a snapshot in flight
// arrives. Truncating beyond it would make that snapshot useless, and the next one too. Followers that are already
// behind truncated are ignored, since they need a new snapshot anyway. On a follower it returns 0.
func (g *group) liveFollowersIndex(truncated uint64) uint64 {
	if !g.leading {
		return 0
	}
	least := g.state.Applied
	g.raft.WithProgress(func(id uint64, _ raft.ProgressType, p progress) {
		has := p.Match
		if p.State != tracker.StateReplicate {
			has = p.Next - 1
		}
		if id != g.state.Replica && g.isLive(id) && has >= truncated {
			least = min(least, has)
		}
	})
	return least
}

// totalLogBytes returns the estimated size of all logs.
func (h *Host) totalLogBytes() (bytes uint64) {
	for _, g := range h.order {
		bytes += g.log.bytes
	}
	return bytes
}
