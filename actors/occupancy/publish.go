package occupancy

import (
	"cmp"
	"maps"
	"slices"
	"time"

	"muster/actors/core"
)

// change runs f, which may change what m shows, and keeps count: of the visible, of
// the version, and of who differs from what subscribers were told.
func (r *Room) change(m *member, f func()) {
	was, before := m.isVisible(), m.now
	f()
	is := m.isVisible()
	if was != is || is && differs(before, m.now) {
		r.version++
	}
	if was != is {
		r.move(m.now.User)
	}
	if was && before.Sight != 0 {
		r.unlike--
	}
	if is && m.now.Sight != 0 {
		r.unlike++
	}
	switch {
	case is && !was:
		r.visible++
		m.now.Reason = 0
	case was && !is:
		r.visible--
	}
	if !m.listedAhead && is == m.isShown && (!is || !differs(m.shown, m.now)) {
		delete(r.dirty, m)
	} else if _, already := r.dirty[m]; !already {
		r.dirty[m] = r.version
	}
	r.forget(m)
}

// forget drops a member that neither occupies nor was told of.
func (r *Room) forget(m *member) {
	if len(m.places) == 0 && !m.isShown && !m.listedAhead {
		delete(r.members, m.now.User)
	}
}

// differs ignores the version alone: what is seen decides.
func differs(a, b Occupant) bool {
	a.Version, a.Reason = b.Version, b.Reason
	return a != b
}

// publish sends what is due: the change since the last one, and everything to the
// edges in all.
func (r *Room) publish(all []core.Edge) (sends []Send) {
	if !r.settle.IsZero() {
		if r.now.Before(r.settle) {
			return nil
		}
		r.settle = time.Time{}
		r.version++ // subscribers take the list even if it is the one that they had, or if nobody has come back
		all = r.Edges()
	}
	if outgrown := r.mode == Full && r.large(); outgrown || r.pending() && !r.now.Before(r.flushed.Add(r.tick())) {
		was := r.mode
		if r.mode = r.nextMode(); r.mode != was && (was != Full || r.mode != Merged) { // no list goes on
			all = r.Edges()
		}
		sends = r.flush(was, all)
	}
	all = slices.DeleteFunc(all, func(e core.Edge) bool { return !r.subscribed(e) })
	if len(all) > 0 {
		c := &Change{Mode: r.mode, Enter: r.whole(), All: true}
		c.Version, c.Count = r.standing()
		sends = append(sends, Send{To: all, Change: c})
	}
	return sends
}

// pending reports that there is something to tell at the next tick.
func (r *Room) pending() bool { return len(r.dirty) > 0 || r.nextMode() != r.mode }

// standing is the version and the count that go with a list.
func (r *Room) standing() (version uint64, count int) {
	if r.mode > Full {
		return r.told, len(r.roll)
	}
	return r.version, r.visible
}

// whole is what a subscriber begins with.
func (r *Room) whole() []Occupant {
	switch r.mode {
	case Merged:
		return r.roll.unlike()
	case Counted:
		return nil
	}
	return r.tell()
}

// flush makes what is known what is shown, and tells it to all edges but those in skip. was is the mode so far.
func (r *Room) flush(was Mode, skip []core.Edge) []Send {
	to := slices.DeleteFunc(r.Edges(), func(e core.Edge) bool { return slices.Contains(skip, e) })
	due, before := slices.Collect(maps.Keys(r.dirty)), len(r.roll)
	if r.mode == Merged && len(to) > 0 {
		due = r.oldest(due)
	}
	slices.SortFunc(due, byUser)
	c := r.commit(due)
	if max(was, r.mode) > Full { // the mode, or what has waited, is news under any version
		r.version++
	}
	r.told, r.flushed = r.version, r.now
	c.Version, c.Count = r.standing()
	if len(to) == 0 || r.mode == Counted && c.Count == before {
		return nil
	}
	return []Send{{To: to, Change: c}}
}

// oldest are those who have waited longest, as many as fit into a change. The others wait for the next one.
func (r *Room) oldest(due []*member) []*member {
	slices.SortFunc(due, func(a, b *member) int { return cmp.Or(cmp.Compare(r.dirty[a], r.dirty[b]), byUser(a, b)) })
	return due[:fitting(len(due), r.cfg.Page, func(i int) *Occupant { return &due[i].now })]
}

// commit takes members, by user, as told, and returns the change that does so.
func (r *Room) commit(due []*member) *Change {
	c := &Change{Mode: r.mode}
	var added []*member
	for _, m := range due {
		if r.mode != Counted {
			c.name(m)
		}
		if m.isVisible() && !m.isShown {
			added = append(added, m)
		}
		m.shown, m.isShown, m.listedAhead = m.now, m.isVisible(), false
		delete(r.dirty, m)
		r.forget(m)
	}
	if r.cfg.Grows {
		r.roll = slices.DeleteFunc(r.roll, func(m *member) bool { return !m.isShown }).with(added)
	}
	return c
}

// name adds what has become of a member since it was told.
func (c *Change) name(m *member) {
	switch {
	case m.isVisible() && !m.isShown:
		c.Enter = append(c.Enter, m.now)
	case m.isVisible():
		o, was := m.now, m.shown
		was.Sight = o.Sight
		o.Same = !m.listedAhead && !differs(was, o)
		c.Update = append(c.Update, o)
	default:
		// As it was last told: what changed while it hid stays hidden.
		gone := m.shown
		gone.Reason = m.now.Reason
		c.Leave = append(c.Leave, gone)
	}
}

// tell lists the visible occupants, by user. Whom it lists before subscribers were
// told, or no longer lists, the next change must name whatever happens until then.
func (r *Room) tell() []Occupant {
	all := make([]Occupant, 0, r.visible)
	for _, user := range slices.Sorted(maps.Keys(r.members)) {
		m := r.members[user]
		if m.isVisible() {
			all = append(all, m.now)
		}
		if _, dirty := r.dirty[m]; dirty {
			m.listedAhead = true
			if m.isVisible() {
				m.shown = m.now
			}
		}
	}
	return all
}

// Edges are those with subscribers, in order.
func (r *Room) Edges() []core.Edge {
	to := make([]core.Edge, len(r.edges))
	for i, s := range r.edges {
		to[i] = s.edge
	}
	return to
}

func (r *Room) unsubscribe(p *place) {
	if p.subscribe {
		p.subscribe = false
		r.count(p.conn.Holder(), -1)
	}
}

// count adds n subscribers to an edge.
func (r *Room) count(e core.Edge, n int) {
	i, ok := slices.BinarySearchFunc(r.edges, e, func(s subscribers, e core.Edge) int { return order(s.edge, e) })
	if !ok {
		r.edges = slices.Insert(r.edges, i, subscribers{edge: e})
	}
	if r.edges[i].n += n; r.edges[i].n == 0 {
		r.edges = slices.Delete(r.edges, i, i+1)
	}
}

func (r *Room) subscribed(e core.Edge) bool {
	return slices.ContainsFunc(r.edges, func(s subscribers) bool { return s.edge == e })
}

func order(a, b core.Edge) int {
	return cmp.Or(cmp.Compare(a.Name, b.Name), cmp.Compare(a.Incarnation, b.Incarnation))
}
