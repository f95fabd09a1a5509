package directory

import (
	"cmp"
	"maps"
	"slices"
	"time"

	"google.golang.org/protobuf/proto"

	"muster/actors/core"
	"muster/actors/directory/query"
	"muster/actors/link"
	"muster/clients/wire"
)

const (
	stay = time.Minute // after the last question

	// A new directory hears from all shards within this time, unless some are unavailable.
	settling = 500 * time.Millisecond

	// A page answers equal queries for so long, however much changes.
	shared   = 100 * time.Millisecond
	maxPages = 256 // of one list, in a second

	// Pages look at one lobby in so much time at most, and save up for a second. Users and rooms of the shard wait
	// for them, about a quarter of that time.
	visit = 500 * time.Nanosecond

	comparisonsPerVisit = 3 // so many cost as much as a visit
	visitsPerWork       = 4 // see link.WorkPerCommand
)

// Directory is the lists of one shard. It is not safe for concurrent use.
type Directory struct {
	sources [link.Shards]source
	heard   int                // of them, that have announced all once
	lists   map[core.Key]*list // by application and kind
	created time.Time
	asked   time.Time
	owed    time.Duration // what pages have taken of the time to come, …
	paged   time.Time     // … as of then
	beats   int
	visits  int // since the last TakeWork
}

// source is a shard that announces.
type source struct {
	term, seq uint64
	heard     bool // it has announced all once
	whole     bool // and nothing was lost since it began to last
	lobbies   map[core.Key]*entry
	unsaid    map[core.Key]*entry // of those, while it announces all
}

// list is the lobbies of one application and kind.
type list struct {
	entries []*entry          // in no order
	byRoom  map[string]*entry // the same
	holds   map[string]hold   // by user
	indexes map[string]*index // by key
	changes uint64
	pages   map[string]page // by query
}

type entry struct {
	*query.Lobby
	index   int
	held    map[string]int // seats that are promised, by type
	planned time.Time      // it is yet to be made, and forgotten then; zero: it is announced
}

type page struct {
	lobbies *wire.LobbyPage
	changes uint64
	at      time.Time
}

// New makes a directory, which knows nothing until its Beat is answered.
func New(now time.Time) *Directory {
	return &Directory{lists: map[core.Key]*list{}, created: now, asked: now}
}

// Settled reports that all shards have announced their lobbies.
func (d *Directory) Settled() bool { return d.heard == link.Shards }

// CanAnswer reports whether the directory may be asked a query. Only a list that may be partial need not wait for the
// unavailable shards.
func (d *Directory) CanAnswer(now time.Time, m *link.Find) bool {
	return d.Settled() || m.GetList().GetPartial() && now.Sub(d.created) >= settling
}

// Use notes that somebody wants to ask.
func (d *Directory) Use(now time.Time) { d.asked = now }

// Idle reports that nobody has for long.
func (d *Directory) Idle(now time.Time) bool { return now.Sub(d.asked) >= stay }

// Len is how many lobbies are listed.
func (d *Directory) Len() (n int) {
	for i := range d.sources {
		n += len(d.sources[i].lobbies)
	}
	return n
}

// Beat is due once a second. It says of which shards all is wanted: those that are not known, and one in turn, which
// looks then whether its rows are true.
func (d *Directory) Beat(now time.Time) (all [link.Shards]bool) {
	for key, l := range d.lists {
		l.pages = nil
		l.ageIndexes()
		l.lapse(now)
		if len(l.entries) == 0 {
			delete(d.lists, key)
		}
	}
	for i := range all {
		all[i] = !d.sources[i].whole || i == d.beats%link.Shards
	}
	d.beats++
	return all
}

// Take takes an announcement. lost: one before it has not come, and all should be asked for at once.
func (d *Directory) Take(m *link.Listed) (lost bool) {
	s := &d.sources[m.Source]
	switch {
	case m.Term < s.term:
		return false // of a leader that is none any more
	case m.Begins:
		s.whole, s.unsaid = true, maps.Clone(s.lobbies)
	case !s.whole:
		return false
	case m.Term != s.term || m.Seq != s.seq+1:
		s.whole = false
		return true
	}
	s.term, s.seq = m.Term, m.Seq
	for _, l := range m.Lobbies {
		d.change(s, l)
	}
	if m.Ends {
		for key := range s.unsaid {
			d.change(s, &link.Listing{App: key.App, Room: key.ID})
		}
		if !s.heard {
			s.heard = true
			d.heard++
		}
	}
	return false
}

func (d *Directory) listOf(app, kind string) *list {
	key := core.Key{App: app, ID: kind}
	if d.lists[key] == nil {
		d.lists[key] = &list{byRoom: map[string]*entry{}, holds: map[string]hold{}, indexes: map[string]*index{}}
	}
	return d.lists[key]
}

func (d *Directory) change(s *source, m *link.Listing) {
	key, l, row := core.Key{App: m.App, ID: m.Room}, d.listOf(m.App, wire.KindOf(m.Room)), m.Row
	delete(s.unsaid, key)
	if row == nil {
		delete(s.lobbies, key)
		l.remove(m.Room)
		return
	}
	if s.lobbies == nil {
		s.lobbies = map[core.Key]*entry{}
	}
	e := l.put(row)
	s.lobbies[key], e.planned = e, time.Time{}
	for _, user := range m.Seated { // the row counts them now
		if l.holds[user].in == e {
			l.release(user)
		}
	}
}

func (l *list) put(row *wire.ListedLobby) *entry {
	e := l.byRoom[row.Room]
	if e == nil {
		e = &entry{index: len(l.entries)}
		l.entries, l.byRoom[row.Room] = append(l.entries, e), e
	} else {
		l.unindex(e)
	}
	e.Lobby = query.NewLobby(row)
	for _, x := range l.indexes {
		x.add(e)
	}
	l.changes++
	return e
}

func (l *list) remove(room string) {
	e := l.byRoom[room]
	if e == nil {
		return
	}
	l.unindex(e)
	n := len(l.entries) - 1
	l.entries[e.index], l.entries[n].index = l.entries[n], e.index
	l.entries = slices.Delete(l.entries, n, n+1)
	delete(l.byRoom, room)
	l.changes++
}

func (l *list) unindex(e *entry) {
	for _, x := range l.indexes {
		x.remove(e)
	}
}

// Page returns a page of a lobby list. The page is cached and must not be modified. fresh reports a cache miss.
func (d *Directory) Page(now time.Time, app string, m *wire.LobbyList) (_ *wire.LobbyPage, fresh bool, _ Refusal) {
	m = cmp.Or(m, &wire.LobbyList{})
	asked, _ := proto.Marshal(m) // the cache key; its strings were validated as UTF-8
	l := d.listOf(app, m.Kind)
	if p, known := l.pages[string(asked)]; known && (p.changes == l.changes || now.Sub(p.at).Abs() < shared) {
		return p.lobbies, false, Refusal{}
	}
	d.owed, d.paged = max(d.owed-now.Sub(d.paged).Abs(), 0), now
	q, err := query.Parse(m)
	switch {
	case err != nil:
		return nil, false, Refusal{core.BadRequest, err.Error()}
	case d.owed >= time.Second:
		return nil, false, Refusal{core.Busy, "too many different lobby lists are being requested"}
	}
	lobbies, visits := l.candidates(q, false)
	result := q.Page(lobbies)
	result.Partial = !d.Settled()
	d.owed += visit * time.Duration(d.countVisits(q, visits))
	if l.pages == nil || len(l.pages) == maxPages {
		l.pages = map[string]page{}
	}
	l.pages[string(asked)] = page{result, l.changes, now}
	return result, true, Refusal{}
}

// countVisits records what a query has cost, and returns that as a number of visits.
func (d *Directory) countVisits(q *query.Query, lobbies int) int {
	visits := lobbies + q.Comparisons/comparisonsPerVisit
	d.visits += visits
	return visits
}

// TakeWork returns the work of the queries since the last call, so that it can be charged to their sender.
func (d *Directory) TakeWork() uint32 {
	work := d.visits / visitsPerWork
	d.visits = 0
	return uint32(work)
}

// Refusal says why there is no answer. The zero value says that there is one.
type Refusal struct {
	Code    core.Code
	Message string
}
