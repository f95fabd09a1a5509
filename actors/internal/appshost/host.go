// Package appshost answers the queries that list a shard's apps and an app's users, and that count an app's data.
//
// Nothing registers an app or a user: they exist while they have rows. The queries skip through the ranges that
// package inventory declares, so they add no write, and an idle app costs nothing.
package appshost

import (
	"time"

	"muster/actors/internal/erasurehost"
	"muster/actors/link"
	"muster/actors/shard"
)

type host struct {
	shard    *shard.Shard
	erasures *erasurehost.Host
}

// Register adds the queries to a shard.
func Register(s *shard.Shard, erasures *erasurehost.Host) {
	s.On.Query.Add((&host{s, erasures}).answerQuery)
}

func (h *host) answerQuery(q *shard.Query, now time.Time) bool {
	switch m := q.Ask.GetWhat().(type) {
	case *link.Ask_AppIds:
		h.listApps(m.AppIds, &q.Answer)
	case *link.Ask_UserIds:
		h.listUsers(q.Ask.App, m.UserIds, &q.Answer)
	case *link.Ask_AppCensus:
		t := h.erasures.ReadApp(q.Ask.App)
		q.Answer.AppState = &link.AppState{ErasedAt: t.At, Swept: t.Swept}
		if m.AppCensus.GetCount() {
			h.countRows(q.Ask.App, m.AppCensus.From, q.Answer.AppState, now)
		}
		if t.At != 0 { // the tombstone may only be proposed
			q.SendWhenDurable(link.Code_UNAVAILABLE)
		}
	default:
		return false
	}
	return true
}
