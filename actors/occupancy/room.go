package occupancy

import (
	"fmt"
	"slices"
	"time"

	"muster/actors/core"
)

// Room is one room. It is not safe for concurrent use.
type Room struct {
	cfg     Config
	now     time.Time
	version uint64
	places  map[holder]*place
	members map[string]*member // by user: who occupies, or was last shown
	visible int
	unlike  int    // of the visible, those with a Sight
	lost    graces // places without a conn
	edges   []subscribers
	typists []typist
	present map[string]int  // places that attend, by user
	stirred bool            // in this step
	moved   map[string]bool // of a channel: see Moved

	mode    Mode               // of the last change
	told    uint64             // its version
	roll    roll               // of a room that grows
	dirty   map[*member]uint64 // members that the next change names, and since which version
	flushed time.Time
	settle  time.Time // nothing is published before; zero: settled
}

// holder is who has a place. Two users may have the same id of a session: a tab keeps it when another one signs in.
type holder struct{ user, session string }

func (in Enter) holder() holder { return holder{in.User, in.Session} }

// place is one session's place.
type place struct {
	holder
	conn      core.Conn
	attempt   uint64
	info      string
	infoAt    int64 // Unix ms
	occupy    bool
	subscribe bool
	lost      bool
	attends   bool
	until     time.Time // with lost
	heapIndex int       // with lost
	reason    core.Reason
}

// member is one user: its occupancy, and what subscribers were last told.
type member struct {
	now    Occupant
	places []*place // that occupy
	hidden bool
	shown  Occupant // as it was last told; of use with isShown or listedAhead

	isShown     bool // subscribers were told that it is here
	listedAhead bool // a list went out that was ahead of what subscribers were told
}

func (m *member) isVisible() bool { return len(m.places) > 0 && !m.hidden }

// subscribers is how many live places of an edge subscribe.
type subscribers struct {
	edge core.Edge
	n    int
}

// New makes an empty room whose version continues after version. While it settles,
// at most until settle, it publishes nothing; zero: it does not settle.
func New(cfg Config, version uint64, settle time.Time) *Room {
	r := &Room{cfg: cfg.withDefaults(), version: version, settle: settle,
		places: map[holder]*place{}, members: map[string]*member{}, dirty: map[*member]uint64{}}
	if r.mode = r.needs(100); cfg.Counts {
		r.present = map[string]int{}
	}
	return r
}

// Version is the number of the last visible change.
func (r *Room) Version() uint64 { return r.version }

// Settling reports that not all who are here may be known yet.
func (r *Room) Settling() bool { return !r.settle.IsZero() }

// Empty reports whether nothing would be lost with the room.
func (r *Room) Empty() bool { return len(r.places) == 0 && len(r.dirty) == 0 && r.settle.IsZero() }

// Step applies one input at time now and returns what its caller must do. It never
// blocks, and equal inputs give equal outputs.
func (r *Room) Step(now time.Time, in Input) (out Output) {
	if now.Before(r.now) {
		now = r.now
	}
	r.now = now
	var all []core.Edge // edges that get everything
	switch in := in.(type) {
	case Enter:
		all = r.firstOfEdge(in)
		out.Reply = r.enter(in)
	case Leave:
		if p := r.places[holder{in.User, in.Session}]; p != nil && in.ends(p) {
			grace := r.grace(in.Cause)
			if in.Grace != nil {
				grace = *in.Grace
			}
			r.lose(p, in.Cause, grace)
		}
		out.Reply = &Reply{Version: r.version, Count: r.visible}
	case List:
		out.Reply = &Reply{}
	case Update:
		r.update(in)
	case Typing:
		out.Sends = r.typing(in)
	case Announce:
		all = r.announce(in)
	case EdgeLost:
		r.loseEdge(in.Edge, nil, core.NodeLost)
	case Handover:
		r.takeHandover(in)
	case Evict:
		r.evict(in.User)
	case ExtendGrace:
		r.extend(in.Until)
	case Settled:
		if !r.settle.IsZero() {
			r.settle = r.now
		}
	case Tick:
		r.expire()
	}
	out.Stirred, r.stirred = r.stirred, false
	large := r.large() // then it answers with what has been told
	if !large {
		r.answer(in, out.Reply)
	}
	out.Sends = append(out.Sends, r.publish(all)...)
	if large {
		r.answer(in, out.Reply)
	}
	return out
}

// Deadline is the earliest time at which Step must be called even if no other input
// arrives; false when nothing is pending.
func (r *Room) Deadline() (at time.Time, ok bool) {
	earliest := func(t time.Time) {
		if !ok || t.Before(at) {
			at, ok = t, true
		}
	}
	if !r.settle.IsZero() {
		earliest(r.settle)
	} else if r.pending() {
		earliest(r.flushed.Add(r.tick()))
	}
	if len(r.lost) > 0 {
		earliest(r.lost[0].until)
	}
	return at, ok
}

func (r *Room) enter(in Enter) *Reply {
	if refused := r.refuse(in); refused != nil {
		refused.Version = r.version
		return refused
	}
	r.admit(in)
	p := r.places[in.holder()]
	reply := &Reply{InfoAt: p.infoAt}
	if m := r.members[in.User]; m != nil && m.isVisible() {
		reply.EnteredAt = m.now.EnteredAt
	}
	return reply
}

func (r *Room) refuse(in Enter) *Reply {
	p, m, places := r.places[in.holder()], r.members[in.User], r.cfg.Places
	if r.cfg.Grows {
		places = maxPlaces
	}
	switch {
	case in.User == "" || in.Session == "" || !in.Occupy && !in.Subscribe:
		return &Reply{Code: BadRequest, Message: "enter requires a user, a session, and occupy or subscribe"}
	case len(in.Info) > r.cfg.Info:
		return &Reply{Code: Limit, Message: fmt.Sprintf("info must be at most %d bytes", r.cfg.Info)}
	case p == nil && len(r.places) >= places:
		return &Reply{Code: Limit, Message: fmt.Sprintf("a room can have at most %d sessions", places)}
	case !r.cfg.Grows && in.Occupy && (m == nil || len(m.places) == 0) && r.visible >= r.cfg.Occupants:
		return &Reply{Code: Limit, Message: fmt.Sprintf("a room can have at most %d occupants", r.cfg.Occupants)}
	}
	return nil
}

// admit gives the session its place. An older attempt than the one that holds a live
// place changes nothing.
func (r *Room) admit(in Enter) {
	p := r.places[in.holder()]
	switch {
	case p == nil:
		p = &place{holder: in.holder()}
		r.places[in.holder()] = p
	case !p.lost && in.Attempt < p.attempt:
		return
	}
	r.unsubscribe(p)
	r.endGrace(p)
	p.conn, p.attempt, p.reason = in.Conn, in.Attempt, core.NoReason
	r.attend(p, true)
	p.subscribe = in.Subscribe
	if p.subscribe {
		r.count(p.conn.Holder(), 1)
	}
	r.occupy(p, in)
}

// occupy makes the user an occupant by place p, or no longer one.
func (r *Room) occupy(p *place, in Enter) {
	if !in.Occupy {
		r.vacate(p, core.ReasonExplicit)
		return
	}
	m := r.members[in.User]
	if m == nil {
		m = &member{}
		r.members[in.User] = m
	}
	r.change(m, func() {
		if len(m.places) == 0 {
			m.now = Occupant{User: in.User, EnteredAt: r.now.UnixMilli()}
		}
		if len(m.places) == 0 || m.now.Version.Less(in.Version) {
			r.show(m, in.State, in.Version, in.Hidden, in.Sight)
		}
		if in.EnteredAt > 0 { // the user is in the room since the earliest of its places
			m.now.EnteredAt = min(m.now.EnteredAt, in.EnteredAt)
		}
		if !p.occupy || p.info != in.Info { // who comes back says nothing new
			p.info, p.infoAt = in.Info, in.InfoAt
			if p.infoAt == 0 {
				p.infoAt = max(r.now.UnixMilli(), m.infoAt()+1)
			}
		}
		if !p.occupy {
			p.occupy = true
			m.places = append(m.places, p)
		}
		m.now.Info = m.info()
	})
	r.succeed(m)
}

// vacate ends the occupancy of place p; the user leaves with its last one.
func (r *Room) vacate(p *place, why core.Reason) {
	if !p.occupy {
		return
	}
	p.occupy = false
	m := r.members[p.user]
	r.change(m, func() {
		m.places = slices.DeleteFunc(m.places, func(q *place) bool { return q == p })
		switch {
		case len(m.places) > 0:
			m.now.Info = m.info()
		case !m.hidden:
			m.now.Reason = why
		}
	})
}

// infoAt is when the user last said an info.
func (m *member) infoAt() (at int64) {
	for _, p := range m.places {
		at = max(at, p.infoAt)
	}
	return at
}

// info is what the user shows: the newest of its places that have one.
func (m *member) info() string {
	var by *place
	for _, p := range m.places {
		if p.info != "" && (by == nil || p.infoAt > by.infoAt || p.infoAt == by.infoAt && p.session > by.session) {
			by = p
		}
	}
	if by == nil {
		return ""
	}
	return by.info
}

func (r *Room) update(in Update) {
	m := r.members[in.User]
	if m == nil || len(m.places) == 0 || in.Version.Less(m.now.Version) { // the same: what everyone may see has changed
		return
	}
	r.change(m, func() { r.show(m, in.State, in.Version, in.Hidden, in.Sight) })
}

// show sets a state. Hiding looks like leaving on purpose, and its end like entering.
func (r *Room) show(m *member, s core.State, v core.Version, hidden bool, sight uint64) {
	if hidden {
		m.now.Reason = core.ReasonExplicit
	} else if m.hidden && !m.isShown {
		m.now.EnteredAt = r.now.UnixMilli()
	}
	m.now.State, m.now.Version, m.now.Sight, m.hidden = s, v, sight, hidden
}

// answer says who is here in the reply to an Enter or a List.
func (r *Room) answer(in Input, reply *Reply) {
	list, lists := in.(List)
	if _, enters := in.(Enter); !lists && (!enters || reply.Code != OK) {
		return
	}
	reply.Version, reply.Count = r.standing()
	reply.Mode, reply.Partial = r.mode, r.Settling()
	switch {
	case reply.Partial && r.large(), r.cfg.Channel && !lists:
	case lists && r.mode > Full:
		reply.Occupants, reply.More = r.page(list)
	default:
		reply.Occupants = r.whole()
	}
}

// Users are all who have a place, sorted.
func (r *Room) Users() (users []string) {
	for _, p := range r.places {
		users = append(users, p.user)
	}
	slices.Sort(users)
	return slices.Compact(users)
}
