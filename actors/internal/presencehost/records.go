package presencehost

import (
	"slices"
	"time"

	"muster/actors/domain"
	"muster/actors/inventory"
	"muster/actors/presence"
	"muster/actors/row"
	"muster/actors/row/userrow"
	"muster/actors/shard"
)

// records turns the records of a shard's users into proposals.
//
// A firm record is proposed immediately. A lazy one (see presence.Lazy) waits for the next flush or the shard's next
// firm record. A user's records are stored in the order of their steps, and stay in pending until they are committed,
// so that reading the user back never misses one.
type records struct {
	host *Host
	lazy []*pending // users with lazy records, in order; may include some that have none left
}

// pending is a user's commit queue, with the records that are not committed yet.
type pending struct {
	shard.CommitQueue
	proposed []*batch
	lazy     []presence.Record
}

// batch is a user's part of a proposal.
type batch struct {
	host     *Host
	of       *pending
	records  []presence.Record
	lazy     bool
	moreRows bool // user.moreRows before the batch
}

const (
	flushLazyAt = 16  // lazy records of one user, above which they are flushed immediately
	maxLazy     = 64  // on a full disk, the oldest events above this are dropped
	flushUsers  = 256 // users whose lazy records share a proposal
)

func (q *pending) Uncommitted() bool { return len(q.proposed)+len(q.lazy) > 0 }

// pending returns the user's commit queue, creating it if necessary.
func (u *user) pending() *pending {
	q := u.host.pendingOf(u.Key)
	if q == nil {
		q = &pending{}
		u.AddQueue(q)
	}
	return q
}

// pendingOf returns nil if the user has no commit queue.
func (h *Host) pendingOf(k domain.Key) *pending {
	q, _ := h.storage.Queue(domain.Actor{Key: k}).(*pending)
	return q
}

// store proposes a step's firm records and queues its lazy ones. It returns the proposal, or nil if there is none.
// After an error, nothing is stored.
// extra is committed with the firm records. hidReceipts is User.HidesReceipts before the step.
func (rs *records) store(
	u *user, records []presence.Record, extra extras, hidReceipts bool, now time.Time,
) (p *shard.Proposal, err error) {
	h := rs.host
	var firm, lazy []presence.Record
	for _, r := range records {
		if presence.Lazy(r) {
			lazy = append(lazy, r)
		} else {
			firm = append(firm, r)
		}
		if at := presence.VacateAt(u.state, r); !at.IsZero() {
			extra.writes = append(extra.writes, row.Expiry(at.UnixMilli(), u.Name()))
		}
	}
	if len(firm)+len(extra.writes) > 0 || extra.job != nil {
		q := u.pending()
		if slices.ContainsFunc(firm, is[presence.Erased]) {
			q.lazy = slices.DeleteFunc(q.lazy, func(r presence.Record) bool { return !is[presence.Event](r) })
		}
		p = h.storage.NewProposal(nil)
		rs.proposeLazy(p, q, now) // they are older
		rs.propose(p, &batch{host: h, of: q, records: firm}, now)
		if !hidReceipts && u.state.HidesReceipts() {
			for _, f := range h.On.ReceiptsHidden {
				f(p, u.Key, now)
			}
		}
		if extra.job != nil {
			p.MarkBulk(listOf(u.Key))
			h.erasures.StartJob(p, extra.job, now)
		}
		p.Writes = append(p.Writes, extra.writes...) // last, so that half of a split proposal records no success
		p.AddDeferred(now)
		if _, err := p.Propose(now); err != nil {
			return nil, err
		}
	}
	if len(lazy) > 0 {
		q := u.pending()
		rs.foldLazy(q, lazy)
		if len(q.lazy) > flushLazyAt {
			h.storage.Flush(now)
		}
	}
	return p, nil
}

func is[T presence.Record](r presence.Record) bool {
	_, ok := r.(T)
	return ok
}

// addLazy appends records, unchanged, to those that wait for the next flush.
func (rs *records) addLazy(q *pending, records []presence.Record) {
	if len(q.lazy) == 0 {
		rs.lazy = append(rs.lazy, q)
	}
	q.lazy = append(q.lazy, records...)
}

// foldLazy adds lazy records and drops the older ones that they replace.
func (rs *records) foldLazy(q *pending, records []presence.Record) {
	rs.addLazy(q, nil)
	q.lazy = presence.Fold(q.lazy, records...)
	for len(q.lazy) > maxLazy {
		oldest := slices.IndexFunc(q.lazy, is[presence.Event])
		if oldest < 0 {
			return
		}
		q.lazy = slices.Delete(q.lazy, oldest, oldest+1)
		rs.host.shard.Stats.EventsLost.Add(1)
	}
}

// HasLazyWrites implements shard.LazyWriter.
func (rs *records) HasLazyWrites() bool { return len(rs.lazy) > 0 }

// AddLazyWrites implements shard.LazyWriter.
func (rs *records) AddLazyWrites(p *shard.Proposal, now time.Time) {
	n := min(len(rs.lazy), flushUsers)
	for _, q := range rs.lazy[:n] {
		rs.proposeLazy(p, q, now)
	}
	if rs.lazy = rs.lazy[n:]; len(rs.lazy) == 0 {
		rs.lazy = nil
	}
}

func (rs *records) proposeLazy(p *shard.Proposal, q *pending, now time.Time) {
	if records := q.lazy; len(records) > 0 {
		q.lazy = nil
		rs.propose(p, &batch{host: rs.host, of: q, records: records, lazy: true}, now)
	}
}

// propose adds a batch to a proposal: its rows, transfers and events, and whatever other features derive from it.
func (rs *records) propose(p *shard.Proposal, b *batch, now time.Time) {
	h, name := rs.host, b.of.Actor()
	k, u := name.Key, h.users.Get(name.Key)
	b.moreRows = u != nil && u.moreRows
	profile := userrow.Profile{More: b.moreRows}
	if u == nil || !u.moreRows && userrow.NeedsMore(b.records) {
		var err error
		profile, err = readProfile(h.storage, k)
		h.shard.Must(err)
		for r := range h.uncommittedRecords(k) {
			profile.Note(r)
		}
	}
	for _, r := range b.records {
		for _, f := range h.On.Record {
			f(p, k, r, now)
		}
		switch r := r.(type) {
		case presence.Erased:
			rs.erase(p, k, r.Messages, now)
		case presence.TransferOut:
			to := domain.Actor{Key: domain.Key{App: k.App, ID: r.To}}
			p.AddTransfer(name, to, userrow.EncodeTransfer(r.What), now)
		case presence.Event:
			p.AddEvent(k, r.Type, r.At, r.JSON)
		}
	}
	p.Writes = profile.Append(p.Writes, k, userrow.Salted(h.storedForms(b.records, now), h.shard.Generation()))
	if u != nil {
		u.moreRows = profile.More
	}
	b.of.proposed = append(b.of.proposed, b)
	p.AddPart(b)
}

// StoredBlockers returns who has blocked a user according to their stored rows, which outlast their state during
// On.Erased.
func (h *Host) StoredBlockers(k domain.Key) (users []string) {
	records, _, err := h.readRecords(k)
	h.shard.Must(err)
	for _, r := range records {
		if r, ok := r.(presence.RelationSet); ok && r.Relation&presence.RelationBlockedBy != 0 {
			users = append(users, r.Other)
		}
	}
	return users
}

// erase deletes what is stored about a user outside the user's own range.
func (rs *records) erase(p *shard.Proposal, k domain.Key, messages bool, now time.Time) {
	for hour := row.HourOf(now.Add(-row.Window)); hour <= row.HourOf(now.Add(time.Hour)); hour++ {
		p.Writes = append(p.Writes, row.StreamIDs(hour, domain.Actor{Key: k}).Delete())
	}
	for _, f := range rs.host.On.Erased {
		f(p, k, messages, now)
	}
	p.Writes = inventory.DeleteOwned(p.Writes, k)
	rs.host.erasures.RecordOwn(p, k, messages, now)
	records, _, err := rs.host.readRecords(k)
	rs.host.shard.Must(err)
	for _, key := range userrow.Expiries(k, records) {
		p.Writes = append(p.Writes, row.Delete(key))
	}
}

// Settle implements shard.Part. Lazy records that were withdrawn wait again.
func (b *batch) Settle(committed bool) shard.Queue {
	b.of.proposed = slices.DeleteFunc(b.of.proposed, func(other *batch) bool { return other == b })
	if committed {
		return b.of
	}
	if u := b.host.users.Get(b.of.Actor().Key); u != nil {
		u.moreRows = b.moreRows
	}
	if b.lazy {
		b.host.records.addLazy(b.of, b.records)
	}
	return b.of
}
