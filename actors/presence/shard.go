package presence

import (
	"cmp"
	"slices"
	"time"

	"muster/actors/core"
)

// Shard is what one open shard knows of presence. It is not safe for concurrent use.
type Shard struct {
	cfg        *Config
	names      *Names
	term       uint64
	version    uint64 // of the last visible change
	opened     int64  // Unix ms
	users      map[Key]*watchedUser
	apps       map[string]*app
	edges      []*edge // by slot; nil: free
	slots      map[Edge]uint16
	barrier    map[Edge]bool // edges still expected to announce
	silent     map[Edge]bool // those that had not announced when the wait was over, though they live
	presumedAt int64         // when users were last presumed for their sake, Unix ms
	lapsed     int64         // the opening, or when the last edge died that was still expected, Unix ms
	expected   map[Key]bool  // users known to have been online
	unheard    map[Key]bool  // users announced while settling who have not been heard
	handedOver map[Key]bool  // users whose last sessions the leader before handed over
	settling   bool
	mayBeMore  bool  // there may be edges that the barrier lacks
	draining   int64 // when an edge was last known to drain, Unix ms
	storm      bool
	stormSince int64                        // when the present storm began, or the last one, Unix ms
	stormSeen  int64                        // when so many were last lost
	lost       [6]struct{ second, n int64 } // sessions lost, by second
	expiries   expiryHeap
	loaded     []Key // for an answer that is to follow
	live       int
	detached   int
	watches    int
}

// app is one application's part.
type app struct {
	name   string
	online index
	states [Online + 1]uint64
}

// watchedUser is one user: watched, active, or offline with something to show.
type watchedUser struct {
	key            Key
	view           *View // nil: offline with nothing to show
	audience       *Audience
	version        uint64
	lostAt         int64 // when the last session in grace was lost, Unix ms
	until          int64 // when view or audience end by themselves, Unix ms; 0: never
	heapIndex      int32 // in the expiry heap, from 1; 0: not there
	watches        watchTable
	maskCounts     []maskCount
	holders        []holder
	routed         uint32 // inputs sent to the activation
	seen           uint32 // of which it has handled these
	live           uint16
	detached       uint16
	active         bool // an activation exists
	known          bool // one existed, or the stored state was loaded
	presumed       bool // it has nothing but a presumed session
	guessed        bool // view is made up from a presumed session
	announced      bool // sessions of it were announced, and the activation has not said what it shows
	owesAnswer     bool // watchers were answered pending, or an offline was held back
	awaitsContacts bool // whether some watchers see the user depends on contacts that are not known yet
}

// holder says that an edge may hold sessions of the user: its place in edge.users.
type holder struct {
	edge  uint16
	index uint32
}

// NewShard opens a shard.
func NewShard(cfg *Config, names *Names, open Open) *Shard {
	s := &Shard{
		cfg: cfg, names: names, term: open.Term, version: max(open.Version, 1), opened: open.At.UnixMilli(),
		users: map[Key]*watchedUser{}, apps: map[string]*app{}, slots: map[Edge]uint16{},
		barrier: map[Edge]bool{}, expected: map[Key]bool{}, handedOver: map[Key]bool{}, unheard: map[Key]bool{},
	}
	for _, e := range open.Barrier {
		s.barrier[e] = true
	}
	for _, k := range open.Online {
		s.expected[k] = true
	}
	if open.Draining {
		s.draining = s.opened
	}
	s.lapsed = s.opened
	s.mayBeMore = open.Unmet
	s.settling = s.mayBeMore || len(s.barrier) > 0 || len(s.expected) > 0
	return s
}

// Step applies one input at time now and returns what its caller must do. It never
// blocks, and equal inputs give equal effects.
func (s *Shard) Step(now time.Time, in ShardInput) (out Effects) {
	t := now.UnixMilli()
	switch in := in.(type) {
	case Deliver:
		s.deliver(in, &out)
	case StepReport:
		s.takeReport(t, in, &out)
	case ActivationLost:
		s.activationLost(t, in.Key, &out)
	case Passivate:
		s.passivate(in, &out)
	case StoredUser:
		s.load(t, in, &out)
	case Interest:
		s.interest(t, &in, &out)
	case Query:
		s.query(t, &in, &out)
	case Typing:
		s.typing(&in, &out)
	case Announce:
		s.announce(t, &in, &out)
	case EdgeUp:
		s.edgeUp(t, in.Edge, &out)
	case EdgeDown:
		s.edgeDown(t, in.Edge)
	case EdgeDead:
		s.edgeDead(t, in.Edge, &out)
	case EdgeDraining:
		s.edgeDraining(t, in)
	case Cluster:
		s.cluster(t, in, &out)
	case Tick:
		s.tick(t, &out)
	}
	switch in.(type) {
	case Interest, Query, Cluster:
		s.unload()
	}
	return out
}

// Deadline is the earliest time at which Step must be called with Tick.
func (s *Shard) Deadline() (at time.Time, ok bool) {
	var first int64
	if s.settling {
		first = s.opened + s.cfg.Settle.Milliseconds()
		if s.allHeard() {
			first = s.opened
		}
	}
	for _, e := range s.edges {
		if e != nil && !e.up {
			first = core.Earlier(first, e.downAt+s.cfg.Unreachable.Milliseconds())
		}
	}
	if len(s.expiries) > 0 {
		first = core.Earlier(first, s.expiries[0].until)
	}
	return instant(first), first != 0
}

func (s *Shard) tick(now int64, out *Effects) {
	s.wakeExpired(now, out)

	if s.settling && (s.allHeard() || now >= s.opened+s.cfg.Settle.Milliseconds()) {
		s.settle(now, out)
	}
	for _, e := range s.edges {
		if e != nil && !e.up && now >= e.downAt+s.cfg.Unreachable.Milliseconds() {
			s.edgeDead(now, e.edge, out)
		}
	}
}

// Close gives back the interned names; the Shard must not be used afterwards.
func (s *Shard) Close() {
	for _, u := range s.users {
		u.watches.each(func(w *watch) { s.names.Release(w.watcher) })
	}
	s.users = nil
}

// user returns what is known of a user, made if need be.
func (s *Shard) user(k Key) *watchedUser {
	u := s.users[k]
	if u == nil {
		k.App = s.app(k.App).name
		u = &watchedUser{key: k, version: s.version}
		s.users[k] = u
	}
	return u
}

func (s *Shard) app(name string) *app {
	a := s.apps[name]
	if a == nil {
		a = &app{name: name}
		s.apps[name] = a
	}
	return a
}

// reap forgets a user whom nobody asks for: what the user shows offline is stored.
func (s *Shard) reap(u *watchedUser) {
	if u.watches.n == 0 && len(u.holders) == 0 && !u.active && u.state() == Offline && !u.owesAnswer && !u.presumed {
		s.expiries.Remove(u)
		delete(s.users, u.key)
	}
}

// send routes an input to the user's activation.
func (s *Shard) send(u *watchedUser, in Input, out *Effects) {
	s.expiries.Remove(u)
	u.active = true
	u.routed++
	out.Users = append(out.Users, ToUser{u.key, in})
}

func (s *Shard) deliver(in Deliver, out *Effects) {
	if !validID(in.Key.ID) {
		return
	}
	slot, known := s.slots[in.Edge]
	if in.Edge != (Edge{}) && !known {
		return // of an edge that is dead
	}
	u := s.user(in.Key)
	if _, ok := in.In.(Attach); ok && known {
		s.addHolder(u, slot)
	}
	if h, ok := in.In.(Handover); ok && s.settling && !h.Live {
		s.handedOver[in.Key] = true
	}
	s.send(u, in.In, out)
}

// load takes over what is stored of a user without activation. It is forgotten with the
// answer, unless that made a watch.
func (s *Shard) load(now int64, in StoredUser, out *Effects) {
	u := s.user(in.Key)
	if u.active || u.known {
		return
	}
	u.known = true
	s.loaded = append(s.loaded, in.Key)
	if p := in.Publish; p != nil && p.View.State == Offline {
		old, audience := u.shows(), u.audience
		s.show(u, p.View)
		u.audience = p.Audience
		s.contactsKnown(u)
		s.setExpiry(u, milli(p.Until))
		if audience != u.audience {
			s.remask(now, u, out)
		}
		if !s.pending(u) {
			s.change(now, u, old, p.View, false, out)
		}
		s.resolve(now, u, out)
	}
}

// unload forgets what was loaded for answers that have been given.
func (s *Shard) unload() {
	for _, k := range s.loaded {
		if u := s.users[k]; u != nil {
			s.reap(u)
		}
	}
	s.loaded = nil
}

// Known reports that the Shard can answer for a user: it has an activation or has been
// loaded. Else the caller first gives StoredUser, and the answer's input next.
func (s *Shard) Known(k Key) bool {
	u := s.users[k]
	return u != nil && (u.active || u.known)
}

func (s *Shard) passivate(in Passivate, out *Effects) {
	u := s.users[in.Key]
	if u == nil || !u.active || u.routed != in.Seen {
		return
	}
	u.active, u.routed, u.seen, u.known = false, 0, 0, true
	s.removeHolders(u)
	s.setExpiry(u, u.until)
	out.Stop = append(out.Stop, u.key)
	s.reap(u)
}

// dropped: the activation is gone with all that was on its way to it. Who was there is
// presumed to be, until the edges have told.
func (s *Shard) activationLost(now int64, k Key, out *Effects) {
	u := s.users[k]
	if u == nil {
		return
	}
	until := now + s.cfg.Presume.Milliseconds()
	for _, h := range u.holders {
		if ed := s.edges[h.edge]; !ed.up { // it cannot tell before its link is back
			until = max(until, ed.downAt+s.cfg.Unreachable.Milliseconds())
		}
	}
	s.removeHolders(u)
	u.active, u.routed, u.seen, u.announced = false, 0, 0, false
	if u.live > 0 || u.detached > 0 || u.state() != Offline || u.owesAnswer {
		s.send(u, Presume{instant(until)}, out)
	}
	s.live -= int(u.live)
	s.detached -= int(u.detached)
	u.live, u.detached = 0, 0
	for _, ed := range s.edges {
		if ed != nil && ed.up {
			out.Edges = append(out.Edges, ToEdge{ed.edge, &AnnounceAgain{k}})
		}
	}
	s.resolve(now, u, out)
	s.setExpiry(u, u.until)
	s.reap(u)
	s.userHeard(now, k, out)
}

func (u *watchedUser) state() State {
	if u.view == nil {
		return Offline
	}
	return u.view.State
}

// shows is the user's view, never nil.
func (u *watchedUser) shows() *View {
	if u.view == nil {
		return &View{}
	}
	return u.view
}

// pending reports that nobody can answer for the user yet.
func (s *Shard) pending(u *watchedUser) bool {
	return u.guessed || u.owesAnswer || (s.settling || u.announced) && u.state() == Offline
}

// audienceOf is who may see the user.
func (s *Shard) audienceOf(u *watchedUser) *Audience { return cmp.Or(u.audience, s.cfg.audience()) }

// unsure reports that the application has not said yet who the user's contacts are.
func (s *Shard) unsure(u *watchedUser) bool { return s.cfg.Graph && s.audienceOf(u).graph == nil }

// mayBeContact reports that a watcher who does not see the user would, were it a contact, and that it may be one.
func (s *Shard) mayBeContact(u *watchedUser, w Watcher, m Mask) bool {
	return m&FieldState == 0 && s.unsure(u) && s.audienceOf(u).asContact(w, s.cfg.Reciprocal)&FieldState != 0
}

// contactsKnown sees to it that all watchers are told what holds once the contacts are known.
func (s *Shard) contactsKnown(u *watchedUser) {
	if u.awaitsContacts && !s.unsure(u) {
		u.awaitsContacts, u.owesAnswer = false, true
	}
}

// maskOf decides what a watcher may see. While contacts are not known, it goes on to see what it did: was.
func (s *Shard) maskOf(u *watchedUser, w Watcher, was Mask) Mask {
	if w.User == u.key.ID {
		return AllFields
	}
	a := s.audienceOf(u)
	m := a.Mask(w, s.cfg.Reciprocal)
	if was&FieldState != 0 && s.unsure(u) {
		m = a.asContact(w, s.cfg.Reciprocal) & (m | was)
	}
	if s.cfg.Buckets && m&FieldState != 0 && m&FieldLastSeen == 0 {
		m |= FieldBucket
	}
	return m
}

// sorted brings keys into one order.
func sorted(keys []Key) []Key {
	slices.SortFunc(keys, Key.Compare)
	return keys
}
