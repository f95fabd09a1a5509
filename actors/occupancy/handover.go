package occupancy

import "slices"

// Handovers returns the places in grace, sorted by session. No edge node will announce them, so the shard's next leader
// has to receive them from this one.
func (r *Room) Handovers() (all []Handover) {
	for _, p := range slices.SortedFunc(slices.Values(r.lost), bySession) {
		m := r.members[p.user]
		all = append(all, Handover{Reason: p.reason, Until: p.until, Enter: Enter{User: p.user, Session: p.session,
			Conn: p.conn, Attempt: p.attempt, Occupy: true, Info: p.info, InfoAt: p.infoAt, EnteredAt: m.now.EnteredAt,
			State: m.now.State, Version: m.now.Version, Hidden: m.hidden, Sight: m.now.Sight}})
	}
	return all
}

// takeHandover adopts a place in grace. It was within the limits before, so they are not checked again.
func (r *Room) takeHandover(in Handover) {
	e := in.Enter
	if e.User == "" || e.Session == "" || r.places[e.holder()] != nil || !in.Until.After(r.now) {
		return
	}
	e.Occupy, e.Subscribe = true, false
	r.admitSession(e)
	p := r.places[e.holder()]
	r.setConnected(p, false)
	p.reason = in.Reason
	r.beginGrace(p, in.Until)
}
