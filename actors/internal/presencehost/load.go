package presencehost

import (
	"cmp"
	"fmt"
	"iter"
	"slices"
	"time"

	"muster/actors/domain"
	"muster/actors/erasure"
	"muster/actors/presence"
	"muster/actors/row"
	"muster/actors/row/userrow"
	"muster/actors/shard/rowcache"
)

// readProfile reads a user's committed profile.
func readProfile(rows rowcache.Reader, k domain.Key) (p userrow.Profile, err error) {
	v, ok, err := rows.GetCommitted(row.ProfileKey(k))
	if err == nil && ok {
		p, err = userrow.DecodeProfile(v)
	}
	if err != nil {
		return p, fmt.Errorf("profile: %w", err)
	}
	return p, nil
}

// uncommittedRecords iterates over a user's records that are not committed yet, in order.
func (h *Host) uncommittedRecords(k domain.Key) iter.Seq[presence.Record] {
	return func(yield func(presence.Record) bool) {
		q := h.pendingOf(k)
		if q == nil {
			return
		}
		for _, b := range q.proposed {
			for _, r := range b.records {
				if !yield(r) {
					return
				}
			}
		}
		slices.Values(q.lazy)(yield)
	}
}

// Erasing reports whether a user's erasure is proposed but not committed.
func (h *Host) Erasing(k domain.Key) bool {
	return slices.ContainsFunc(slices.Collect(h.uncommittedRecords(k)), is[presence.Erased])
}

// readRecords returns all records of a user, in the order that Restore needs, and whether the user may have rows other
// than the profile.
func (h *Host) readRecords(k domain.Key) (records []presence.Record, more bool, err error) {
	return h.readRecordsFrom(h.storage, k)
}

func (h *Host) readRecordsFrom(rows rowcache.Reader, k domain.Key) (records []presence.Record, more bool, err error) {
	h.cfg.Stats.Loads.Add(1)
	p, err := readProfile(rows, k)
	if err == nil && p.Marker.Online {
		err = h.completeMarker(rows, k, &p.Marker)
	}
	if p.Marked {
		records = append(records, p.Marker)
	}
	if err == nil && p.More {
		records, err = h.scanRecords(rows, k, records)
	}
	if err != nil {
		return nil, false, err
	}
	for r := range h.uncommittedRecords(k) {
		p.Note(r)
		if is[presence.Erased](r) || is[presence.Vacated](r) {
			records = nil
		} else {
			records = append(records, r)
		}
	}
	now := h.shard.Now()
	for i, r := range records {
		if m, ok := r.(presence.Marker); ok && m.Clamp(now) {
			records[i] = m
		}
	}
	return records, p.More, nil
}

// scanRecords appends the records of all of a user's rows except the profile.
func (h *Host) scanRecords(rows rowcache.Reader, k domain.Key, records []presence.Record) ([]presence.Record, error) {
	var fault error
	err := rows.Scan(row.AllButProfile(k), func(key, v []byte) bool {
		r, err := userrow.Decode(key, v)
		fault = err
		if err == nil {
			records = append(records, r)
		}
		return err == nil
	})
	if err = cmp.Or(err, fault); err != nil {
		return nil, err
	}
	sortClaims(records)
	return userrow.Salted(records, h.shard.Generation()), nil
}

// sortClaims sorts the claims, which are stored by ID, by the time they were set, because the newest one wins.
func sortClaims(records []presence.Record) {
	from := slices.IndexFunc(records, is[presence.ClaimSet])
	if from < 0 {
		return
	}
	to := from
	for to < len(records) && is[presence.ClaimSet](records[to]) {
		to++
	}
	slices.SortStableFunc(records[from:to], func(a, b presence.Record) int {
		return a.(presence.ClaimSet).At.Compare(b.(presence.ClaimSet).At)
	})
}

func (h *Host) restore(records []presence.Record, lastSeen time.Time) *presence.User {
	u := presence.NewUser(h.cfg.Presence, lastSeen)
	if len(records) > 0 {
		u.Restore(records...)
	}
	return u
}

// applyErasures revokes the earlier JWTs of the users in memory whose erasure has been imported.
func (h *Host) applyErasures(app string, records erasure.Records) {
	for k, u := range h.users.All() {
		if k.App == app {
			u.state.SetErasedAt(records[erasure.HashOf(k)].GetAt())
		}
	}
}

// activate reads a user back and activates them. It returns nil if the user is parked or cannot be read.
func (h *Host) activate(k domain.Key, now time.Time) *user {
	if h.shard.Parked(domain.Actor{Key: k}, now) {
		return nil
	}
	begin := time.Now()
	records, more, err := h.readRecords(k)
	if err != nil {
		h.park(k, err, now)
		return nil
	}
	state := h.restore(records, h.state.LastSeen(k))
	state.SetErasedAt(h.erasures.ReadRecord(k).At)
	u := h.users.Activate(k, &user{host: h, state: state, moreRows: more, inherited: state.Interrupted()})
	took := time.Since(begin)
	bucket, _ := slices.BinarySearch(readBackBuckets[:], took.Seconds())
	h.cfg.Stats.ReadBackIn[bucket].Add(1)
	h.cfg.Stats.ReadBackNanos.Add(uint64(took))
	return u
}

// loadView gives presence.Shard the stored view of a user that it does not know, so that it can answer for them.
func (h *Host) loadView(k domain.Key, now time.Time) {
	if !h.state.Known(k) {
		if h.shard.Parked(domain.Actor{Key: k}, now) {
			return
		}
		records, _, err := h.readRecordsFrom(h.storage.Cached(), k)
		if err != nil {
			h.park(k, err, now)
			return
		}
		stored, contacts := presence.StoredUser{Key: k}, h.graph.contactsOf(k)
		if len(records) > 0 || contacts != nil {
			u := h.restore(records, time.Time{})
			stored.Publish = u.Step(now, presence.Tick{}).Publish
			if contacts != nil {
				stored.Publish = cmp.Or(u.Step(now, *contacts).Publish, stored.Publish)
			}
		}
		h.step(stored, nil, now)
	}
	h.graph.request(k, now)
}

// loadViews calls loadView for those of some users who belong to this shard, and returns them.
func (h *Host) loadViews(app string, users []string, now time.Time) []string {
	users = h.LocalUsers(app, users)
	for _, u := range users {
		h.loadView(domain.Key{App: app, ID: u}, now)
	}
	return users
}

// View returns what a watcher sees of a user of this shard.
func (h *Host) View(k domain.Key, watcher string, now time.Time) presence.UserView {
	h.loadView(k, now)
	return h.state.ViewFor(now, k, presence.Watcher{User: watcher})
}

// Peek returns a user's current state without activating them. The caller must not step it.
func (h *Host) Peek(k domain.Key, now time.Time) *presence.User {
	if u := h.users.Get(k); u != nil {
		return u.state
	}
	records, _, err := h.readRecordsFrom(h.storage.Cached(), k)
	h.shard.Must(err)
	u := h.restore(records, time.Time{})
	if contacts := h.graph.contactsOf(k); contacts != nil {
		u.Step(now, *contacts)
	}
	return u
}

// ActiveUntil returns presence.User.ActiveUntil without reading any rows. A user who is not in memory has no session.
func (h *Host) ActiveUntil(k domain.Key) int64 {
	if u := h.users.Get(k); u != nil {
		return u.state.ActiveUntil()
	}
	return 0
}

// LacksPushToken reports whether a user certainly has no push token, whichever of the shard's proposals are committed.
// It reads only their devices.
func (h *Host) LacksPushToken(k domain.Key) bool {
	for r := range h.uncommittedRecords(k) {
		if r.Row().Kind == presence.OfDevice || is[presence.Erased](r) {
			return false
		}
	}
	if u := h.users.Get(k); u != nil {
		return u.state.PushTokenSince() == 0
	}
	lacks := true
	devices := row.Range{From: row.UserRow(k, presence.OfDevice), To: row.UserRow(k, presence.OfDevice+1)}
	h.shard.Must(h.storage.Cached().Scan(devices, func(key, v []byte) bool {
		r, _ := userrow.Decode(key, v) // whoever loads the user reports a damaged row
		device, ok := r.(presence.DeviceSet)
		lacks = ok && device.Since == 0
		return lacks
	}))
	return lacks
}

// park suspends a user whose rows cannot be read.
func (h *Host) park(k domain.Key, why error, now time.Time) {
	h.shard.Config.Logger.Error("user cannot be loaded", "shard", h.shard.ID, "app", k.App, "id", k.ID, "error", why,
		"until", h.shard.Park(domain.Actor{Key: k}, now))
}
