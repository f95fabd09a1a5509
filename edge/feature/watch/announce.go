package watch

import (
	"slices"

	"muster/actors/link"
	"muster/clients/wire"
	"muster/edge/hub"
	"muster/edge/transport/conn"
)

// announceOnline lists the watched users who were last seen as not offline. They belong in the first part of the
// announcement, because the shard may finish settling as soon as that ends.
func (sv *Service) announceOnline(a *hub.Announcement) {
	sh := &sv.shards[a.Shard]
	newTerm := sh.term != sv.hub.Term(a.Shard)
	sh.term = sv.hub.Term(a.Shard)
	for i := range sh.targets {
		t := &sh.targets[i]
		if newTerm { // versions start again in each term
			t.version = 0
		}
		if !t.online || len(t.rows) == 0 || !a.Covers(t.key()) {
			continue
		}
		m := a.Reserve(8 + len(t.app.name) + len(t.id))
		if n := len(m.Seen); n == 0 || m.Seen[n-1].App != t.app.name {
			m.Seen = append(m.Seen, &link.Seen{App: t.app.name})
		}
		seen := m.Seen[len(m.Seen)-1]
		seen.Users = append(seen.Users, t.id)
	}
}

// announceWatches lists the watchers of each user, with the masks that this edge node was last given.
func (sv *Service) announceWatches(a *hub.Announcement) {
	targets := sv.shards[a.Shard].targets
	for i := range targets {
		t := &targets[i]
		if len(t.rows) == 0 || !a.Covers(t.key()) {
			continue
		}
		var current *link.Announce
		var w *link.Watched
		for _, r := range t.rows {
			s := sv.hub.Conns.Sockets.At(r.socket())
			if s == nil || s.User == nil {
				continue
			}
			if m := a.Reserve(4 + len(s.User.Key.ID)); m != current {
				current, w = m, &link.Watched{App: t.app.name, User: t.id}
				m.Watched = append(m.Watched, w)
				a.Grow(8 + len(w.App) + len(w.User))
			}
			w.Watchers, w.Masks = append(w.Watchers, s.User.Key.ID), append(w.Masks, r.mask())
			if hidden := Hidden(s.User); hidden != 0 {
				w.Hidden = append(w.Hidden, make([]uint32, len(w.Watchers)-len(w.Hidden))...)
				w.Hidden[len(w.Hidden)-1] = hidden
			}
		}
	}
}

const stalePerFrame = 200 // users; a frame holds that many even with IDs of 128 bytes

// markStale tells the watchers of users in silent shards that their views are stale, or unknown once they have expired.
// Nobody is shown as offline because of a silent shard. The views are sent again when the shard opens.
func (sv *Service) markStale(shards []hub.SilentShard, expired bool) {
	bySocket := make(map[uint32][]*wire.Presence)
	for _, silent := range shards {
		targets := sv.shards[silent.Shard].targets
		for i := range targets {
			t := &targets[i]
			p := &wire.Presence{User: t.id, State: wire.State_STATE_UNKNOWN}
			if !expired {
				p.Stale, p.AsOfAt = true, Millis(silent.LastBeat)
			}
			for j := range t.rows {
				r := &t.rows[j]
				r.set(rowOwed, true)
				bySocket[r.socket()] = append(bySocket[r.socket()], p)
			}
		}
	}
	for index, list := range bySocket {
		if s := sv.hub.Conns.Sockets.At(index); s != nil && s.Phase() == conn.Live {
			sv.Count.Lapsed.Add(int64(len(list)))
			for part := range slices.Chunk(list, stalePerFrame) {
				sv.hub.Out.Post(s, conn.PushFrame(&wire.Push{Presence: part}))
			}
		}
	}
}
