package chaos

import (
	"cmp"
	"slices"
	"time"
)

// offsetAt is an outbox offset and the time at which it was sent, acknowledged, read or delivered.
type offsetAt struct {
	at     time.Duration
	offset uint64
}

// checkOutboxReads requires that reads of an outbox's state are linearizable. A read must include every offset that was
// acknowledged, or returned by a linearizable read, before it began. It must not include a message that was sent after
// it ended, or show a device beyond what the device had received. A default read may lag by stale.
func checkOutboxReads(sends []send, steps []delivery, reads []outboxRead, stale time.Duration) verdict {
	v := verdict{Checker: "outbox reads", Of: "reads"}
	offsets := map[string]uint64{}
	delivered := map[device][]offsetAt{}
	for _, st := range steps {
		if st.isEntry() {
			offsets[st.id] = st.from
		}
		delivered[st.device] = append(delivered[st.device], offsetAt{st.at, st.to})
	}
	confirmed, begun := map[string][]offsetAt{}, map[string][]offsetAt{}
	for _, s := range sends {
		offset := max(s.offset, offsets[s.id])
		if offset == 0 {
			continue
		}
		begun[s.user] = append(begun[s.user], offsetAt{s.call, offset})
		if s.acked {
			confirmed[s.user] = append(confirmed[s.user], offsetAt{s.ret, offset})
		}
	}
	for _, r := range reads {
		if r.linearizable {
			confirmed[r.user] = append(confirmed[r.user], offsetAt{r.ret, r.head})
		}
	}
	for _, list := range []map[string][]offsetAt{confirmed, begun} {
		for _, of := range list {
			slices.SortFunc(of, func(a, b offsetAt) int { return cmp.Compare(a.at, b.at) })
		}
	}
	for _, r := range reads {
		v.Examined++
		from := r.call
		if !r.linearizable {
			v.exemptLag(stale)
			from -= stale
		}
		if must := highestBefore(confirmed[r.user], from); r.head < must {
			v.fail("%s: a read that began at %v (linearizable: %v) returned head %d, but %d was already known",
				r.user, r.call, r.linearizable, r.head, must)
		}
		sentLater := func(k offsetAt) bool { return k.at > r.ret && k.offset <= r.head }
		if i := slices.IndexFunc(begun[r.user], sentLater); i >= 0 {
			v.fail("%s: a read that ended at %v returned offset %d, which was sent at %v",
				r.user, r.ret, begun[r.user][i].offset, begun[r.user][i].at)
		}
		for name, offset := range r.devices {
			if most := highestBefore(delivered[device{r.user, name}], r.ret); offset > most {
				v.fail("%s: a read that ended at %v shows device %s at offset %d, but it had received only %d",
					r.user, r.ret, name, offset, most)
			}
		}
	}
	return v.finish()
}

// highestBefore returns the highest offset before the given time. The list must be sorted by time.
func highestBefore(list []offsetAt, at time.Duration) (offset uint64) {
	for _, k := range list {
		if k.at >= at {
			break
		}
		offset = max(offset, k.offset)
	}
	return offset
}
