package conn

import (
	"sync/atomic"

	"muster/actors/link"
	"muster/clients/wire"
)

const (
	minPause   = 3000 // ms without a turn of the wheel, after which clients may have given up on this node
	afterPause = 2000 // ms that the node takes to notice the sockets that ended during a pause
)

// pauses detects that the process was frozen or starved. Times are in clock ms.
type pauses struct{ lastTurn, noticedBy atomic.Int64 }

// recordTurn is called in each turn of the wheel.
func (p *pauses) recordTurn(now int64) {
	if now-p.lastTurn.Load() >= minPause {
		p.noticedBy.Store(now + afterPause)
	}
	p.lastTurn.Store(now)
}

// isRecent reports whether a pause has just ended. A socket's reader may run before the wheel does.
func (p *pauses) isRecent(now int64) bool {
	return now-p.lastTurn.Load() >= minPause || now < p.noticedBy.Load()
}

// isOwnFailure reports whether a socket ends through a failure of Muster, which gives its session the failure grace.
// That also stops a player's clock, so nothing that a client sends may decide it.
func (srv *Server) isOwnFailure(why CloseReason) bool {
	if why.Cause != link.Cause_SILENCE && why.Cause != link.Cause_GONE {
		return false
	}
	return why.Code == wire.CloseCutOff || srv.pauses.isRecent(srv.Now())
}
