package presence

import (
	"cmp"
	"slices"
	"strings"

	"muster/actors/core"
)

// Restore folds stored records, in any order, into a fresh activation. The user is
// offline until a session attaches or is announced. What has ended meanwhile ends with
// the first Step.
func (u *User) Restore(records ...Record) {
	for _, r := range records {
		if _, last := r.(InvisibleSet); !last { // its last seen is above that of the marker
			r.restore(u)
		}
	}
	for _, r := range records {
		if r, ok := r.(InvisibleSet); ok {
			r.restore(u)
		}
	}
	m := u.needOptional()
	slices.SortStableFunc(m.claims, func(a, b claim) int { return cmp.Compare(a.at, b.at) })
	slices.SortFunc(m.relations, func(a, b relation) int { return strings.Compare(a.other, b.other) })
	slices.SortFunc(m.waiters, func(a, b waiter) int { return strings.Compare(a.asker, b.asker) })
	if m.outbox != nil {
		m.outbox.restored(records)
	}
	u.rebuild()
	u.tidy(0)
	v := u.public(0)
	u.view = &v
	u.dirty = clean
	if len(records) > 0 {
		u.dirty = dirtyCounts
	}
	if u.optional != nil {
		u.optional.restored = true
	}
}

func (r Marker) restore(u *User) {
	u.lastSeen, u.lastConnected, u.onlineSince, u.view = milli(r.LastSeen), milli(r.LastConnected), 0, &View{}
	u.active = u.lastSeen
	if r.Online {
		u.onlineSince = milli(r.Since)
	} else {
		u.view = &View{Reason: r.Reason, Since: r.Since}
	}
}

func (r InvisibleSet) restore(u *User) {
	m := u.needOptional()
	m.hiddenView = nil
	if !r.On {
		return
	}
	m.hiddenView = &hiddenView{}
	for _, h := range r.Claims {
		m.hiddenView.claims = append(m.hiddenView.claims, h.claim())
	}
	u.lastSeen = milli(r.LastSeen)
}

func (r ClaimSet) restore(u *User) {
	m := u.needOptional()
	m.claims = append(without(m.claims, r.Claim.ID), r.claim())
}

func (r ClaimEnded) restore(u *User) {
	m := u.needOptional()
	m.claims = without(m.claims, r.ID)
}

func (r RulesSet) restore(u *User) {
	m := u.needOptional()
	m.rules, m.grants = r.Rules, r.Grants
}

func (r RelationSet) restore(u *User) {
	m := u.needOptional()
	m.relations = slices.DeleteFunc(m.relations, func(old relation) bool { return old.other == r.Other })
	if r.Relation != 0 {
		m.relations = append(m.relations, relation{r.Other, r.Asked, r.Heard, r.Relation})
		m.serial = max(m.serial, r.Asked)
	}
}

func (r Revocations) restore(u *User) { u.needOptional().revoked.Revocations = r }

func (r TokenRevoked) restore(u *User) {
	TokenForgotten{JTI: r.JTI}.restore(u)
	m := u.needOptional()
	m.revoked.Own = append(m.revoked.Own, r.RevokedJTI)
}

func (r TokenForgotten) restore(u *User) {
	m := u.needOptional()
	m.revoked.Own = slices.DeleteFunc(m.revoked.Own, func(t RevokedJTI) bool { return t.JTI == r.JTI })
}

func (r NotifySet) restore(u *User) {
	NotifyEnded{r.Asker}.restore(u)
	m := u.needOptional()
	m.waiters = append(m.waiters, waiter{r.Asker, r.Until.UnixMilli(), r.Hidden})
}

func (r NotifyEnded) restore(u *User) {
	m := u.needOptional()
	m.waiters = slices.DeleteFunc(m.waiters, func(w waiter) bool { return w.asker == r.Asker })
}

func (Erased) restore(u *User) { *u = *NewUser(u.cfg, instant(0)) }

func (r OutboxSet) restore(u *User) {
	o := u.needOutbox()
	o.epoch, o.head, o.gaps = r.Epoch, r.Head, slices.Clone(r.Gaps)
}

func (r EntryPut) restore(u *User) {
	o, e := u.needOutbox(), &r.Entry
	o.entries = append(o.entries, e.held())
	if len(r.Hours) > 0 {
		o.learn(SenderSet{e.Sender, r.Floor, r.Hours, e.Offset, false}, e.Offset)
	}
}

func (r EntriesDropped) restore(u *User) {
	o := u.needOutbox()
	o.entries = slices.DeleteFunc(o.entries, func(h heldEntry) bool { return h.offset >= r.From && h.offset <= r.To })
}

func (r DeviceSet) restore(u *User) {
	DeviceGone{r.Device}.restore(u)
	o := u.needOutbox()
	o.devices = append(o.devices, device{
		id: r.Device, provider: r.Provider, token: r.Token, start: Position{r.Epoch, r.Offset}, seen: r.Seen,
		since: r.Since,
	})
}

func (r DeviceGone) restore(u *User) {
	o := u.needOutbox()
	o.devices = slices.DeleteFunc(o.devices, func(d device) bool { return d.id == r.Device })
}

func (CursorSet) restore(u *User) { u.needOutbox() } // it counts when its device is there: see restored

func (r SenderSet) restore(u *User) {
	o := u.needOutbox()
	if len(r.Hours) > 0 {
		o.learn(r, 0)
		return
	}
	o.senders = slices.DeleteFunc(o.senders, func(s sender) bool { return s.name == r.Sender })
}

// What the shell keeps, and looks up.
func (DedupeSet) restore(*User)     {}
func (DedupeGone) restore(*User)    {}
func (TransferOut) restore(*User)   {}
func (TransferTaken) restore(*User) {}
func (Event) restore(*User)         {}

// learn takes what an entry or, with entry 0, a row says of a sender, if it is the newest.
func (o *outbox) learn(r SenderSet, entry uint64) {
	i, found := o.findSender(r.Sender)
	if !found {
		o.senders = slices.Insert(o.senders, i, sender{name: r.Sender})
	}
	s := &o.senders[i]
	s.row = s.row || entry == 0
	if r.Offset > s.known || entry == 0 && r.Offset == s.known {
		s.floor, s.hours, s.entry, s.known = r.Floor, r.Hours, entry, r.Offset
	}
}

// restored puts in order what has come in any.
func (o *outbox) restored(records []Record) {
	slices.SortStableFunc(o.entries, func(a, b heldEntry) int { return cmp.Compare(a.offset, b.offset) })
	slices.Reverse(o.entries) // an entry that is being anonymized occurs twice, and the later record counts
	o.entries = slices.CompactFunc(o.entries, func(a, b heldEntry) bool { return a.offset == b.offset })
	slices.Reverse(o.entries)
	slices.SortFunc(o.devices, func(a, b device) int { return strings.Compare(a.id, b.id) })
	for i := range o.devices {
		if d := &o.devices[i]; d.start.Epoch == o.epoch {
			d.cursor = d.start.Offset
		}
	}
	if n := len(o.entries); n > 0 {
		o.head = max(o.head, o.entries[n-1].offset)
	}
	trimmed := uint64(0)
	for _, r := range records {
		switch r := r.(type) {
		case CursorSet:
			if d := o.device(r.Device); d != nil {
				d.seen = max(d.seen, r.Seen)
				if r.Epoch == o.epoch {
					d.cursor = max(d.cursor, r.Offset)
				}
			}
		case OutboxSet:
			trimmed = r.Trimmed
		}
	}
	n := o.after(trimmed)
	if n > 0 {
		o.staleUpTo = o.entries[n-1].offset
		o.entries = slices.Delete(o.entries, 0, n)
	}
	low, _ := o.cursors()
	if n = o.after(low); n > 0 && len(o.devices) > 0 {
		o.staleUpTo = o.entries[n-1].offset
		o.entries = slices.Delete(o.entries, 0, n)
	}
	for _, h := range o.entries {
		o.bytes += int(h.size)
		o.until = core.Earlier(o.until, h.until)
	}
	o.trimGaps()
}
