package occupancy

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	"muster/actors/domain"
)

// Room is the occupancy of one room. It is not safe for concurrent use.
//
// Each session has at most one place. A member is visible while it has an occupying place and is not hidden. A member
// is in dirty exactly while subscribers may have a different view of it than member.now, and version rises with every
// visible change. A place is in lost exactly while it is in its grace period.
type Room struct {
	cfg              Config
	now              time.Time
	version          uint64 // of a list that is sent now; see domain.VersionAt
	changed          uint64 // the version of the last visible change
	places           map[holder]*place
	members          map[string]*member // by user: occupants, and those whose leave is not published yet
	visible          int
	restricted       int                 // visible occupants with a Sight
	lost             domain.Heap[*place] // places in their grace period
	edges            []subscribers
	typists          []typist
	connected        map[string][]*place // by user
	connectedChanged bool                // in this step
	unsaved          []Unsaved           // in this step
	moves            []Move              // in this step
	moved            map[string]bool     // users who joined or left a channel
	updated          map[string]bool     // members of a channel whose info changed

	mode     Mode               // of the last change
	roster   roster             // with Config.Grows
	dirty    map[*member]uint64 // members with unpublished changes, and the version of the first
	flushed  time.Time
	hurried  bool // a change from SetInfo is pending
	settling bool // the shard is waiting for announcements, so nothing is published
}

// holder identifies a place. It includes the user because a tab keeps its session ID when another user signs in.
type holder struct{ user, session string }

func (in Enter) holder() holder { return holder{in.User, in.Session} }

// place is the presence of one session in the room.
type place struct {
	holder
	conn          domain.Conn
	attempt       uint64
	info          string
	infoAt        int64 // Unix ms
	occupy        bool
	subscribe     bool
	lost          bool
	connected     bool
	background    bool
	restored      bool      // with lost: it is only known from its row
	presumed      bool      // with lost: its edge node has not reported the loss, and may yet announce the place
	hasDeadline   bool      // with lost: its row holds until, so it must be rewritten when the session returns
	interruptedAt int64     // since when Muster has failed the connection, in Unix ms, or 0
	droppedAt     int64     // with lost: when the connection ended, in Unix ms, if the cause Drops; otherwise 0
	trialEnd      int64     // after a return within the failure grace, in Unix ms; see domain.ReturnTrial
	until         time.Time // with lost or trialEnd
	device        uint32
	heapIndex     int32 // with lost
	reason        domain.Reason
}

// member is one user's occupancy, and what subscribers last received about it.
type member struct {
	now    Occupant
	places []*place // that occupy
	hidden bool
	shown  Occupant // as last published; valid with isShown or listedAhead

	isShown     bool // subscribers know that it is here
	listedAhead bool // a list was sent that was ahead of the published changes
}

func (m *member) isVisible() bool { return len(m.places) > 0 && !m.hidden }

// subscribers counts the live, subscribing places of an edge node.
type subscribers struct {
	edge domain.Edge
	n    int
}

// New returns an empty room whose versions continue after version. If its shard is settling, the room publishes nothing
// until it receives Settled.
func New(cfg Config, version uint64, settling bool) *Room {
	r := &Room{cfg: cfg.withDefaults(), version: version, settling: settling,
		places: map[holder]*place{}, members: map[string]*member{}, dirty: map[*member]uint64{}}
	r.mode = r.requiredMode(100)
	if cfg.TracksConnected {
		r.connected = map[string][]*place{}
	}
	return r
}

// Version returns the highest version that the room has used.
func (r *Room) Version() uint64 { return r.version }

// Occupant returns a user's current occupancy, and false if they are absent or invisible.
func (r *Room) Occupant(user string) (Occupant, bool) {
	if m := r.members[user]; m != nil && m.isVisible() {
		return m.now, true
	}
	return Occupant{}, false
}

// Visible yields the users for whom Occupant returns true, in no particular order.
func (r *Room) Visible(yield func(user string) bool) {
	for user, m := range r.members {
		if m.isVisible() && !yield(user) {
			return
		}
	}
}

// ReportMoves changes Config.ReportsMoves.
func (r *Room) ReportMoves(on bool) { r.cfg.ReportsMoves = on }

// HidesWithSight reports whether a user is a hidden occupant who does not look the same to everyone. It is false in
// Counted mode, in which edge nodes look up no sights.
func (r *Room) HidesWithSight(user string) bool {
	m := r.members[user]
	return r.Occupies(user) && m.hidden && m.now.Sight != 0 && r.mode != Counted
}

// Settling reports whether some occupants may not have been announced yet.
func (r *Room) Settling() bool { return r.settling }

// Empty reports whether the room can be discarded without losing state.
func (r *Room) Empty() bool { return len(r.places) == 0 && len(r.dirty) == 0 && !r.settling }

// Step applies one input at time now and returns what its caller must do. It never
// blocks, and equal inputs give equal outputs.
func (r *Room) Step(now time.Time, in Input) (out Output) {
	if now.Before(r.now) {
		now = r.now
	}
	r.now = now
	r.version = domain.VersionAt(now, r.version)
	var all []domain.Edge // edge nodes that need the full list
	switch in := in.(type) {
	case Enter:
		all = r.newlySubscribedEdge(in)
		out.Reply = r.enter(in)
	case SetInfo:
		r.setInfo(in)
	case SetBackground:
		r.applyBackground(in)
	case Leave:
		r.leave(in)
		out.Reply = &Reply{Version: r.version, Count: r.visible}
	case List:
		out.Reply = &Reply{}
	case Update:
		r.update(in)
		r.recheckDisconnected(in.Sight)
	case Typing:
		out.Sends = r.typing(in)
	case Announce:
		all = r.applyAnnouncement(in)
	case EdgeLost:
		r.loseEdge(in.Edge, nil)
	case EdgeLate:
		r.noteLateEdge(in)
	case Restore:
		r.restore(in.Places)
	case Handover:
		r.takeHandover(in)
	case Kick:
		r.kick(in)
	case SignOut:
		r.signOut(in)
	case Evict:
		r.evict(in)
	case ClearInfo:
		r.clearInfo(in.User)
	case Storm:
		r.interruptDropped()
	case AwaitClients:
		r.awaitClients(in)
	case Settled:
		if r.settling {
			r.settling = false
			r.version++ // so that subscribers accept the list even if it is unchanged or empty
			all = r.Edges()
			if in.MissedEdge {
				r.interruptDropped()
			}
			r.expireGraces()
			r.storeDeadlines()
		}
	case Tick:
		if !r.settling { // an announcement may still report a return
			r.expireGraces()
		}
	}
	out.ConnectedChanged, r.connectedChanged = r.connectedChanged, false
	out.Unsaved, r.unsaved = r.unsaved, nil
	out.Moves = r.moves
	r.moves = nil
	large := r.isLarge() // a large room replies with its published state
	if !large {
		r.fillReply(in, out.Reply)
	}
	out.Sends = append(out.Sends, r.publish(all)...)
	if large {
		r.fillReply(in, out.Reply)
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
	if !r.settling && r.hasPendingChange() {
		earliest(r.flushed.Add(r.tickInterval()))
	}
	if !r.settling && len(r.lost) > 0 {
		earliest(r.lost[0].until)
	}
	return at, ok
}

func (r *Room) enter(in Enter) *Reply {
	if refused := r.checkEnter(in); refused != nil {
		refused.Version = r.version
		return refused
	}
	r.admitSession(in)
	r.endSucceededPlaces(in.User)
	r.recheckDisconnected(in.Sight)
	p := r.places[in.holder()]
	reply := &Reply{InfoAt: p.infoAt}
	if m := r.members[in.User]; m != nil && m.isVisible() {
		reply.EnteredAt = m.now.EnteredAt
	}
	return reply
}

func (r *Room) checkEnter(in Enter) *Reply {
	p, m, places := r.places[in.holder()], r.members[in.User], r.cfg.Places
	most := r.cfg.Occupants
	if r.cfg.Grows {
		places = maxPlaces
		most = cmp.Or(r.cfg.Most, maxPlaces)
	}
	switch {
	case in.User == "" || in.Session == "" || !in.Occupy && !in.Subscribe:
		return &Reply{Code: domain.BadRequest, Message: "enter requires a user, a session, and occupy or subscribe"}
	case len(in.Info) > r.cfg.Info:
		return &Reply{Code: domain.Limit, Message: fmt.Sprintf("info must be at most %d bytes", r.cfg.Info)}
	case p == nil && len(r.places) >= places:
		return &Reply{Code: domain.Limit, Message: fmt.Sprintf("a room can have at most %d sessions", places)}
	case in.Occupy && (m == nil || len(m.places) == 0) && r.visible >= most:
		return &Reply{Code: domain.Limit, Message: fmt.Sprintf("a room can have at most %d occupants", most)}
	}
	return nil
}

// admitSession creates or updates a session's place. An attempt older than that of a live place changes nothing.
func (r *Room) admitSession(in Enter) {
	p := r.places[in.holder()]
	switch {
	case p == nil:
		p = &place{holder: in.holder()}
		r.places[in.holder()] = p
	case !p.lost && in.Attempt < p.attempt:
		return
	}
	r.noteEnter(p, in)
	if p.lost {
		p.trialEnd = 0
		if p.reason == domain.ReasonNodeLost && p.conn != in.Conn {
			p.trialEnd = r.now.Add(domain.ReturnTrial).UnixMilli()
		}
	}
	if p.restored { // the row may lack a change that has no version of its own
		r.update(Update{User: in.User, State: in.State, Version: in.Version, Hidden: in.Hidden, Sight: in.Sight})
	}
	r.unsubscribe(p)
	r.endGrace(p)
	r.setInterrupted(p, 0)
	p.conn, p.attempt, p.reason = in.Conn, in.Attempt, domain.NoReason
	p.device = in.Device
	r.setConnected(p, true)
	r.setBackground(p, in.Background)
	p.subscribe = in.Subscribe
	if p.subscribe {
		r.addSubscribers(p.conn.Holder(), 1)
	}
	r.occupy(p, in)
}

// occupy applies in.Occupy to place p.
func (r *Room) occupy(p *place, in Enter) {
	if !in.Occupy {
		r.vacate(p, domain.ReasonExplicit)
		return
	}
	m := r.members[in.User]
	if m == nil {
		m = &member{}
		r.members[in.User] = m
	}
	r.changeMember(m, func() {
		if len(m.places) == 0 {
			m.now = Occupant{User: in.User, EnteredAt: r.now.UnixMilli()}
		}
		if len(m.places) == 0 || m.now.Version.Less(in.Version) {
			r.setState(m, in.State, in.Version, in.Hidden, in.Sight)
		} else if m.now.Version == in.Version && (in.Sight != 0 || m.now.Sight == unknownSight) {
			m.now.Sight = in.Sight // a block does not change the version
		}
		if in.EnteredAt > 0 { // the user is in the room since the earliest of its places
			m.now.EnteredAt = min(m.now.EnteredAt, in.EnteredAt)
		}
		if !p.occupy || p.info != in.Info { // a returning session keeps the time of its info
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
	r.endLostPlaces(m)
}

// vacate stops place p from occupying. The user leaves with their last occupying place.
func (r *Room) vacate(p *place, why domain.Reason) {
	if !p.occupy {
		return
	}
	p.occupy = false
	r.markUnsaved(p, true)
	m := r.members[p.user]
	r.changeMember(m, func() {
		m.places = slices.DeleteFunc(m.places, func(q *place) bool { return q == p })
		switch {
		case len(m.places) > 0:
			m.now.Info = m.info()
		case !m.hidden:
			m.now.Reason = why
		}
	})
}

func (r *Room) update(in Update) {
	m := r.members[in.User]
	if m == nil || len(m.places) == 0 || in.Version.Less(m.now.Version) { // an equal version changes the visibility
		return
	}
	r.changeMember(m, func() { r.setState(m, in.State, in.Version, in.Hidden, in.Sight) })
}

// setState sets a member's public state. Hiding looks like an explicit leave, and unhiding like entering.
func (r *Room) setState(m *member, s domain.State, v domain.Version, hidden bool, sight uint64) {
	if private := hidden != m.hidden || sight != m.now.Sight; private || s != m.now.State {
		for _, p := range m.places {
			r.markUnsaved(p, private)
		}
	}
	if hidden {
		m.now.Reason = domain.ReasonExplicit
	} else if m.hidden && !m.isShown {
		m.now.EnteredAt = r.now.UnixMilli()
	}
	m.now.State, m.now.Version, m.now.Sight, m.hidden = s, v, sight, hidden
}

// fillReply adds the occupants to the reply to an Enter or a List.
func (r *Room) fillReply(in Input, reply *Reply) {
	list, lists := in.(List)
	if _, enters := in.(Enter); !lists && (!enters || reply.Code != domain.OK) {
		return
	}
	reply.Version = r.version
	reply.Count = r.listCount()
	reply.Mode = r.mode
	reply.Partial = r.settling && (!r.cfg.Stored || r.isLarge())
	switch {
	case reply.Partial && r.isLarge(), r.cfg.Channel && !lists:
	case lists && r.mode > Full:
		reply.Occupants, reply.More = r.listPage(list)
	default:
		reply.Occupants = r.initialList()
	}
}

// Users returns all users who have a place, sorted.
func (r *Room) Users() (users []string) {
	for _, p := range r.places {
		users = append(users, p.user)
	}
	slices.Sort(users)
	return slices.Compact(users)
}
