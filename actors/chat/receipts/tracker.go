// Package receipts tracks how far each member of a room has received and read its messages.
//
// A member's ticks are the lowest positions among the receipts that they may see. Ticks never decrease. A
// receipt starts at the entry that added its member, so that a newcomer does not hold back the ticks for earlier
// messages. That alone does not advance them: some member must have confirmed the position.
package receipts

import (
	"math"
	"slices"

	"muster/actors/chat/schema"
	"muster/actors/domain"
	"muster/actors/kernel"
	"muster/clients/wire"
)

// flushEvery is the minimum time between two flushes, in ms.
const flushEvery = 1000

// firstEntry creates the room, so it needs no confirmation. Ticks start there.
const firstEntry = 1

// Viewers describes who may see a user's receipts, according to the user's shard.
type Viewers struct {
	Everyone  bool     // the default: everyone or nobody
	But       []string // the exceptions to the default, sorted
	Invisible bool     // the user is invisible, so their receipts do not advance
}

// Tracker holds the receipts of one room. The zero value has none.
//
// Acknowledgements change receipts only in memory. Flush stores them before it publishes any ticks, so a crash loses
// only positions that nobody has seen, and clients acknowledge those again.
type Tracker struct {
	all       *Receipts // nil until Load or Enable
	dueAt     int64     // 0 if nothing has changed since the last flush
	flushedAt int64
	storeOnly bool // only private receipts have changed, so the flush must neither send nor delay any ticks
}

// Load reads the stored receipts, unless they are in memory.
func (t *Tracker) Load(rows domain.Rows) {
	if t.all == nil {
		t.all = domain.Read[Receipts](rows, schema.ReceiptsRow())
	}
}

// Enable starts tracking, without any members.
func (t *Tracker) Enable() { t.all = &Receipts{} }

// Disable discards all receipts.
func (t *Tracker) Disable() { t.all, t.dueAt = nil, 0 }

// Row returns the value to store.
func (t *Tracker) Row() *Receipts { return t.all }

// Of returns a member's receipt, or nil.
func (t *Tracker) Of(user string) *Receipt {
	for _, r := range t.all.GetMembers() {
		if r.User == user {
			return r
		}
	}
	return nil
}

// Add gives a member a receipt that starts at the entry that added them.
func (t *Tracker) Add(user string, number uint32, since uint64) {
	t.all.Members = append(t.all.Members, &Receipt{
		User: user, Number: number, Delivered: since, Read: since, Since: since,
	})
}

// Remove deletes a member's receipt.
func (t *Tracker) Remove(user string) {
	t.all.Members = slices.DeleteFunc(t.all.Members, func(r *Receipt) bool { return r.User == user })
}

// Record advances a member's receipt, updates who may see it, and schedules a flush.
func (t *Tracker) Record(user string, delivered, read uint64, v *Viewers, now int64) {
	r := t.Of(user)
	private := !v.Everyone && len(v.But) == 0
	if !private || !r.Private {
		t.ScheduleFlush(now)
	} else if t.dueAt == 0 {
		t.dueAt, t.storeOnly = now+flushEvery, true
	}
	r.Private = private
	r.Delivered, r.Read, r.HiddenFrom = max(r.Delivered, delivered, read), read, nil
	for _, other := range t.all.Members {
		if _, excepted := slices.BinarySearch(v.But, other.User); excepted == v.Everyone {
			r.HiddenFrom = append(r.HiddenFrom, other.Number)
		}
	}
}

// Confirm records how far a member has received and read the entries from before they joined.
func (r *Receipt) Confirm(delivered, read uint64) {
	r.ConfirmedRead = max(r.ConfirmedRead, min(read, r.Since))
	r.ConfirmedDelivered = max(r.ConfirmedDelivered, min(delivered, r.Since), r.ConfirmedRead)
}

// confirmed returns one of the receipt's positions if it has advanced, and otherwise its counterpart from Confirm.
func (r *Receipt) confirmed(position, earlier uint64) uint64 {
	if position > r.Since {
		return position
	}
	return earlier
}

// ScheduleFlush makes a flush due as soon as the rate allows.
func (t *Tracker) ScheduleFlush(now int64) {
	t.dueAt, t.storeOnly = max(now, t.flushedAt+flushEvery), false
}

// Throttled reports whether the rate has delayed the flush that is due.
func (t *Tracker) Throttled() bool { return t.dueAt == t.flushedAt+flushEvery }

// DueAt returns when to call Flush, in Unix ms, or 0.
func (t *Tracker) DueAt() int64 { return t.dueAt }

// Flush returns pushes for the members whose ticks have advanced. Members with equal ticks share one push. The caller
// must store Row.
func (t *Tracker) Flush(room string, now int64) (pushes []kernel.Publish) {
	t.dueAt = 0
	if t.storeOnly {
		return nil
	}
	t.flushedAt = now
	index := map[[2]uint64]int{}
	for _, r := range t.all.Members {
		oldDelivered, oldRead := r.Ticks()
		r.advanceTicks(t.all.Members)
		delivered, read := r.Ticks()
		if delivered == oldDelivered && read == oldRead {
			continue
		}
		key := [2]uint64{delivered, read}
		if _, known := index[key]; !known {
			index[key] = len(pushes)
			ticks := &wire.Ticks{Room: room, Delivered: delivered, Read: read}
			pushes = append(pushes, kernel.Publish{Push: &wire.Push{Ticks: []*wire.Ticks{ticks}}})
		}
		p := &pushes[index[key]]
		p.Users = append(p.Users, r.User)
	}
	return pushes
}

// sees reports whether a member may see another member's receipt. The backend, which has no User, sees all.
func (r *Receipt) sees(other *Receipt) bool {
	if other.Private {
		return r.User == ""
	}
	return r.User != other.User && !slices.Contains(other.HiddenFrom, r.Number)
}

// Ticks returns a member's ticks. r may be nil. They are the same before and after the room's first flush, so a
// member's own ack does not change their conversation.
func (r *Receipt) Ticks() (delivered, read uint64) {
	return max(r.GetTicksDelivered(), firstEntry), max(r.GetTicksRead(), firstEntry)
}

// advanceTicks moves a member's ticks to the lowest receipt that they see.
func (r *Receipt) advanceTicks(all []*Receipt) {
	delivered, read := uint64(math.MaxUint64), uint64(math.MaxUint64)
	anyDelivered, anyRead := uint64(firstEntry), uint64(firstEntry)
	for _, other := range all {
		if r.sees(other) {
			delivered, read = min(delivered, other.Delivered), min(read, other.Read)
			anyDelivered = max(anyDelivered, other.confirmed(other.Delivered, other.ConfirmedDelivered))
			anyRead = max(anyRead, other.confirmed(other.Read, other.ConfirmedRead))
		}
	}
	if read == math.MaxUint64 {
		return
	}
	r.TicksDelivered = max(r.TicksDelivered, min(delivered, anyDelivered))
	r.TicksRead = max(r.TicksRead, min(read, anyRead))
}

// List returns who has received or read a message, as a user may see it. It uses only stored receipts. If only a
// thread shows the message, thread is its parent, and reading the room does not count.
func List(rows domain.Rows, user string, m *schema.Member, offset, thread uint64) *wire.ReceiptsReply {
	viewer, reply := &Receipt{User: user, Number: m.Number}, &wire.ReceiptsReply{}
	for _, other := range domain.Read[Receipts](rows, schema.ReceiptsRow()).Members {
		if thread != 0 {
			other.Read = domain.Read[schema.ThreadPosition](rows, schema.PositionRow(thread, other.Number)).Receipt
		}
		switch {
		// A receipt from before the viewer joined could not list the viewer in HiddenFrom.
		case !viewer.sees(other) || offset <= max(other.Since, m.Since):
		case other.Read >= offset:
			reply.Read = append(reply.Read, other.User)
		case other.Delivered >= offset:
			reply.Delivered = append(reply.Delivered, other.User)
		}
	}
	return reply
}
