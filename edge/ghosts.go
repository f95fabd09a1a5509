package edge

import (
	"cmp"
	"context"
	"slices"
	"sync"
	"time"

	"golang.org/x/sync/errgroup"

	"muster/actors/link"
	"muster/edge/conn"
	"muster/edge/session"
)

// The ghost audit compares what a shard shows with the sockets of all edges. It changes nothing.
//
// A difference counts if it is there twice, and neither side has changed: the shard is asked, then the edges, and after
// a pause both again. So each side stood still while the other was asked. The edges answer by the shard's own link, and
// so behind all that they have told it.

const (
	auditPart   = 2000 // users who are asked for at once, about
	auditAtOnce = 8    // shards
	auditPause  = 500 * time.Millisecond
	maxFindings = 100
)

// Kinds of findings.
const (
	Ghost   = "ghost"
	Unshown = "unshown"
)

// Finding is a user of whom core and edges say different things.
type Finding struct {
	Kind     string `json:"kind" enum:"ghost,unshown" doc:"ghost: the user counts as connected but has no socket. unshown: the user has a socket but does not count as connected."`
	App      string `json:"app"`
	User     string `json:"user"`
	Shard    uint32 `json:"shard"`
	Shown    bool   `json:"shown" doc:"True if the user's state is not offline."`
	Sessions uint32 `json:"sessions" doc:"The number of sessions that the core node considers connected."`
	Sockets  uint32 `json:"sockets" doc:"The number of the user's sockets on edge nodes."`

	stamps [2]uint64
}

// GhostAudit is what an audit has found.
type GhostAudit struct {
	Checked   int       `json:"checked" doc:"The number of users checked."`
	Ghosts    int       `json:"ghosts" doc:"The number of findings of the kind ghost."`
	Unshown   int       `json:"unshown" doc:"The number of findings of the kind unshown."`
	Findings  []Finding `json:"findings" doc:"The first 100 findings."`
	Unchecked []uint32  `json:"unchecked" doc:"The shards that were skipped because they are still recovering or a node did not respond."`
}

// Audit looks for ghosts in the shards that are wanted. Those that it does not get to before ctx ends are unchecked.
func (e *Edge) Audit(ctx context.Context, wanted func(shard uint32) bool) GhostAudit {
	all := GhostAudit{Findings: []Finding{}, Unchecked: []uint32{}}
	var mu sync.Mutex
	var audits errgroup.Group
	audits.SetLimit(auditAtOnce)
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
	parts := uint32(min(size.Counts["entries"]/auditPart+1, link.Shards))
	suspects, doubted := map[Finding]bool{}, []*link.Census{}
	for part := range parts {
		c := &link.Census{Part: part, Parts: parts}
		first, n, ok := e.compare(ctx, shard, c)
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
		second, _, ok := e.compare(ctx, shard, c)
		if !ok {
			return found, checked, false
		}
		found = append(found, slices.DeleteFunc(second, func(f Finding) bool { return !suspects[f] })...)
	}
	return found, checked, true
}

// askShard is nil unless the answer is whole.
func (e *Edge) askShard(ctx context.Context, shard uint32, ask *link.Ask) *link.Answer {
	d, _ := e.Call(ctx, &link.Up{Shard: shard, Body: &link.Up_Ask{Ask: ask}})
	if a := d.GetAnswer(); a.GetCode() == link.Code_OK && !a.GetMore() {
		return a
	}
	return nil
}

// compare looks once at a part of a shard's users.
func (e *Edge) compare(ctx context.Context, shard uint32, c *link.Census) (differ []Finding, checked int, ok bool) {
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
	differ, checked = differences(shard, core.Counted, sockets)
	return differ, checked, true
}

// tally is what one side says of a user.
type tally struct {
	live                   uint32
	shown, inGrace, unsure bool
	stamp                  uint64
}

func differences(shard uint32, core, sockets []*link.Counted) (differ []Finding, checked int) {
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

// census counts this edge node's sockets for a part of a shard's users. It runs in a turn of the shard's hub.
func (e *Edge) census(shard uint32, c *link.Census) *link.Answer {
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
