package presence

import "muster/actors/core"

// Aliases for the types that all state machines share.
type (
	Key     = core.Key
	Edge    = core.Edge
	Conn    = core.Conn
	Version = core.Version
	State   = core.State
	Cause   = core.Cause
	Reason  = core.Reason
	Code    = core.Code
)

const (
	OK         = core.OK
	BadRequest = core.BadRequest
	Limit      = core.Limit
	NotFound   = core.NotFound
	Busy       = core.Busy
	IDExpired  = core.IDExpired
	IDReused   = core.IDReused

	Offline = core.Offline
	Away    = core.Away
	DND     = core.DND
	Online  = core.Online

	NoCause  = core.NoCause
	Bye      = core.Bye
	Gone     = core.Gone
	Silence  = core.Silence
	Drain    = core.Drain
	Kicked   = core.Kicked
	Revoked  = core.Revoked
	NodeLost = core.NodeLost
	Expired  = core.Expired

	NoReason       = core.NoReason
	ReasonExplicit = core.ReasonExplicit
	ReasonTimeout  = core.ReasonTimeout
	ReasonKicked   = core.ReasonKicked
	ReasonNodeLost = core.ReasonNodeLost
	ReasonExpired  = core.ReasonExpired
)
