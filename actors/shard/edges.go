package shard

import (
	"time"

	"muster/actors/domain"
	"muster/actors/link"
)

// edgeEvent reports a change of an edge node to a shard.
type edgeEvent struct {
	edge     domain.Edge
	change   EdgeChange
	returned bool // with EdgeUp: it was unreachable on the same link, so it announces only on request
}

// edgeTable is a shard's view of the edge nodes.
type edgeTable struct {
	shard      *Shard
	known      map[domain.Edge]bool
	lostAt     map[domain.Edge]time.Time      // when unreachable edge nodes count as lost
	announcing map[domain.Edge]*link.Announce // the parts received so far of unfinished announcements
}

// Edges returns the edge nodes that have a link, sorted.
func (s *Shard) Edges() []domain.Edge { return s.node.edges() }

// Announcing reports whether an edge node has begun to announce the shard and has not finished.
func (s *Shard) Announcing() bool { return len(s.edges.announcing) > 0 }

// RequestAnnouncement asks an edge node to announce one user again, or the whole shard if user is zero.
func (s *Shard) RequestAnnouncement(e domain.Edge, user domain.Key) {
	s.Send(e, &link.Down{Body: &link.Down_Again{Again: &link.AnnounceAgain{App: user.App, User: user.ID}}})
}

func (t *edgeTable) apply(m edgeEvent, now time.Time) {
	e := m.edge
	switch m.change {
	case EdgeUp:
		for old := range t.known {
			if old.Name == e.Name && old.Incarnation < e.Incarnation {
				t.lose(old, now)
			}
		}
		t.forget(e)
		t.known[e] = true
	case EdgeUnreachable:
		delete(t.announcing, e)
		t.lostAt[e] = now.Add(t.shard.Config.Unreachable)
	case EdgeDead:
		t.lose(e, now)
	}
	t.notify(e, m.change, now)
	if m.returned {
		t.shard.RequestAnnouncement(e, domain.Key{})
	}
}

func (t *edgeTable) notify(e domain.Edge, change EdgeChange, now time.Time) {
	for _, f := range t.shard.On.Edge {
		f(e, change, now)
	}
}

func (t *edgeTable) forget(e domain.Edge) {
	delete(t.known, e)
	delete(t.lostAt, e)
	delete(t.announcing, e)
}

func (t *edgeTable) lose(e domain.Edge, now time.Time) {
	t.forget(e)
	t.notify(e, EdgeLost, now)
}

// expire gives up the edge nodes that have been unreachable for too long.
func (t *edgeTable) expire(now time.Time) {
	for e, at := range t.lostAt {
		if now.After(at) {
			t.lose(e, now)
		}
	}
}

// announce handles one part of an announcement. A part with a new ID starts over.
func (t *edgeTable) announce(e domain.Edge, part *link.Announce, now time.Time) {
	s := t.shard
	if part.GetTerm() != s.term {
		return
	}
	for _, m := range part.GetDepartures() {
		if m.GetDetach() != nil || m.GetRoom() != nil {
			s.dispatch(&link.Up{Shard: s.ID, Edge: e.Name, Incarnation: e.Incarnation, Body: m.Body}, now)
		}
	}
	if len(part.GetDepartures()) > 0 {
		s.applyRecentStorm(now)
	}
	for _, f := range s.On.Announce {
		f(e, part, now)
	}
	if part.User != "" {
		return
	}
	all := t.announcing[e]
	if all == nil || all.Id != part.Id {
		all = &link.Announce{Id: part.Id}
		t.announcing[e] = all
	}
	all.Rooms, all.Follows = append(all.Rooms, part.Rooms...), append(all.Follows, part.Follows...)
	if part.Done {
		delete(t.announcing, e)
		for _, f := range s.On.Announced {
			f(e, all, now)
		}
	}
}
