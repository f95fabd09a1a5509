package presence

import (
	"time"

	"muster/clients/wire"
)

// Output is what the caller of User.Step must do, in this order: make Records durable,
// order Closes, answer with Reply; Publish goes to the Shard (StepReport).
type Output struct {
	Records  []Record
	Publish  *Shown // nil if nothing changed
	Closes   []CloseConn
	Deliver  []Delivery    // after Reply
	Contacts []RelationRow // changed, sorted; to the edges with conns of the user (Publish.Edges, never nil then)
	Reply    Reply
}

// Reply answers the input. Code OK or why not; Message is for humans. Session to Outbox are set
// for an accepted Attach, Published for Publish, Relation for Contact.
type Reply struct {
	Code    Code
	Message string
	Session string
	Resumed bool // the session continued, with its claims
	Hidden  Mask // reciprocity: fields that the user hides from everyone
	// The device's last user input, as it counts, and whether it is away.
	ActiveAt time.Time
	Away     bool
	Self     *Self
	Outbox   *Delivery // if Attach named a position; more may follow in Output.Deliver

	Published *Published
	Relation  *RelationRow
	Wire      *wire.Reply // to a Command; nil: done
	Refused   []string    // users whose rows met the limit in Message, where the others were taken

	// AwaitsTransfers: another user may be at a limit. The answer is to be given when the transfers of this step have
	// an outcome.
	AwaitsTransfers bool
}

// CloseConn orders an edge to close a conn. The edge must answer with Detach (Kicked), as
// after a refused Attach: an announcement that still names the conn may have crossed it.
type CloseConn struct {
	Conn   Conn
	Code   uint32 // close code
	Reason string
}

// Shown is what a user shows now, complete, for its Shard. Immutable.
type Shown struct {
	View       *View
	Audience   *Audience // nil: the application's
	Presumed   bool      // nothing but a presumed session: View is a guess
	Self       *Self     // nil when no edge needs it
	Resight    *uint64   // Self.Sight, if that has changed and Self is nil
	Edges      []Edge    // that hold live conns, sorted, each once
	GraceEdges []Edge    // the last edges of the sessions in grace, which update those sessions' rooms
	Live       int       // sessions with a conn
	Detached   int       // sessions without one, in grace
	Lost       int       // sessions that this step detached without a goodbye, less those that it brought back
	LostAt     time.Time // when the last session in grace was lost; zero if none is
	Until      time.Time // when View or Audience end by themselves; zero: never
}

// Self is the user's own, exact view.
type Self struct {
	View      View // as if visible to everyone
	Invisible bool
	Claims    []Claim     // all, the winner first; TTL is what is left
	Rules     []FieldRule // all fields, in the order of the bits; nil: the application's
	Grants    []Grant     // TTL is what is left
	Everyone  Mask        // what a stranger may see
	Hidden    Mask        // fields whose rule is Nobody
	Sight     uint64      // see Audience.sight
}
