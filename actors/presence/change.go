package presence

import (
	"cmp"
	"slices"
)

// takeReport takes over what an activation shows now.
func (s *Shard) takeReport(now int64, in StepReport, out *Effects) {
	u := s.users[in.Key]
	if u == nil || !u.active {
		return
	}
	if u.seen = in.Seen; u.seen == u.routed {
		u.announced = false
		defer s.userHeard(now, in.Key, out)
	}
	p := in.Publish
	if p == nil {
		s.resolve(now, u, out)
		return
	}
	s.takeCounts(now, u, p, in.Seen)
	u.until = milli(p.Until)
	if s.storm && p.Detached > 0 && (p.Lost > 0 || p.Presumed && !u.presumed) {
		s.extend(u, out)
	}
	u.presumed = p.Presumed
	if p.Presumed {
		s.presume(now, u, p, out)
		return
	}
	u.guessed = false
	old := u.shows()
	audience := u.audience
	s.show(u, p.View)
	u.audience = p.Audience
	s.contactsKnown(u)
	switch {
	case s.settling && p.View.State == Offline:
		u.owesAnswer = true
	case u.owesAnswer:
		s.resolve(now, u, out)
	default:
		if audience != p.Audience {
			s.remask(now, u, out)
		}
		s.change(now, u, old, p.View, false, out)
	}
	tell := func(edge Edge) {
		if p.Self != nil {
			s.toEdge(edge, &SelfView{u.key.App, u.key.ID, u.version, p.Self}, out)
		} else if p.Resight != nil {
			s.toEdge(edge, &Resight{u.key.App, u.key.ID, *p.Resight}, out)
		}
	}
	for _, edge := range p.Edges {
		tell(edge)
	}
	for _, edge := range p.GraceEdges {
		if !slices.Contains(p.Edges, edge) {
			tell(edge)
		}
	}
	s.reap(u)
}

// presume takes over the guess of a presumed session, unless more is known from before.
func (s *Shard) presume(now int64, u *watchedUser, p *Shown, out *Effects) {
	u.audience = p.Audience
	if u.guessed || u.state() == Offline {
		s.show(u, p.View)
		u.guessed, u.owesAnswer = true, true
		return
	}
	s.remask(now, u, out)
}

// takeCounts keeps the counts and the index of who is held where.
func (s *Shard) takeCounts(now int64, u *watchedUser, p *Shown, seen uint32) {
	s.live += p.Live - int(u.live)
	s.detached += p.Detached - int(u.detached)
	u.live, u.detached = uint16(p.Live), uint16(p.Detached)
	if p.Lost < 0 {
		s.noteLost(u.lostAt, p.Lost)
	} else {
		s.noteLost(now, p.Lost)
	}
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

// show replaces the view and keeps the online list.
func (s *Shard) show(u *watchedUser, v *View) {
	a := s.app(u.key.App)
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

// resolve tells the watchers of a user who was pending what is known now, if it is.
func (s *Shard) resolve(now int64, u *watchedUser, out *Effects) {
	if !u.owesAnswer || u.guessed || u.state() == Offline && (s.settling || u.seen != u.routed) {
		return
	}
	u.owesAnswer = false
	s.remask(now, u, out)
	v := u.shows()
	if v.State == Offline && v.Reason == NoReason {
		w := *v
		w.Reason = ReasonTimeout
		v = &w
	}
	s.change(now, u, nil, v, true, out)
}

// change sends one Change to each edge with watches whose view differs (all if forced), and
// takes the next version if anybody could see a difference.
func (s *Shard) change(now int64, u *watchedUser, old, v *View, forced bool, out *Effects) {
	at := instant(now)
	var seen []MaskedView // per distinct mask; nil View: no difference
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
		if views := u.views(t.edge, masked); len(views) > 0 {
			s.toEdge(s.edges[t.edge].edge, &Change{App: u.key.App, User: u.key.ID, Version: u.version, Views: views}, out)
		}
	}
}

// views has one view per distinct mask among the watches of an edge, where there is one.
func (u *watchedUser) views(slot uint16, masked func(Mask) *View) (views []MaskedView) {
	for _, t := range u.maskCounts {
		if t.edge != slot || u.awaitsContacts && t.mask&FieldState == 0 {
			continue
		}
		if w := masked(t.mask); w != nil {
			views = append(views, MaskedView{t.mask, w})
		}
	}
	return views
}

// remask evaluates the audience anew for all watches, and sends the masks that changed with
// what they show. A user who is pending keeps the masks its watchers know until told.
func (s *Shard) remask(now int64, u *watchedUser, out *Effects) {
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
		if m == w.mask {
			return
		}
		u.count(w.edge, w.mask, -1)
		u.count(w.edge, m, 1)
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
			s.toEdge(s.edges[c.edge].edge, msg, out)
		}
		msg.add(c.name, c.mask, u.shows(), now)
	}
}

// add tells a watcher's new mask, and what of the view it shows.
func (r *Remask) add(watcher string, m Mask, v *View, now int64) {
	r.Watchers, r.Masks = append(r.Watchers, watcher), append(r.Masks, m)
	if !slices.ContainsFunc(r.Views, func(v MaskedView) bool { return v.Mask == m }) {
		w := v.Masked(m, instant(now))
		r.Views = append(r.Views, MaskedView{m, &w})
	}
}

// toEdge sends to an edge that has a link.
func (s *Shard) toEdge(e Edge, m Message, out *Effects) {
	if slot, ok := s.slots[e]; ok && s.edges[slot].up {
		out.Edges = append(out.Edges, ToEdge{e, m})
	}
}
