package occupancy

import (
	"cmp"
	"container/heap"
	"slices"
	"time"

	"muster/actors/domain"
)

// graceFor returns how long a place outlives its connection if only the cause is known.
func (r *Room) graceFor(c domain.Cause) time.Duration {
	switch c {
	case domain.Gone:
		return r.cfg.GraceGone
	case domain.Silence, domain.NoCause, domain.Replaced:
		return r.cfg.GraceSilence
	case domain.NodeLost:
		return r.cfg.GraceNodeLost
	case domain.Drain:
		return r.cfg.GraceDrain
	}
	return 0
}

func (in Leave) ends(p *place) bool {
	if in.Conn.ID == 0 {
		return in.Cause == domain.Bye && in.Attempt >= p.attempt
	}
	return p.conn == in.Conn && (!p.lost || p.presumed)
}

func (r *Room) graceAfter(in Leave) time.Duration {
	if in.Grace != nil {
		return *in.Grace
	}
	return r.graceFor(in.Cause)
}

func (r *Room) leave(in Leave) {
	switch p := r.places[holder{in.User, in.Session}]; {
	case p == nil:
	case in.ends(p):
		r.applyLeave(p, in)
	case p.lost && in.Attempt > p.attempt:
		r.applyMissedLeave(p, in)
	}
}

// applyMissedLeave handles the end of a connection that a session in its grace period made without the room knowing,
// as after the previous leader had sent its handover. It can only extend the grace period.
func (r *Room) applyMissedLeave(p *place, in Leave) {
	if grace := r.graceAfter(in); grace > max(p.until.Sub(r.now), 0) {
		p.attempt = in.Attempt // an announcement may repeat the leave
		r.loseConn(p, in.Cause, grace)
	}
}

// applyLeave ends a place's connection. A leave that only confirms a failure does not restart the failure grace.
func (r *Room) applyLeave(p *place, in Leave) {
	defer r.endIfSucceeded(p)
	grace := r.graceAfter(in)
	if p.presumed && in.Cause == domain.NodeLost {
		grace -= r.cfg.GraceNodeLost - p.until.Sub(r.now)
	}
	onTrial := !p.lost && r.now.UnixMilli() < p.trialEnd
	if rest := p.until.Sub(r.now); in.Cause == domain.Gone && onTrial && rest > grace {
		r.loseConn(p, domain.NodeLost, rest)
		return
	}
	r.loseConn(p, in.Cause, grace)
}

// loseConn detaches a place from its connection. The place enters its grace period or ends.
func (r *Room) loseConn(p *place, c domain.Cause, grace time.Duration) {
	r.unsubscribe(p)
	if c.Interrupts() {
		r.setInterrupted(p, cmp.Or(p.interruptedAt, r.now.UnixMilli()))
	} else {
		r.setInterrupted(p, 0)
		r.setConnected(p, false)
	}
	p.reason = c.Reason()
	if grace <= 0 || !p.occupy {
		r.endPlace(p)
		return
	}
	r.beginGrace(p, r.now.Add(grace))
	p.hasDeadline = c == domain.NodeLost
	if c.Drops() {
		p.droppedAt = r.now.UnixMilli()
	}
	r.markUnsaved(p, true)
}

func (r *Room) kick(in Kick) {
	if !r.Occupies(in.User) {
		return
	}
	_, allLost := in.Sessions[""]
	for _, p := range slices.Clone(r.members[in.User].places) {
		attempt, named := in.Sessions[p.session]
		if p.lost && (allLost || (named && p.attempt <= attempt)) {
			r.loseConn(p, domain.Kicked, 0)
		}
	}
}

func (r *Room) signOut(in SignOut) {
	if !r.Occupies(in.User) {
		return
	}
	for _, p := range slices.Clone(r.members[in.User].places) {
		if attempt, named := in.Devices[p.device]; p.lost && named && p.attempt <= attempt {
			r.loseConn(p, domain.Bye, 0)
		}
	}
}

// endIfSucceeded ends a place in grace whose device occupies the room with another, connected session. Otherwise it
// would keep the user in the room after that session's goodbye.
func (r *Room) endIfSucceeded(p *place) {
	succeeds := func(other *place) bool { return other.device == p.device && !other.lost }
	if p.lost && p.device != 0 && slices.ContainsFunc(r.members[p.user].places, succeeds) {
		r.endPlace(p)
	}
}

func (r *Room) endSucceededPlaces(user string) {
	if m := r.members[user]; m != nil {
		for i := len(m.places) - 1; i >= 0; i-- {
			r.endIfSucceeded(m.places[i])
		}
	}
}

func (r *Room) beginGrace(p *place, until time.Time) {
	r.endGrace(p) // a goodbye may come with a grace of its own
	p.lost, p.until = true, until
	r.lost.Put(p)
}

func (r *Room) endGrace(p *place) {
	p.lost = false
	p.restored = false
	p.presumed = false
	p.droppedAt = 0
	p.hasDeadline = false
	r.lost.Remove(p)
}

// Before orders the places in Room.lost by the end of their grace period.
func (p *place) Before(other *place) bool {
	return cmp.Or(p.until.Compare(other.until), bySession(p, other)) < 0
}

// Place returns the position in Room.lost, for domain.Heap.
func (p *place) Place() *int32 { return &p.heapIndex }

func bySession(a, b *place) int {
	return cmp.Or(cmp.Compare(a.session, b.session), cmp.Compare(a.user, b.user))
}

// endPlace removes a place.
func (r *Room) endPlace(p *place) {
	r.endGrace(p)
	r.setConnected(p, false)
	delete(r.places, p.holder)
	r.vacate(p, p.reason)
}

// expireGraces ends the places whose grace period is over, earliest first.
func (r *Room) expireGraces() {
	for len(r.lost) > 0 && !r.lost[0].until.After(r.now) {
		r.endPlace(r.lost[0])
	}
}

// interruptDropped treats the places that were dropped as if a failure had ended their connections, unless that would
// give them no more time.
func (r *Room) interruptDropped() {
	for _, p := range slices.Clone(r.lost) {
		until := time.UnixMilli(p.droppedAt).Add(r.cfg.GraceNodeLost)
		if p.droppedAt == 0 || !until.After(p.until) {
			continue
		}
		r.setConnected(p, true)
		r.setInterrupted(p, p.droppedAt)
		r.loseConn(p, domain.NodeLost, until.Sub(r.now))
	}
}

func (r *Room) awaitClients(in AwaitClients) {
	for _, p := range r.lost {
		if (in.All || p.isInterrupted()) && p.until.Before(in.Until) {
			p.until = in.Until
		}
	}
	heap.Init(&r.lost)
}

// applyAnnouncement replaces the places of an edge node. It returns that edge node, which needs the full list.
func (r *Room) applyAnnouncement(in Announce) []domain.Edge {
	held := make(map[holder]bool, len(in.Places))
	for _, e := range in.Places {
		held[e.holder()] = true
	}
	r.loseEdge(in.Edge, held)
	for _, e := range in.Places {
		if e.User != "" && e.Session != "" && (e.Occupy || e.Subscribe) {
			r.admitSession(e)
			r.endSucceededPlaces(e.User)
		}
	}
	if in.ExplainsLosses {
		for _, p := range r.placesOn(in.Edge, func(p *place) bool { return p.presumed }) {
			r.loseConn(p, domain.Bye, 0)
		}
	}
	return []domain.Edge{in.Edge}
}

// loseEdge detaches the places of an edge node from their connections, except for the sessions in kept.
func (r *Room) loseEdge(e domain.Edge, kept map[holder]bool) {
	places := r.placesOn(e, func(p *place) bool { return !p.lost && !kept[p.holder] })
	for _, p := range places {
		r.loseConn(p, domain.NodeLost, r.cfg.GraceNodeLost)
		p.presumed = p.lost
	}
	for _, p := range places {
		r.endIfSucceeded(p)
	}
}

// placesOn returns the matching places whose last connection was on an edge node, sorted by session.
func (r *Room) placesOn(e domain.Edge, matches func(*place) bool) (found []*place) {
	for _, p := range r.places {
		if p.conn.Holder() == e && matches(p) {
			found = append(found, p)
		}
	}
	slices.SortFunc(found, bySession)
	return found
}

const (
	unknownSight = 7   // no edge node reports this value
	maxRechecked = 100 // places in their grace period; more could make a room switch to Counted
)

// recheckDisconnected is called with the Sight that a user reports. If that is restricted, the cause may be a new block
// with an occupant who is disconnected and so cannot report it. Such occupants get a Sight, which makes edge nodes ask.
func (r *Room) recheckDisconnected(reported uint64) {
	if reported == 0 || len(r.lost) > maxRechecked {
		return
	}
	for _, p := range r.lost {
		if m := r.members[p.user]; m.now.Sight == 0 {
			r.changeMember(m, func() { m.now.Sight = unknownSight })
		}
	}
}
