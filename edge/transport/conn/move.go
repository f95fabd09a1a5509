package conn

import (
	"cmp"
	"context"
	"slices"
	"time"

	"muster/clients/wire"
	"muster/internal/sleep"
)

// quietAfter is how many ms after its last frame a client is probably neither typing nor playing.
const quietAfter = 3000

// askedToMove marks a socket that Move has chosen. A client that stays is not asked again.
var askedToMove = NewFlag()

// Move asks up to n clients to reconnect, spread over a window, and returns how many it has asked. Unlike Drain, it
// closes nothing: a client that ignores the request, or cannot open another socket, keeps the one that it has.
func (srv *Server) Move(ctx context.Context, n int, window time.Duration) (asked int) {
	list := srv.nextToMove(n)
	began := time.Now()
	for i, s := range list {
		due := began.Add((window * time.Duration(i) / time.Duration(len(list))).Truncate(drainStep))
		if wait := time.Until(due); wait > 0 && !sleep.For(ctx, wait) {
			break
		}
		if s.movable() {
			s.Set(askedToMove, true)
			s.pushReconnect(0)
			asked++
		}
	}
	return asked
}

// movable reports whether a client can switch sockets unnoticed. The client of a dialect cannot resume, so it would
// miss events. One in the background may be suspended halfway. A game server would miss casts, and leaves soon anyway.
func (s *Socket) movable() bool {
	if s.Phase() != Live || s.speaker != nil || s.Is(Sessionless|Inactive|askedToMove) {
		return false
	}
	_, isGameServer := wire.LaunchOf(s.User.Key.ID)
	return !isGameServer
}

// nextToMove returns up to n movable sockets. Quiet ones come first, because casts and typing indicators are not
// resumed. Among those the oldest come first, so that the same clients do not move again and again.
func (srv *Server) nextToMove(n int) []*Socket {
	var quiet, busy []*Socket
	now := srv.Now()
	srv.Sockets.Each(func(s *Socket) {
		switch {
		case !s.movable():
		case now-s.lastRead.Load() >= quietAfter:
			quiet = append(quiet, s)
		default:
			busy = append(busy, s)
		}
	})
	byAge := func(a, b *Socket) int { return cmp.Compare(a.ID, b.ID) }
	slices.SortFunc(quiet, byAge)
	slices.SortFunc(busy, byAge)
	list := append(quiet, busy...)
	return list[:min(n, len(list))]
}
