package watch

import (
	"slices"

	"muster/actors/link"
	"muster/clients/wire"
	"muster/edge/conn"
	"muster/edge/hub"
	"muster/edge/request"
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
		if sv.changing[s] -= weight; sv.changing[s] == 0 {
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

// edit is a change of a socket's watch list.
type edit struct {
	add, remove []string
	replace     bool // add is the whole list
	contacts    bool // it concerns the users who are watched as contacts, not those watched by name
}

// distribute gives each hub its part of an edit. The snapshot waits for all parts.
func (sv *Service) distribute(snap *Snapshot, all edit) {
	snap.Add()
	if len(sv.peers) == 1 {
		sv.applyEdit(snap, &all)
		return
	}
	parts := make([]edit, len(sv.peers))
	partOf := func(id string) *edit {
		return &parts[link.ShardOf(snap.Socket.User.Key.App, link.KindUser, id)%uint32(len(parts))]
	}
	for _, id := range all.add {
		p := partOf(id)
		p.add = append(p.add, id)
	}
	for _, id := range all.remove {
		p := partOf(id)
		p.remove = append(p.remove, id)
	}
	for i, peer := range sv.peers {
		if p := &parts[i]; len(p.add)+len(p.remove) > 0 || all.replace || snap.visible != nil {
			p.replace, p.contacts = all.replace, all.contacts
			snap.Add()
			sv.hub.Pass(uint32(i), func() { peer.applyEdit(snap, p) })
		}
	}
	snap.Done(sv.hub)
}

// applyEdit does this hub's part of an edit, and then releases one count of the snapshot.
func (sv *Service) applyEdit(snap *Snapshot, e *edit) {
	s := snap.Socket
	var add, remove [link.Shards][]string
	for _, id := range e.add {
		n := link.ShardOf(s.User.Key.App, link.KindUser, id)
		add[n] = append(add[n], id)
	}
	for _, id := range e.remove {
		n := link.ShardOf(s.User.Key.App, link.KindUser, id)
		remove[n] = append(remove[n], id)
	}
	if e.replace {
		stay := setOf(e.add)
		for _, ref := range sv.ownRefs(s) {
			if id := sv.target(ref).key.ID; !stay[id] {
				remove[ref>>refShift] = append(remove[ref>>refShift], id)
			}
		}
	}
	for n := range uint32(link.Shards) {
		if len(add[n])+len(remove[n]) > 0 && !s.Closing() { // nothing would remove the rows of a closed socket
			sv.editShard(snap, n, add[n], remove[n], e.contacts)
		}
	}
	if snap.visible != nil {
		for _, ref := range sv.ownRefs(s) {
			t := sv.target(ref)
			if r := t.row(s.Index); r != nil {
				r.set(rowQuiet, !snap.visible[t.key.ID])
			}
		}
		sv.hub.Out.Wake(s)
	}
	snap.Done(sv.hub)
}

// editShard changes a socket's rows in one shard, and asks the shard for the presence of the added users.
func (sv *Service) editShard(snap *Snapshot, shard uint32, add, remove []string, contacts bool) {
	s, key := snap.Socket, snap.Socket.User.Key
	if snap.query {
		q := &link.Query{App: key.App, Watcher: key.ID, Hidden: Hidden(s.User), Users: add}
		sv.fetchViews(snap, shard, add, &link.Up{Body: &link.Up_Query{Query: q}})
		return
	}
	in, devices := &link.Interest{App: key.App, Watcher: key.ID, Hidden: Hidden(s.User)}, s.User.Sockets()
	for _, id := range remove {
		if t, ref := sv.Find(shard, key.App, id); t != nil {
			ended, last := sv.removeWatch(s, devices, ref, contacts)
			if last {
				in.Remove = append(in.Remove, id)
			}
			if ended && (contacts || snap.revoked || s.Is(watchesContacts)) {
				snap.addUnwatched(id)
			}
		}
	}
	u, w := watcherOf(s.User), watchesOf(s)
	u.mu.Lock()
	w.refs = slices.Grow(w.refs, len(add))
	u.mu.Unlock()
	in.Add = slices.DeleteFunc(add, func(id string) bool {
		added := sv.addWatch(s, devices, sv.findOrAdd(shard, conn.UserKey{App: key.App, ID: id}), contacts)
		return !added && snap.onlyNew
	})
	if len(in.Add) > 0 {
		sv.fetchViews(snap, shard, in.Add, &link.Up{Body: &link.Up_Interest{Interest: in}})
	} else if len(in.Remove) > 0 {
		sv.sendInterest(shard, in)
	}
}

// fetchViews sends a request for the presence of users, and adds the reply to the snapshot. Without a reply, the users
// are reported as pending.
func (sv *Service) fetchViews(snap *Snapshot, shard uint32, users []string, up *link.Up) {
	snap.Add()
	sv.hub.CallShort(shard, up, func(d *link.Down) {
		switch s := snap.Socket; {
		case snap.query:
		case d == nil:
			sv.markOwed(shard, s, users)
		default:
			sv.recordSnapshot(shard, s, d.GetViews())
		}
		snap.addViews(users, d)
		snap.Done(sv.hub)
	})
}

func setOf(ids []string) map[string]bool {
	set := make(map[string]bool, len(ids))
	for _, id := range ids {
		set[id] = true
	}
	return set
}
