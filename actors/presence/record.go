package presence

import (
	"slices"
	"time"
)

// Record is a durable change of one user. Its kind is declared by its two methods, which stand in this file and in
// restore.go, and by a line of the table in package row.
type Record interface {
	Row() RecordRow
	restore(*User) // takes it over, in any order
}

// RecordRow is the row of the user that a record sets or removes: what Fold, the keys and the expiry index must know of
// it. A later record of the same row replaces an earlier one.
type RecordRow struct {
	Kind   byte // its letter in keys; 0: no row that another record would replace
	ID     string
	Client ID // with ID, of a dedupe row
	Offset uint64
	Gone   bool      // it is removed
	Ends   time.Time // when what it holds ends by itself; zero: it does not
}

// Letters of rows that more than one record, or another package, speaks of.
const (
	ofMarker   = 1 // no letter: it is the profile
	ofDedupe   = 2 // stands elsewhere
	OfAudience = 'a'
	OfClaim    = 'c'
	OfDevice   = 'd'
	OfRelation = 'g'
	OfRevoked  = 'k'
	OfNotify   = 'n'
	OfCursor   = 'p'
	OfEntry    = 'z'
)

// HeldClaim is a claim that belongs to the user, with its end (zero: none) and order.
type HeldClaim struct {
	Claim Claim
	Until time.Time
	At    time.Time
}

// Records. Each replaces the record of the same kind (and id): Restore folds them.
type (
	// ClaimSet is a durable claim; ClaimEnded removes it.
	ClaimSet   struct{ HeldClaim }
	ClaimEnded struct{ ID string }
	// InvisibleSet is the invisible flag with what the user shows meanwhile.
	InvisibleSet struct {
		On       bool
		LastSeen time.Time
		Claims   []HeldClaim // durable ones as others may still see them
	}
	// RulesSet holds the user's rules and grants.
	RulesSet struct {
		Rules  []FieldRule
		Grants []HeldGrant
	}
	// RelationSet is the relation to one user. With the zero Relation the row goes.
	RelationSet struct {
		Other    string
		Relation Relation
		Asked    uint64 // serial of the user's last request
		Heard    uint64 // serial of the other's last request
	}
	// Revocations holds the cut, and revoked tokens that have no record of their own.
	Revocations struct {
		Before int64
		Tokens []RevokedJTI
	}
	// TokenRevoked is one revoked token; TokenForgotten removes it. All is what is revoked then, for stores where that
	// is one record; Restore does not take it.
	TokenRevoked struct {
		RevokedJTI
		All AllRevoked `json:"-"`
	}
	TokenForgotten struct {
		JTI string
		All AllRevoked `json:"-"`
	}
	// Marker is lazy: it is written with the next group commit and opens no gate.
	Marker struct {
		Online        bool
		LastSeen      time.Time // last input, as others may know it; of who is online: the last one, to the minute
		LastConnected time.Time
		Since         time.Time // of the state with which the transition began
		Reason        Reason
	}
)

// Clamp replaces times that are over a minute ahead, which a wrong clock has noted; false if there are none.
func (m *Marker) Clamp(now time.Time) (changed bool) {
	for _, at := range []*time.Time{&m.LastSeen, &m.LastConnected, &m.Since} {
		if at.Sub(now) > time.Minute {
			*at, changed = now, true
		}
	}
	return changed
}

// Records of the outbox.
type (
	// OutboxSet is the stream. Entries up to Trimmed are gone, whether or not their
	// rows still are there. A new entry does not write it: the head is the last entry's
	// offset if that is higher. Nor is it firm where only acks have dropped entries.
	OutboxSet struct {
		Epoch   uint64
		Head    uint64 // the last offset given
		Trimmed uint64
		Gaps    []Gap // why offsets are gone, ascending, at most 64; the rest: GapAcked
		Lazy    bool
	}
	// EntryPut is a new entry. Body is empty when given to Restore: the core does not read
	// it. If it has hours, it stands for a SenderSet of its sender.
	EntryPut struct {
		Entry   Entry
		Body    string
		Floor   ID
		Hours   []HourCount
		Indexed bool // the user's row in the expiry index is there: another entry wakes the user at that time
	}
	// EntriesDropped removes the entries of a range, both ends included. With GapAcked
	// it is lazy.
	EntriesDropped struct {
		From, To uint64
		Reason   GapReason
	}
	// DedupeSet remembers a client id for 25 hours from the hour in the id. Restore does
	// not take it: the shell looks it up (Publish.Known).
	DedupeSet struct {
		Sender        string
		ID            ID
		Epoch, Offset uint64
		At            time.Time
		Digest        uint64
	}
	// DedupeGone removes one before its time.
	DedupeGone struct {
		Sender string
		ID     ID
	}
	// SenderSet counts the dedupe rows of a sender by the hour of their ids (Unix
	// hours, ascending). Unknown ids up to Floor are expired. Entries up to Offset say
	// nothing newer. Without hours the row goes. It is written when the last entry of the
	// sender goes, firm unless that was acked, and for what a blocked sender sends.
	SenderSet struct {
		Sender string
		Floor  ID
		Hours  []HourCount
		Offset uint64
		Lazy   bool
	}
	// DeviceSet is a registered device, with where it began to read.
	DeviceSet struct {
		Device          string
		Provider, Token string
		Epoch, Offset   uint64
		Seen            uint32 // Unix day
		Since           int64  // when the token was last registered with push on, Unix ms
	}
	// DeviceGone ends a registration, and its CursorSet.
	DeviceGone struct{ Device string }
	// CursorSet is lazy: what a registered device has acked. It counts if the epoch is
	// the stream's.
	CursorSet struct {
		Device        string
		Epoch, Offset uint64
		Seen          uint32 // Unix day
	}
)

// HourCount is a count for one hour.
type HourCount struct {
	Hour uint32 // Unix hours
	Rows uint16
}

// Other records.
type (
	// NotifySet is somebody who waits for the user to come online; NotifyEnded removes it.
	NotifySet struct {
		Asker  string
		Until  time.Time
		Hidden Mask
	}
	NotifyEnded struct{ Asker string }
	// TransferOut is for the user To. The shell keeps it until the receiver has
	// answered. Restore does not take it.
	TransferOut struct {
		To   string
		What Transferred
	}
	// TransferTaken remembers a transfer that was received, and its outcome. Restore does not take it.
	TransferTaken struct {
		Source          uint32
		Generation, Seq uint64
		Outcome         Code
	}
	// Event is a row of the event stream, with Config.Events only. It is lazy but for
	// outbox.expired. JSON is its data.
	Event struct {
		Type string // user.online, user.offline, user.state or outbox.expired
		At   time.Time
		JSON string
	}
	// Erased removes all rows of the user, also lazy ones that wait to be written, but
	// for client ids, which end with their hour. The transfers of the same step, which
	// follow it, are not the user's.
	Erased struct {
		Messages bool // what it has said in rooms goes, too
	}
)

// Lazy reports that a record opens no gate: it may be lost in a crash, together with all
// later lazy ones of the user. It is written before the records of any later step that are not lazy.
func Lazy(r Record) bool {
	switch r := r.(type) {
	case Marker, CursorSet:
		return true
	case EntriesDropped:
		return r.Reason == GapAcked
	case OutboxSet:
		return r.Lazy
	case SenderSet:
		return r.Lazy
	case Event:
		return r.Type != EventExpired
	}
	return false
}

// EventExpired is the type of the event that tells of entries whose ttl has ended.
const EventExpired = "outbox.expired"

// HeldGrant is a grant with its end.
type HeldGrant struct {
	To     string
	Fields Mask
	Until  time.Time
}

// AllRevoked is what is revoked of a user: by one record, and by records of their own.
type AllRevoked struct {
	Revocations
	Own []RevokedJTI
}

// One is all of it as one record.
func (a *AllRevoked) One() Revocations {
	return Revocations{a.Before, slices.Concat(a.Tokens, a.Own)}
}

// RevokedJTI is a revoked token that ends at Until (Unix seconds).
type RevokedJTI struct {
	JTI   string
	Until int64
}

// Forgotten is when no edge takes the token any more, whatever its clock says.
func (t RevokedJTI) Forgotten() time.Time { return time.Unix(t.Until, 0).Add(2 * Leeway) }

// first is the earliest end of what a record holds.
func first[T any](held []T, end func(*T) time.Time) (first time.Time) {
	for i := range held {
		if t := end(&held[i]); !t.IsZero() && (first.IsZero() || t.Before(first)) {
			first = t
		}
	}
	return first
}

func (r ClaimSet) Row() RecordRow   { return RecordRow{Kind: OfClaim, ID: r.Claim.ID, Ends: r.Until} }
func (r ClaimEnded) Row() RecordRow { return RecordRow{Kind: OfClaim, ID: r.ID, Gone: true} }
func (r InvisibleSet) Row() RecordRow {
	return RecordRow{Kind: 'i', Gone: !r.On, Ends: first(r.Claims, func(h *HeldClaim) time.Time { return h.Until })}
}
func (r RulesSet) Row() RecordRow {
	return RecordRow{Kind: OfAudience, Ends: first(r.Grants, func(g *HeldGrant) time.Time { return g.Until })}
}
func (r RelationSet) Row() RecordRow {
	return RecordRow{Kind: OfRelation, ID: r.Other, Gone: r.Relation == 0}
}
func (r Revocations) Row() RecordRow {
	return RecordRow{Kind: OfRevoked, Ends: first(r.Tokens, func(t *RevokedJTI) time.Time { return t.Forgotten() })}
}
func (r TokenRevoked) Row() RecordRow {
	return RecordRow{Kind: OfRevoked, ID: r.JTI, Ends: r.Forgotten()}
}
func (r TokenForgotten) Row() RecordRow { return RecordRow{Kind: OfRevoked, ID: r.JTI, Gone: true} }
func (Marker) Row() RecordRow           { return RecordRow{Kind: ofMarker} }
func (r NotifySet) Row() RecordRow      { return RecordRow{Kind: OfNotify, ID: r.Asker, Ends: r.Until} }
func (r NotifyEnded) Row() RecordRow    { return RecordRow{Kind: OfNotify, ID: r.Asker, Gone: true} }

func (OutboxSet) Row() RecordRow { return RecordRow{Kind: 'o'} }
func (r EntryPut) Row() RecordRow {
	to := RecordRow{Kind: OfEntry, Offset: r.Entry.Offset}
	if !r.Entry.Until.IsZero() {
		to.Ends = r.Entry.Wakes()
	}
	return to
}
func (EntriesDropped) Row() RecordRow { return RecordRow{Kind: OfEntry} } // and no offset: it is of many
func (r DedupeSet) Row() RecordRow    { return RecordRow{Kind: ofDedupe, ID: r.Sender, Client: r.ID} }
func (r DedupeGone) Row() RecordRow {
	return RecordRow{Kind: ofDedupe, ID: r.Sender, Client: r.ID, Gone: true}
}
func (r SenderSet) Row() RecordRow {
	return RecordRow{Kind: 's', ID: r.Sender, Gone: len(r.Hours) == 0}
}
func (r DeviceSet) Row() RecordRow  { return RecordRow{Kind: OfDevice, ID: r.Device} }
func (r DeviceGone) Row() RecordRow { return RecordRow{Kind: OfDevice, ID: r.Device, Gone: true} }
func (r CursorSet) Row() RecordRow  { return RecordRow{Kind: OfCursor, ID: r.Device} }

func (TransferOut) Row() RecordRow   { return RecordRow{} }
func (TransferTaken) Row() RecordRow { return RecordRow{} }
func (Event) Row() RecordRow         { return RecordRow{} }
func (Erased) Row() RecordRow        { return RecordRow{Gone: true} }
