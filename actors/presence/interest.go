package presence

import "slices"

// applyInterest adds and removes watches, and replies with the views of the added users.
func (s *Shard) applyInterest(now int64, in *Interest, out *Effects) {
	slot, known := s.slots[in.Edge]
	if !known {
		return
	}
	for _, user := range in.Remove {
		s.unwatch(Key{App: in.App, ID: user}, in.Watcher.User, slot)
	}
	if in.Call == 0 && len(in.Add) == 0 {
		return
	}
	v := &Views{Call: in.Call, App: in.App, Watcher: in.Watcher.User, Rows: make([]UserView, 0, len(in.Add))}
	for _, user := range in.Add {
		v.Rows = append(v.Rows, s.addWatch(now, Key{App: in.App, ID: user}, in.Watcher, slot))
	}
	s.sendToEdge(in.Edge, v, out)
}

// addWatch adds or renews a watch, and returns the watcher's view of the user.
func (s *Shard) addWatch(now int64, k Key, w Watcher, slot uint16) UserView {
	if !validID(k.ID) || !validID(w.User) {
		return UserView{User: k.ID, Version: s.version}
	}
	u := s.ensureUser(k)
	m := s.maskOf(u, w, NoFields)
	was, existed := s.putWatch(u, w, slot, m)
	if was != m && s.contactsUnknown(u) {
		m = s.maskOf(u, w, was)
		s.putWatch(u, w, slot, m)
	}
	if existed && was != m { // clients drop a view that is not newer
		s.version++
		u.version = s.version
	}
	row := s.viewFor(now, u, m)
	u.owesAnswer = u.owesAnswer || row.Pending
	if s.mayBeContact(u, w, m) {
		u.awaitsContacts, row.Pending, row.View = true, true, nil
	}
	return row
}

// putWatch adds or renews a watch. If the watch existed, it returns the previous mask and true.
func (s *Shard) putWatch(u *watchedUser, w Watcher, slot uint16, m Mask) (was Mask, existed bool) {
	hidden := uint8(w.Hidden & AllFields)
	if s.edges[slot].marking {
		hidden |= watchMarked
	}
	id := s.names.Intern(w.User)
	if w := u.watches.find(id, slot); w != nil {
		s.names.Release(id)
		was, existed = w.mask, true
		u.addMaskCount(slot, was, -1)
		w.mask, w.bits = m, hidden
	} else {
		u.watches.add(watch{id, slot, m, hidden})
		s.edges[slot].watches++
		s.watches++
	}
	u.addMaskCount(slot, m, 1)
	return was, existed
}

// confirmWatches registers the watches that an edge node has announced for one user. It responds with a Remask if the
// node's masks are outdated, followed by a Change with the current views.
func (s *Shard) confirmWatches(now int64, slot uint16, w *Watched, out *Effects) {
	if !validID(w.Key.ID) {
		return
	}
	u := s.ensureUser(w.Key)
	pending := s.pending(u)
	changed := &Remask{App: u.key.App, User: u.key.ID, Version: s.version}
	for i, by := range w.Watchers {
		if !validID(by.User) {
			continue
		}
		known, m := w.Masks[i], w.Masks[i]
		if !pending {
			m = s.maskOf(u, by, known)
			u.awaitsContacts = u.awaitsContacts || s.mayBeContact(u, by, m)
		}
		was, existed := s.putWatch(u, by, slot, m)
		mismatch := existed && was != known // a different mask may be in flight to the edge node
		switch {
		case pending && mismatch:
			s.putWatch(u, by, slot, noMask)
		case mismatch || m != known:
			changed.addWatcher(by.User, m, u.currentView(), now)
		}
	}
	u.owesAnswer = u.owesAnswer || pending
	if pending {
		return // resolvePending sends the views later
	}
	to := s.edges[slot].edge
	if len(changed.Watchers) > 0 {
		s.sendToEdge(to, changed, out)
	}
	views := u.viewsForEdge(slot, func(m Mask) *View { v := u.currentView().Masked(m, instant(now)); return &v })
	s.sendToEdge(to, &Change{App: u.key.App, User: u.key.ID, Version: s.version, Views: views, Again: true}, out)
}

// viewFor returns the view of a user for watchers with the given mask. It has the current version, because that of the
// user's last change would reveal a hidden one.
func (s *Shard) viewFor(now int64, u *watchedUser, m Mask) UserView {
	// A watcher who may not see the state must not learn that it is pending.
	r := UserView{User: u.key.ID, Mask: m, Version: s.version, Pending: m&FieldState != 0 && s.pending(u)}
	if r.Pending || u.view == nil {
		return r
	}
	if v := u.view.Masked(m, instant(now)); !v.Empty() {
		r.View = &v
	}
	return r
}

func (s *Shard) unwatch(k Key, watcher string, slot uint16) {
	u := s.users[k]
	id := s.names.Find(watcher)
	if u == nil || id == 0 {
		return
	}
	if w := u.watches.find(id, slot); w != nil {
		s.dropWatch(u, *w)
		s.removeIfUnused(u)
	}
}

// dropWatch removes a watch, which must exist.
func (s *Shard) dropWatch(u *watchedUser, w watch) {
	u.watches.remove(w.watcher, w.edge)
	u.addMaskCount(w.edge, w.mask, -1)
	s.edges[w.edge].watches--
	s.watches--
	s.names.Release(w.watcher)
}

// sweepWatches removes the watches of an edge node for which keep returns false.
func (s *Shard) sweepWatches(slot uint16, keep func(*watch) bool) {
	if s.edges[slot].watches == 0 {
		return
	}
	for _, u := range s.users {
		if !slices.ContainsFunc(u.maskCounts, func(t maskCount) bool { return t.edge == slot }) {
			continue
		}
		var gone []watch
		u.watches.each(func(w *watch) {
			if w.edge == slot && !keep(w) {
				gone = append(gone, *w)
			}
		})
		for _, w := range gone {
			s.dropWatch(u, w)
		}
		s.removeIfUnused(u)
	}
}

func (s *Shard) answerQuery(now int64, in *Query, out *Effects) {
	v := &Views{Call: in.Call, App: in.App, Watcher: in.Watcher.User, Rows: make([]UserView, 0, len(in.Users))}
	for _, user := range in.Users {
		v.Rows = append(v.Rows, s.ViewFor(instant(now), Key{App: in.App, ID: user}, in.Watcher))
	}
	s.sendToEdge(in.Edge, v, out)
}

// forwardTyping sends a typing indicator to one watcher, if the watcher may see it.
func (s *Shard) forwardTyping(in *Typing, out *Effects) {
	u := s.users[Key{App: in.App, ID: in.User}]
	id := s.names.Find(in.To)
	if u == nil || id == 0 || u.guessed || u.state() == Offline {
		return
	}
	var slots []uint16
	u.watches.eachOf(id, func(i int) bool {
		if w := u.watches.slots[i]; w.mask&FieldTyping != 0 {
			slots = append(slots, w.edge)
		}
		return true
	})
	slices.Sort(slots)
	for _, slot := range slots {
		s.sendToEdge(s.edges[slot].edge, &TypingOut{in.App, in.User, in.To, in.Kind, in.Stop}, out)
	}
}
