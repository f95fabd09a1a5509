package presence

import (
	"hash/fnv"
	"maps"
	"slices"
)

// leaveBarrier takes an edge off the barrier: it has announced, or is dead.
func (s *Shard) leaveBarrier(now int64, e Edge, out *Effects) {
	delete(s.silent, e)
	if s.barrier[e] {
		delete(s.barrier, e)
		s.settleIfHeard(now, out)
	}
}

// userHeard notes that the activation of a user who was announced has told what the user shows.
func (s *Shard) userHeard(now int64, k Key, out *Effects) {
	if s.unheard[k] {
		delete(s.unheard, k)
		s.settleIfHeard(now, out)
	}
}

// allHeard reports that every edge has announced and every user who was announced has been heard.
func (s *Shard) allHeard() bool { return !s.mayBeMore && len(s.barrier) == 0 && len(s.unheard) == 0 }

// settleIfHeard settles the shard when there is nothing more to wait for. Were it settled before the activations have
// answered, a watch in the next message would find users offline who have just been announced.
func (s *Shard) settleIfHeard(now int64, out *Effects) {
	if s.settling && s.allHeard() {
		s.settle(now, out)
	}
}

// settle ends the wait for announcements: users known to have been online whom nobody
// announced are presumed to be for a while, the rest is told.
func (s *Shard) settle(now int64, out *Effects) {
	s.settling = false
	grace := s.cfg.Presume
	if s.draining != 0 && s.draining >= s.opened-s.cfg.PresumeDrain.Milliseconds() {
		grace = s.cfg.PresumeDrain
	}
	until := s.lapsed + grace.Milliseconds()
	for _, k := range slices.SortedFunc(maps.Keys(s.expected), Key.Compare) {
		u := s.user(k)
		if u.live > 0 {
			s.reap(u)
			continue
		}
		u.owesAnswer = true
		end := until
		if len(u.holders) > 0 || s.handedOver[k] { // it was announced, and the answer is on its way: without a session it has gone
			end = now
		}
		s.send(u, Presume{instant(end)}, out)
	}
	for k := range s.unheard {
		s.user(k).owesAnswer = true // until it is heard
	}
	s.silent, s.presumedAt = s.barrier, now
	s.expected, s.barrier, s.handedOver, s.unheard = nil, nil, nil, nil
	for _, k := range s.keysWhere(func(u *watchedUser) bool { return u.owesAnswer }) {
		s.resolve(now, s.users[k], out)
	}
}

// keysWhere returns the sorted keys of the matching users.
func (s *Shard) keysWhere(matches func(*watchedUser) bool) (keys []Key) {
	for k, u := range s.users {
		if matches(u) {
			keys = append(keys, k)
		}
	}
	return sorted(keys)
}

// presumeEvery is less than the grace of a presumed session.
const presumeEvery = 5000 // ms

// presumeSilent goes on presuming users while an edge that lives cannot be heard: it may hold them. It is unreachable
// no longer than others are.
func (s *Shard) presumeSilent(now int64, out *Effects) {
	if now >= s.opened+s.cfg.Unreachable.Milliseconds() {
		s.silent = nil
	}
	if len(s.silent) == 0 {
		return
	}
	s.presumedAt = now
	for _, k := range s.keysWhere(func(u *watchedUser) bool { return u.presumed }) {
		s.send(s.users[k], Presume{instant(now + s.cfg.Presume.Milliseconds())}, out)
	}
}

// cluster feeds the storm guard: when more than StormPercent of all sessions and at
// least StormFloor were lost within 5 s and have not come back, offline events are held back and then released
// evenly over StormRelease. What goes on for longer than two graces is no storm: so many people leave all the time. The
// next one can come after a grace in which there was none.
func (s *Shard) cluster(now int64, in Cluster, out *Effects) {
	if now >= s.presumedAt+presumeEvery {
		s.presumeSilent(now, out)
	}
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
		s.extend(s.users[k], out)
	}
}

// extend raises the grace of a user's lost sessions. Where in the release a user comes
// is a hash of its key: even, and the same wherever it is computed.
func (s *Shard) extend(u *watchedUser, out *Effects) {
	spread := int64(hash(u.key) % uint64(max(s.cfg.StormRelease.Milliseconds(), 1)))
	s.send(u, ExtendGrace{instant(u.lostAt + s.cfg.StormGrace.Milliseconds() + spread)}, out)
}

// hash is FNV-1a.
func hash(k Key) uint64 {
	h := fnv.New64a()
	h.Write([]byte(k.App + "\x00" + k.ID))
	return h.Sum64()
}

// noteLost counts sessions that were lost in the second of at, or takes back those that have returned.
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
