package presence

import (
	"slices"
	"strings"
	"time"
)

// index is a sorted list of users in chunks, so that insertion and removal cost the
// square root of its length.
type index struct{ chunks [][]*watchedUser }

const chunkSize = 256

// at finds the chunk of a user id and the place in it.
func (x *index) at(user string) (chunk, place int, found bool) {
	chunk, _ = slices.BinarySearchFunc(x.chunks, user, func(c []*watchedUser, user string) int {
		return strings.Compare(c[len(c)-1].key.ID, user)
	})
	if chunk == len(x.chunks) {
		return chunk, 0, false
	}
	place, found = slices.BinarySearchFunc(x.chunks[chunk], user, func(u *watchedUser, user string) int {
		return strings.Compare(u.key.ID, user)
	})
	return chunk, place, found
}

func (x *index) insert(u *watchedUser) {
	c, p, found := x.at(u.key.ID)
	if found {
		return
	}
	if c == len(x.chunks) {
		if c == 0 {
			x.chunks = append(x.chunks, nil)
			c = 1
		}
		c--
		p = len(x.chunks[c])
	}
	chunk := slices.Insert(x.chunks[c], p, u)
	x.chunks[c] = chunk
	if len(chunk) > chunkSize {
		half := len(chunk) / 2
		right := slices.Clone(chunk[half:])
		x.chunks[c] = slices.Clone(chunk[:half])
		x.chunks = slices.Insert(x.chunks, c+1, right)
	}
}

func (x *index) remove(u *watchedUser) {
	c, p, found := x.at(u.key.ID)
	if !found {
		return
	}
	x.chunks[c] = slices.Delete(x.chunks[c], p, p+1)
	if len(x.chunks[c]) == 0 {
		x.chunks = slices.Delete(x.chunks, c, c+1)
	}
}

// from visits users in order, beginning at the first id not less than user, until
// visit says no.
func (x *index) from(user string, visit func(*watchedUser) bool) {
	c, p, _ := x.at(user)
	for ; c < len(x.chunks); c, p = c+1, 0 {
		for _, u := range x.chunks[c][p:] {
			if !visit(u) {
				return
			}
		}
	}
}

func (a *app) count(s State, d int) {
	if s != Offline {
		a.states[s] = uint64(int64(a.states[s]) + int64(d))
	}
}

// Online returns up to limit users of app who are not offline, in id order, whose id
// begins with prefix and is greater than after. Views are exact.
func (s *Shard) Online(app, prefix, after string, limit int) []UserView {
	a := s.apps[app]
	if a == nil || limit <= 0 {
		return nil
	}
	var rows []UserView
	a.online.from(max(prefix, after), func(u *watchedUser) bool {
		if !strings.HasPrefix(u.key.ID, prefix) {
			return false
		}
		if u.key.ID > after || after == "" {
			v := *u.view
			rows = append(rows, UserView{User: u.key.ID, Mask: AllFields, Version: u.version, Pending: s.pending(u), View: &v})
		}
		return len(rows) < limit
	})
	return rows
}

// Counts are the totals of a shard.
type Counts struct {
	Online, Away, DND uint64 // users by what others see at best
	Sessions          uint64 // with a live conn
	Detached          uint64 // in grace
	Rows              uint64 // watches: (edge, watcher, watched)
	Entries           uint64 // users that are watched, active or have something to show
	Settling          bool   // edges are still expected to announce
	Storm             bool   // the storm guard is on
}

// Counts returns the totals, those by state of one application, or of all if app is
// empty.
func (s *Shard) Counts(app string) Counts {
	c := Counts{
		Sessions: uint64(s.live), Detached: uint64(s.detached), Rows: uint64(s.watches),
		Entries: uint64(len(s.users)), Settling: s.settling, Storm: s.storm,
	}
	for name, a := range s.apps {
		if app == "" || app == name {
			c.Online += a.states[Online]
			c.Away += a.states[Away]
			c.DND += a.states[DND]
		}
	}
	return c
}

// Storm reports that the storm guard holds offline back.
func (s *Shard) Storm() bool { return s.storm }

// Load returns the shard's part of the storm guard's counts: live sessions and sessions
// that were lost within 5 s and have been away for a moment. The node sums them over its shards and sends Cluster.
func (s *Shard) Load(now time.Time) (sessions, lost uint64) {
	for _, b := range s.lost {
		if age := now.UnixMilli()/1000 - b.second; age > 0 && age <= 5 {
			lost += uint64(b.n)
		}
	}
	return uint64(s.live), lost
}

// Term is the shard's.
func (s *Shard) Term() uint64 { return s.term }

// Version is the counter of visible changes.
func (s *Shard) Version() uint64 { return s.version }

// Settling reports that edges are still expected to announce.
func (s *Shard) Settling() bool { return s.settling }

// HasSilentEdges reports whether a live edge node has yet to announce, although the shard has settled. Its users are
// presumed online again and again, by the input Cluster.
func (s *Shard) HasSilentEdges() bool { return len(s.silent) > 0 }

// Unheard reports that an edge may be about to announce the user.
func (s *Shard) Unheard(k Key) bool {
	u := s.users[k]
	return u != nil && u.announced || s.settling && s.expected[k] && !s.handedOver[k]
}

// LastSeen is what is known of a user without an activation, for NewUser; zero: nothing.
func (s *Shard) LastSeen(k Key) time.Time {
	if u := s.users[k]; u != nil && u.view != nil {
		return u.view.LastSeen
	}
	return time.Time{}
}

// ViewFor is what a watcher sees of a user now. An empty watcher sees everything, exactly.
func (s *Shard) ViewFor(now time.Time, k Key, w Watcher) UserView {
	u := s.users[k]
	if u == nil {
		u = &watchedUser{key: k, version: s.version}
	}
	if w.User != "" {
		m := s.maskOf(u, w, NoFields)
		r := s.viewFor(now.UnixMilli(), u, m)
		if s.mayBeContact(u, w, m) {
			r.Pending, r.View = true, nil
		}
		return r
	}
	r := UserView{User: k.ID, Mask: AllFields, Version: u.version, Pending: s.pending(u)}
	if !r.Pending && u.view != nil {
		v := *u.view
		r.View = &v
	}
	return r
}

// Verdict is the decision about one field.
type Verdict struct {
	Field string `json:"field"`
	Seen  bool   `json:"seen"`
	Why   string `json:"why"` // "rule contacts: not a contact", "blocked", "grant" …
}

// Verdicts says which rule decides what the watcher sees of each field of a user.
func (s *Shard) Verdicts(k Key, w Watcher) []Verdict {
	a := s.cfg.audience()
	if u := s.users[k]; u != nil && u.audience != nil {
		a = u.audience
	}
	verdicts := make([]Verdict, 0, fields)
	for i := range a.rules {
		verdicts = append(verdicts, a.verdict(i, k.ID, w, s.cfg.Reciprocal))
	}
	return verdicts
}

func (a *Audience) verdict(i int, owner string, w Watcher, reciprocal Mask) Verdict {
	v := Verdict{Field: fieldNames[i]}
	bit := Mask(1) << i
	granted := slices.ContainsFunc(a.grants, func(g HeldGrant) bool { return g.To == w.User && g.Fields&bit != 0 })
	rel := a.relations.of(w.User).bits
	switch {
	case owner == w.User:
		v.Seen, v.Why = true, "oneself"
	case rel&RelationBlocked != 0:
		v.Why = "blocked"
	case rel&RelationBlockedBy != 0:
		v.Why = "blocked by the watcher"
	case granted:
		v.Seen, v.Why = true, "grant"
	case w.Hidden&reciprocal&bit != 0:
		v.Why = "the watcher hides its own"
	default:
		v.Seen, v.Why = a.rules[i].allows(w.User, a.contact(w.User, rel))
	}
	if v.Seen && a.Mask(w, reciprocal)&bit == 0 && owner != w.User {
		v.Seen, v.Why = false, "the state is hidden"
	}
	return v
}
