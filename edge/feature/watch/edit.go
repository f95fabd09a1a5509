package watch

import (
	"slices"

	"muster/actors/link"
	"muster/edge/transport/conn"
)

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

// usersPerTurn is about how many users of one edit a hub handles before its admission gate pauses the edit.
const usersPerTurn = 100

// plannedEdit is a hub's part of an edit, by shard.
type plannedEdit struct {
	snap        *Snapshot
	contacts    bool
	add, remove [link.Shards][]string
	next        uint32 // the first shard that has not been handled
}

// applyEdit does this hub's part of an edit, and then releases one count of the snapshot. A large edit takes several
// turns, and the socket's later edits wait for it.
func (sv *Service) applyEdit(snap *Snapshot, e *edit) {
	s := snap.Socket
	if later, paused := sv.paused[s]; paused {
		waiting := *e
		sv.paused[s] = append(later, func() { sv.applyEdit(snap, &waiting) })
		return
	}
	p := plannedEdit{snap: snap, contacts: e.contacts}
	for _, id := range e.add {
		n := link.ShardOf(s.User.Key.App, link.KindUser, id)
		p.add[n] = append(p.add[n], id)
	}
	for _, id := range e.remove {
		n := link.ShardOf(s.User.Key.App, link.KindUser, id)
		p.remove[n] = append(p.remove[n], id)
	}
	if e.replace {
		stay := setOf(e.add)
		for _, ref := range sv.ownRefs(s) {
			if id := sv.target(ref).id; !stay[id] {
				p.remove[ref>>refShift] = append(p.remove[ref>>refShift], id)
			}
		}
	}
	if sv.advanceEdit(&p) {
		sv.finishEdit(snap)
	} else {
		sv.paused[s] = nil
		sv.pauseEdit(new(p))
	}
}

// advanceEdit handles the next shards of an edit, and reports whether they were the last.
func (sv *Service) advanceEdit(p *plannedEdit) bool {
	// Nothing would remove the rows of a closed socket.
	for users := 0; p.next < link.Shards && !p.snap.Socket.Closing(); p.next++ {
		add, remove := p.add[p.next], p.remove[p.next]
		switch {
		case len(add)+len(remove) == 0:
		case users >= usersPerTurn:
			return false
		default:
			users += len(add) + len(remove)
			sv.editShard(p.snap, p.next, add, remove, p.contacts)
		}
	}
	return true
}

// pauseEdit continues an edit after a pause, and then starts the edits that have waited for it.
func (sv *Service) pauseEdit(p *plannedEdit) {
	sv.hub.Gate.Pause(usersPerTurn*link.WorkPerLookup, func() {
		if !sv.advanceEdit(p) {
			sv.pauseEdit(p)
			return
		}
		s := p.snap.Socket
		sv.finishEdit(p.snap) // it can start another edit, which must come after those that have waited
		later := sv.paused[s]
		delete(sv.paused, s)
		for _, apply := range later {
			apply()
		}
	})
}

// finishEdit marks which of this hub's watches are on the client's screen, and releases one count of the snapshot.
func (sv *Service) finishEdit(snap *Snapshot) {
	if s := snap.Socket; snap.visible != nil && !s.Closing() {
		for _, ref := range sv.ownRefs(s) {
			t := sv.target(ref)
			if r := t.row(s.Index); r != nil {
				r.set(rowQuiet, !snap.visible[t.id])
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
