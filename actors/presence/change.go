package presence

import (
	"cmp"
	"slices"
)

// applyReport updates the shard with the presence that an activation has published, and notifies the edge nodes.
func (s *Shard) applyReport(now int64, in StepReport, out *Effects) {
	u := s.users[in.Key]
	if u == nil || !u.active {
		return
	}
	if u.handled = in.Seen; u.handled == u.routed {
		u.announced = false
		defer s.userReported(now, in.Key, out)
	}
	p := in.Publish
	if p == nil {
		s.resolvePending(now, u, out)
		return
	}
	s.updateCounts(u, p, in.Seen)
	u.until = milli(p.Until)
	u.presumed = p.Presumed
	if p.Presumed {
		s.applyPresumedView(now, u, p, out)
		return
	}
	u.guessed = false
	old := u.currentView()
	audience := u.audience
	s.setView(u, p.View)
	u.audience = p.Audience
	s.contactsKnown(u)
	switch {
	case s.settling && p.View.State == Offline:
		u.owesAnswer = true
	case u.owesAnswer:
		s.resolvePending(now, u, out)
	default:
		if audience != p.Audience {
			s.updateMasks(now, u, out)
		}
		s.publishChange(now, u, old, p.View, false, out)
	}
	sendSelf := func(edge Edge) {
		if p.Self != nil {
			s.sendToEdge(edge, &SelfView{u.key.App, u.key.ID, u.version, p.Self}, out)
		} else if p.Resight != nil {
			s.sendToEdge(edge, &VisibilityChanged{u.key.App, u.key.ID, *p.Resight, p.Standing}, out)
		}
	}
	for _, edge := range p.Edges {
		sendSelf(edge)
	}
	for _, edge := range p.GraceEdges {
		if !slices.Contains(p.Edges, edge) {
			sendSelf(edge)
		}
	}
	s.removeIfUnused(u)
}

// applyPresumedView adopts the guessed view of a presumed session, unless the shard already has a real view that is not
// offline.
func (s *Shard) applyPresumedView(now int64, u *watchedUser, p *Shown, out *Effects) {
	u.audience = p.Audience
	if u.guessed || u.state() == Offline {
		s.setView(u, p.View)
		u.guessed, u.owesAnswer = true, true
	}
	s.updateMasks(now, u, out)
}

// updateCounts updates the session counts, and the index of which edge nodes hold the user's sessions.
func (s *Shard) updateCounts(u *watchedUser, p *Shown, seen uint32) {
	s.live += p.Live - int(u.live)
	s.detached += p.Detached - int(u.detached)
	u.live, u.detached = uint16(p.Live), uint16(p.Detached)
	u.lostAt = milli(p.LostAt)
	for i := 0; i < len(u.holders); {
		edge := s.edges[u.holders[i].edge].edge
		if seen == u.routed && !slices.Contains(p.Edges, edge) {
			s.removeHolder(u, i)
			continue
		}
		i++
	}
	for _, edge := range p.Edges {
		if slot, ok := s.slots[edge]; ok {
			s.addHolder(u, slot)
		}
	}
}

// setView replaces the user's view and updates the online index.
func (s *Shard) setView(u *watchedUser, v *View) {
	a := s.ensureApp(u.key.App)
	if old := u.state(); old != v.State {
		a.count(old, -1)
		a.count(v.State, 1)
		switch Offline {
		case old:
			a.online.insert(u)
		case v.State:
			a.online.remove(u)
		}
	}
	u.view = v
	if v.Empty() {
		u.view = nil
	}
}

// resolvePending sends a pending user's view to their watchers, if it is known by now.
func (s *Shard) resolvePending(now int64, u *watchedUser, out *Effects) {
	if !u.owesAnswer || u.guessed || u.state() == Offline && (s.settling || u.handled != u.routed) {
		return
	}
	u.owesAnswer = false
	s.updateMasks(now, u, out)
	v := u.currentView()
	if v.State == Offline && v.Reason == NoReason {
		w := *v
		w.Reason = ReasonTimeout
		v = &w
	}
	s.publishChange(now, u, nil, v, true, out)
}

// publishChange sends one Change to each edge node with a watch whose masked view has changed, or with any watch if
// forced. It assigns a new version if the unmasked view has changed.
func (s *Shard) publishChange(now int64, u *watchedUser, old, v *View, forced bool, out *Effects) {
	at := instant(now)
	var seen []MaskedView // a cache with one item per mask; a nil View means no change
	masked := func(m Mask) *View {
		for i := range seen {
			if seen[i].Mask == m {
				return seen[i].View
			}
		}
		w := v.Masked(m, at)
		s := MaskedView{Mask: m, View: &w}
		if !forced {
			if was := old.Masked(m, at); was.Equal(&w) {
				s.View = nil
			}
		}
		seen = append(seen, s)
		return s.View
	}
	if masked(AllFields) == nil {
		return
	}
	s.version++
	u.version = s.version
	for i, t := range u.maskCounts {
		if i > 0 && u.maskCounts[i-1].edge == t.edge {
			continue
		}
		if views := u.viewsForEdge(t.edge, masked); len(views) > 0 {
			s.sendToEdge(s.edges[t.edge].edge,
				&Change{App: u.key.App, User: u.key.ID, Version: u.version, Views: views}, out)
		}
	}
}

// viewsForEdge returns one view for each distinct mask among an edge node's watches. It skips the masks for which
// masked returns nil.
func (u *watchedUser) viewsForEdge(slot uint16, masked func(Mask) *View) (viewsForEdge []MaskedView) {
	for _, t := range u.maskCounts {
		if t.edge != slot || u.awaitsContacts && t.mask&FieldState == 0 {
			continue
		}
		if w := masked(t.mask); w != nil {
			viewsForEdge = append(viewsForEdge, MaskedView{t.mask, w})
		}
	}
	return viewsForEdge
}

// updateMasks re-evaluates the audience for all watches of the user, and sends the changed masks with their views. While
// the view is only a guess, it does so only for the watchers who may no longer see what they have.
func (s *Shard) updateMasks(now int64, u *watchedUser, out *Effects) {
	type changed struct {
		name string
		edge uint16
		mask Mask
	}
	var all []changed
	u.watches.each(func(w *watch) {
		name := s.names.Name(w.watcher)
		watcher := Watcher{name, w.hidden()}
		m := s.maskOf(u, watcher, w.mask)
		u.awaitsContacts = u.awaitsContacts || s.mayBeContact(u, watcher, m)
		losesFields := w.mask != noMask && w.mask&^m != 0
		if m == w.mask || (u.guessed && !losesFields) {
			return
		}
		u.addMaskCount(w.edge, w.mask, -1)
		u.addMaskCount(w.edge, m, 1)
		w.mask = m
		all = append(all, changed{name, w.edge, m})
	})
	if len(all) == 0 {
		return
	}
	slices.SortFunc(all, func(a, b changed) int {
		return cmp.Or(cmp.Compare(a.edge, b.edge), cmp.Compare(a.name, b.name))
	})
	s.version++
	u.version = s.version
	var msg *Remask
	for i, c := range all {
		if i == 0 || c.edge != all[i-1].edge {
			msg = &Remask{App: u.key.App, User: u.key.ID, Version: u.version}
			s.sendToEdge(s.edges[c.edge].edge, msg, out)
		}
		msg.addWatcher(c.name, c.mask, u.currentView(), now)
	}
}

// addWatcher adds a watcher's new mask, and the view for that mask unless r already has it.
func (r *Remask) addWatcher(watcher string, m Mask, v *View, now int64) {
	r.Watchers, r.Masks = append(r.Watchers, watcher), append(r.Masks, m)
	if !slices.ContainsFunc(r.Views, func(v MaskedView) bool { return v.Mask == m }) {
		w := v.Masked(m, instant(now))
		r.Views = append(r.Views, MaskedView{m, &w})
	}
}

// sendToEdge queues a message for an edge node, or drops it if the link is down.
func (s *Shard) sendToEdge(e Edge, m Message, out *Effects) {
	if slot, ok := s.slots[e]; ok && s.edges[slot].up {
		out.Edges = append(out.Edges, ToEdge{e, m})
	}
}
