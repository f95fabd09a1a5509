package edge

import (
	"slices"

	"muster/actors/link"
	"muster/actors/presence"
	"muster/clients/wire"
)

// roster says why a session that follows its user's contacts watches somebody: as a contact, by name, or both.
type roster struct {
	contacts []uint32 // sorted refs
	named    []uint32 // of these, those who are watched by name, too
}

func has(refs []uint32, ref uint32) bool {
	_, ok := slices.BinarySearch(refs, ref)
	return ok
}

func with(refs []uint32, ref uint32) []uint32 {
	if i, ok := slices.BinarySearch(refs, ref); !ok {
		return slices.Insert(refs, i, ref)
	}
	return refs
}

func without(refs []uint32, ref uint32) []uint32 {
	if i, ok := slices.BinarySearch(refs, ref); ok {
		return slices.Delete(refs, i, i+1)
	}
	return refs
}

// hold notes a reason for a watch. watched: there was one before.
func (r *roster) hold(ref uint32, contact, watched bool) {
	switch {
	case r == nil:
	case contact && !has(r.contacts, ref):
		if r.contacts = with(r.contacts, ref); watched {
			r.named = with(r.named, ref)
		}
	case !contact && has(r.contacts, ref):
		r.named = with(r.named, ref)
	}
}

// release takes a reason away, and reports that there was no other.
func (r *roster) release(ref uint32, contact bool) bool {
	if r == nil || !has(r.contacts, ref) {
		return !contact
	}
	named := has(r.named, ref)
	r.named = without(r.named, ref)
	if contact {
		r.contacts = without(r.contacts, ref)
	}
	return contact && !named
}

// byName is how many users the session watches by name.
func (s *socket) byName() int {
	s.user.mu.Lock()
	defer s.user.mu.Unlock()
	n := len(s.watches)
	if r := s.roster; r != nil {
		n += len(r.named) - len(r.contacts)
	}
	return n
}

// setFollowing makes the session watch its user's contacts, or no longer. g, which is about to be answered, waits for
// them.
func (h *hub) setFollowing(s *socket, on bool, g *collector) {
	s.set(isFollowing, on)
	if !on {
		g.ask(h, watching{replace: true, contacts: true})
		return
	}
	s.user.mu.Lock()
	if s.roster == nil {
		s.roster = &roster{}
	}
	s.user.mu.Unlock()
	h.follow(s, g)
}

// follow watches the contacts as they are now. Contacts that change later are told by the core; but what it told on a
// link that broke is lost, so it is asked anew on the next.
func (h *hub) follow(s *socket, g *collector) {
	g.add()
	before := s.user.related
	h.listContacts(s, "", nil, func(all []string, paged, ok bool) {
		switch {
		case s.phase() >= closing || !s.has(isFollowing):
		case !ok:
			h.expect(s.user.shard, long, func(*link.Down) { h.followAgain(s) }) // which nobody answers: it is a pause
		case paged && before != s.user.related:
			h.follow(s, g)
		default:
			g.ask(h, watching{add: all, replace: true, contacts: true})
		}
		g.done(h)
	})
}

func (h *hub) followAgain(s *socket) {
	if s.has(isFollowing) && s.phase() < closing {
		h.follow(s, h.newsOf(s))
	}
}

// followAll asks for the contacts of all users of a shard that follow them, or of one.
func (h *hub) followAll(n uint32, one presence.Key) {
	for _, u := range h.edge.users.all(n) {
		if one.User != "" && u.key != one {
			continue
		}
		for _, s := range u.conns() {
			if s.has(isAttached) {
				h.followAgain(s)
				h.converseAgain(s)
			}
		}
	}
}

// listContacts collects the contacts whom the session's user may see, page by page.
func (h *hub) listContacts(s *socket, after string, all []string, then func(all []string, paged, ok bool)) {
	key := s.user.key
	call := h.expect(s.user.shard, long, func(d *link.Down) {
		a := d.GetAnswer()
		if a == nil || a.Code != link.Code_OK {
			then(nil, false, false)
			return
		}
		for _, r := range a.Contacts {
			if seen(r) {
				all = append(all, r.User)
			}
		}
		if n := len(a.Contacts); a.More && n > 0 {
			h.listContacts(s, a.Contacts[n-1].User, all, then)
			return
		}
		then(all, after != "", true)
	})
	h.upSoon(s.user.shard, call,
		&link.Up{Body: &link.Up_Ask{Ask: &link.Ask{Call: call, App: key.App, What: &link.Ask_Contacts{
			Contacts: &link.ContactsPage{User: key.User, After: after, Limit: wire.MaxContactsPage},
		}}}})
}

// seen reports that the user may see the contact, and wants to.
func seen(r *link.ContactRow) bool { return r.To && !r.Blocked }

// newsOf gathers what a session is told of contacts without having asked. Who is watched already is not told of again.
func (h *hub) newsOf(s *socket) *collector {
	s.gathering.Add(1)
	g := &collector{s: s, news: true}
	g.then = func(*hub) {
		if g.pending = nil; len(g.rows)+len(g.gone) > 0 { // who is pending comes as soon as it is known
			for _, b := range g.replies(s, func(_ int, p []*wire.Presence, _ []string, _ bool) *wire.Reply {
				return &wire.Reply{Body: &wire.Reply_Push{Push: &wire.Push{Presence: p}}}
			}) {
				s.deliver(b, true)
			}
		}
		if s.gathering.Add(-1) == 0 {
			s.wake(^uint64(0))
		}
	}
	return g
}

// refollow watches new contacts, and those no longer who are none any more.
func (h *hub) refollow(u *local, rows []*link.ContactRow) {
	u.related++
	var w watching
	for _, r := range rows {
		if seen(r) {
			w.add = append(w.add, r.User)
		} else {
			w.remove = append(w.remove, r.User)
		}
	}
	w.contacts = true
	for _, s := range u.conns() {
		if s.has(isFollowing) && s.phase() < closing {
			h.newsOf(s).ask(h, w)
		}
	}
}
