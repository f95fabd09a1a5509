package rooms

import (
	"cmp"
	"slices"
	"strings"

	"muster/actors/link"
	"muster/clients/wire"
	"muster/edge/hub"
	"muster/edge/publish"
	"muster/edge/request"
	"muster/edge/transport/conn"
)

// Entered receives the outcome of an enter, in a turn of h, the room's hub.
type Entered func(h *hub.Hub, reply *wire.RoomEnterReply)

// EnterCommand runs the command room.enter.
func (sv *Service) EnterCommand(s *conn.Socket, c *wire.Command) *request.Fault {
	m := c.GetRoomEnter()
	if m.InfoOnly {
		key := KeyFor(s, m.Room)
		sv.hub.Pass(key.Shard(), func() { sv.peers.Of(key.Shard()).setInfo(s, key, c) })
		return nil
	}
	if v := visitsOf(s); len(v.list) >= wire.MaxRooms && v.find(m.Room) == nil {
		return request.Over("room.enter: a session can be in at most 100 rooms")
	}
	sv.Enter(s, m, func(_ *hub.Hub, r *wire.RoomEnterReply) {
		if r.Error != nil {
			s.Send(&wire.Reply{Id: c.Id, Body: &wire.Reply_Error{Error: r.Error}})
		} else {
			s.Reply(&wire.Reply{Id: c.Id, Body: &wire.Reply_RoomEnter{RoomEnter: r}})
		}
	})
	return nil
}

// EnsureEntered enters a room unless the session is already in it, and calls then in the socket's home hub.
func (sv *Service) EnsureEntered(s *conn.Socket, room string, then func(*wire.Error)) {
	switch v := visitsOf(s); {
	case !Reserve(s, room):
		then(wire.CodeLimitExceeded.Error("a session can be in at most 100 rooms", 0))
	case v.find(room).enterID != 0:
		v.find(room).joined = true
		then(nil)
	default:
		sv.Enter(s, &wire.RoomEnter{Room: room}, func(h *hub.Hub, r *wire.RoomEnterReply) {
			h.Pass(s.User.Shard, func() { then(r.Error) })
		})
		if entering := v.find(room); entering != nil { // unless it has failed at once
			entering.joined = true
		}
	}
}

// Enter subscribes a session to a room, replacing any subscription that it has there. The caller checks the limit.
func (sv *Service) Enter(s *conn.Socket, m *wire.RoomEnter, then Entered) {
	if m.SubscribeOnly && m.EnterOnly { // in a connect, which the other rooms must survive
		err := wire.CodeBadRequest.Error("subscribe_only cannot be used with enter_only", 0)
		then(sv.hub, &wire.RoomEnterReply{Room: m.Room, Error: err})
		return
	}
	all := visitsOf(s)
	v := all.find(m.Room)
	if v == nil {
		all.list = append(all.list, visit{room: m.Room})
		v = &all.list[len(all.list)-1]
	}
	v.occupy, v.enterID = v.occupy || !m.SubscribeOnly, sv.hub.Group.NextID()
	sub := newSubscription(s, v.enterID)
	sub.info, sub.occupy, sub.listen = m.Info, !m.SubscribeOnly, !m.EnterOnly
	sub.staff = GrantsOf(s).StaffReads(m.Room)
	key := KeyFor(s, m.Room)
	shard := key.Shard()
	sv.hub.Pass(shard, func() { sv.peers.Of(shard).subscribe(s, shard, key, sub, then) })
}

// subscribe adds a subscription in the room's hub, and asks the leader to confirm it.
func (sv *Service) subscribe(s *conn.Socket, shard uint32, key Key, sub *Subscription, then Entered) {
	sv.closeOffer(s, key)
	r := sv.ensureRoom(shard, key)
	if old := sv.Subscription(r, s); old != nil {
		sub.previous, sub.sights, sub.invisible, sub.listed = old, old.sights, old.invisible, old.listed && old.listen
		if old.occupy {
			sub.enteredAt = old.enteredAt
		}
	}
	r.put(sub)
	sub.unadmitted = r.persistent && (sub.previous == nil || sub.previous.unadmitted)
	sv.hub.CallNow(shard, toRoom(sub.enterCommand(key, false)), nil, func(d *link.Down) {
		if err := errorOf(d); err != nil {
			sv.undoEnter(s, shard, key, sub, err)
		} else {
			sv.observer.Admitting(key)
			sub.unadmitted = false
		}
		sub.recordTimes(d.GetRoom())
		sv.afterVisibility(s, r, d.GetRoom(), func(found sights) {
			then(sv.hub, sub.enterReply(r, key.ID, d, found))
		})
	})
}

// recordTimes completes a subscription with the leader's reply to its enter, which may be nil.
func (sub *Subscription) recordTimes(reply *link.RoomReply) {
	sub.previous, sub.infoAt = nil, reply.GetInfoAt()
	all := reply.GetOccupants() // sorted by user
	byUser := func(o *link.Occupant, user string) int { return strings.Compare(o.User, user) }
	if i, ok := slices.BinarySearchFunc(all, sub.user, byUser); ok {
		sub.enteredAt = all[i].EnteredAt
	}
	sub.enteredAt = cmp.Or(reply.GetEnteredAt(), sub.enteredAt)
}

// enterReply converts the leader's reply to an enter, and records what the subscriber learns from it.
func (sub *Subscription) enterReply(r *Room, room string, d *link.Down, found sights) *wire.RoomEnterReply {
	sub.listed = true
	reply, state := &wire.RoomEnterReply{Room: room, Error: errorOf(d)}, d.GetRoom()
	if reply.Error != nil || state.Partial { // the client keeps what it knows until a push lists all occupants
		return reply
	}
	reply.Ver, reply.Mode = []uint64{d.Term, state.Version}, state.Mode
	reply.Occupants = occupantsOf(sub.recordOccupants(r, state, found))
	reply.Count = state.Count - min(sub.invisible, state.Count)
	return reply
}

// recordOccupants records the list in the reply to a successful enter, and returns what the subscriber sees of it.
func (sub *Subscription) recordOccupants(r *Room, reply *link.RoomReply, found sights) []*link.Occupant {
	sub.listed = true
	if reply.Partial {
		return nil
	}
	r.mode = reply.Mode
	return sub.resetSights(reply.Mode, reply.Occupants, found)
}

// errorOf returns the error in a leader's reply to a room command, or nil. A missing reply counts as MOVING.
func errorOf(d *link.Down) *wire.Error {
	switch r := d.GetRoom(); {
	case r == nil:
		return request.SocketError(link.Code_MOVING, "")
	case r.Code != link.Code_OK:
		return publish.Refusal(r.Code).Error(r.Message, 0)
	}
	return nil
}

// undoEnter reverts a failed enter. The leader may have accepted it and only answered too late, so it is sent the
// resulting state.
//
// A client repeats an enter that has failed through Muster's fault. It may be returning to a place in its grace period,
// so that place gets the failure grace. A goodbye would end it.
func (sv *Service) undoEnter(s *conn.Socket, shard uint32, key Key, failed *Subscription, err *wire.Error) {
	r := sv.rooms[shard][key]
	switch current := sv.Subscription(r, s); {
	case current != failed: // the socket has left or entered again; later enters must not fall back to this one
		for later := current; later != nil; later = later.previous {
			if later.previous == failed {
				later.previous = failed.previous
			}
		}
	case failed.previous == nil && err.Retryable:
		sv.keepUpdating(s)
		sv.dropSubscription(s, shard, key, failed)
		sv.hub.NotifyDeparture(shard, toRoom(failed.leaveCommand(key, link.Cause_NODE_LOST)))
	case failed.previous == nil:
		sv.evict(s, shard, key, failed)
	default:
		failed.previous.state, failed.previous.unadmitted = failed.state, failed.unadmitted
		failed.previous.background = failed.background
		r.put(failed.previous)
		sv.hub.Notify(shard, toRoom(failed.previous.enterCommand(key, true)))
	}
}

// evict ends a subscription without the session having asked for it.
func (sv *Service) evict(s *conn.Socket, shard uint32, key Key, sub *Subscription) {
	sv.dropSubscription(s, shard, key, sub)
	sv.hub.Notify(shard, toRoom(sub.leaveCommand(key, link.Cause_BYE)))
}

// dropSubscription removes a subscription and its visit, without notifying the leader.
func (sv *Service) dropSubscription(s *conn.Socket, shard uint32, key Key, sub *Subscription) {
	sv.unsubscribe(s, shard, key)
	sv.hub.Pass(s.User.Shard, func() { // unless the session is entering again
		all := visitsOf(s)
		all.list = slices.DeleteFunc(all.list, func(v visit) bool { return v.enterID == sub.enterID })
	})
}

// unsubscribe removes a socket's subscription and returns it, or nil. It removes the room with the last one.
func (sv *Service) unsubscribe(s *conn.Socket, shard uint32, key Key) *Subscription {
	r := sv.rooms[shard][key]
	sub := sv.Subscription(r, s)
	if sub != nil {
		r.remove(sub)
		if len(r.subs) == 0 {
			delete(sv.rooms[shard], key)
		}
	}
	return sub
}

// ApplyAdmission applies a leader's decision on who may stay in a persistent room. It calls readmitted for each socket
// that hears the room again after an announcement, and so may have missed something.
func (sv *Service) ApplyAdmission(shard uint32, m *link.Admission, readmitted func(*conn.Socket)) {
	key := Key{m.App, m.Room}
	r := sv.rooms[shard][key]
	if r == nil {
		return
	}
	sv.observer.Admitting(key)
	staff := make(map[string]bool, len(m.Staff))
	for _, user := range m.Staff {
		staff[user] = true
	}
	for _, user := range m.Expelled {
		sv.EachOfUser(r, m.App, user, func(sub *Subscription, s *conn.Socket) {
			if sub.staff && staff[user] {
				return
			}
			sv.evict(s, shard, key, sub)
			s.Push(&wire.Push{Expelled: []string{key.ID}})
		})
	}
	if len(m.Admitted)+len(m.Staff) == 0 {
		return
	}
	admitted, back := make(map[string]bool, len(m.Admitted)), map[*Subscription]bool{}
	for _, user := range m.Admitted {
		admitted[user] = true
	}
	for _, sub := range r.subs {
		if sub.unadmitted && (admitted[sub.user] || sub.staff && staff[sub.user]) {
			sub.unadmitted, back[sub] = false, true
		}
	}
	sv.Broadcast(r, func(sub *Subscription, s *conn.Socket) []byte {
		if back[sub] {
			readmitted(s)
		}
		return nil
	})
}

// LeaveCommand runs the command room.leave.
func (sv *Service) LeaveCommand(s *conn.Socket, c *wire.Command) {
	room, all := c.GetRoomLeave().Room, visitsOf(s)
	all.list = slices.DeleteFunc(all.list, func(v visit) bool { return v.room == room })
	sv.leave(s, room, link.Cause_BYE, nil, c)
}

// Expel takes g's socket out of its rooms, except for the lobbies that it has joined if keepJoined is set. g waits
// until the client has been told.
func (sv *Service) Expel(g *hub.Gather, keepJoined bool) {
	s, all := g.Socket, visitsOf(g.Socket)
	for _, v := range slices.Clone(all.list) {
		if keepJoined && (v.joined || v.enterID == 0) || v.enterID+v.offerID == 0 {
			continue
		}
		all.list = slices.DeleteFunc(all.list, func(other visit) bool { return other.room == v.room })
		key := KeyFor(s, v.room)
		shard := key.Shard()
		owner := sv.peers.Of(shard)
		g.Add()
		sv.hub.Pass(shard, func() {
			entered := v.enterID != 0 || owner.Subscription(owner.Room(shard, key), s) != nil
			owner.leave(s, v.room, link.Cause_BYE, nil, nil)
			if entered {
				s.Push(&wire.Push{Expelled: []string{v.room}})
			}
			g.Done(owner.hub)
		})
	}
}

// LeaveAll takes a session that has lost its socket out of its rooms.
func (sv *Service) LeaveAll(s *conn.Socket, cause link.Cause) {
	all := visitsOf(s)
	if len(all.list) == 0 {
		return
	}
	if cause != link.Cause_BYE {
		sv.disconnected.add(sv.hub, s)
	}
	var grace *link.SessionGrace
	if cause != link.Cause_CAUSE_UNSPECIFIED && cause != link.Cause_REPLACED { // those may go on with another socket
		grace = &link.SessionGrace{
			Class: uint32(s.Session.Class), Inactive: s.Is(conn.Inactive), GraceMs: int64(s.Session.GraceMs),
		}
	}
	for _, v := range all.list {
		sv.leave(s, v.room, cause, grace, nil)
	}
	all.list = nil
}

// LeaveAllAfterDetach is LeaveAll after a goodbye. It waits until the user's shard has notified the watchers. That is
// the order of events when a user becomes invisible, and an observer must not be able to tell the two apart. A detach
// has no reply, so it is followed by an act that changes nothing: ending a claim that cannot exist.
func (sv *Service) LeaveAllAfterDetach(s *conn.Socket) {
	if len(visitsOf(s).list) == 0 {
		return
	}
	act := &link.Act{App: s.User.Key.App, User: s.User.Key.ID, What: &link.Act_EndClaim{}}
	sv.hub.CallShort(s.User.Shard, &link.Up{Body: &link.Up_Act{Act: act}}, func(*link.Down) {
		sv.hub.Out.Flush() // or a room's hub could write first
		sv.LeaveAll(s, link.Cause_BYE)
	})
}

// leave ends a subscription in the room's hub. c is the command to answer, or nil if the session has ended.
func (sv *Service) leave(s *conn.Socket, room string, cause link.Cause, grace *link.SessionGrace, c *wire.Command) {
	key := KeyFor(s, room)
	shard := key.Shard()
	owner := sv.peers.Of(shard)
	sv.hub.Pass(shard, func() {
		owner.observer.Left(s)
		sub := cmp.Or(owner.unsubscribe(s, shard, key), owner.closeOffer(s, key))
		if sub == nil && c != nil { // the session may have entered through an earlier socket
			sub = &Subscription{user: s.User.Key.ID, session: s.Session.ID, attempt: s.Session.Attempt}
		}
		if sub != nil {
			m := sub.leaveCommand(key, cause)
			m.Grace = grace
			if cause == link.Cause_BYE { // an announcement implies it, and the socket may enter again
				owner.hub.Notify(shard, toRoom(m))
			} else {
				owner.hub.NotifyDeparture(shard, toRoom(m))
			}
		}
		if c != nil {
			s.Reply(request.Of(c).Done(c))
		}
	})
}
