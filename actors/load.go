package actors

import (
	"cmp"
	"fmt"
	"iter"
	"slices"
	"time"

	"muster/actors/core"
	"muster/actors/link"
	"muster/actors/presence"
	"muster/actors/row"
)

// must ends the shard actor's turn on a fault of the store that says nothing of one user.
func (s *shardActor) must(err error) {
	if err != nil {
		panic(fmt.Errorf("shard %d: %w", s.shard, err))
	}
}

// get reads one row as it is or will be.
func (s *shardActor) get(key []byte) ([]byte, bool, error) {
	if f, ok := s.uncommittedRows[string(key)]; ok {
		return f.value, f.value != nil, nil
	}
	return s.node.store.Get(s.shard, key)
}

// profile reads a user's profile as it is or will be.
func (s *shardActor) profile(k presence.Key) (p row.Profile, err error) {
	v, ok, err := s.node.store.Get(s.shard, row.ProfileKey(k))
	if err != nil || ok {
		if err == nil {
			p, err = row.DecodeProfile(v)
		}
		if err != nil {
			return p, fmt.Errorf("profile: %w", err)
		}
	}
	for r := range s.uncommittedRecords(k) {
		p.Note(r)
	}
	return p, nil
}

// uncommittedRecords visits the records of a user that are not durable yet, in order.
func (s *shardActor) uncommittedRecords(k presence.Key) iter.Seq[presence.Record] {
	return func(yield func(presence.Record) bool) {
		q := s.commitQueues[core.Actor{Key: k}]
		if q == nil {
			return
		}
		for _, u := range q.proposed {
			for _, r := range u.records {
				if !yield(r) {
					return
				}
			}
		}
		for _, r := range q.lazy {
			if !yield(r) {
				return
			}
		}
	}
}

// load reads the records of a user, in the order in which Restore takes them, and whether
// the user may have more rows than its profile.
func (s *shardActor) load(k presence.Key) (records []presence.Record, more bool, err error) {
	s.node.stats.Loads.Add(1)
	v, ok, err := s.node.store.Get(s.shard, row.ProfileKey(k))
	if err != nil {
		return nil, false, err
	}
	var p row.Profile
	if ok {
		if p, err = row.DecodeProfile(v); err != nil {
			return nil, false, fmt.Errorf("profile: %w", err)
		}
	}
	if p.Marked {
		records = append(records, p.Marker)
	}
	if p.More {
		if records, err = s.scanUser(k, records); err != nil {
			return nil, false, err
		}
	}
	for r := range s.uncommittedRecords(k) {
		if p.Note(r); isErased(r) {
			records = nil
			continue
		}
		records = append(records, r)
	}
	now := s.now()
	for i, r := range records {
		if m, ok := r.(presence.Marker); ok && m.Clamp(now) {
			records[i] = m
		}
	}
	return records, p.More, nil
}

// scanUser reads all rows of a user but its profile.
func (s *shardActor) scanUser(k presence.Key, records []presence.Record) ([]presence.Record, error) {
	var fault error
	span := row.AllButProfile(k)
	err := s.node.store.Scan(s.shard, span.From, span.To, func(key, v []byte) bool {
		r, err := row.Decode(k, key, v)
		if fault = err; err == nil {
			records = append(records, r)
		}
		return err == nil
	})
	if err = cmp.Or(err, fault); err != nil {
		return nil, err
	}
	sortClaims(records)
	return row.Salted(records, s.generation), nil
}

// sortClaims brings claims, which have come by their ids, into the order in which they
// were set: the newest counts.
func sortClaims(records []presence.Record) {
	isClaim := func(r presence.Record) bool { _, ok := r.(presence.ClaimSet); return ok }
	from := slices.IndexFunc(records, isClaim)
	if from < 0 {
		return
	}
	to := from
	for to < len(records) && isClaim(records[to]) {
		to++
	}
	slices.SortStableFunc(records[from:to], func(a, b presence.Record) int {
		return a.(presence.ClaimSet).At.Compare(b.(presence.ClaimSet).At)
	})
}

func isErased(r presence.Record) bool {
	_, ok := r.(presence.Erased)
	return ok
}

// activate makes the user's activation from what is stored. It returns nil if it may not be made now.
func (s *shardActor) activate(k presence.Key, now time.Time) *activation {
	if s.parked(core.Actor{Key: k}, now) {
		return nil
	}
	begin := time.Now()
	records, more, err := s.load(k)
	if err != nil {
		s.park(k, err, now)
		return nil
	}
	u := presence.NewUser(s.node.cfg.Presence, s.core.LastSeen(k))
	if len(records) > 0 {
		u.Restore(records...)
	}
	a := s.start(k, userActor{u})
	a.moreRows = more
	s.node.stats.readBack(time.Since(begin))
	return a
}

// learn tells the core what is stored of a user without an activation, if it does not
// know, so that it can answer for the user.
func (s *shardActor) learn(k presence.Key, now time.Time) {
	if s.core.Known(k) {
		s.wantGraph(k, now)
		return
	}
	if !s.holds(k, link.KindUser) || s.parked(core.Actor{Key: k}, now) {
		return
	}
	records, _, err := s.load(k)
	if err != nil {
		s.park(k, err, now)
		return
	}
	loaded, graph := presence.StoredUser{Key: k}, s.graphOf(k)
	if len(records) > 0 || graph != nil {
		u := s.restored(records)
		loaded.Publish = u.Step(now, presence.Tick{}).Publish
		if graph != nil {
			loaded.Publish = cmp.Or(u.Step(now, *graph).Publish, loaded.Publish)
		}
	}
	s.step(loaded, nil, now)
	s.wantGraph(k, now)
}

// restored is a user as it is stored, not to be used but for looking at it.
func (s *shardActor) restored(records []presence.Record) *presence.User {
	u := presence.NewUser(s.node.cfg.Presence, time.Time{})
	if len(records) > 0 {
		u.Restore(records...)
	}
	return u
}

func (s *shardActor) learnAll(app string, users []string, now time.Time) {
	for _, u := range users {
		s.learn(presence.Key{App: app, User: u}, now)
	}
}

// park keeps a user out whose rows cannot be read.
func (s *shardActor) park(k presence.Key, why error, now time.Time) {
	n := s.node
	f := &failures{of: core.Actor{Key: k}, parked: now.Add(n.cfg.Parking)}
	s.failures[f.of] = f
	n.stats.Parked.Add(1)
	n.cfg.Logger.Error("user cannot be loaded", "shard", s.shard, "app", k.App, "id", k.User, "error", why, "until", f.parked)
}
