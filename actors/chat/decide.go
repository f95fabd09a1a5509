package chat

import (
	"slices"

	"muster/actors/core"
	"muster/clients/wire"
)

// Reach is what a user's shard knows of whether and where a push would reach it.
type Reach struct {
	Unknown     bool  // edges are still telling who is there
	ActiveUntil int64 // a device is active, unless it sees more input, Unix ms
	DND         bool
	Devices     []wire.PushDevice

	List    core.Rows // of the user's conversations
	Outbox  *Unread   // what no device has acked
	Reading bool      // a device is given the outbox
}

// pushEvery is the least time between two pushes about one room, or the outbox, in ms.
const pushEvery = 30_000

// What becomes of a message.
const (
	pushed    = "pushed"
	held      = "held"
	dropped   = "dropped"
	cancelled = "cancelled"
)

// verdict is that, and why.
type verdict struct {
	what, why string
	until     int64 // of what is held: when to decide again, Unix ms
}

// decide is the rule of push, for a message that is unread. kept is its conversation; nil: it is in the outbox.
func (r *Reach) decide(now int64, kept *Kept, n *Note, t *Teaser) verdict {
	switch {
	case kept.GetSettings().GetMutedUntil() > uint64(now) && !t.Mention:
		return verdict{what: dropped, why: "muted"}
	case r.Unknown:
		return verdict{held, "settling", now + 1000}
	case r.DND && t.Class != "critical":
		return verdict{what: dropped, why: "dnd"}
	case now < r.ActiveUntil:
		return verdict{held, "active", r.ActiveUntil}
	case kept == nil && r.Reading && now < n.Since+roundEvery: // as rooms wait for who has got a message
		return verdict{held, "connected", n.Since + roundEvery}
	case now < n.PushedAt+pushEvery:
		return verdict{held, "recent", n.PushedAt + pushEvery}
	}
	return verdict{what: pushed, why: "away"}
}

// waiting is the message that is to be decided on; nil: there is none. One that is urgent stands for those after it.
func (n *Note) waiting() *Teaser {
	for _, t := range []*Teaser{n.Unread.GetUrgent(), n.Unread.GetLast()} {
		if t.GetOffset() > n.Decided {
			return t
		}
	}
	return nil
}

// close ends the wait. Who has said what is not kept longer than it is needed.
func (n *Note) close() {
	n.Decided, n.Since, n.Why = max(n.Decided, n.Unread.Last.GetOffset()), 0, ""
	n.Unread.Last, n.Unread.Urgent = nil, nil
}

// void says why a message is not to be shown any more; "": it is.
func (u *Unread) void(offset uint64) string {
	switch {
	case slices.Contains(u.Deleted, offset):
		return "deleted"
	case offset <= u.Read:
		return "read"
	case offset > u.Last.GetOffset():
		return "gone"
	}
	return ""
}
