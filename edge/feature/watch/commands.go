package watch

import (
	"muster/clients/wire"
	"muster/edge/hub"
	"muster/edge/request"
	"muster/edge/transport/conn"
)

// Watch runs the command watch: it changes the session's watch list and replies with the presence of the added users.
//
// Unfinished watch commands count towards the limit as if they succeeded in full. If Watch fails while Changing is
// true, the caller should try again after the function given to OnSettled has run.
func (sv *Service) Watch(s *conn.Socket, c *wire.Command) *request.Fault {
	m, had := c.GetWatch(), 0
	if !m.Replace {
		had = countNamed(s) + sv.changing[s]
	}
	if len(m.Add) > 0 && had+len(m.Add) > sv.maxWatches {
		return request.Over("watch: a session can watch at most %d users", sv.maxWatches)
	}
	weight := 1 + len(m.Add)
	sv.changing[s] += weight
	s.HoldUpdates()
	snap := &Snapshot{}
	if m.VisibleSet || len(m.Visible) > 0 {
		snap.visible = setOf(m.Visible)
	}
	snap.Socket, snap.Then = s, func() {
		if c.Id != 0 {
			snap.write(func(_ int, p []*wire.Presence, pending []string, done bool) *wire.Reply {
				r := &wire.WatchReply{Presences: p, Pending: pending, Done: done}
				return &wire.Reply{Id: c.Id, Body: &wire.Reply_Watch{Watch: r}}
			})
		}
		s.ReleaseUpdates()
		sv.changing[s] -= weight
		if sv.changing[s] == 0 {
			delete(sv.changing, s)
			sv.onSettled(s)
		}
	}
	snap.Add()
	if m.Contacts != nil {
		sv.WatchContacts(snap, *m.Contacts)
	}
	sv.distribute(snap, edit{add: m.Add, remove: m.Remove, replace: m.Replace})
	snap.Done(sv.hub)
	return nil
}

// Changing reports whether a socket has unfinished watch commands.
func (sv *Service) Changing(s *conn.Socket) bool { return sv.changing[s] > 0 }

// OnSettled sets the function to call when a socket's last unfinished watch command ends.
func (sv *Service) OnSettled(f func(*conn.Socket)) { sv.onSettled = f }

// Query runs the command query: it replies with the presence of users without watching them.
func (sv *Service) Query(s *conn.Socket, c *wire.Command) *request.Fault {
	snap := &Snapshot{query: true}
	snap.Socket, snap.Then = s, func() {
		snap.write(func(_ int, p []*wire.Presence, pending []string, done bool) *wire.Reply {
			r := &wire.QueryReply{Presences: p, Pending: pending, Done: done}
			return &wire.Reply{Id: c.Id, Body: &wire.Reply_Query{Query: r}}
		})
	}
	sv.distribute(snap, edit{add: c.GetQuery().Users})
	return nil
}

// WatchUsers makes the snapshot's socket watch users, and adds their presence to the snapshot.
func (sv *Service) WatchUsers(snap *Snapshot, users []string) { sv.distribute(snap, edit{add: users}) }

// EndWatches ends all watches of g's socket, and pushes their users once with the state unknown. g waits for that.
func (sv *Service) EndWatches(g *hub.Gather) {
	s := g.Socket
	if countNamed(s) == 0 && !sv.Changing(s) && !s.Is(watchesContacts) {
		return
	}
	g.Add()
	snap := newPushSnapshot(s)
	push := snap.Then
	snap.revoked, snap.Then = true, func() {
		push()
		g.Done(sv.hub)
	}
	snap.Add()
	sv.WatchContacts(snap, false)
	sv.distribute(snap, edit{replace: true})
	snap.Done(sv.hub)
}
