// Package core has the words that the pure cores share: who is meant, over which socket, and why that ended. It decides
// nothing, so that a new kind of actor needs no other.
package core

import (
	"cmp"
	"hash/fnv"
	"time"
)

// Key names a user: its application (tenant) and its id there.
type Key struct{ App, ID string }

// Compare orders keys by application, and then by ID.
func (k Key) Compare(other Key) int {
	return cmp.Or(cmp.Compare(k.App, other.App), cmp.Compare(k.ID, other.ID))
}

// Actor names an actor of any kind. Without a kind it is a user, as in all that was stored before others had rows.
type Actor struct {
	Kind string
	Key
}

// Edge names one edge process. A restarted edge is a new incarnation.
type Edge struct {
	Name        string
	Incarnation uint64
}

// Conn returns the connection with an ID on this edge process.
func (e Edge) Conn(id uint64) Conn { return Conn{e.Name, e.Incarnation, id} }

// Compare orders edge processes by name, and then by incarnation.
func (e Edge) Compare(other Edge) int {
	return cmp.Or(cmp.Compare(e.Name, other.Name), cmp.Compare(e.Incarnation, other.Incarnation))
}

// Conn names one live socket: the edge process that holds it and its number there.
type Conn struct {
	Edge        string
	Incarnation uint64
	ID          uint64
}

// Holder is the edge that holds the conn.
func (c Conn) Holder() Edge { return Edge{c.Edge, c.Incarnation} }

// Version orders what a user shows. Term is the shard's; Number comes from the shard's counter.
type Version struct {
	Term   uint64
	Number uint64
}

// Less reports whether v is older than w.
func (v Version) Less(w Version) bool {
	return v.Term < w.Term || v.Term == w.Term && v.Number < w.Number
}

// State is what a user or a device shows. Public states are Offline, Away, DND and Online.
type State uint8

const (
	Offline State = iota
	Away
	DND
	Online
)

// Cause says why a conn ended; it decides the grace.
type Cause uint8

const (
	NoCause  Cause = iota
	Bye            // goodbye or close code 1000
	Gone           // close code 1001, or TCP closed without a goodbye
	Silence        // no answer to a ping; slow, rate limited, cut off
	Drain          // the edge is going down in good order
	Kicked         // ended by the application or another device
	Revoked        // its token was revoked
	NodeLost       // its edge died
	Replaced       // a newer conn of the session took over
	Expired        // its token expired
)

// Goodbye reports that the session ends with its conn and cannot be resumed.
func (c Cause) Goodbye() bool { return c == Bye || c == Kicked || c == Revoked }

// Reason is what others are told about going offline or leaving.
type Reason uint8

const (
	NoReason Reason = iota
	ReasonExplicit
	ReasonTimeout
	ReasonKicked
	ReasonNodeLost
	ReasonExpired
)

// Reason is what others are told.
func (c Cause) Reason() Reason {
	switch c {
	case Bye:
		return ReasonExplicit
	case Kicked, Revoked:
		return ReasonKicked
	case NodeLost:
		return ReasonNodeLost
	case Expired:
		return ReasonExpired
	}
	return ReasonTimeout
}

// Words on the wire.
var (
	States = [...]string{"offline", "away", "dnd", "online"}
	causes = [...]string{
		"", "bye", "gone", "silence", "drain", "kicked", "revoked", "node_lost", "replaced", "expired",
	}
	reasons = [...]string{"", "explicit", "timeout", "kicked", "node_lost", "expired"}
)

// Word is the one of a number, "?" if it has none.
func Word[T ~uint8](words []string, i T) string {
	if int(i) < len(words) {
		return words[i]
	}
	return "?"
}

// String returns the state's name on the wire.
func (s State) String() string { return Word(States[:], s) }

// String returns the cause in one word; NoCause is empty.
func (c Cause) String() string { return Word(causes[:], c) }

// String returns the reason's name on the wire.
func (r Reason) String() string { return Word(reasons[:], r) }

// Code says how an input ended. The numbers are those of the link's schema.
type Code uint8

const (
	OK         Code = 0
	BadRequest Code = 1
	Limit      Code = 2 // a bound was reached; the message names it
	NotFound   Code = 5
	Denied     Code = 6
	Busy       Code = 7  // for now
	IDExpired  Code = 13 // the client id is older than the dedupe window, or too far ahead
	IDReused   Code = 14 // the client id came with another body
	Conflict   Code = 17 // somebody has changed it meanwhile
	Slow       Code = 18 // too soon after the last one
	Ended      Code = 19 // it was there, and is not any more
	Full       Code = 20 // the codes of lobbies, as clients have them
	Locked     Code = 21
	Banned     Code = 22
	NotMember  Code = 23
	Elsewhere  Code = 24
	WrongBuild Code = 25
)

// Hash stands for a user in a row that an erasure of that user does not visit. It is stored, so it never changes.
func Hash(user string) uint64 {
	h := fnv.New64a()
	h.Write([]byte(user))
	return h.Sum64()
}

// Earlier is the earlier of two times; 0 is never.
func Earlier(a, b int64) int64 {
	if a == 0 || b != 0 && b < a {
		return b
	}
	return a
}

// Millis returns a time in Unix ms, or 0 for the zero time.
func Millis(t time.Time) int64 {
	if t.IsZero() {
		return 0
	}
	return t.UnixMilli()
}

// FromMillis is the inverse of Millis.
func FromMillis(ms int64) time.Time {
	if ms == 0 {
		return time.Time{}
	}
	return time.UnixMilli(ms).UTC()
}
