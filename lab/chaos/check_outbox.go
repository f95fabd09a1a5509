package chaos

import (
	"cmp"
	"slices"
)

// checkAckedSet requires that every acknowledged message reached all devices of its user exactly once, and that nothing
// else arrived. A gap is allowed only at the start of a device's stream, for entries that another device has
// received. Messages to users without a device are not examined.
func checkAckedSet(sends []send, devices []device, steps []delivery) verdict {
	v := verdict{Checker: "acked set", Of: "acknowledged messages"}
	sent := map[string]send{}
	offsets := map[string]uint64{} // of the messages that a device received
	for _, s := range sends {
		sent[s.id] = s
	}
	reads := map[string]bool{}
	for _, d := range devices {
		reads[d.user] = true
	}
	got := map[device]map[string]bool{}
	gaps := map[device][]delivery{}
	for _, st := range steps {
		switch {
		case st.reset:
			v.fail("%s/%s: the outbox was reset (epoch %s): history was lost", st.user, st.name, st.epoch)
		case !st.isEntry():
			if st.from != 1 {
				v.fail("%s/%s received a gap for offsets %d to %d (%s)", st.user, st.name, st.from, st.to, st.reason)
			}
			gaps[st.device] = append(gaps[st.device], st)
		default:
			v.checkDelivery(sent, got, st)
			offsets[st.id] = st.from
		}
	}
	for _, s := range sends {
		if !s.acked {
			continue
		}
		if !reads[s.user] {
			v.exempt("probes, which no device reads")
			continue
		}
		v.Examined++
		for _, d := range devices {
			if d.user == s.user && !got[d][s.id] && !inGap(gaps[d], offsets[s.id]) {
				v.fail("lost: %s for %s was acknowledged (offset %d) at %v and never reached device %s",
					s.id, s.user, cmp.Or(s.offset, offsets[s.id]), s.ret, d.name)
			}
		}
	}
	return v.finish()
}

func (v *verdict) checkDelivery(sent map[string]send, got map[device]map[string]bool, st delivery) {
	if got[st.device] == nil {
		got[st.device] = map[string]bool{}
	}
	s, known := sent[st.id]
	switch {
	case !known:
		v.fail("unexpected: %s/%s received %s, which nobody sent", st.user, st.name, st.id)
	case s.user != st.user || s.body != st.body:
		v.fail("unexpected: %s for %s (%s) reached %s as %s", st.id, s.user, s.body, st.user, st.body)
	case got[st.device][st.id]:
		v.fail("duplicate: %s reached %s/%s again, at offset %d", st.id, st.user, st.name, st.from)
	}
	got[st.device][st.id] = true
}

func inGap(gaps []delivery, offset uint64) bool {
	return offset > 0 && slices.ContainsFunc(gaps, func(g delivery) bool { return g.from <= offset && offset <= g.to })
}

// checkStreamOrder requires that each device receives consecutive offsets in a single epoch, and that an offset is the
// same message for all devices and for its sender. Offsets must also respect real-time order.
func checkStreamOrder(sends []send, steps []delivery) verdict {
	v := verdict{Checker: "stream order", Of: "deliveries"}
	last := map[device]delivery{}
	at := map[string]map[uint64]string{} // user → offset → id
	epochs := map[string]string{}
	assign := func(user string, offset uint64, id, who string) {
		if at[user] == nil {
			at[user] = map[uint64]string{}
		}
		if other, ok := at[user][offset]; ok && other != id {
			v.fail("offset %d of %s is %s for %s and %s for another", offset, user, id, who, other)
		}
		at[user][offset] = id
	}
	for _, st := range steps {
		if st.reset {
			delete(last, st.device)
			continue
		}
		v.Examined++
		if e, ok := epochs[st.user]; ok && e != st.epoch {
			v.fail("%s/%s: epoch %s after %s", st.user, st.name, st.epoch, e)
		}
		epochs[st.user] = st.epoch
		if before := last[st.device].to; st.from != before+1 {
			v.fail("%s/%s: offset %d after %d", st.user, st.name, st.from, before)
		}
		last[st.device] = st
		if st.isEntry() {
			assign(st.user, st.from, st.id, st.name)
		}
	}
	for _, s := range sends {
		if s.acked && s.offset > 0 {
			assign(s.user, s.offset, s.id, "its sender")
		}
	}
	v.checkRealTimeOrder(sends, at)
	return v.finish()
}

// checkRealTimeOrder requires that a message which was sent after another was acknowledged has a higher offset. It
// walks each user's stream backward.
func (v *verdict) checkRealTimeOrder(sends []send, at map[string]map[uint64]string) {
	sent := map[string]send{}
	for _, s := range sends {
		sent[s.id] = s
	}
	for user, ids := range at {
		offsets := make([]uint64, 0, len(ids))
		for o := range ids {
			offsets = append(offsets, o)
		}
		slices.SortFunc(offsets, func(a, b uint64) int { return cmp.Compare(b, a) })
		var first send // the earliest acknowledged send among those with higher offsets
		for _, o := range offsets {
			s, ok := sent[ids[o]]
			if !ok || s.user != user {
				continue
			}
			if first.acked && first.ret < s.call {
				v.fail("%s: %s was sent at %v, after %s was acknowledged at %v, but has the lower offset %d",
					user, s.id, s.call, first.id, first.ret, o)
			}
			if s.acked && (!first.acked || s.ret < first.ret) {
				first = s
			}
		}
	}
}
