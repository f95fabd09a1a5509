package actors

import (
	"maps"
	"math"
	"slices"
	"strings"
	"time"

	"muster/actors/core"
	"muster/actors/link"
	"muster/actors/occupancy"
	"muster/actors/presence"
)

// What edges say, as inputs of the cores. Getters are used throughout: any field and
// any body may be absent.

func sender(m *link.Up) presence.Edge {
	return presence.Edge{Name: m.GetEdge(), Incarnation: m.GetIncarnation()}
}

// handleUp handles one message from an edge.
func (s *shardActor) handleUp(m *link.Up, now time.Time) {
	if m.GetTrace() != nil {
		defer s.traceStep(m)()
	}
	e := sender(m)
	switch b := m.GetBody().(type) {
	case *link.Up_Attach:
		s.toUser(m, b.Attach.GetApp(), b.Attach.GetUser(), attach(e, b.Attach), now)
	case *link.Up_Detach:
		s.toUser(m, b.Detach.GetApp(), b.Detach.GetUser(), detach(e, b.Detach), now)
	case *link.Up_Report:
		for _, r := range b.Report.GetRows() {
			s.toUser(m, r.GetApp(), r.GetUser(), active(e, r), now)
		}
	case *link.Up_Act:
		s.routeAct(m, b.Act, now)
	case *link.Up_Interest:
		i := b.Interest
		s.learnAll(i.GetApp(), i.GetAdd(), now)
		s.step(presence.Interest{Call: i.GetCall(), Edge: e, App: i.GetApp(), Watcher: watcher(i.GetWatcher(), i.GetHidden()),
			Add: s.ours(i.GetApp(), i.GetAdd()), Remove: i.GetRemove()}, m, now)
	case *link.Up_Query:
		q := b.Query
		s.learnAll(q.GetApp(), q.GetUsers(), now)
		s.step(presence.Query{Call: q.GetCall(), Edge: e, App: q.GetApp(), Watcher: watcher(q.GetWatcher(), q.GetHidden()),
			Users: s.ours(q.GetApp(), q.GetUsers())}, m, now)
	case *link.Up_Typing:
		s.typing(m, b.Typing, now)
	case *link.Up_Announce:
		s.announce(e, b.Announce, now)
	case *link.Up_Room:
		s.toRoom(m, b.Room, now)
	case *link.Up_Follow:
		s.follow(e, b.Follow)
	case *link.Up_Ask:
		s.ask(e, b.Ask, now)
	case *link.Up_Ack:
		s.toUser(m, b.Ack.GetApp(), b.Ack.GetUser(), presence.AckOutbox{Session: b.Ack.GetSession(), Conn: conn(e, b.Ack.GetConn()),
			Epoch: b.Ack.GetEpoch(), Offset: b.Ack.GetOffset()}, now)
	case *link.Up_Transfer:
		s.takeTransfer(m, now)
	case *link.Up_TransferDone:
		s.takeOutcome(b.TransferDone, now)
	case *link.Up_Listed:
		s.takeListed(b.Listed, now)
	case *link.Up_ListWanted:
		s.listWanted(b.ListWanted, now)
	case *link.Up_Handover:
		s.takeHandover(m, now)
	default:
		s.node.stats.Malformed.Add(1)
	}
}

func active(e presence.Edge, r *link.Active) presence.Active {
	in := presence.Active{Conn: conn(e, r.GetConn()), Session: r.GetSession(), Away: r.GetAway(), ActiveAt: unixMs(r.GetActiveAt())}
	if r != nil {
		in.Inactive = r.Inactive
	}
	return in
}

// toUser routes an input to the user's activation. What names no user of this shard is
// counted and refused.
func (s *shardActor) toUser(m *link.Up, app, user string, in presence.Input, now time.Time) {
	k := presence.Key{App: app, User: user}
	if in == nil || !s.holds(k, link.KindUser) {
		s.node.stats.Malformed.Add(1)
		if d := userReply(k, m, presence.Reply{Code: presence.BadRequest, Message: "no such command or user in this shard"}); d != nil {
			s.out.send(sender(m), d)
		}
		return
	}
	if code, why := s.admit(in); code != link.Code_OK {
		if d := userReply(k, m, presence.Reply{Code: presence.Code(code), Message: why}); d != nil {
			s.out.send(sender(m), d)
		}
		return
	}
	if at, ok := in.(presence.Attach); ok {
		at.NoRoom = s.lowOnSpace()
		in = at
	}
	s.step(presence.Deliver{Key: k, Edge: sender(m), In: in}, m, now)
}

// routeAct routes a command.
func (s *shardActor) routeAct(m *link.Up, a *link.Act, now time.Time) {
	if a.GetRoom() != "" || a.GetList() {
		s.toOwn(m, a, now)
		return
	}
	k := presence.Key{App: a.GetApp(), User: a.GetUser()}
	if _, again := a.GetWhat().(*link.Act_Regraph); !again || !s.holds(k, link.KindUser) {
		s.toUser(m, k.App, k.User, act(sender(m), a), now)
		return
	}
	s.reloadGraph(k, now)
	if d := userReply(k, m, presence.Reply{}); d != nil {
		s.out.send(sender(m), d)
	}
}

const maxID = 128 // bytes of an app, user or room id

// holds reports whether the shard holds an actor.
func (s *shardActor) holds(k presence.Key, kind string) bool {
	fits := len(k.User) <= maxID || kind == link.KindRoom && link.IsChannel(k.User)
	return k.App != "" && k.User != "" && len(k.App) <= maxID && fits &&
		link.ShardOf(k.App, kind, k.User) == s.shard
}

// ours leaves out users of other shards.
func (s *shardActor) ours(app string, users []string) []string {
	foreign := func(u string) bool { return !s.holds(presence.Key{App: app, User: u}, link.KindUser) }
	if !slices.ContainsFunc(users, foreign) {
		return users
	}
	s.node.stats.Malformed.Add(1)
	return slices.DeleteFunc(slices.Clone(users), foreign)
}

func (s *shardActor) typing(m *link.Up, t *link.Typing, now time.Time) {
	if t.GetRoom() == "" {
		s.step(presence.Typing{App: t.GetApp(), User: t.GetUser(), To: t.GetTo(), Kind: t.GetKind(), Stop: t.GetStop()}, m, now)
		return
	}
	if a := s.rooms[presence.Key{App: t.GetApp(), User: t.GetRoom()}]; a != nil {
		s.enqueue(a, &roomInput{in: occupancy.Typing{User: t.GetUser(), Conn: conn(sender(m), t.GetConn()), Kind: t.GetKind(), Stop: t.GetStop()}})
	}
}

// toRoom routes a command to a room.
func (s *shardActor) toRoom(m *link.Up, c *link.RoomCommand, now time.Time) {
	k := presence.Key{App: c.GetApp(), User: c.GetRoom()}
	in := s.roomCommand(sender(m), c)
	refuse := func(code link.Code, why string) {
		if c.GetCall() != 0 {
			s.out.send(sender(m), &link.Down{Body: &link.Down_Room{Room: &link.RoomReply{Call: c.Call, Conn: c.Conn,
				App: c.App, Room: c.Room, Code: code, Message: why}}})
		}
	}
	if in == nil || !s.holds(k, link.KindRoom) {
		s.node.stats.Malformed.Add(1)
		refuse(link.Code_BAD_REQUEST, "no such command or room in this shard")
		return
	}
	if link.IsChannel(k.User) && s.node.cfg.Channels == nil {
		refuse(link.Code_BAD_REQUEST, noChannels)
		return
	}
	if again, ok := in.(occupancy.Enter); ok && c.GetCall() == 0 {
		if s.checkPlaces(sender(m), k, []occupancy.Enter{again}, now) == nil {
			return
		}
	} else if (ok || c.GetList()) && !s.admits(k, c.GetUser(), now) {
		refuse(link.Code_NOT_FOUND, "there is no room "+k.User)
		return
	}
	a := s.rooms[k]
	if _, lists := in.(occupancy.List); lists && (s.settling || a != nil && a.room().Settling()) {
		refuse(link.Code_UNAVAILABLE, settles) // some who are there may not have been announced
		return
	}
	if _, enters := in.(occupancy.Enter); a == nil && !enters && !s.parked(core.Actor{Kind: link.KindRoom, Key: k}, now) {
		// Nobody is there: no activation is needed to say so.
		if c.GetCall() != 0 {
			nobody := occupancy.New(s.roomConfig(k), s.floor, time.Time{}).Step(now, occupancy.List{})
			s.out.send(sender(m), roomReply(c, nobody.Reply))
		}
		return
	}
	if a = s.roomFor(k, now); a == nil {
		refuse(link.Code_BUSY, "temporarily suspended after repeated internal errors")
		return
	}
	s.enqueue(a, &roomInput{in, m})
}

func (s *shardActor) roomCommand(e presence.Edge, c *link.RoomCommand) occupancy.Input {
	switch w := c.GetWhat().(type) {
	case *link.RoomCommand_Enter:
		return enter(e, c, w.Enter)
	case *link.RoomCommand_Leave:
		in := occupancy.Leave{User: c.User, Session: c.Session, Conn: conn(e, c.Conn), Attempt: c.Attempt, Cause: presence.Cause(w.Leave)}
		if session := c.Grace; session != nil {
			grace := s.node.cfg.Presence.Grace(enum[presence.Class](session.Class), session.Inactive, ms(session.GraceMs), in.Cause)
			in.Grace = &grace
		}
		return in
	case *link.RoomCommand_List:
		return occupancy.List{After: c.After, Limit: int(min(c.Limit, math.MaxInt32))}
	case *link.RoomCommand_Update:
		o := w.Update
		return occupancy.Update{User: c.User, State: presence.State(o.GetState()), Version: version(o), Hidden: o.GetHidden(), Sight: o.GetSight()}
	}
	return nil
}

func enter(e presence.Edge, c *link.RoomCommand, w *link.RoomEnter) occupancy.Enter {
	o := w.GetOccupant()
	return occupancy.Enter{User: c.GetUser(), Session: c.GetSession(), Conn: conn(e, c.GetConn()), Attempt: c.GetAttempt(),
		Occupy: w.GetOccupy(), Subscribe: w.GetSubscribe(), Info: w.GetInfo(), InfoAt: w.GetInfoAt(), EnteredAt: o.GetEnteredAt(),
		State: presence.State(o.GetState()), Version: version(o), Hidden: o.GetHidden(), Sight: o.GetSight()}
}

// roomsAnnounced collects the places of an announcement by room until it is done.
type roomsAnnounced struct {
	id     uint64
	places map[presence.Key][]occupancy.Enter
	follow map[core.Key]bool
}

func (s *shardActor) announce(e presence.Edge, a *link.Announce, now time.Time) {
	in := presence.Announce{Edge: e, ID: a.GetId(), Term: a.GetTerm(), SessionsDone: a.GetSessionsDone(), Done: a.GetDone()}
	if a.GetUser() != "" {
		in.Only = presence.Key{App: a.GetApp(), User: a.GetUser()}
	}
	for _, r := range a.GetSessions() {
		if k := (presence.Key{App: r.GetApp(), User: r.GetUser()}); s.holds(k, link.KindUser) {
			at := attach(e, r)
			at.NoRoom = s.lowOnSpace()
			in.Sessions = append(in.Sessions, presence.UserAttach{Key: k, Attach: at})
		}
	}
	for _, w := range a.GetWatched() {
		if k := (presence.Key{App: w.GetApp(), User: w.GetUser()}); s.holds(k, link.KindUser) {
			s.learn(k, now)
			in.Watched = append(in.Watched, watched(k, w))
		}
	}
	for _, r := range a.GetSeen() {
		for _, u := range s.ours(r.GetApp(), r.GetUsers()) {
			in.Seen = append(in.Seen, presence.Key{App: r.GetApp(), User: u})
		}
	}
	if in.Term != s.core.Term() {
		return
	}
	if s.step(in, nil, now); in.Only == (presence.Key{}) {
		s.announceRooms(e, a, now)
	}
}

func watched(k presence.Key, w *link.Watched) presence.Watched {
	n := min(len(w.Watchers), len(w.Masks))
	out := presence.Watched{Key: k, Watchers: make([]presence.Watcher, n), Masks: make([]presence.Mask, n)}
	for i := range n {
		hidden := uint32(0)
		if i < len(w.Hidden) {
			hidden = w.Hidden[i]
		}
		out.Watchers[i], out.Masks[i] = watcher(w.Watchers[i], hidden), presence.Mask(w.Masks[i])
	}
	return out
}

func (s *shardActor) announceRooms(e presence.Edge, a *link.Announce, now time.Time) {
	all := s.announcing[e]
	if all == nil || all.id != a.GetId() {
		all = &roomsAnnounced{id: a.GetId(), places: map[presence.Key][]occupancy.Enter{}, follow: map[core.Key]bool{}}
		s.announcing[e] = all
	}
	for _, c := range a.GetRooms() {
		k := presence.Key{App: c.GetApp(), User: c.GetRoom()}
		if c.GetEnter() != nil && s.holds(k, link.KindRoom) {
			all.places[k] = append(all.places[k], enter(e, c, c.GetEnter()))
		}
	}
	for _, f := range a.GetFollows() {
		for _, id := range f.GetRooms() {
			all.follow[core.Key{App: f.GetApp(), User: id}] = true
		}
		s.follow(e, f)
	}
	if !a.GetDone() {
		return
	}
	delete(s.announcing, e)
	s.follows.keep(e, all.follow)
	for k, r := range s.rooms {
		if all.places[k] == nil {
			s.enqueue(r, &roomInput{in: occupancy.Announce{Edge: e}})
		}
	}
	for _, k := range slices.SortedFunc(maps.Keys(all.places), compareKeys) {
		if r := s.roomFor(k, now); r != nil {
			s.enqueue(r, &roomInput{in: occupancy.Announce{Edge: e, Places: s.checkPlaces(e, k, all.places[k], now)}})
		}
	}
}

func compareKeys(a, b presence.Key) int {
	if c := strings.Compare(a.App, b.App); c != 0 {
		return c
	}
	return strings.Compare(a.User, b.User)
}
