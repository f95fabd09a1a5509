package edge

import (
	"cmp"
	"context"
	"slices"
	"sync"
	"time"

	"golang.org/x/sync/errgroup"

	"muster/actors/link"
	"muster/edge/session"
	"muster/edge/transport/conn"
)

// The ghost audit compares the presence that a shard reports with the sockets on all edge nodes. It changes nothing.
//
// The audit queries the shard, then the edge nodes, and after a pause both again. It reports a difference only if both
// rounds find it and neither side has changed, which proves that each side was stable while the other was queried. The
// edge nodes answer over their link to that shard, so their answers arrive after all updates that they have sent to it.

const (
	auditPartSize    = 2000 // the approximate number of users per query
	auditConcurrency = 8    // how many shards are audited in parallel
	auditPause       = 500 * time.Millisecond
	maxFindings      = 100
)

// Kinds of findings.
const (
	Ghost   = "ghost"
	Unshown = "unshown"
)

// Finding is a user about whom the shard and the edge nodes disagree.
type Finding struct {
	Kind     string `json:"kind" enum:"ghost,unshown" doc:"ghost: the user counts as connected but has no socket. unshown: the user has a socket but does not count as connected."`
	App      string `json:"app"`
	User     string `json:"user"`
	Shard    uint32 `json:"shard"`
	Shown    bool   `json:"shown" doc:"True if the user's state is not offline."`
	Sessions uint32 `json:"sessions" doc:"The number of sessions that the core node considers connected."`
	Sockets  uint32 `json:"sockets" doc:"The number of the user's sockets on edge nodes."`

	stamps [2]uint64 // of the shard and of the edge nodes; they reveal a change between the two rounds
}

// GhostAudit is the result of an audit.
type GhostAudit struct {
	Checked   int       `json:"checked" doc:"The number of users checked."`
	Ghosts    int       `json:"ghosts" doc:"The number of findings of the kind ghost."`
	Unshown   int       `json:"unshown" doc:"The number of findings of the kind unshown."`
	Findings  []Finding `json:"findings" doc:"The first 100 findings."`
	Unchecked []uint32  `json:"unchecked" doc:"The shards that were skipped because they are still recovering or a node did not respond."`
}

// Audit runs the ghost audit on the shards for which wanted returns true. Shards that it has not finished when ctx is
// done are reported as unchecked.
func (e *Edge) Audit(ctx context.Context, wanted func(shard uint32) bool) GhostAudit {
	all := GhostAudit{Findings: []Finding{}, Unchecked: []uint32{}}
	var mu sync.Mutex
	var audits errgroup.Group
	audits.SetLimit(auditConcurrency)
	for shard := range uint32(link.Shards) {
		if !wanted(shard) {
			continue
		}
		audits.Go(func() error {
			found, checked, ok := e.auditShard(ctx, shard)
			mu.Lock()
			defer mu.Unlock()
			all.add(found, checked)
			if !ok {
				all.Unchecked = append(all.Unchecked, shard)
			}
			return nil
		})
	}
	audits.Wait()
	slices.Sort(all.Unchecked)
	return all
}

func (a *GhostAudit) add(found []Finding, checked int) {
	a.Checked += checked
	for _, f := range found {
		if f.Kind == Ghost {
			a.Ghosts++
		} else {
			a.Unshown++
		}
	}
	a.Findings = append(a.Findings, found...)
	slices.SortFunc(a.Findings, func(a, b Finding) int {
		return cmp.Or(cmp.Compare(a.App, b.App), cmp.Compare(a.User, b.User))
	})
	a.Findings = a.Findings[:min(len(a.Findings), maxFindings)]
}

func (e *Edge) auditShard(ctx context.Context, shard uint32) (found []Finding, checked int, ok bool) {
	size := e.askShard(ctx, shard, &link.Ask{What: &link.Ask_Counts{Counts: true}})
	if size == nil {
		return nil, 0, false
	}
	parts := uint32(min(size.Counts["entries"]/auditPartSize+1, link.Shards))
	suspects, doubted := map[Finding]bool{}, []*link.Census{}
	for part := range parts {
		c := &link.Census{Part: part, Parts: parts}
		first, n, ok := e.compareCensus(ctx, shard, c)
		checked += n
		if !ok {
			return nil, checked, false
		}
		for _, f := range first {
			suspects[f] = true
		}
		if first != nil {
			doubted = append(doubted, c)
		}
	}
	if len(doubted) > 0 {
		select {
		case <-time.After(auditPause):
		case <-ctx.Done():
		}
	}
	for _, c := range doubted {
		second, _, ok := e.compareCensus(ctx, shard, c)
		if !ok {
			return found, checked, false
		}
		found = append(found, slices.DeleteFunc(second, func(f Finding) bool { return !suspects[f] })...)
	}
	return found, checked, true
}

// askShard sends a query to a shard. It returns nil unless the answer is successful and complete.
func (e *Edge) askShard(ctx context.Context, shard uint32, ask *link.Ask) *link.Answer {
	d, _ := e.Call(ctx, &link.Up{Shard: shard, Body: &link.Up_Ask{Ask: ask}})
	if a := d.GetAnswer(); a.GetCode() == link.Code_OK && !a.GetMore() {
		return a
	}
	return nil
}

// compareCensus runs one round of the audit on the part of a shard's users that c selects.
func (e *Edge) compareCensus(
	ctx context.Context, shard uint32, c *link.Census,
) (differ []Finding, checked int, ok bool) {
	core := e.askShard(ctx, shard, &link.Ask{What: &link.Ask_Census{Census: c}})
	if core == nil {
		return nil, 0, false
	}
	var sockets []*link.Counted
	for _, name := range core.Edges {
		a := e.askShard(ctx, shard, relayMessage(&link.Relay{Edge: name, What: &link.Relay_Census{Census: c}}).GetAsk())
		if a == nil {
			return nil, 0, false
		}
		sockets = append(sockets, a.Counted...)
	}
	differ, checked = findDifferences(shard, core.Counted, sockets)
	return differ, checked, true
}

// tally is what one side, the shard or the edge nodes, reports about a user.
type tally struct {
	live                   uint32
	shown, inGrace, unsure bool
	stamp                  uint64
}

func findDifferences(shard uint32, core, sockets []*link.Counted) (differ []Finding, checked int) {
	users := make(map[conn.UserKey][2]tally, len(core))
	for side, rows := range [2][]*link.Counted{core, sockets} {
		for _, r := range rows {
			k := conn.UserKey{App: r.App, ID: r.User}
			both := users[k]
			t := both[side]
			both[side] = tally{t.live + r.Live, t.shown || r.Shown, r.InGrace, t.unsure || r.Unsure, t.stamp + r.Stamp}
			users[k] = both
		}
	}
	for k, both := range users {
		core, edges := both[0], both[1]
		f := Finding{"", k.App, k.ID, shard, core.shown, core.live, edges.live, [2]uint64{core.stamp, edges.stamp}}
		switch {
		case core.unsure || edges.unsure:
			continue
		case core.live > edges.live, core.shown && edges.live == 0 && !core.inGrace:
			f.Kind = Ghost
		case core.live < edges.live, edges.shown && !core.shown:
			f.Kind = Unshown
		}
		checked++
		if f.Kind != "" {
			differ = append(differ, f)
		}
	}
	return differ, checked
}

// countSockets counts this edge node's sockets for the users that c selects. It runs in a turn of the shard's hub.
func (e *Edge) countSockets(shard uint32, c *link.Census) *link.Answer {
	a := new(link.Answer)
	for _, u := range e.conns.Users.InShard(shard) {
		if !c.Has(u.Key.App, u.Key.ID) {
			continue
		}
		row := &link.Counted{App: u.Key.App, User: u.Key.ID}
		for _, s := range u.Sockets() {
			switch {
			case s.Is(conn.Sessionless):
			case s.Is(conn.Attached) && !s.Closing():
				row.Live, row.Shown, row.Stamp = row.Live+1, !session.Invisible(u), row.Stamp+s.ID
			default:
				row.Unsure = true
			}
		}
		if row.Live > 0 || row.Unsure {
			a.Counted = append(a.Counted, row)
		}
	}
	if len(a.Counted) > link.MaxCounted {
		return &link.Answer{More: true}
	}
	return a
}
