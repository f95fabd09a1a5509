package conn

import (
	"time"

	"muster/actors/link"
	"muster/clients/wire"
)

// The rate limit treats all commands alike, but some cost a thousand times as much as others. Each user therefore has a
// second bucket, for work beyond that of an ordinary command (see link.WorkPerCommand). It refills at Config.UserRate
// commands' worth per second. Work is often known only afterwards, so the bucket can be overdrawn, and the user's
// commands are rejected until it has recovered.

// workBurst is how long the bucket takes to refill.
const workBurst = time.Minute

// add removes tokens that take a given time to refill, even if the bucket does not hold them.
func (g *sharedGCRA) add(now, refill time.Duration) {
	for {
		old := g.v.Load()
		if g.v.CompareAndSwap(old, max(old, now.Microseconds())+refill.Microseconds()) {
			return
		}
	}
}

// ChargeWork charges the user for a part of a command, unless that is no more work than an ordinary command.
func (s *Socket) ChargeWork(work int) { s.ChargeBackgroundWork(work - link.WorkPerCommand) }

// ChargeBackgroundWork charges the user for work that belongs to no command.
func (s *Socket) ChargeBackgroundWork(work int) {
	if work > 0 && s.User != nil {
		seconds := float64(work) / link.WorkPerCommand / s.server.cfg.UserRate
		s.User.work.add(time.Since(s.server.start), time.Duration(seconds*float64(time.Second)))
	}
}

// ChargeReply charges the user for a reply of a given size.
func (s *Socket) ChargeReply(bytes int) { s.ChargeWork(link.WorkPerReplyKiB * bytes >> 10) }

// WorkWait returns how long the user must wait before their next command, or 0.
func (s *Socket) WorkWait() time.Duration { return s.server.workWait(s.User.work.v.Load(), workBurst) }

// Overdrawn counts and returns the error for a command that the user must not send for another wait.
func (s *Socket) Overdrawn(wait time.Duration) *wire.Error {
	s.server.Count.RateLimited.Add(1)
	return wire.CodeRateLimited.Error("the user's recent commands were too expensive", wait)
}

// CanPoll reports whether the user has three quarters of their budget left. What a watched list costs depends on other
// users, so it must not take what searches need.
func (s *Socket) CanPoll() bool { return s.server.workWait(s.User.work.v.Load(), workBurst/4) == 0 }

// HasSpareWork reports whether the user has at least half of their budget left. A search requires that, so that it
// never causes another command to be rejected.
func (s *Socket) HasSpareWork() bool { return s.SpareWorkWait() == 0 }

// SpareWorkWait returns how long it takes until HasSpareWork is true.
func (s *Socket) SpareWorkWait() time.Duration {
	return s.server.workWait(s.User.work.v.Load(), workBurst/2)
}

// WorkWait is Socket.WorkWait for a user who may have no socket.
func (srv *Server) WorkWait(key UserKey) time.Duration {
	sh := &srv.Users.shards[key.Shard()]
	sh.Lock()
	defer sh.Unlock()
	if u := sh.byKey[key]; u != nil {
		return srv.workWait(u.work.v.Load(), workBurst)
	}
	return srv.workWait(sh.departed[key].work, workBurst)
}

func (srv *Server) workWait(fullAt int64, allowed time.Duration) time.Duration {
	if fullAt == 0 {
		return 0
	}
	return max(time.Duration(fullAt)*time.Microsecond-time.Since(srv.start)-allowed, 0)
}

// buckets are the rate limits of a user who has no socket: the times at which they are full again, as in gcra.
type buckets struct{ commands, work, casts int64 }

// keepBuckets remembers the rate limits of a user who has left until they have refilled, so that reconnecting does not
// reset them. The shard is locked.
func (sh *userShard) keepBuckets(u *User, now time.Duration) {
	key, kept := u.Key, buckets{u.limit.v.Load(), u.work.v.Load(), u.casts.v.Load()}
	refill := time.Duration(max(kept.commands, kept.work, kept.casts))*time.Microsecond - now
	if refill <= 0 {
		return
	}
	if sh.departed == nil {
		sh.departed = map[UserKey]buckets{}
	}
	sh.departed[key] = kept
	time.AfterFunc(refill, func() {
		sh.Lock()
		defer sh.Unlock()
		if sh.departed[key] == kept {
			delete(sh.departed, key)
		}
	})
}

// restoreBuckets gives a new User the rate limits that keepBuckets has kept. The shard is locked.
func (sh *userShard) restoreBuckets(u *User) {
	kept := sh.departed[u.Key]
	delete(sh.departed, u.Key)
	u.limit.v.Store(kept.commands)
	u.work.v.Store(kept.work)
	u.casts.v.Store(kept.casts)
}
