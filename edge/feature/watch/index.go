package watch

import (
	"slices"

	"muster/actors/link"
	"muster/actors/presence"
	"muster/edge/transport/conn"
)

// shardIndex holds the watched users of one shard.
type shardIndex struct {
	term    uint64 // that the targets' versions belong to
	apps    map[string]*appIndex
	targets []Target
	free    []uint32 // unused positions in targets
}

// appIndex finds the targets of one app. It exists while there are any.
type appIndex struct {
	name string
	byID idTable
}

// Target is a user whom some socket on this edge node watches. A pointer to it is valid until the next watch is added.
// With many edge nodes, nearly every watch has a target of its own, so its size matters.
type Target struct {
	app     *appIndex // nil if the position is unused
	id      string
	rows    []row    // sorted by socket index
	version uint64   // of the last change
	sent    sentView // for the first mask; most targets have no other
	queued  int32    // the number of queued rows
	online  bool     // the last view was not offline
}

// sentView is a list with one element for each mask of a target.
type sentView struct {
	sum     uint64       // of what the mask's rows were last sent, unless they are queued or owed
	current *encodedView // kept only while rows are queued
	next    *sentView
	mask    uint32
	used    bool
}

func (t *Target) key() conn.UserKey { return conn.UserKey{App: t.app.name, ID: t.id} }

// row is one socket's watch of a target, in eight bytes.
type row struct {
	bits uint32 // the socket's index, then flags, then the mask
	sent uint32 // truncated clock ms at which the target was last sent to the socket; 0 means never
}

const (
	maskBits         = uint32(presence.AllFields | presence.FieldBucket)
	rowQueued uint32 = 1 << (iota + 7) // the view is in the socket's pending output
	rowQuiet                           // the user is not on the client's screen
	rowOwed                            // the next view must be sent: the client's is pending, stale or outdated

	socketShift = 32 - conn.IndexBits
)

func (r row) socket() uint32      { return r.bits >> socketShift }
func (r row) mask() uint32        { return r.bits & maskBits }
func (r row) is(flag uint32) bool { return r.bits&flag != 0 }
func (r *row) setMask(m uint32)   { r.bits = r.bits&^maskBits | m&maskBits }

func (r *row) set(flag uint32, on bool) {
	r.bits &^= flag
	if on {
		r.bits |= flag
	}
}

func (t *Target) search(socket uint32) (int, bool) {
	return slices.BinarySearchFunc(t.rows, socket, func(r row, s uint32) int { return int(r.socket()) - int(s) })
}

// row returns a socket's row, or nil.
func (t *Target) row(socket uint32) *row {
	if i, ok := t.search(socket); ok {
		return &t.rows[i]
	}
	return nil
}

// Mask returns the fields of the target that a socket may see, and whether the socket watches it. t may be nil.
func (t *Target) Mask(s *conn.Socket) (mask uint32, watched bool) {
	if t != nil {
		if r := t.row(s.Index); r != nil {
			return r.mask(), true
		}
	}
	return 0, false
}

// A ref identifies a target in 32 bits: its shard, and then its position in that shard's index.
const (
	refShift    = 26
	refPosition = 1<<refShift - 1
)

func (sv *Service) target(ref uint32) *Target {
	return &sv.shards[ref>>refShift].targets[ref&refPosition]
}

// Find returns a watched user of one of the hub's shards and their ref, or nil.
func (sv *Service) Find(shard uint32, app, user string) (t *Target, ref uint32) {
	sh := &sv.shards[shard]
	if x := sh.apps[app]; x != nil {
		if i, ok := x.byID.find(sh.targets, user); ok {
			return &sh.targets[i], shard<<refShift | i
		}
	}
	return nil, 0
}

// findOrAdd returns the ref of a user. The caller must add a row to a new target.
func (sv *Service) findOrAdd(shard uint32, key conn.UserKey) uint32 {
	sh := &sv.shards[shard]
	x := sh.apps[key.App]
	if x == nil {
		x = (&appIndex{name: key.App})
		if sh.apps == nil {
			sh.apps = map[string]*appIndex{}
		}
		sh.apps[key.App] = x
	}
	i, ok := x.byID.find(sh.targets, key.ID)
	if !ok {
		if n := len(sh.free); n > 0 {
			i, sh.free = sh.free[n-1], sh.free[:n-1]
		} else {
			i, sh.targets = uint32(len(sh.targets)), append(sh.targets, Target{})
		}
		sh.targets[i] = Target{app: x, id: key.ID}
		x.byID.add(sh.targets, i)
	}
	return shard<<refShift | i
}

// addWatch makes a socket watch a target, by name or as a contact. devices are all sockets of its user. It returns
// false if the socket already watched the target.
func (sv *Service) addWatch(s *conn.Socket, devices []*conn.Socket, ref uint32, contact bool) bool {
	u, w := watcherOf(s.User), watchesOf(s)
	u.mu.Lock()
	i, had := slices.BinarySearch(w.refs, ref)
	if !had {
		w.refs = slices.Insert(w.refs, i, ref)
	}
	w.contacts.addReason(ref, contact, had)
	u.mu.Unlock()
	if had {
		return false
	}
	t, r := sv.target(ref), row{bits: s.Index << socketShift}
	for _, other := range devices { // all devices of a watcher have the same mask
		if other == s {
			continue
		}
		if mask, watched := t.Mask(other); watched {
			r.setMask(mask)
			break
		}
	}
	at, _ := t.search(s.Index)
	t.rows = slices.Insert(t.rows, at, r)
	sv.Count.Watches.Add(1)
	return true
}

// removeWatch takes away one reason for a watch, and ends the watch if that was the only one. last reports that none
// of the user's other devices watches the target.
func (sv *Service) removeWatch(s *conn.Socket, devices []*conn.Socket, ref uint32, contact bool) (ended, last bool) {
	u, w := watcherOf(s.User), watchesOf(s)
	u.mu.Lock()
	i, ended := slices.BinarySearch(w.refs, ref)
	if ended = ended && w.contacts.removeReason(ref, contact); ended {
		w.refs = slices.Delete(w.refs, i, i+1)
		last = !watchedByOther(s, devices, ref)
	}
	u.mu.Unlock()
	if ended {
		sv.removeRow(s, ref)
	}
	return ended, last
}

// watchedByOther reports whether one of the devices other than s watches a target. The caller holds Watcher.mu.
func watchedByOther(s *conn.Socket, devices []*conn.Socket, ref uint32) bool {
	return slices.ContainsFunc(devices, func(o *conn.Socket) bool { return o != s && hasRef(watchesOf(o).refs, ref) })
}

// removeRow removes a socket's row and its queued update. It removes the target with its last row.
func (sv *Service) removeRow(s *conn.Socket, ref uint32) {
	t := sv.target(ref)
	at, ok := t.search(s.Index)
	if !ok {
		return
	}
	if t.rows[at].is(rowQueued) {
		t.unqueue(&t.rows[at])
		sv.hub.Out.Unqueue(s.Index, ref)
	}
	t.rows = slices.Delete(t.rows, at, at+1)
	sv.Count.Watches.Add(-1)
	if n := len(t.rows); n == 0 {
		sh := &sv.shards[ref>>refShift]
		t.app.byID.remove(sh.targets, t.id)
		if t.app.byID.len == 0 {
			delete(sh.apps, t.app.name)
		}
		sh.free, *t = append(sh.free, ref&refPosition), Target{}
	} else if cap(t.rows) > 4*n && n > 16 {
		t.rows = slices.Clone(t.rows)
	}
}

func (sv *Service) owns(ref uint32) bool { return sv.hub.Owns(ref >> refShift) }

// ownRefs returns a socket's watches in this hub, sorted.
func (sv *Service) ownRefs(s *conn.Socket) (refs []uint32) {
	u := watcherOf(s.User)
	u.mu.Lock()
	defer u.mu.Unlock()
	for _, ref := range watchesOf(s).refs {
		if sv.owns(ref) {
			refs = append(refs, ref)
		}
	}
	return refs
}

// unwatchAll ends all watches that a socket has in this hub.
func (sv *Service) unwatchAll(s *conn.Socket) {
	own := sv.ownRefs(s)
	if own == nil {
		return
	}
	u, w, devices := watcherOf(s.User), watchesOf(s), s.User.Sockets()
	u.mu.Lock()
	ended := slices.DeleteFunc(slices.Clone(own), func(ref uint32) bool { return watchedByOther(s, devices, ref) })
	w.refs = slices.DeleteFunc(w.refs, sv.owns)
	u.mu.Unlock()
	sv.eachShard(ended, func(shard uint32, users []string) {
		sv.sendInterest(shard, &link.Interest{App: s.User.Key.App, Watcher: s.User.Key.ID, Remove: users})
	})
	for _, ref := range own {
		sv.removeRow(s, ref)
	}
}

// renewInterest sends all of a user's watches in this hub to their shards again. The shards answer with new masks.
func (sv *Service) renewInterest(u *conn.User) {
	var refs []uint32
	for _, s := range u.Sockets() {
		refs = append(refs, sv.ownRefs(s)...)
	}
	slices.Sort(refs)
	sv.eachShard(slices.Compact(refs), func(shard uint32, users []string) {
		sv.sendInterest(shard, &link.Interest{App: u.Key.App, Watcher: u.Key.ID, Hidden: Hidden(u), Add: users})
	})
}

// eachShard calls f with the IDs of the targets in each shard. refs must be sorted.
func (sv *Service) eachShard(refs []uint32, f func(shard uint32, users []string)) {
	for len(refs) > 0 {
		shard, users := refs[0]>>refShift, []string(nil)
		for ; len(refs) > 0 && refs[0]>>refShift == shard; refs = refs[1:] {
			users = append(users, sv.target(refs[0]).id)
		}
		f(shard, users)
	}
}

func (sv *Service) sendInterest(shard uint32, m *link.Interest) {
	sv.hub.Notify(shard, &link.Up{Body: &link.Up_Interest{Interest: m}})
}
