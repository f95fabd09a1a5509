package chaos

import (
	"slices"
	"sync"
	"time"
)

// pushBook is what is known of pushes, and of ticks.
type pushBook struct {
	mu     sync.Mutex
	events map[string]bool // by id: an event may be read twice
	pushes map[pushKey][]pushed
	there  map[string][]presentSpan // when users were connected, and gave input
	owed   map[pushKey][]uint64     // messages that their receivers have left unread
	ticks  map[pushKey][]ticksShown
}

// pushKey is a user, and a room or its outbox.
type pushKey struct{ user, about string }

type pushed struct {
	offset uint64
	at     time.Duration
}

// ticksShown are ticks that were asked for at one time, and answered at another.
type ticksShown struct {
	delivered, read uint64
	from, to        time.Duration
}

func newPushBook() *pushBook {
	return &pushBook{
		events: map[string]bool{}, pushes: map[pushKey][]pushed{}, there: map[string][]presentSpan{},
		owed: map[pushKey][]uint64{}, ticks: map[pushKey][]ticksShown{},
	}
}

func (b *pushBook) note(f func()) {
	b.mu.Lock()
	defer b.mu.Unlock()
	f()
}

func (b *pushBook) requested(id string, k pushKey, p pushed) {
	b.note(func() {
		if !b.events[id] {
			b.events[id], b.pushes[k] = true, append(b.pushes[k], p)
		}
	})
}

// has reports that a message was pushed.
func (b *pushBook) has(k pushKey, offset uint64) (has bool) {
	b.note(func() { has = slices.ContainsFunc(b.pushes[k], func(p pushed) bool { return p.offset == offset }) })
	return has
}

// verdicts judge in the end. faults are the times at which servers were cut off or stood still.
func (b *pushBook) verdicts(faults []presentSpan, stale time.Duration) []verdict {
	return []verdict{b.noneToWhoIsThere(faults), b.noneMissing(), b.noneTwice(), b.ticksRise(faults, stale)}
}

// under reports that a server, or with "" any, was under a fault at a time, or shortly before.
func under(faults []presentSpan, node string, at time.Duration) bool {
	return slices.ContainsFunc(faults, func(f presentSpan) bool {
		return (node == "" || f.node == node) && f.from <= at && at <= f.to+wake
	})
}

// noneToWhoIsThere excuses users of a server that nobody could hear.
func (b *pushBook) noneToWhoIsThere(faults []presentSpan) verdict {
	v := verdict{Checker: "needless pushes", Of: "visits"}
	for _, spans := range b.there {
		v.Examined += len(spans)
	}
	for k, all := range b.pushes {
		for _, s := range b.there[k.user] {
			for _, p := range all {
				if s.from+edgeMargin <= p.at && p.at <= s.to-edgeMargin && !under(faults, s.node, p.at) {
					v.fail("%s got a push for message %d of %s at %v while active on %s from %v to %v",
						k.user, p.offset, k.about, p.at, s.node, s.from, s.to)
				}
			}
		}
	}
	return v.done()
}

func (b *pushBook) noneMissing() verdict {
	v := verdict{Checker: "missing pushes", Of: "messages left unread"}
	for k, offsets := range b.owed {
		for _, offset := range offsets {
			v.Examined++
			if !b.has(k, offset) {
				v.fail("%s is away but got no push for message %d of %s", k.user, offset, k.about)
			}
		}
	}
	return v.done()
}

// pushesApart is the least time between two pushes to a user about one room.
const pushesApart = 30 * time.Second

func (b *pushBook) noneTwice() verdict {
	v := verdict{Checker: "double pushes", Of: "pushes"}
	for k, all := range b.pushes {
		v.Examined += len(all)
		for i := 1; i < len(all); i++ {
			if was, p := all[i-1], all[i]; p.offset <= was.offset || p.at < was.at+pushesApart {
				v.fail("%s got pushes for message %d of %s at %v and message %d at %v",
					k.user, was.offset, k.about, was.at, p.offset, p.at)
			}
		}
	}
	return v.done()
}

// ticksRise excuses for stale what a leader may say that has not noticed yet that it is cut off.
func (b *pushBook) ticksRise(faults []presentSpan, stale time.Duration) verdict {
	v := verdict{Checker: "ticks", Of: "ticks shown"}
	for k, all := range b.ticks {
		for i, t := range all {
			if t.delivered > 0 {
				v.Examined++
			}
			if j := slices.IndexFunc(all[:i], func(was ticksShown) bool {
				excused := under(faults, "", t.from) && t.from < was.to+stale
				return (t.delivered < was.delivered || t.read < was.read) && !excused
			}); j >= 0 {
				v.fail("the ticks of %s in %s went back from %+v to %+v", k.user, k.about, all[j], t)
			}
		}
	}
	return v.done()
}
