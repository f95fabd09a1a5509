package presence

import (
	"slices"
	"time"
)

// A client can refer to any user ID, for example in a block or as a recipient. If that user has never connected, their
// rows must be deleted together with the last such reference. Otherwise one account could fill the disk with invented
// users.

// Vacated removes all rows in the range of a user who has no state left. Unlike Erased, it affects nothing else.
type Vacated struct{}

// Row implements Record.
func (Vacated) Row() RecordRow { return RecordRow{Gone: true} }

func (Vacated) restore(u *User) { Erased{}.restore(u) }

// Vacate returns the records of a user's latest step, with Vacated added if the step has removed the last state of a
// user who has never connected. An empty outbox does not count as state, because no device has a position in it.
func Vacate(u *User, records []Record) []Record {
	if hasConnected(u) || !slices.ContainsFunc(records, removesRow) || hasState(u.optional) {
		return records
	}
	if u.optional != nil {
		u.optional.outbox = nil
	}
	// Lazy rows would be written after the deletion.
	records = slices.DeleteFunc(records, func(r Record) bool { return Lazy(r) && r.Row().Kind != 0 })
	return append(records, Vacated{})
}

// VacateAt returns when the user must be activated so that the record can be deleted, or the zero time. Without this,
// expired senders are removed only when the user is next active.
func VacateAt(u *User, r Record) time.Time {
	s, ok := r.(SenderSet)
	if !ok || len(s.Hours) == 0 || hasConnected(u) {
		return time.Time{}
	}
	return time.Unix(int64(s.Hours[len(s.Hours)-1].Hour+dedupeHours)*3600, 0)
}

func hasConnected(u *User) bool {
	return len(u.sessions) > 0 || u.lastSeen != 0 || u.lastConnected != 0 || u.onlineSince != 0
}

func removesRow(r Record) bool {
	_, dropped := r.(EntriesDropped)
	to := r.Row()
	return dropped || to.Gone && to.Kind != 0
}

func hasState(m *optional) bool {
	if m == nil {
		return false
	}
	if o := m.outbox; o != nil && len(o.entries)+len(o.senders)+len(o.devices)+len(o.readers) > 0 {
		return true
	}
	return m.hiddenView != nil || m.revoked.hasAny() ||
		len(m.claims)+len(m.rules)+len(m.grants)+len(m.relations)+len(m.waiters)+len(m.records) > 0
}
