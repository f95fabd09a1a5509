package presence

import (
	"cmp"
	"slices"
	"strings"
	"time"
)

// The default and the bounds of the TTLs of NotifyWhen requests and outbox entries.
const (
	defaultNotifyTTL = 7 * 24 * time.Hour
	minOutboxTTL     = 10 * time.Second
	maxOutboxTTL     = 30 * 24 * time.Hour
)

// waiter is another user who wants to be notified when this user comes online.
type waiter struct {
	asker  string
	until  int64 // Unix ms
	hidden Mask
}

// notifyWhen forwards the request to the user whom it waits for.
func (u *User) notifyWhen(in *NotifyWhen, out *Output) Reply {
	ttl := cmp.Or(in.TTL, defaultNotifyTTL)
	if !validID(in.User) || ttl < minOutboxTTL || ttl > maxOutboxTTL {
		return badRequest("notify_when: requires a user and a ttl of 10s to 720h")
	}
	r := u.relations().of(in.User)
	if !in.End && r.bits&RelationBlocked != 0 {
		return Reply{Code: Blocked, Message: "you have blocked the user"}
	}
	if !in.End && in.Client && r.bits&(RelationNamed|RelationTo) == 0 {
		if u.countAwaited() >= u.cfg.Awaited {
			return Reply{Code: Limit, Message: "users to wait for"}
		}
		r.sentSerial = max(r.sentSerial, awaitedSerial)
	}
	// Set RelationNamed now instead of waiting for StanzaNamed, because this user may be erased before it arrives.
	if !in.End && r.bits&RelationNamed == 0 {
		r.bits |= RelationNamed
		u.putRelations([]relation{r}, out)
	}
	out.Records = append(out.Records, TransferOut{in.User,
		NotifyWhen{TTL: ttl, End: in.End, Hidden: u.audience().hiddenFields()}})
	return Reply{AwaitsTransfers: !in.End}
}

// awaitedSerial is the serial of a relation in which the user waits for the other without having sent a contact
// request. Any serial distinguishes it from a relation that the other has caused. Real serials are times.
const awaitedSerial = 1

func (u *User) countAwaited() (n int) {
	for _, r := range u.relations() {
		if r.bits&(RelationNamed|RelationTo) == RelationNamed && r.sentSerial != 0 {
			n++
		}
	}
	return n
}

// waitersFull reports whether the limit is reached for a new waiter. Contacts and strangers are counted separately.
func (u *User) waitersFull(asker string) bool {
	if len(u.optional.waiters) < u.cfg.Waiters {
		return false
	}
	n, contact := 0, u.IsContact(asker)
	for _, w := range u.optional.waiters {
		if u.IsContact(w.asker) == contact {
			n++
		}
	}
	return n >= u.cfg.Waiters
}

func (u *User) findWaiter(asker string) (int, bool) {
	return slices.BinarySearchFunc(u.optional.waiters, asker,
		func(w waiter, id string) int { return strings.Compare(w.asker, id) })
}

// updateWaiter adds, renews or removes a waiter. A blocked user is added like any other, but is not notified while the
// block lasts.
func (u *User) updateWaiter(now int64, from string, in NotifyWhen, out *Output) Reply {
	m := u.ensureOptional()
	i, found := u.findWaiter(from)
	switch {
	case in.End:
		u.endWaiter(from, out)
		return Reply{}
	case !found && u.waitersFull(from):
		return Reply{Code: Limit, Message: "notify_when"}
	}
	ttl := min(max(in.TTL, minOutboxTTL), maxOutboxTTL)
	w := waiter{from, now + ttl.Milliseconds(), in.Hidden & AllFields}
	m.waiters = slices.Clone(m.waiters)
	if !found {
		m.waiters = slices.Insert(m.waiters, i, w)
	}
	m.waiters[i] = w
	u.dirty = max(u.dirty, dirtyCounts)
	out.Records = append(out.Records, NotifySet{w.asker, instant(w.until), w.hidden})
	return Reply{}
}

func (u *User) endWaiter(asker string, out *Output) {
	if i, found := u.findWaiter(asker); found {
		u.optional.waiters = slices.Delete(slices.Clone(u.optional.waiters), i, i+1)
		out.Records = append(out.Records, NotifyEnded{asker})
	}
}

// notifyWaiters notifies and removes the waiters who can now see the user online.
func (u *User) notifyWaiters(out *Output) {
	if u.optional == nil || u.view.State == Offline || len(u.optional.waiters) == 0 {
		return
	}
	a := u.audience()
	sees := func(w waiter) bool { return a.Mask(Watcher{w.asker, w.hidden}, u.cfg.Reciprocal)&FieldState != 0 }
	if !slices.ContainsFunc(u.optional.waiters, sees) {
		return
	}
	u.optional.waiters = slices.DeleteFunc(slices.Clone(u.optional.waiters), func(w waiter) bool {
		if !sees(w) {
			return false
		}
		out.Records = append(out.Records, NotifyEnded{w.asker}, TransferOut{w.asker, Publish{Type: NotifyEntry}})
		return true
	})
}

func (u *User) expireWaiters(now int64, out *Output) {
	m := u.optional
	if !slices.ContainsFunc(m.waiters, func(w waiter) bool { return w.until <= now }) {
		return
	}
	m.waiters = slices.DeleteFunc(slices.Clone(m.waiters), func(w waiter) bool {
		if w.until > now {
			return false
		}
		out.Records = append(out.Records, NotifyEnded{w.asker})
		return true
	})
}
