package conn

import (
	"sync/atomic"

	"muster/actors/link"
	"muster/clients/wire"
)

const (
	minPause   = 3000   // ms without a turn of the wheel, after which clients may have given up on this node
	afterPause = 2000   // ms that the node takes to notice the sockets that ended during a pause
	longPause  = 10_000 // ms after which the shards have given up on this node
)

// pauses detects that the process was frozen or starved. Times are in clock ms.
type pauses struct{ lastTurn, length, noticedBy atomic.Int64 }

// recordTurn is called in each turn of the wheel. It returns the time since the previous one.
func (p *pauses) recordTurn(now int64) (gap int64) {
	gap = now - p.lastTurn.Load()
	if gap >= minPause {
		p.length.Store(gap)
		p.noticedBy.Store(now + afterPause)
	}
	p.lastTurn.Store(now)
	return gap
}

// recent returns the length of a pause that has just ended, or 0. Other goroutines may run before the wheel does.
func (p *pauses) recent(now int64) int64 {
	if gap := now - p.lastTurn.Load(); gap >= minPause {
		return gap
	}
	if now < p.noticedBy.Load() {
		return p.length.Load()
	}
	return 0
}

// Thawing reports whether the process has just resumed from a long pause. Its sockets may then belong to users who have
// left long ago, and announcing them would bring those users back.
func (srv *Server) Thawing() bool { return srv.pauses.recent(srv.Now()) >= longPause }

// checkPause closes the sockets after a pause that no client can have sat out.
func (srv *Server) checkPause(now int64) {
	gap := srv.pauses.recordTurn(now)
	if limit := srv.cfg.ClientDetection.Milliseconds(); limit > 0 && gap > limit {
		srv.Shed(1)
	}
}

// isOwnFailure reports whether a socket ends through a failure of Muster, which gives its session the failure grace.
// That also stops a player's clock, so nothing that a client sends may decide it.
func (srv *Server) isOwnFailure(why CloseReason) bool {
	if why.Cause != link.Cause_SILENCE && why.Cause != link.Cause_GONE {
		return false
	}
	return why.Code == wire.CloseCutOff || srv.pauses.recent(srv.Now()) > 0
}
