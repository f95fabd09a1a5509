package occupancy

import "slices"

// Leaving is what the room's next activation, on another node, is to be given, as no edge will announce it: the places
// in grace, by session.
func (r *Room) Leaving() (all []Handover) {
	for _, p := range slices.SortedFunc(slices.Values(r.lost), bySession) {
		m := r.members[p.user]
		all = append(all, Handover{Reason: p.reason, Until: p.until, Enter: Enter{User: p.user, Session: p.session,
			Conn: p.conn, Attempt: p.attempt, Occupy: true, Info: p.info, InfoAt: p.infoAt, EnteredAt: m.now.EnteredAt,
			State: m.now.State, Version: m.now.Version, Hidden: m.hidden, Sight: m.now.Sight}})
	}
	return all
}

// takeHandover takes over a place in grace. It was within the bounds, so it is not held against them again.
func (r *Room) takeHandover(in Handover) {
	e := in.Enter
	if e.User == "" || e.Session == "" || r.places[e.holder()] != nil || !in.Until.After(r.now) {
		return
	}
	e.Occupy, e.Subscribe = true, false
	r.admit(e)
	p := r.places[e.holder()]
	r.attend(p, false)
	p.reason = in.Reason
	r.beginGrace(p, in.Until)
}
