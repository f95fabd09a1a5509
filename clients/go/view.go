package muster

import (
	"context"
	"iter"
	"maps"
	"slices"
	"sync"

	"muster/clients/wire"
)

// View holds the presence of the watched users and stays up to date across reconnects.
type View struct {
	mu    sync.Mutex
	users map[string]*entry // exactly the watched ones
	ended map[string]bool   // unwatched since the last connect: their late pushes are not news
	from  *socket           // whose pushes count; nil while there is no connection
	clock uint64            // counts pushes, to tell what came after a request was sent
	feeds feedSet[Presence]
	done  <-chan struct{}

	follows bool // contacts come and go by themselves; the server says who is watched no longer
}

type entry struct {
	p       Presence
	granted bool   // not asked for: the token watches the user, or it is a contact
	touched uint64 // the clock of the last push
	implied bool   // offline because a snapshot left it out, so the version says less
}

func newView(done <-chan struct{}) *View {
	return &View{users: map[string]*entry{}, ended: map[string]bool{}, feeds: feedSet[Presence]{}, done: done}
}

// Get returns a user's current presence. The state is Unknown if the user is not watched or not yet known, and the
// presence is Stale while the client is disconnected.
func (v *View) Get(user string) Presence {
	v.mu.Lock()
	defer v.mu.Unlock()
	return v.get(user)
}

func (v *View) get(user string) Presence {
	e := v.users[user]
	if e == nil {
		return unknown(user)
	}
	p := e.p
	if v.from == nil && p.State != Unknown {
		p.Stale = true
	}
	return p
}

// All returns the current presence of all watched users, sorted by ID.
func (v *View) All() []Presence {
	v.mu.Lock()
	defer v.mu.Unlock()
	all := make([]Presence, 0, len(v.users))
	for _, user := range slices.Sorted(maps.Keys(v.users)) {
		all = append(all, v.get(user))
	}
	return all
}

// Changes iterates over presence changes until ctx ends or the client stops. It starts with the current presence of
// each known user. Unconsumed changes to one user are merged. Losing the connection yields no change: use
// Options.OnConnection for that.
func (v *View) Changes(ctx context.Context) iter.Seq[Change] {
	users := func() []string { return slices.Sorted(maps.Keys(v.users)) }
	return iterateChanges(ctx, v.done, &v.mu, v.feeds, users, v.next)
}

func (v *View) next(f *feed[Presence]) (Change, bool) {
	v.mu.Lock()
	defer v.mu.Unlock()
	for {
		user, ok := f.pop()
		if !ok {
			return Change{}, false
		}
		e, before := v.users[user], unknown(user)
		if e == nil { // no longer watched
			p, told := f.seen[user]
			delete(f.seen, user)
			if told && v.follows && !v.ended[user] {
				return Change{Kind: kind(p.State, Offline), User: user, Presence: before, Before: p}, true
			}
			continue
		}
		if p, ok := f.seen[user]; ok {
			before = p
		}
		if e.p.equal(before) {
			continue
		}
		f.seen[user] = e.p
		return Change{Kind: kind(before.State, e.p.State), User: user, Presence: e.p, Before: before}, true
	}
}

func kind(before, now State) Kind {
	switch {
	case now.Present() && !before.Present():
		return Enter
	case before.Present() && now == Offline:
		return Leave
	}
	return Update
}

// watch adds users and returns those that are new.
func (v *View) watch(ids []string) (added []string) {
	v.mu.Lock()
	defer v.mu.Unlock()
	for _, id := range ids {
		if e := v.users[id]; e == nil {
			v.users[id] = &entry{p: unknown(id)}
			delete(v.ended, id)
			added = append(added, id)
		} else {
			if e.granted && v.follows {
				added = append(added, id) // so that it stays when it is no contact any more
			}
			e.granted = false
		}
	}
	return added
}

// unwatch removes users and returns those that were there. One that may be a contact stays until the server has said.
func (v *View) unwatch(ids []string) (removed []string) {
	v.mu.Lock()
	defer v.mu.Unlock()
	for _, id := range ids {
		e := v.users[id]
		if e == nil {
			continue
		}
		v.ended[id] = true
		removed = append(removed, id)
		if e.granted = v.follows && e.p.State != Unknown; !e.granted {
			delete(v.users, id)
			v.feeds.notify(id)
		}
	}
	return removed
}

// watched lists whom to declare: all but those whom the token watches.
func (v *View) watched() []string {
	v.mu.Lock()
	defer v.mu.Unlock()
	ids := make([]string, 0, len(v.users))
	for id, e := range v.users {
		if !e.granted {
			ids = append(ids, id)
		}
	}
	slices.Sort(ids)
	return ids
}

// still lists those of ids that are watched.
func (v *View) still(ids []string) []string {
	v.mu.Lock()
	defer v.mu.Unlock()
	return slices.DeleteFunc(slices.Clone(ids), func(id string) bool { return v.users[id] == nil })
}

// unwanted returns those of the users that the application does not watch by name.
func (v *View) unwanted(ids []string) []string {
	v.mu.Lock()
	defer v.mu.Unlock()
	return slices.DeleteFunc(slices.Clone(ids), func(id string) bool { return v.users[id] != nil && !v.users[id].granted })
}

// entry is that of a user about whom the server tells something. It tells nothing of users
// that are not watched, so a new one is watched by the token, or a contact; nil for one unwatched just now.
func (v *View) entry(id string) *entry {
	e := v.users[id]
	if e == nil && (v.follows || !v.ended[id]) {
		delete(v.ended, id)
		e = &entry{p: unknown(id), granted: true}
		v.users[id] = e
	}
	return e
}

// adopt makes s the source of pushes. A snapshot asked for before, at s, counts from here:
// s holds its pushes back until it has answered. It answers for those whom the token watches, too.
func (v *View) adopt(s *socket, first *snapshot) {
	v.mu.Lock()
	v.from, first.from, first.sent = s, s, v.clock
	clear(v.ended)
	for id, e := range v.users {
		if e.granted {
			first.rest[id] = true
		}
	}
	v.mu.Unlock()
}

// lost marks everyone stale, if s was the source.
func (v *View) lost(s *socket) {
	v.mu.Lock()
	if v.from == s {
		v.from = nil
	}
	v.mu.Unlock()
}

// push applies what the server sent by itself, unless a newer socket has taken over.
func (v *View) push(s *socket, list []*wire.Presence) {
	v.mu.Lock()
	defer v.mu.Unlock()
	if v.from != s {
		return
	}
	v.clock++
	for _, p := range list {
		v.apply(p, false)
		if e := v.users[p.GetUser()]; e != nil {
			e.touched = v.clock
		}
	}
}

// apply replaces a user's state with a newer one. The same version again is news if the node did not vouch for it before, and in
// an answer: who was away may see more or less by now.
func (v *View) apply(m *wire.Presence, answer bool) {
	if m.GetState() == wire.State_STATE_UNKNOWN && !m.GetStale() && v.follows {
		v.gone(m.GetUser())
		return
	}
	e := v.entry(m.GetUser())
	if e == nil {
		return
	}
	p := presence(m)
	switch {
	case p.Stale && p.State == Unknown: // the node cannot vouch for what it told before
		q := e.p
		q.Stale, q.AsOf = true, p.AsOf
		v.set(e, q)
	case p.Version == (Version{}) || e.p.State == Unknown || p.Version.Newer(e.p.Version),
		p.Version == e.p.Version && (answer || e.implied || p.Stale != e.p.Stale):
		if p.Version == (Version{}) {
			p.Version = e.p.Version
		}
		e.implied = false
		v.set(e, p)
	}
}

// gone drops a user whom the server has stopped to watch, unless it is wanted by name again.
func (v *View) gone(user string) {
	if e := v.users[user]; e != nil && e.granted {
		delete(v.users, user)
		v.feeds.notify(user)
	}
}

func (v *View) set(e *entry, p Presence) {
	if !e.p.equal(p) {
		e.p = p
		v.feeds.notify(p.User)
	}
}

// snapshot follows the answer to a request for some users, which may come in parts.
type snapshot struct {
	v    *View
	rest map[string]bool // not answered yet
	from *socket         // that was asked; an answer that comes after a move is void
	sent uint64          // the clock when it was asked
}

func (v *View) snapshot(ids []string) *snapshot {
	v.mu.Lock()
	defer v.mu.Unlock()
	s := &snapshot{v: v, rest: make(map[string]bool, len(ids)), from: v.from, sent: v.clock}
	for _, id := range ids {
		s.rest[id] = true
	}
	return s
}

// applyReply applies one reply to a watch command, and reports whether it is the last.
func (s *snapshot) applyReply(r *wire.Reply) bool {
	answer := r.GetWatch()
	s.part(answer.GetPresences(), answer.GetPending(), answer.GetDone())
	return answer.GetDone()
}

// part applies one part of the answer. With the last one, who was not named is offline,
// unless a push has told otherwise meanwhile.
func (s *snapshot) part(list []*wire.Presence, pending []string, done bool) {
	v := s.v
	v.mu.Lock()
	defer v.mu.Unlock()
	if v.from != s.from {
		return
	}
	for _, p := range list {
		delete(s.rest, p.GetUser())
		v.apply(p, true)
	}
	for _, id := range pending {
		delete(s.rest, id)
		if e := v.entry(id); e != nil && e.touched <= s.sent && e.p.State != Unknown {
			p := e.p
			p.Stale = true
			v.set(e, p)
		}
	}
	if !done {
		return
	}
	for _, id := range slices.Sorted(maps.Keys(s.rest)) {
		if e := v.users[id]; e != nil && e.touched <= s.sent {
			if v.follows && e.granted {
				v.gone(id)
				continue
			}
			e.implied = true
			v.set(e, offline(e.p))
		}
	}
	clear(s.rest)
}

// offline is what is left of a user who was not in a snapshot: there is nothing to show.
func offline(p Presence) Presence {
	q := Presence{User: p.User, State: Offline, Version: p.Version}
	if p.State == Offline {
		q.Since, q.Reason = p.Since, p.Reason
	}
	return q
}
