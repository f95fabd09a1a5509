package shard

import (
	"errors"
	"slices"

	"google.golang.org/protobuf/proto"

	"muster/actors/domain"
	"muster/actors/link"
	"muster/actors/row"
	"muster/actors/shard/rowcache"
)

// Store keeps the rows of all shards. It calls Node.Opened, Node.Closed and Node.Committed, in order for each shard,
// and never from within its own methods.
//
// All methods are safe for concurrent use. They wait neither for other nodes nor for a sync.
type Store interface {
	// Propose requests that writes be made durable atomically, in a term in which the shard is open. seq starts at 1
	// in each term and rises by one with each accepted proposal. at is the shard's time in Unix ms and never falls.
	// An error is or wraps ErrNotLeader, ErrBusy or ErrNoRoom. Nothing was proposed then, and seq is free again.
	Propose(shard uint32, term, seq uint64, at int64, writes []row.Write) error
	// Get reads one committed row.
	Get(shard uint32, key []byte) (value []byte, ok bool, err error)
	// Scan visits the committed rows in [from, to) in key order, until visit returns false. The arguments of visit are
	// valid only until it returns.
	Scan(shard uint32, from, to []byte, visit func(key, value []byte) bool) error
	// Confirm calls done once, from any goroutine. A nil error means that, at some time after the call, no later term
	// of the shard had committed anything, and that Get and Scan see everything committed before the call. done must
	// not block.
	Confirm(shard uint32, done func(error))
}

// ReserveStore is a Store that keeps some space free on a full disk.
type ReserveStore interface {
	// ProposeInReserve is like Propose, but never returns ErrNoRoom. It is for the few writes that the shard accepted
	// just before the disk became full.
	ProposeInReserve(shard uint32, term, seq uint64, at int64, writes []row.Write) error
}

// The reasons for which a Store rejects a proposal.
var (
	ErrNotLeader = errors.New("actors: this node does not lead the shard in this term")
	ErrBusy      = errors.New("actors: too many writes are in flight")
	ErrNoRoom    = errors.New("actors: not enough disk space")
)

// Storage is an open shard's access to its Store: reads, proposals, commit queues and admission.
//
// Proposals are numbered consecutively, and are submitted and committed in that order. inFlight holds exactly those
// that are not committed, and the store has accepted the first submitted of them. The rest wait (see submissions), or
// are submitted again until it does. A proposal that the store rejects for lack of space is withdrawn before Propose
// returns, and leaves no trace. This state lasts for the term, and so survives a restart after a panic.
type Storage struct {
	Outcomes Outcomes

	shard       *Shard
	counters    row.Counters // including what is not committed
	seq         uint64       // of the last proposal
	durable     uint64       // proposals up to this one are committed
	index       uint64       // of the last commit in the log
	inFlight    []*Proposal
	submitted   int
	submissions submissions
	bytes       int64 // of the commands in flight
	full        bool  // the store has no space
	work        int   // of all reads through Rows so far; see link.WorkPerRow
	uncommitted map[string]uncommittedRow
	settings    settings
	fresh       freshIDs
	taken       takenRows
	cache       *rowcache.Cache
	deferred    []row.Write
	queues      map[domain.Actor]Queue
	reads       []heldRead // in the order of their proposals
}

// uncommittedRow is the latest proposed value of a row. It is kept for the keys that row.ReadUncommitted selects.
type uncommittedRow struct {
	seq   uint64
	value []byte // nil if the row is being deleted
}

// Status is a snapshot of a Storage.
type Status struct {
	Seq, Submissions, LogIndex        uint64
	InFlight, Queues, UncommittedRows int
	NodeBytes                         int64 // of commands in flight, over all shards
	Full                              bool
}

// Status returns the state of the shard's writes.
func (st *Storage) Status() Status {
	return Status{st.seq, st.submissions.seq, st.index, len(st.inFlight), len(st.queues), len(st.uncommitted),
		st.shard.node.bytesInFlight.all.Load(), st.full}
}

func (st *Storage) reset(s *Shard) {
	*st = Storage{shard: s, uncommitted: map[string]uncommittedRow{}, queues: map[domain.Actor]Queue{}}
	st.Outcomes.shard = s
	st.cache = rowcache.New(st)
	st.addBytes(0)
	s.node.eventTails[s.ID].reset(false, 0)
}

func (st *Storage) open(s *Shard) {
	st.reset(s)
	st.settings.load(st)
	st.fresh.open(st, s.Now())
	st.taken.load(st)
	v, ok, err := st.GetCommitted(row.CountersKey())
	s.Must(err)
	if ok {
		st.counters, err = row.DecodeCounters(v)
		s.Must(err)
	}
	s.node.eventTails[s.ID].reset(true, st.counters.Events)
}

// Get reads a row. For the keys that row.ReadUncommitted selects, it includes proposed changes.
func (st *Storage) Get(key []byte) (value []byte, ok bool, err error) { return st.get(st.cache, key) }

func (st *Storage) get(committed rowcache.Reader, key []byte) (value []byte, ok bool, err error) {
	if st.fresh.isFresh(key) {
		return nil, false, nil
	}
	key = st.settings.storedKey(key)
	if r, ok := st.uncommitted[string(key)]; ok {
		return r.value, r.value != nil, nil
	}
	return committed.GetCommitted(key)
}

// Cached returns a reader for committed rows that are likely to be read again soon.
func (st *Storage) Cached() rowcache.Reader { return st.cache }

// Changing reports whether Get sees an uncommitted change of a row.
func (st *Storage) Changing(key []byte) bool { return st.uncommitted[string(key)].seq != 0 }

// GetCommitted reads a committed row.
func (st *Storage) GetCommitted(key []byte) (value []byte, ok bool, err error) {
	return st.shard.Config.Store.Get(st.shard.ID, key)
}

// Scan visits committed rows, like Store.Scan.
func (st *Storage) Scan(span row.Range, visit func(key, value []byte) bool) error {
	return st.shard.Config.Store.Scan(st.shard.ID, span.From, span.To, visit)
}

// MustScan is like Scan, and panics on an error.
func (st *Storage) MustScan(span row.Range, visit func(key, value []byte) bool) {
	st.shard.Must(st.Scan(span, visit))
}

// FirstOwner returns the durable actor of the first committed row in a range of such rows, if there is one.
func (st *Storage) FirstOwner(span row.Range) (owner domain.Actor, found bool) {
	st.MustScan(span, func(key, _ []byte) bool {
		var err error
		owner, err = row.ParseOwner(key)
		st.shard.Must(err)
		found = true
		return false
	})
	return owner, found
}

// ScanIndex returns the keys in an index whose rows have no value.
func (st *Storage) ScanIndex(span row.Range, parse func(key []byte) (domain.Key, error)) (all []domain.Key) {
	st.MustScan(span, func(key, _ []byte) bool {
		k, err := parse(key)
		st.shard.Must(err)
		all = append(all, k)
		return true
	})
	return all
}

// Rows returns the rows of a durable actor, including proposed changes.
func (st *Storage) Rows(of domain.Actor) domain.Rows { return actorRows{st, of, st.cache} }

// PreloadedRows is like Rows, for a caller who reads most of them once. Use the result within one turn.
func (st *Storage) PreloadedRows(of domain.Actor) domain.Rows {
	committed, err := rowcache.Preload(st, row.RowsOf(of))
	st.shard.Must(err)
	return actorRows{st, of, committed}
}

func (st *Storage) countRead(value []byte) { st.work += link.WorkPerRow * (1 + len(value)>>10) }

type actorRows struct {
	st        *Storage
	of        domain.Actor
	committed rowcache.Reader
}

// Get implements domain.Rows.
func (r actorRows) Get(at domain.Row, into proto.Message) bool {
	v, ok, err := r.st.get(r.committed, row.DurableKey(r.of, at))
	r.st.countRead(v)
	if err == nil && ok {
		err = row.DecodeDurable(v, into)
	}
	r.st.shard.Must(err)
	return ok
}

// Each implements domain.Rows. It merges the committed rows with the proposed ones.
func (r actorRows) Each(from, to domain.Row, visit func(domain.Row, func(proto.Message)) bool) {
	span := row.DurableRange(r.of, from, to)
	proposed, more := r.proposedKeys(span), true
	var value []byte
	read := func(into proto.Message) { r.st.shard.Must(row.DecodeDurable(value, into)) }
	yield := func(key, v []byte) {
		r.st.countRead(v)
		value = v
		if more && v != nil {
			more = visit(row.ParseDurable(r.of, key), read)
		}
	}
	yieldProposed := func(through []byte) (replaced bool) {
		for ; len(proposed) > 0 && proposed[0] <= string(through); proposed = proposed[1:] {
			yield([]byte(proposed[0]), r.st.uncommitted[proposed[0]].value)
			replaced = proposed[0] == string(through)
		}
		return replaced
	}
	err := r.committed.Scan(span, func(key, v []byte) bool {
		if !yieldProposed(key) {
			yield(key, v)
		}
		return more
	})
	r.st.shard.Must(err)
	yieldProposed(span.To)
}

// proposedKeys returns the keys in a range that have an uncommitted change, sorted.
func (r actorRows) proposedKeys(span row.Range) (keys []string) {
	if r.st.queues[r.of] == nil {
		return nil
	}
	for key := range r.st.uncommitted {
		if string(span.From) <= key && key < string(span.To) {
			keys = append(keys, key)
		}
	}
	slices.Sort(keys)
	return keys
}
