package row

import "muster/actors/core"

// A shard's GraceClock is stored like the row of a durable actor, but no such actor is ever loaded.
var (
	GraceClockOwner = core.Actor{Kind: "grace"}
	GraceClockRow   = core.Row{Kind: 'c'}
)
