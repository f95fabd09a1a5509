package presence

import "time"

// Class is a kind of device.
type Class uint8

const (
	NoClass Class = iota
	Desktop
	Mobile
	Web
	TV
	Bot
	classes
)

// Mask is a set of fields, the things that audience rules decide about.
type Mask uint8

const (
	FieldState Mask = 1 << iota
	FieldLastSeen
	FieldStatus
	FieldDevices
	FieldActivity
	FieldTyping
	FieldReceipts

	NoFields  Mask = 0
	AllFields Mask = 1<<7 - 1

	// FieldBucket stands in a row's mask in place of FieldLastSeen when the server
	// gives strangers a coarse last seen. No rule names it.
	FieldBucket Mask = 1 << 7

	// FieldAdd is the rule for who may add the user to rooms. It shows nothing, and so stands in no mask.
	FieldAdd Mask = 1 << 7

	// noMask is one that no audience gives: who may not see the state sees nothing. It stands in the row of a user who is
	// pending when nobody knows which mask the edge has.
	noMask = FieldLastSeen

	fields = 7
)

// Rule says who may see a field.
type Rule uint8

const (
	Everyone Rule = iota
	Contacts
	ContactsExcept
	Only
	Nobody
)

// Bucket is a coarse last seen.
type Bucket uint8

const (
	NoBucket Bucket = iota
	Recently        // less than 3 days
	Week
	Month
	LongAgo
)

// View is what a user shows to those who may see the fields in a mask. Views are
// immutable after they left the core; the zero View is offline with nothing to show.
type View struct {
	State    State
	Reason   Reason // with Offline
	Bucket   Bucket // only in masked views, in place of LastSeen
	Joinable bool   // seen with FieldActivity
	Details
	Devices  []DeviceRow // by class, the last active first
	LastSeen time.Time   // with Offline; exact here, Masked rounds it
	Since    time.Time   // when State began
}

// DeviceRow is the best state among the devices of one class.
type DeviceRow struct {
	Class Class
	State State
}

// Watcher is who wants to see, with the fields it hides from everyone itself
// (reciprocity). The zero Watcher is a stranger.
type Watcher struct {
	User   string
	Hidden Mask
}

// Codes of sessions and outboxes alone.
const (
	DeviceLimit  Code = 3
	RevokedToken Code = 4
	StaleAttempt Code = 9  // a newer socket of the session is attached
	NotAttached  Code = 10 // the conn is not the session's current one
	OutboxFull   Code = 12
	Blocked      Code = 15 // by the one who is refused
)

// Close codes of the conns that a user's activation orders closed.
const (
	CloseRevoked     = 4505 // kicked or revoked
	CloseDeviceLimit = 4506
	CloseReplaced    = 4510 // a newer conn of the same device took over
)
