package watch

import (
	"slices"

	"muster/actors/link"
	"muster/clients/wire"
	"muster/edge/request"
	"muster/edge/transport/conn"
)

// watchesContacts marks a socket that watches whoever is a contact of its user.
var watchesContacts = conn.NewFlag()

// NoContacts marks a socket whose token does not allow it to see its user's relationships.
var NoContacts = conn.NewFlag()

// contactRefs records why a session watches each user: as a contact, by name, or both. A watch that is not listed in
// contacts is by name only. The methods accept a nil receiver.
type contactRefs struct {
	contacts []uint32 // sorted
	named    []uint32 // the contacts who are also watched by name, sorted
}

func hasRef(refs []uint32, ref uint32) bool {
	_, ok := slices.BinarySearch(refs, ref)
	return ok
}

func withRef(refs []uint32, ref uint32) []uint32 {
	if i, ok := slices.BinarySearch(refs, ref); !ok {
		return slices.Insert(refs, i, ref)
	}
	return refs
}

func withoutRef(refs []uint32, ref uint32) []uint32 {
	if i, ok := slices.BinarySearch(refs, ref); ok {
		return slices.Delete(refs, i, i+1)
	}
	return refs
}

// addReason records a reason for a watch. existed is true if the user was already watched.
func (c *contactRefs) addReason(ref uint32, contact, existed bool) {
	switch {
	case c == nil:
	case contact && !hasRef(c.contacts, ref):
		c.contacts = withRef(c.contacts, ref)
		if existed {
			c.named = withRef(c.named, ref)
		}
	case !contact && hasRef(c.contacts, ref):
		c.named = withRef(c.named, ref)
	}
}

// removeReason removes a reason for a watch, and reports whether it was the only one.
func (c *contactRefs) removeReason(ref uint32, contact bool) bool {
	if c == nil || !hasRef(c.contacts, ref) {
		return !contact
	}
	named := hasRef(c.named, ref)
	c.named = withoutRef(c.named, ref)
	if contact {
		c.contacts = withoutRef(c.contacts, ref)
	}
	return contact && !named
}

// countNamed returns how many users a session watches by name.
func countNamed(s *conn.Socket) int {
	u, w := watcherOf(s.User), watchesOf(s)
	u.mu.Lock()
	defer u.mu.Unlock()
	if c := w.contacts; c != nil {
		return len(w.refs) + len(c.named) - len(c.contacts)
	}
	return len(w.refs)
}

// WatchContacts makes the snapshot's socket start or stop watching its user's contacts. The snapshot waits for them.
func (sv *Service) WatchContacts(snap *Snapshot, on bool) {
	s := snap.Socket
	s.Set(watchesContacts, on)
	if !on {
		sv.distribute(snap, edit{replace: true, contacts: true})
		return
	}
	u, w := watcherOf(s.User), watchesOf(s)
	u.mu.Lock()
	if w.contacts == nil {
		w.contacts = &contactRefs{}
	}
	u.mu.Unlock()
	sv.loadContacts(snap)
}

// loadContacts reads the user's current contacts and watches them. The user's shard reports later changes.
func (sv *Service) loadContacts(snap *Snapshot) {
	snap.Add()
	s, u := snap.Socket, watcherOf(snap.Socket.User)
	before := u.contactChanges
	sv.listContacts(s.User, "", nil, func(all []string, paged, ok bool) {
		switch {
		case s.Closing() || !s.Is(watchesContacts):
		case !ok:
			sv.hub.Backoff(s.User.Shard, func() { sv.reloadContacts(s) })
		case paged && before != u.contactChanges: // the pages may be inconsistent
			sv.loadContacts(snap)
		default:
			sv.distribute(snap, edit{add: all, replace: true, contacts: true})
		}
		snap.Done(sv.hub)
	})
}

// reloadContacts reads the contacts again after a failure, or after a broken link may have lost changes.
func (sv *Service) reloadContacts(s *conn.Socket) {
	if s.Is(watchesContacts) && !s.Closing() {
		sv.loadContacts(newPushSnapshot(s))
	}
}

// listContacts reads the watchable contacts of a user page by page, and appends them to all.
func (sv *Service) listContacts(u *conn.User, after string, all []string, then func(all []string, paged, ok bool)) {
	page := &link.ContactsPage{User: u.Key.ID, After: after, Limit: wire.MaxContactsPage}
	ask := &link.Ask{App: u.Key.App, What: &link.Ask_Contacts{Contacts: page}}
	sv.hub.Call(u.Shard, &link.Up{Body: &link.Up_Ask{Ask: ask}}, nil, func(d *link.Down) {
		a := d.GetAnswer()
		if a == nil || a.Code != link.Code_OK {
			then(nil, false, false)
			return
		}
		for _, r := range a.Contacts {
			if watchable(r) {
				all = append(all, r.User)
			}
		}
		if n := len(a.Contacts); a.More && n > 0 {
			sv.listContacts(u, a.Contacts[n-1].User, all, then)
		} else {
			then(all, after != "", true)
		}
	})
}

// watchable reports whether the user is subscribed to a contact and has not blocked them.
func watchable(r *link.ContactRow) bool { return r.To && !r.Blocked }

// newPushSnapshot returns a snapshot of changed contacts that is sent as a push, because no command asked for it.
func newPushSnapshot(s *conn.Socket) *Snapshot {
	s.HoldUpdates()
	snap := &Snapshot{onlyNew: true}
	snap.Socket, snap.Then = s, func() {
		snap.pending = nil
		if len(snap.rows)+len(snap.unwatched) > 0 { // pending users follow when they are known
			snap.write(func(_ int, p []*wire.Presence, _ []string, _ bool) *wire.Reply {
				return &wire.Reply{Body: &wire.Reply_Push{Push: &wire.Push{Presence: p}}}
			})
		}
		s.ReleaseUpdates()
	}
	return snap
}

// applyContacts pushes changed relations to a user's devices, and updates the watches of those that watch contacts.
func (sv *Service) applyContacts(m *link.ContactsChanged) {
	u := sv.hub.Conns.Users.Get(m.App, m.User)
	if u == nil {
		return
	}
	for rows := request.ContactRows(m.Rows); len(rows) > 0; {
		n := request.Fitting(rows)
		push := conn.Broadcast{Push: &wire.Push{Contact: rows[:n]}}
		rows = rows[n:]
		for _, s := range u.Sockets() {
			if s.Is(conn.Attached) && !s.Is(NoContacts) {
				sv.hub.Out.Post(s, push.Frame())
			}
		}
	}
	watcherOf(u).contactChanges++
	e := edit{contacts: true}
	for _, r := range m.Rows {
		if watchable(r) {
			e.add = append(e.add, r.User)
		} else {
			e.remove = append(e.remove, r.User)
		}
	}
	for _, s := range u.Sockets() {
		if s.Is(watchesContacts) && !s.Closing() {
			sv.distribute(newPushSnapshot(s), e)
		}
	}
}
