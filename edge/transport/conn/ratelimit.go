package conn

import (
	"math"
	"sync"
	"sync/atomic"
	"time"

	"muster/clients/wire"
)

const (
	abuseFactor  = 3                // a socket that exceeds its rate limit by this factor is closed
	ackFactor    = 10               // acks have this multiple of the limit, because a client may ack every entry
	maxAdmitWait = 20 * time.Second // the longest that a new session is told to wait
)

// gcra is a token bucket in eight bytes (the generic cell rate algorithm). It holds the time, in microseconds, at
// which the bucket is full again. The zero value is a full bucket.
type gcra int64

// take removes a token from a bucket of burst tokens that refills at rate per second. If the bucket is empty, it
// returns how long to wait.
func (g *gcra) take(now time.Duration, rate, burst float64) (wait time.Duration, ok bool) {
	each := 1e6 / rate
	t := now.Microseconds()
	full := max(int64(*g), t)
	if early := full - t - int64(each*(burst-1)); early > 0 {
		return time.Duration(early) * time.Microsecond, false
	}
	*g = gcra(full + int64(each))
	return 0, true
}

// sharedGCRA is a gcra that is safe for concurrent use.
type sharedGCRA struct{ v atomic.Int64 }

func (g *sharedGCRA) take(now time.Duration, rate, burst float64) (wait time.Duration, ok bool) {
	for {
		old := g.v.Load()
		next := gcra(old)
		if wait, ok = next.take(now, rate, burst); !ok {
			return wait, false
		}
		if g.v.CompareAndSwap(old, int64(next)) {
			return 0, true
		}
	}
}

// admission limits the rate of handshakes and new sessions.
type admission struct {
	mu             sync.Mutex
	fresh, resumed gcra
	lastRetry      time.Duration // when the most recently rejected new session was told to retry
}

// Admit takes a token for a new session, or one from the larger bucket for handshakes and resumed sessions. If there
// is none, it returns how long the client should wait.
func (srv *Server) Admit(resume bool) (wait time.Duration, ok bool) {
	a, cfg := &srv.admission, &srv.cfg
	a.mu.Lock()
	defer a.mu.Unlock()
	now := time.Since(srv.start)
	if resume {
		return a.resumed.take(now, cfg.AdmitResume, cfg.Burst*cfg.AdmitResume)
	}
	if wait, ok = a.fresh.take(now, cfg.AdmitNew, cfg.Burst*cfg.AdmitNew); ok {
		return 0, true
	}
	// Each client gets its own retry time. If all came back for the next token, their handshakes would cost as much as
	// rejecting them saves.
	each := time.Duration(float64(time.Second) / cfg.AdmitNew)
	a.lastRetry = min(max(a.lastRetry+each, now+wait), now+maxAdmitWait)
	return a.lastRetry - now, false
}

// rateLimits are the buckets of one socket. Exceeding soft or casts rejects a command. Exceeding another closes the
// socket. They belong to the reading goroutine, except for casts, to which hubs charge the fan-out.
type rateLimits struct {
	soft, hard, acks, hardCasts gcra
	casts                       sharedGCRA
}

// RateLimits returns the limits to announce to clients.
func (srv *Server) RateLimits() *wire.SessionLimits {
	cfg := &srv.cfg
	limit := func(rate, burst float64) *wire.RateLimit {
		burst = min(max(burst, 1), math.MaxInt32)
		return &wire.RateLimit{IntervalUs: uint64(math.Ceil(1e6 / rate)), Burst: uint32(burst)}
	}
	rate, burst := min(cfg.ConnRate, cfg.UserRate), min(cfg.ConnBurst, cfg.Burst*cfg.UserRate)
	return &wire.SessionLimits{
		Commands: limit(rate, burst), Casts: limit(castFactor*rate, castFactor*burst),
		Acks: limit(ackFactor*cfg.ConnRate, ackFactor*cfg.ConnBurst),
	}
}

// ChargeCommand returns an error if a command exceeds a rate limit. Only the reading goroutine may call it.
func (s *Socket) ChargeCommand(c *wire.Command) *wire.Error {
	s.server.Count.Commands.Add(1)
	wait, ok, abusive := s.takeTokens(c)
	switch {
	case ok:
		return nil
	case abusive:
		s.Close(rateLimited)
	default:
		s.server.Count.RateLimited.Add(1)
	}
	return wire.CodeRateLimited.Error("", wait)
}

// takeTokens charges a command to its socket and its user. A client is abusive if it ignores RATE_LIMITED errors,
// or acks far more often than necessary.
func (s *Socket) takeTokens(c *wire.Command) (wait time.Duration, ok, abusive bool) {
	now, rate, burst := time.Since(s.server.start), s.server.cfg.ConnRate, s.server.cfg.ConnBurst
	if CountsAsCast(c) {
		return s.chargeCast(c.GetCast(), now)
	}
	if c.GetAck() != nil && !s.Is(Sessionless) { // a sessionless socket has new buckets for every command
		_, ok := s.limit.acks.take(now, ackFactor*rate, ackFactor*burst)
		return 0, ok, !ok
	}
	if _, ok := s.limit.hard.take(now, abuseFactor*rate, abuseFactor*burst); !ok {
		return 0, false, true
	}
	if wait, ok = s.limit.soft.take(now, rate, burst); ok && s.User != nil {
		wait, ok = s.server.chargeUser(s.User, now)
	}
	if ok && len(c.GetWatch().GetProfiles()) > 0 {
		s.chargeExtraCommand(now)
	}
	return wait, ok, false
}

// chargeExtraCommand charges for a command that does the work of two. It overdraws the buckets, because they may be
// too small to ever hold two tokens.
func (s *Socket) chargeExtraCommand(now time.Duration) {
	cfg := &s.server.cfg
	s.limit.soft += gcra(1e6 / cfg.ConnRate)
	if s.User != nil {
		s.User.limit.add(now, time.Duration(float64(time.Second)/cfg.UserRate))
	}
}

func (srv *Server) chargeUser(u *User, now time.Duration) (wait time.Duration, ok bool) {
	return u.limit.take(now, srv.cfg.UserRate, srv.cfg.Burst*srv.cfg.UserRate)
}

// ChargeRelay charges a user for a frame that is relayed to another node. It returns an error if the limit is exceeded.
func (srv *Server) ChargeRelay(user UserKey, frame []byte) *wire.Error {
	charge := srv.chargeUser
	if hasOnlyCasts(frame) {
		charge = srv.chargeUserCast
	}
	if wait, ok := charge(srv.PinUser(user), time.Since(srv.start)); !ok {
		srv.Count.RateLimited.Add(1)
		return wire.CodeRateLimited.Error("", wait)
	}
	return nil
}

// chargeFrame charges a frame that is not a Muster command. It closes a socket that sends far too many.
func (s *Socket) chargeFrame() (ok bool) {
	cfg := &s.server.cfg
	if _, ok = s.limit.hard.take(time.Since(s.server.start), abuseFactor*cfg.ConnRate, abuseFactor*cfg.ConnBurst); !ok {
		s.Close(rateLimited)
	}
	return ok
}
