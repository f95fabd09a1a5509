// Package erasurehost removes the traces of erased users that no index leads to, such as events, dedupe rows and
// entries in other users' outboxes.
//
// Every shard stores a tombstone for an erased user. The user's own shard notifies all shards: at once if the backend
// requests the erasure, and in batches for guests. Features consult the tombstones before they deliver anything,
// so an erasure takes effect at once. The sweep then searches the rows that package inventory declares as swept, and
// passes those that name an erased user to their handlers. One pass serves all tombstones.
//
// The removal of a user's content uses the same tombstones and passes for their publishes and push notifications.
//
//	host.go     tombstones
//	records.go  the permanent records of erasures, and moving them with an app
//	jobs.go     notifying shards of the backend's erasures and removals
//	guests.go   notifying other shards of expired guests
//	sweep.go    the passes and their pace
//	rows.go     the handlers for dedupe rows and timers
//	events.go   the handler for events and dead letters
//	apps.go     erasing a whole app
//	appsweep.go deleting its rows
//	settle.go   finishing at once, for a purge
package erasurehost

import (
	"cmp"
	"time"

	"muster/actors/domain"
	"muster/actors/erasure"
	"muster/actors/inventory"
	"muster/actors/row"
	"muster/actors/shard"
)

// Config is shared by the hosts of all shards of a node.
type Config struct {
	Push bool // events can hold previews
}

// Hooks let features take part in the erasures that other shards report, and in a purge.
type Hooks struct {
	// GuestExpired removes what this shard indexes by user.
	GuestExpired shard.Hook[func(p *shard.Proposal, user domain.Key, now time.Time)]
	// Recorded adds to the proposal that records an erasure by the backend in the user's own shard. at is in Unix ms.
	Recorded shard.Hook[func(p *shard.Proposal, user domain.Key, at int64, messages bool)]
	// RemovalStarted adds to the proposal that starts to remove a user's content in their own shard. room may be empty.
	RemovalStarted shard.Hook[func(p *shard.Proposal, user domain.Key, room string, now time.Time)]
	// AppRecorded adds to the proposal that starts the erasure of an app. at is in Unix ms.
	AppRecorded shard.Hook[func(p *shard.Proposal, app string, at int64)]
	// RecordsImported is called after an import has proposed records of erasures in an app.
	RecordsImported shard.Hook[func(app string, records erasure.Records)]
	// Retracting reports whether actors have yet to tell others of messages that were just deleted.
	Retracting shard.Hook[func() bool]
	// Flush proposes the writes that a feature holds back by itself, out of the reach of Storage.Flush.
	Flush shard.Hook[func(now time.Time)]
	// RunJob proposes this shard's part of a job, and returns false if it must be repeated later. It must be set.
	RunJob func(job *erasure.Job, now time.Time) (done bool)
	// UserNeedsTimer reports whether a user's row in the expiry index is still in use. It must be set.
	UserNeedsTimer func(user domain.Key, key []byte) bool
}

// Handler erases users from a row that names at least one user with a tombstone. It must keep whatever is newer than
// the tombstone. It can add writes to p, or step the row's actor. If that fails, the next pass finds the row again.
type Handler func(p *shard.Proposal, r inventory.Row, now time.Time)

// Host holds the tombstones of one shard.
//
// A tombstone is in memory from when it is proposed. It stays until a pass that began keepFor after the erasure has
// ended, so it outlasts the messages about its user that were on their way.
type Host struct {
	On         Hooks
	Tombstones erasure.Set // other packages must not modify it

	cfg      *Config
	shard    *shard.Shard
	handlers map[*inventory.Kind]Handler
	sweeper  sweeper
	requests map[uint64]*settleRequest

	appHandlers map[inventory.Place]AppHandler
	apps        appSweeper
}

// tombstones owns the rows of a shard's tombstones.
var tombstones = domain.Actor{Kind: erasure.Kind}

// New adds erasure to a shard.
func New(s *shard.Shard, cfg *Config) *Host {
	h := &Host{cfg: cfg, shard: s, handlers: map[*inventory.Kind]Handler{}}
	h.Handle(inventory.Event, h.redactEvent)
	h.Handle(inventory.DeadLetter, h.redactEvent)
	h.Handle(inventory.Dedupe, h.deleteDedupe)
	h.Handle(inventory.Expiry, h.deleteTimer)
	spec := shard.DurableSpec{Kind: receivers, Urgent: true, Heavy: true, Prepare: h.runJob, Propose: h.receiveGuests}
	shard.RegisterDurable(s, spec)
	h.registerApps()
	s.On.Start.Add(h.start)
	s.On.Query.Add(h.answerQuery)
	s.On.Minute.Add(h.announceGuests)
	s.On.Minute.Add(h.sweeper.planPreviews)
	s.On.Minute.Add(h.forgetRequests)
	s.On.Timers.Add(&h.sweeper)
	s.On.ForgottenUntil = func(user domain.Key) int64 { return h.Tombstones.Find(user).GetAt() }
	return h
}

// Handle sets the handler for a kind of row that is declared as swept.
func (h *Host) Handle(kind *inventory.Kind, handle Handler) { h.handlers[kind] = handle }

func (h *Host) start(_ shard.Start, now time.Time) {
	for _, kind := range inventory.Kinds {
		if kind.Erasure&inventory.Swept != 0 && h.handlers[kind] == nil {
			panic("erasurehost: no handler for rows of the kind " + kind.Name)
		}
	}
	h.Tombstones, h.requests = erasure.Set{}, nil
	h.sweeper = sweeper{host: h, previewsAt: now.Add(keepFor)}
	first, last := domain.Row{Kind: erasure.OfTombstone}, domain.Row{Kind: erasure.OfTombstone + 1}
	for at, t := range domain.Scan[erasure.Tombstone](h.shard.Storage.Rows(tombstones), first, last) {
		// A time from a wrong clock must not cover what a new user with the same ID stores.
		t.At, t.MessagesAt = min(t.At, now.UnixMilli()), min(t.MessagesAt, now.UnixMilli())
		t.RemovedAt = min(t.RemovedAt, now.UnixMilli())
		h.Tombstones.Put(erasure.Hash([]byte(at.ID)), t)
	}
	h.sweeper.plan(now)
}

// RecordOwn adds the tombstone for a user of this shard to the proposal that erases them. Unless Record follows, the
// shard takes the user for an expired guest, and notifies the other shards itself.
func (h *Host) RecordOwn(p *shard.Proposal, user domain.Key, messages bool, now time.Time) {
	t := h.extend(user, now.UnixMilli(), messages)
	t.Guest = nil
	if !messages {
		t.Guest = &erasure.Guest{App: user.App, User: user.ID, At: t.At}
	}
	h.store(p, erasure.HashOf(user), t)
	h.sweeper.planBy(now.Add(settleFor))
}

// Record adds the tombstone for a user whom the backend has erased to a proposal. Call Sweep after proposing it.
func (h *Host) Record(p *shard.Proposal, user domain.Key, messages, own bool, now time.Time) {
	t := h.Tombstones.Find(user)
	if t.GetAt() == 0 || !own { // the user's own shard knows the exact time
		t = h.extend(user, now.UnixMilli(), messages)
	}
	t.Guest = nil
	h.shard.Storage.Outcomes.ForgetUser(user.ID)
	h.store(p, erasure.HashOf(user), t)
	if own {
		record := h.ReadRecord(user)
		record.At, record.MessagesAt = max(record.At, t.At), max(record.MessagesAt, t.MessagesAt)
		p.Writes = putRecord(p.Writes, user.App, erasure.HashOf(user), record)
		at := t.At
		if messages {
			at = cmp.Or(t.MessagesAt, at)
		}
		for _, recorded := range h.On.Recorded {
			recorded(p, user, at, messages)
		}
	}
}

// RecordRemoval adds the tombstone for a user whose content the backend removes to a proposal. Call Sweep after
// proposing it.
func (h *Host) RecordRemoval(p *shard.Proposal, user domain.Key, now time.Time) {
	t := h.extend(user, 0, false)
	t.RemovedAt = now.UnixMilli()
	h.store(p, erasure.HashOf(user), t)
}

// ErasedSince reports whether a user of this shard was erased after a time. It reads no row for a recent time, because
// the tombstone of a later erasure would still exist.
func (h *Host) ErasedSince(user domain.Key, at, now time.Time) bool {
	if at.UnixMilli() < h.Tombstones.Find(user).GetAt() {
		return true
	}
	return now.Sub(at) >= keepFor && at.UnixMilli() < h.ReadRecord(user).At
}

// Sweep starts a pass as soon as the pace allows. In a small shard, the pass is complete when Sweep returns.
func (h *Host) Sweep(now time.Time) {
	h.sweeper.planBy(now)
	if h.sweeper.pass == nil && !now.Before(h.sweeper.restUntil) {
		h.sweeper.step(rowsAtOnce, h.sweeper.offset(), now)
	}
}

// extend returns a user's tombstone, which then covers a time in Unix ms. The caller stores it.
func (h *Host) extend(user domain.Key, at int64, messages bool) *erasure.Tombstone {
	t := h.Tombstones.Find(user)
	if t == nil {
		t = &erasure.Tombstone{}
	}
	t.At = max(t.At, at)
	if messages {
		t.MessagesAt = t.At
	}
	return t
}

func (h *Host) store(p *shard.Proposal, user erasure.Hash, t *erasure.Tombstone) {
	h.Tombstones.Put(user, t)
	p.Writes = row.Puts(p.Writes, tombstones, []domain.Put{{Row: user.Row(), Value: t}})
}
