package conn

import (
	"context"
	"math/rand/v2"
	"time"

	"muster/actors/link"
	"muster/clients/wire"
)

const (
	drainStep    = 100 * time.Millisecond
	drainRetry   = 1000            // the most ms that a client is told to wait before it reconnects
	drainOverlap = 10_000          // ms that the old socket stays open after that, so that the new one can take over
	drainRest    = 8 * time.Second // from the end of the window until all remaining sockets are closed
	cutOffSpread = 5000            // ms over which CutOff closes the sockets of a shard
)

// Draining reports whether the server has stopped accepting connections.
func (srv *Server) Draining() bool { return srv.draining.Load() }

// Drain asks all clients to reconnect elsewhere, spread over the drain window, and returns when they have gone. If ctx
// ends first, Drain closes the remaining sockets at once and returns ctx's error.
func (srv *Server) Drain(ctx context.Context) error {
	srv.draining.Store(true)
	var list []*Socket
	srv.Sockets.Each(func(s *Socket) { list = append(list, s) })
	rand.Shuffle(len(list), func(i, j int) { list[i], list[j] = list[j], list[i] })
	ticker := time.NewTicker(drainStep)
	defer ticker.Stop()
	began, window, asked := time.Now(), srv.cfg.DrainWindow, 0
	for srv.Sockets.Len() > 0 {
		age, interrupted := time.Since(began), ctx.Err() != nil
		due := len(list)
		if age < window && !interrupted {
			due = int(int64(len(list)) * int64(age) / int64(window))
		}
		for ; asked < due; asked++ {
			list[asked].requestReconnect()
		}
		if age >= window+drainRest || interrupted {
			break
		}
		select {
		case <-ctx.Done():
		case <-ticker.C:
		}
	}
	srv.Sockets.Each(func(s *Socket) { s.Close(drained) })
	end := time.Now().Add((closeTimeout + 2*tick) * time.Millisecond)
	for srv.Sockets.Len() > 0 && time.Now().Before(end) {
		<-ticker.C
	}
	return ctx.Err()
}

// requestReconnect asks a client to open a new socket before this one closes.
func (s *Socket) requestReconnect() {
	if s.Phase() != Live || s.speaker != nil {
		s.Close(drained)
		return
	}
	retry := rand.Int64N(drainRetry)
	s.pushReconnect(retry)
	at := s.server.Now() + retry + drainOverlap
	s.deadline.Store(at)
	s.server.wheel.schedule(s, at)
}

func (s *Socket) pushReconnect(afterMs int64) {
	s.Push(&wire.Push{Reconnect: &wire.ReconnectPush{
		Code: uint32(wire.CloseDrain), Reason: wire.CloseDrain.Reason(), RetryAfterMs: uint64(afterMs),
	}})
}

// CutOff closes sockets that depend on an unreachable shard, so that their clients try another edge node. overdue
// holds, for each shard, the ms since its sockets became due. Called every second, CutOff closes a share of them each
// time.
func (srv *Server) CutOff(overdue *[link.Shards]int64) {
	srv.Sockets.Each(func(s *Socket) {
		var ms int64
		if s.Phase() == Live {
			ms = overdue[s.User.Shard]
		}
		if s.speaker != nil {
			for n, needs := 0, s.speaker.Shards(); n < link.Shards; n++ {
				ms = max(ms, overdue[n]*int64(needs>>n&1))
			}
		}
		if ms > int64(scramble(s.ID/maxSockets))%cutOffSpread {
			s.Fail(wire.CloseCutOff)
		}
	})
}
