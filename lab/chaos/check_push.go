package chaos

import (
	"slices"
	"sync"
	"time"
)

// pushHistory records push notifications and ticks (delivery and read receipts).
type pushHistory struct {
	mu     sync.Mutex
	events map[string]bool // IDs of the events seen, because an event can be read twice
	pushes map[pushKey][]pushEvent
	active map[string][]nodeSpan // when each user was connected and active
	owed   map[pushKey][]uint64  // offsets of messages left unread, each of which needs a push
	ticks  map[pushKey][]ticksReading
}

// pushKey identifies a user and the subject of a push: a room or the user's outbox.
type pushKey struct{ user, about string }

type pushEvent struct {
	offset uint64
	at     time.Duration
}

// ticksReading is one reading of a conversation's ticks, requested at from and returned at to.
type ticksReading struct {
	delivered, read uint64
	from, to        time.Duration
}

func newPushHistory() *pushHistory {
	return &pushHistory{
		events: map[string]bool{}, pushes: map[pushKey][]pushEvent{}, active: map[string][]nodeSpan{},
		owed: map[pushKey][]uint64{}, ticks: map[pushKey][]ticksReading{},
	}
}

func (b *pushHistory) withLock(f func()) {
	b.mu.Lock()
	defer b.mu.Unlock()
	f()
}

func (b *pushHistory) recordPush(id string, k pushKey, p pushEvent) {
	b.withLock(func() {
		if !b.events[id] {
			b.events[id], b.pushes[k] = true, append(b.pushes[k], p)
		}
	})
}

// wasPushed reports whether a push was requested for a message.
func (b *pushHistory) wasPushed(k pushKey, offset uint64) (has bool) {
	b.withLock(func() { has = slices.ContainsFunc(b.pushes[k], func(p pushEvent) bool { return p.offset == offset }) })
	return has
}

// verdicts runs the push checkers. faults are the periods in which servers were frozen or partitioned.
func (b *pushHistory) verdicts(faults []nodeSpan, stale time.Duration) []verdict {
	return []verdict{b.checkNeedless(faults), b.checkMissing(), b.checkDuplicates(), b.checkTicks(faults, stale)}
}

// underFault reports whether a server had a fault at the given time or shortly before. An empty node means any server.
func underFault(faults []nodeSpan, node string, at time.Duration) bool {
	return slices.ContainsFunc(faults, func(f nodeSpan) bool {
		return (node == "" || f.node == node) && f.from <= at && at <= f.to+backlogTime
	})
}

// checkNeedless requires that active users got no push, unless their server was frozen or partitioned.
func (b *pushHistory) checkNeedless(faults []nodeSpan) verdict {
	v := verdict{Checker: "needless pushes", Of: "visits"}
	for _, spans := range b.active {
		v.Examined += len(spans)
	}
	for k, all := range b.pushes {
		for _, s := range b.active[k.user] {
			for _, p := range all {
				switch {
				case p.at < s.from || p.at > s.to:
				case p.at < s.from+spanMargin || p.at > s.to-spanMargin:
					v.exempt("pushes within 2 s of the user's arrival or departure")
				case underFault(faults, s.node, p.at):
					v.exempt("pushes to users whose frozen or isolated node could not deliver the message")
				default:
					v.fail("%s got a push for message %d of %s at %v while active on %s from %v to %v",
						k.user, p.offset, k.about, p.at, s.node, s.from, s.to)
				}
			}
		}
	}
	return v.finish()
}

// checkMissing requires a push for every message that stayed unread.
func (b *pushHistory) checkMissing() verdict {
	v := verdict{Checker: "missing pushes", Of: "messages left unread"}
	for k, offsets := range b.owed {
		for _, offset := range offsets {
			v.Examined++
			if !b.wasPushed(k, offset) {
				v.fail("%s is away but got no push for message %d of %s", k.user, offset, k.about)
			}
		}
	}
	return v.finish()
}

// minPushInterval is the minimum time between two pushes to a user about one room.
const minPushInterval = 30 * time.Second

// checkDuplicates requires that no message is pushed twice, and that the pushes for one room are 30 s apart.
func (b *pushHistory) checkDuplicates() verdict {
	v := verdict{Checker: "double pushes", Of: "pushes"}
	for k, all := range b.pushes {
		v.Examined += len(all)
		for i := 1; i < len(all); i++ {
			if was, p := all[i-1], all[i]; p.offset <= was.offset || p.at < was.at+minPushInterval {
				v.fail("%s got pushes for message %d of %s at %v and message %d at %v",
					k.user, was.offset, k.about, was.at, p.offset, p.at)
			}
		}
	}
	return v.finish()
}

// checkTicks requires that ticks never decrease. During a fault they may lag by stale, because a leader may not have
// noticed yet that it is partitioned.
func (b *pushHistory) checkTicks(faults []nodeSpan, stale time.Duration) verdict {
	v := verdict{Checker: "ticks", Of: "ticks shown"}
	for k, all := range b.ticks {
		for i, t := range all {
			if t.delivered > 1 { // ticks start at 1
				v.Examined++
			}
			if j := slices.IndexFunc(all[:i], func(was ticksReading) bool {
				excused := underFault(faults, "", t.from) && t.from < was.to+stale
				wentBack := t.delivered < was.delivered || t.read < was.read
				if wentBack && excused {
					v.exemptLag(stale)
				}
				return wentBack && !excused
			}); j >= 0 {
				v.fail("the ticks of %s in %s went back from %+v to %+v", k.user, k.about, all[j], t)
			}
		}
	}
	return v.finish()
}
