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

// maxLogs bounds all logs together, in LogBytes: a leader's may grow beyond its own bound for live followers as long
// as there is room in this one.
const maxLogs = 128

// truncation picks what of the log may go and says so in the state; 0: nothing.
func (g *group) truncation(s *persistence.State) uint64 {
	to := max(g.overBound(s), g.spent(s), g.overdue())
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

// spentPart is the part of a log's bound that is dropped at once when all members have it.
const spentPart = 128

// spent is the last entry that every member has, when enough have come together; else 0. Such entries go while they
// are in the memtable: a log that is kept to its bound is most of a store, and each compaction writes it again. A
// follower drops what its leader has dropped.
func (g *group) spent(s *persistence.State) uint64 {
	if !g.leading {
		return min(g.dropped, g.state.Applied)
	}
	cfg := &g.host.cfg
	if s.Applied-s.Truncated <= cfg.LogEntries/spentPart && g.log.bytes <= cfg.LogBytes/spentPart {
		return 0
	}
	least := g.state.Applied
	g.raft.WithProgress(func(_ uint64, _ raft.ProgressType, p progress) { least = min(least, p.Match) })
	return least
}

// hasLeftovers reports whether a large part of the log can be dropped. Logs are truncated when entries are applied, so
// a group that has become idle would otherwise keep the end of its last burst.
func (g *group) hasLeftovers() bool {
	return g.log.bytes > g.host.cfg.LogBytes/spentPart && g.spent(&g.state) > g.state.Truncated ||
		g.overdue() > g.state.Truncated
}

// overdue returns the last entry that ExpireLogs lets go now, or 0. A leader waits for its live followers. The others
// will need a snapshot.
func (g *group) overdue() uint64 {
	switch {
	case g.expired <= g.state.Truncated:
		return 0
	case g.leading:
		return min(g.expired, g.needed(g.state.Truncated))
	}
	return g.expired
}

// ExpireLogs has every replica drop the entries that it has applied so far, however few they are. An idle group would
// otherwise keep them for good, with data that has since been deleted from its rows.
func (h *Host) ExpireLogs() {
	for _, g := range h.order {
		g.expired = g.state.Applied
	}
}

// HasExpiredLogs reports whether a replica still has entries that ExpireLogs has let go.
func (h *Host) HasExpiredLogs() bool {
	return slices.ContainsFunc(h.order, func(g *group) bool { return g.state.Truncated < g.expired })
}

// DropLogs deletes all applied entries from this node's logs, and waits for that.
func (e *Engine) DropLogs(ctx context.Context) error {
	e.AwaitApplied()
	err := e.ask(func() error { e.host.ExpireLogs(); return nil })
	for left := true; err == nil && left; {
		select {
		case <-time.After(e.cfg.Tick):
			err = e.ask(func() error { left = e.host.HasExpiredLogs(); return nil })
		case <-ctx.Done():
			err = ctx.Err()
		}
	}
	return err
}

// overBound is the last entry that goes because the log is near its bound; 0: none.
func (g *group) overBound(s *persistence.State) uint64 {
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
	if !over || g.leading && g.host.logged() <= maxLogs*g.host.cfg.LogBytes {
		to = min(to, g.needed(s.Truncated))
	}
	if to < s.Truncated+kept/16 {
		return 0
	}
	return to
}

// needed is the last entry that every live follower has, or gets with a snapshot that is on its way: without what
// follows, that one would be in vain, and so would the next. Who lacks what went before needs a new one in any case. On
// a follower none may go early.
func (g *group) needed(truncated uint64) uint64 {
	if !g.leading {
		return 0
	}
	least := g.state.Applied
	g.raft.WithProgress(func(id uint64, _ raft.ProgressType, p progress) {
		has := p.Match
		if p.State != tracker.StateReplicate {
			has = p.Next - 1
		}
		if id != g.state.Replica && g.live(id) && has >= truncated {
			least = min(least, has)
		}
	})
	return least
}

// logged is what has been appended to all logs and not been truncated since.
func (h *Host) logged() (bytes uint64) {
	for _, g := range h.order {
		bytes += g.log.bytes
	}
	return bytes
}
