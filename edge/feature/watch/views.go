package watch

import (
	"muster/actors/link"
	"muster/actors/presence"
	"muster/edge/transport/conn"
)

// applyChange fans out a change of one user to the rows whose masks it names.
func (sv *Service) applyChange(shard uint32, c *link.Change) {
	t, ref := sv.Find(shard, c.App, c.User)
	if t == nil {
		return
	}
	if c.Version < t.version || c.Version == t.version && !c.Again {
		sv.hub.Group.Count.Stale.Add(1)
		return
	}
	t.version, t.online = c.Version, false
	sv.Count.Changes.Add(1)
	var masks [4]uint64 // a bit for each of the 256 masks
	for _, v := range c.Views {
		sv.setView(shard, t, v.Mask, c.Version, v)
		masks[v.Mask&maskBits>>6] |= 1 << (v.Mask & 63)
		t.online = t.online || v.State != uint32(presence.Offline)
	}
	now := sv.hub.Now()
	for i := range t.rows {
		r := &t.rows[i]
		if m := r.mask(); masks[m>>6]&(1<<(m&63)) != 0 {
			sv.queueIfOwed(ref, t, r, now)
		}
	}
	t.dropUnusedViews()
}

// applyViews pushes views that are meant for one watcher. A shard sends them after an announcement, and when pending
// users become known.
func (sv *Service) applyViews(shard uint32, v *link.Views) {
	u := sv.hub.Conns.Users.Get(v.App, v.Watcher)
	if u == nil {
		return
	}
	now, devices := sv.hub.Now(), u.Sockets()
	for _, lr := range v.Rows {
		t, ref := sv.Find(shard, v.App, lr.User)
		if t == nil {
			continue
		}
		if !lr.Pending {
			t.observe(lr)
			sv.setView(shard, t, lr.Mask, lr.Version, lr.View)
		}
		for _, s := range devices {
			if r := t.row(s.Index); r != nil {
				r.set(rowOwed, r.is(rowOwed) || r.mask() != lr.Mask)
				r.setMask(lr.Mask)
				if !lr.Pending {
					sv.queueIfOwed(ref, t, r, now)
				}
			}
		}
		t.dropUnusedViews()
	}
}

// applyRemask changes the masks of some watchers. A watcher who sees no difference is sent nothing, or they would learn
// that the user has just blocked them or changed a rule.
func (sv *Service) applyRemask(shard uint32, m *link.Remask) {
	t, ref := sv.Find(shard, m.App, m.User)
	if t == nil {
		return
	}
	t.version = max(t.version, m.Version)
	now := sv.hub.Now()
	for _, v := range m.Views {
		sv.setView(shard, t, v.Mask, m.Version, v)
	}
	for i, watcher := range m.Watchers[:min(len(m.Watchers), len(m.Masks))] {
		for _, s := range sv.hub.Conns.Users.Get(m.App, watcher).Sockets() {
			if r := t.row(s.Index); r != nil {
				same := t.showSame(r.mask(), m.Masks[i])
				r.setMask(m.Masks[i])
				if !same || r.is(rowOwed) {
					sv.queue(ref, t, r, now)
				}
			}
		}
	}
	t.dropUnusedViews()
}

// recordSnapshot records the views that a socket gets in a reply, and updates the masks of all its user's sockets.
func (sv *Service) recordSnapshot(shard uint32, s *conn.Socket, v *link.Views) {
	u := sv.hub.Conns.Users.Get(v.App, v.Watcher)
	if u == nil {
		return
	}
	devices := u.Sockets()
	for _, lr := range v.Rows {
		t, _ := sv.Find(shard, v.App, lr.User)
		if t == nil {
			continue
		}
		if !lr.Pending {
			t.observe(lr)
			t.setSum(lr.Mask, sv.sumOf(lr.View))
		}
		for _, other := range devices {
			if r := t.row(other.Index); r != nil {
				owed, inReply := lr.Pending || r.is(rowOwed) || r.mask() != lr.Mask, other == s && !lr.Pending
				r.setMask(lr.Mask)
				r.set(rowOwed, owed && !inReply)
			}
		}
	}
}

// markOwed records that a socket was told that users are pending.
func (sv *Service) markOwed(shard uint32, s *conn.Socket, users []string) {
	for _, id := range users {
		if t, _ := sv.Find(shard, s.User.Key.App, id); t != nil {
			if r := t.row(s.Index); r != nil {
				r.set(rowOwed, true)
			}
		}
	}
}

// observe learns from a view that was sent to one watcher. The views of other watchers come in their own messages.
func (t *Target) observe(lr *link.Row) {
	t.version = max(t.version, lr.Version)
	t.online = t.online || lr.View.GetState() != uint32(presence.Offline)
}

// setView replaces a target's view for a mask. The caller must call dropUnusedViews after queueing rows.
func (sv *Service) setView(shard uint32, t *Target, mask uint32, version uint64, v *link.View) {
	t.setSum(mask, sv.sumOf(v))
	t.sentFor(mask).current = &encodedView{user: t.id, term: sv.shards[shard].term, version: version, view: v}
}

// sentFor returns nil if no view is known for a mask.
func (t *Target) sentFor(mask uint32) *sentView {
	for v := &t.sent; v != nil && v.used; v = v.next {
		if v.mask == mask {
			return v
		}
	}
	return nil
}

func (t *Target) dropUnusedViews() {
	for v := &t.sent; v != nil && t.queued == 0; v = v.next {
		v.current = nil
	}
}

// setSum records the checksum of the view for a mask. If it has changed, the rows with that mask are owed the view.
func (t *Target) setSum(mask uint32, sum uint64) {
	switch v := t.sentFor(mask); {
	case !t.sent.used:
		t.sent = sentView{sum: sum, mask: mask, used: true}
	case v == nil:
		t.sent.next = &sentView{sum: sum, mask: mask, used: true, next: t.sent.next}
	case v.sum == sum:
		return
	default:
		v.sum = sum
	}
	for i := range t.rows {
		if r := &t.rows[i]; r.mask() == mask {
			r.set(rowOwed, true)
		}
	}
}

// showSame reports whether the last views for two masks are known to be equal.
func (t *Target) showSame(a, b uint32) bool {
	x, y := t.sentFor(a), t.sentFor(b)
	return x != nil && y != nil && x.sum == y.sum
}

// sumOf returns the checksum of what a view shows. A nil view is offline with nothing to show. Why and since when a
// user is offline does not count, because that is only reported along with the change.
//
//copy:fields link.View from link.View
//copy:without Mask, Reason: not shown
func (sv *Service) sumOf(v *link.View) uint64 {
	shown := new(link.View)
	copySumOf(shown, v)
	if shown.State != uint32(presence.Offline) {
		shown.Since = v.GetSince()
	}
	return sv.Checksum(shown)
}
