package presence

import (
	"hash/fnv"
	"maps"
	"slices"
)

// leaveBarrier stops waiting for an edge node, because it has announced or is dead.
func (s *Shard) leaveBarrier(now int64, e Edge, out *Effects) {
	if s.barrier[e] {
		delete(s.barrier, e)
		s.settleIfReported(now, out)
	}
}

// userReported records that the activation of an announced user has reported their presence.
func (s *Shard) userReported(now int64, k Key, out *Effects) {
	if s.unreported[k] {
		delete(s.unreported, k)
		s.settleIfReported(now, out)
	}
}

// allReported reports whether every edge node has announced, and every announced user's activation has reported.
func (s *Shard) allReported() bool {
	return !s.mayBeMoreEdges && len(s.barrier) == 0 && len(s.unreported) == 0
}

// settleIfReported settles the shard if there is nothing left to wait for. It must wait for the activations too, or a
// watch in the next message would see users as offline who have just been announced.
func (s *Shard) settleIfReported(now int64, out *Effects) {
	if s.settling && s.allReported() {
		s.settle(now, out)
	}
}

// settle ends the wait for announcements. Users who were online but have not been announced get a presumed session. The
// watchers of all other pending users get their views.
func (s *Shard) settle(now int64, out *Effects) {
	s.settling = false
	until := s.opened + s.cfg.GraceNodeLost.Milliseconds()
	for _, k := range slices.SortedFunc(maps.Keys(s.expected), Key.Compare) {
		u := s.ensureUser(k)
		if u.live > 0 {
			s.removeIfUnused(u)
			continue
		}
		u.owesAnswer = true
		end := until
		// If the user was announced or handed over, the activation knows all of their sessions and need not presume
		// one.
		if len(u.holders) > 0 || s.handedOver[k] {
			end = now
		}
		s.sendToUser(u, Presume{instant(end)}, out)
	}
	for k := range s.unreported {
		s.ensureUser(k).owesAnswer = true // until the activation reports
	}
	s.expected, s.barrier, s.handedOver, s.unreported = nil, nil, nil, nil
	for _, k := range s.keysWhere(func(u *watchedUser) bool { return u.owesAnswer }) {
		s.resolvePending(now, s.users[k], out)
	}
}

// keysWhere returns the sorted keys of the matching users.
func (s *Shard) keysWhere(matches func(*watchedUser) bool) (keys []Key) {
	for k, u := range s.users {
		if matches(u) {
			keys = append(keys, k)
		}
	}
	return sortKeys(keys)
}

// awaitClients passes the input on to every user who has a session in its grace period.
func (s *Shard) awaitClients(in AwaitClients, out *Effects) {
	for _, k := range s.keysWhere(func(u *watchedUser) bool { return u.detached > 0 }) {
		s.sendToUser(s.users[k], in, out)
	}
}

// updateStormGuard starts or ends a storm. A storm starts when at least StormFloor sessions, and more than StormPercent
// of all sessions, were lost within 5 s and have not reconnected. Their grace periods are then extended, and end evenly
// spread over StormRelease.
//
// Losses that continue for more than twice StormGrace count as normal traffic. Another storm can start only after a
// StormGrace without such losses.
func (s *Shard) updateStormGuard(now int64, in Cluster, out *Effects) {
	storm := in.Lost >= s.cfg.StormFloor && float64(in.Lost)*100 > s.cfg.StormPercent*float64(in.Sessions+in.Lost)
	grace := s.cfg.StormGrace.Milliseconds()
	if storm {
		if now > s.stormSeen+grace {
			s.stormSince = now
		}
		s.stormSeen = now
	}
	was := s.storm
	s.storm = storm && now < s.stormSince+2*grace
	if was || !s.storm {
		return
	}
	for _, k := range s.keysWhere(func(u *watchedUser) bool { return u.detached > 0 }) {
		s.extendForStorm(s.users[k], out)
	}
}

// extendForStorm extends the grace periods of a user's detached sessions. A hash of the key places the user within
// StormRelease, so the spread is even and the same on every node.
func (s *Shard) extendForStorm(u *watchedUser, out *Effects) {
	spread := int64(hashKey(u.key) % uint64(max(s.cfg.StormRelease.Milliseconds(), 1)))
	s.sendToUser(u, ExtendGrace{instant(u.lostAt + s.cfg.StormGrace.Milliseconds() + spread)}, out)
}

// hashKey returns the FNV-1a hash of a key.
func hashKey(k Key) uint64 {
	h := fnv.New64a()
	h.Write([]byte(k.App + "\x00" + k.ID))
	return h.Sum64()
}

// noteLost adds n to the number of sessions lost in the second that contains at. n is negative for sessions that have
// reconnected.
func (s *Shard) noteLost(at int64, n int) {
	second := at / 1000
	b := &s.lost[second%int64(len(s.lost))]
	switch {
	case b.second == second:
		b.n = max(b.n+int64(n), 0)
	case n > 0:
		b.second, b.n = second, int64(n)
	}
}
