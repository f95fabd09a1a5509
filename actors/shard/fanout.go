package shard

import (
	"cmp"
	"slices"
	"time"
)

// fanOut is the flow control for the transfers of large proposals. Sent at once, the transfers of a command that names
// 1,000 users would fill the mailboxes of all shards, and everybody else's commands would wait behind them.
//
// They leave in groups for one target each, which share a log entry and a sync. The next group leaves as soon as the
// previous one is answered. A waiting transfer is already the first of its line, so this never changes the order.
type fanOut struct {
	unsent []*Transfer // in order of Transfer.next, which is when each leaves at the latest
	group  []*Transfer
}

const (
	maxGroup = 16
	// maxFanOut bounds the wait for slow or unreachable targets, so that a held reply still gets its outcomes.
	maxFanOut = MaxHold * 4 / 5
)

// resume sends the transfers that were open when the term began. Those that the shard has proposed while it opened are
// not committed yet, and must wait for release.
func (ts *transfers) resume(inherited []*Transfer, now time.Time) {
	for _, t := range inherited {
		switch {
		case !ts.appendToLine(t):
			ts.hurryLine(t, now)
		case t.patient:
			ts.paced.add(t)
		default:
			ts.send(t, now)
		}
	}
	ts.continueFanOut(now)
}

// hurryLine keeps a lazy or paced transfer from holding up a later one on its line.
func (ts *transfers) hurryLine(later *Transfer, now time.Time) {
	awaited := !later.patient || later.Held != nil
	if first := ts.lines[later.line][0]; first.lazy || first.queued && awaited {
		ts.send(first, now)
	}
}

// release puts the transfers of a committed proposal on their lines, and sends or queues those that are first.
func (ts *transfers) release(committed []*Transfer, now time.Time) {
	f := &ts.fanOut
	earlier := len(f.unsent)
	var bulk []*Transfer
	for _, t := range committed {
		switch {
		case !ts.appendToLine(t):
			ts.hurryLine(t, now)
		case len(committed) <= maxGroup || t.urgent:
			ts.sendFirst(t, now)
		case t.patient:
			ts.paced.add(t)
		case t.bulk:
			bulk = append(bulk, t)
		default:
			t.next, f.unsent = now.Add(maxFanOut), append(f.unsent, t)
		}
	}
	sortByTarget(f.unsent[earlier:])
	ts.queueBulk(bulk, now)
	ts.continueFanOut(now)
}

func sortByTarget(list []*Transfer) {
	slices.SortStableFunc(list, func(a, b *Transfer) int { return cmp.Compare(a.target, b.target) })
}

// continueFanOut sends what each kind of flow control allows now.
func (ts *transfers) continueFanOut(now time.Time) {
	ts.fanOut.step(ts, now)
	ts.bulk.step(ts, now)
	ts.paced.step(ts, now)
}

// step sends the next group if the previous one is answered, and every transfer that is overdue.
func (f *fanOut) step(ts *transfers, now time.Time) {
	for len(f.unsent) > 0 && (!slices.ContainsFunc(f.group, ts.inFlight) || !now.Before(f.due())) {
		n := 1
		for n < min(len(f.unsent), maxGroup) && f.unsent[n].target == f.unsent[0].target {
			n++
		}
		f.group, f.unsent = f.unsent[:n], f.unsent[n:]
		for _, t := range f.group {
			if ts.open[t.seq] == t { // a copy from an earlier term may have been answered
				ts.send(t, now)
			}
		}
	}
	if len(f.unsent) == 0 {
		*f = fanOut{}
	}
}

// inFlight reports whether a transfer has been sent to a leader that has not answered yet.
func (ts *transfers) inFlight(t *Transfer) bool { return t.wait > 0 && ts.open[t.seq] == t }

// due returns when the next group leaves at the latest, or zero if there is none.
func (f *fanOut) due() time.Time {
	if len(f.unsent) == 0 {
		return time.Time{}
	}
	return f.unsent[0].next
}
