package occupancy

import "slices"

// Handovers returns the places in grace, sorted by session. No edge node will announce them, so the shard's next leader
// has to receive them from this one.
func (r *Room) Handovers() (all []Handover) {
	for _, p := range slices.SortedFunc(slices.Values(r.lost), bySession) {
		all = append(all, r.describe(p))
	}
	return all
}

// describe returns an occupying place. Until is zero if it has a connection.
func (r *Room) describe(p *place) Handover {
	m := r.members[p.user]
	h := Handover{Enter: Enter{User: p.user, Session: p.session, Device: p.device,
		Conn: p.conn, Attempt: p.attempt, Occupy: true, Info: p.info, InfoAt: p.infoAt, EnteredAt: m.now.EnteredAt,
		State: m.now.State, Version: m.now.Version, Hidden: m.hidden, Sight: m.now.Sight}}
	if p.lost {
		h.Reason = p.reason
		h.Until = p.until
		h.Interrupted = p.isInterrupted()
	}
	return h
}

func (r *Room) takeHandover(in Handover) {
	switch p := r.places[in.Enter.holder()]; {
	case in.Enter.User == "" || in.Enter.Session == "":
	case p == nil && in.Until.After(r.now):
		r.endIfSucceeded(r.adopt(in))
	case p != nil && p.attempt > in.Enter.Attempt: // the session returned after the handover was sent
	case p != nil && p.restored: // the previous leader knew how much of the grace period was left
		presumed, hasDeadline := p.presumed, p.hasDeadline
		r.adopt(in)
		p.presumed, p.hasDeadline = presumed, hasDeadline
	}
}

// adopt creates or replaces a place in grace. It was within the limits before, so they are not checked again.
func (r *Room) adopt(in Handover) *place {
	e := in.Enter
	e.Occupy, e.Subscribe = true, false
	r.admitSession(e)
	p := r.places[e.holder()]
	if in.Interrupted {
		r.setInterrupted(p, r.now.UnixMilli())
	} else {
		r.setConnected(p, false)
	}
	p.reason = in.Reason
	r.beginGrace(p, in.Until)
	if !in.Interrupted {
		p.droppedAt = r.now.UnixMilli() // at the latest
	}
	return p
}
