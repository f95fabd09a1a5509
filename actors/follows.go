package actors

import (
	"slices"
	"time"

	"muster/actors/chat"
	"muster/actors/core"
	"muster/actors/link"
	"muster/actors/lobby"
	"muster/actors/occupancy"
	"muster/clients/wire"
)

// follows are the rooms that last and that members follow. They are not kept: edges announce them.
type follows map[core.Key]*followed

type followed struct {
	edges []core.Edge
	state *lobby.Room // as it is stored, while it has no activation; nil: not read yet
}

func (f follows) add(k core.Key, e core.Edge) {
	if f[k] == nil {
		f[k] = &followed{}
	}
	r := f[k]
	if !slices.Contains(r.edges, e) {
		r.edges = append(r.edges, e)
	}
}

func (f follows) remove(k core.Key, e core.Edge) {
	if r := f[k]; r != nil {
		if r.edges = slices.DeleteFunc(r.edges, func(other core.Edge) bool { return other == e }); len(r.edges) == 0 {
			delete(f, k)
		}
	}
}

// keep drops an edge from all rooms but some.
func (f follows) keep(e core.Edge, rooms map[core.Key]bool) {
	for k := range f {
		if !rooms[k] {
			f.remove(k, e)
		}
	}
}

// forgetState is for an actor that gets an activation, which will change it.
func (f follows) forgetState(of core.Actor) {
	if r := f[of.Key]; r != nil {
		r.state = nil
	}
}

// follow notes that an edge follows rooms, or does no longer, and answers how they stand for a user. The edge passes on
// what they say from this answer on, if it says that the user is a member.
func (s *shardActor) follow(e core.Edge, f *link.Follow) {
	push, uncommitted := &wire.Push{}, false
	for _, id := range f.GetRooms() {
		switch k := (core.Key{App: f.GetApp(), User: id}); {
		case !s.holds(k, link.KindRoom):
			s.node.stats.Malformed.Add(1)
		case f.GetUser() == "":
			s.follows.remove(k, e)
		default:
			if !f.GetOnce() {
				s.follows.add(k, e)
			}
			rows := s.rowsOf(k)
			push.Conversations = append(push.Conversations, s.lastingRoom(k).Conversation(f.GetUser(), rows))
			uncommitted = uncommitted || s.commitQueues[rows.of] != nil
		}
	}
	if f.GetUser() == "" {
		return
	}
	answer := &link.Down{Body: &link.Down_Following{Following: &link.Following{
		Call: f.GetCall(), App: f.GetApp(), User: f.GetUser(), Push: push,
	}}}
	if uncommitted {
		s.reads = append(s.reads, heldRead{s.seq, e, answer})
		return
	}
	s.out.send(e, answer)
}

func roomOf(k core.Key) core.Actor { return core.Actor{Kind: chat.RoomKind, Key: k} }

func (s *shardActor) rowsOf(room core.Key) ownRows { return ownRows{s, roomOf(room)} }

// lastingRoom is a room to be looked at: its activation's if it has one. Being followed makes none.
func (s *shardActor) lastingRoom(k core.Key) *lobby.Room {
	rows := s.rowsOf(k)
	if a := s.own[rows.of]; a != nil {
		return a.own().Actor.(*lobby.Room)
	}
	f := s.follows[k]
	if f == nil {
		f = &followed{}
	}
	if f.state == nil {
		f.state = lobby.Restore(k.User, rows, s.generation)
	}
	return f.state
}

// admits reports that a user may be in a room, or see who is. Only rooms that last are not open to all.
func (s *shardActor) admits(k core.Key, user string, now time.Time) bool {
	return user == "" || !wire.ValidRoom(k.User) || s.lastingRoom(k).Admits(now, user, s.rowsOf(k))
}

// checkPlaces returns those places in a room that hold, of which an edge says that it has them, and tells it.
func (s *shardActor) checkPlaces(e core.Edge, k core.Key, places []occupancy.Enter,
	now time.Time) (held []occupancy.Enter) {
	if !wire.ValidRoom(k.User) {
		return places
	}
	m := &link.Admission{App: k.App, Room: k.User}
	for _, p := range places {
		if s.admits(k, p.User, now) {
			held, m.Admitted = append(held, p), append(m.Admitted, p.User)
		} else {
			m.Expelled = append(m.Expelled, p.User)
		}
	}
	s.out.send(e, &link.Down{Body: &link.Down_Admission{Admission: m}})
	return held
}

// expel has all edges end the places of those whom a room does not admit any more.
func (s *shardActor) expel(k core.Key, e *effects) {
	if !e.narrowed && e.lowered == nil || s.rooms[k] == nil {
		return
	}
	users, now := e.lowered, s.now()
	if e.narrowed { // which reads a row for each who is there
		users = s.rooms[k].room().Users()
	}
	out := slices.DeleteFunc(users, func(user string) bool { return s.admits(k, user, now) })
	if len(out) == 0 {
		return
	}
	m := &link.Admission{App: k.App, Room: k.User, Expelled: out}
	for _, edge := range s.node.edges() {
		s.out.send(edge, &link.Down{Body: &link.Down_Admission{Admission: m}})
	}
}

// say passes on what an actor has to say: a room to those who are in it or follow it, a list to its user.
func (s *shardActor) say(k core.Key, m *link.RoomSaid) {
	var edges []core.Edge
	if f := s.follows[k]; f != nil {
		edges = f.edges
	}
	if m.Room == "" {
		edges = s.core.Edges(k)
	} else if here := s.rooms[k]; here != nil {
		for _, e := range here.room().Edges() {
			if !slices.Contains(edges, e) {
				edges = append(slices.Clip(edges), e)
			}
		}
	}
	for _, e := range edges {
		s.out.send(e, &link.Down{Body: &link.Down_Said{Said: m}})
	}
}
