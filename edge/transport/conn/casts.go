package conn

import (
	"time"

	"muster/actors/link"
	"muster/clients/wire"
)

// Casts have buckets of their own, so that a stream of them leaves the budget for commands untouched. These hold
// castFactor times as many tokens, and a cast takes between one and castFactor, by its size or its recipients. The most
// expensive casts therefore still get the rate of commands.
const castFactor = 6

// CountsAsCast reports whether a command is charged to the buckets for casts.
func CountsAsCast(c *wire.Command) bool { return c.GetCast() != nil || c.GetRoomEnter().GetInfoOnly() }

// castTokens returns what a cast costs by its size, which is known before it is sent.
func castTokens(m *wire.Cast) int {
	return min(1+max(len(m.GetBody())-1, 0)/wire.MaxCast, castFactor)
}

// chargeCast is takeTokens for a cast.
func (s *Socket) chargeCast(m *wire.Cast, now time.Duration) (wait time.Duration, ok, abusive bool) {
	rate, burst := castFactor*s.server.cfg.ConnRate, castFactor*s.server.cfg.ConnBurst
	if _, ok := s.limit.hardCasts.take(now, abuseFactor*rate, abuseFactor*burst); !ok {
		return 0, false, true
	}
	if wait, ok = s.limit.casts.take(now, rate, burst); ok && s.User != nil {
		wait, ok = s.server.chargeUserCast(s.User, now)
	}
	if ok {
		s.addCastTokens(castTokens(m)-1, now)
	}
	return wait, ok, false
}

func (srv *Server) chargeUserCast(u *User, now time.Duration) (wait time.Duration, ok bool) {
	rate := castFactor * srv.cfg.UserRate
	return u.casts.take(now, rate, srv.cfg.Burst*rate)
}

// ChargeFanout charges the sender of a cast for the work that its shard has reported. It may overdraw the buckets.
func (s *Socket) ChargeFanout(m *wire.Cast, work int) {
	tokens := min((work*castFactor+link.WorkPerCommand-1)/link.WorkPerCommand, castFactor)
	s.addCastTokens(tokens-castTokens(m), time.Since(s.server.start))
}

func (s *Socket) addCastTokens(n int, now time.Duration) {
	if n <= 0 {
		return
	}
	share := float64(n) / castFactor * float64(time.Second)
	s.limit.casts.add(now, time.Duration(share/s.server.cfg.ConnRate))
	if s.User != nil {
		s.User.casts.add(now, time.Duration(share/s.server.cfg.UserRate))
	}
}

// hasOnlyCasts reports whether every line of a frame counts as a cast.
func hasOnlyCasts(frame []byte) (only bool) {
	lines, err := wire.Lines(frame)
	if err != nil {
		return false
	}
	for line := range lines {
		if c := new(wire.Command); wire.Decode(line, c) != nil || !CountsAsCast(c) {
			return false
		}
		only = true
	}
	return only
}
