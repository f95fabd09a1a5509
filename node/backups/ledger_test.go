package backups

import (
	"bytes"
	"context"
	"encoding/base64"
	"errors"
	"log/slog"
	"maps"
	"os"
	"slices"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"filippo.io/age"
	"google.golang.org/protobuf/proto"

	"muster/actors/domain"
	"muster/actors/erasure"
	"muster/actors/ledger"
	"muster/actors/link"
	"muster/actors/presence"
	"muster/actors/row"
	"muster/actors/row/userrow"
	"muster/persistence"
	"muster/test/testkit/virtualtime"
)

func userKey(id string) domain.Key { return domain.Key{App: "shop", ID: id} }
func shardOf(id string) uint32     { return link.ShardOf("shop", link.KindUser, id) }

func erased(id string, at time.Time, messages bool) *ledger.Entry {
	hash := erasure.HashOf(userKey(id))
	return &ledger.Entry{At: at.UnixMilli(), Shard: shardOf(id), Erased: hash[:], Messages: messages}
}

func revoked(id string, before int64, jti string, until int64) *ledger.Entry {
	return &ledger.Entry{Shard: shardOf(id), App: "shop", User: id, Before: before, Jti: jti, Until: until}
}

func TestLedgerFiles(t *testing.T) {
	for _, encrypted := range []bool{false, true} {
		w, series := newWorld(t), NewSeries([]byte("a"))
		var to Recipients
		if encrypted {
			to = must(ParseRecipients([]string{w.identity.Recipient().String()}))
		}
		entries := []*ledger.Entry{revoked("annabel", 5, "", 0), erased("annabel", w.now, true)}
		good(t, w.location.writeLedger(t.Context(), series, to, entries, w.now))
		key := must(w.location.listLedger(t.Context(), series.ID, func(time.Time) bool { return true }))[0]
		file, hash := must(os.ReadFile(w.dir.path(key))), base64.StdEncoding.EncodeToString(entries[1].Erased)
		if bytes.Contains(file, []byte("annabel")) || bytes.Contains(file, []byte(hash)) == encrypted {
			t.Errorf("encrypted: %v, file: %q", encrypted, file)
		}
		records := must(w.location.ReadLedger(t.Context(), series.ID, w.now, Identities{w.identity}))
		for i, want := range entries {
			if got := must(series.entry(records[i])); !proto.Equal(got, want) {
				t.Errorf("got %v, want %v", got, want)
			}
		}
		if _, err := NewSeries([]byte("b")).entry(records[0]); err == nil {
			t.Error("another series can read a revocation")
		}
		newKey := Identities{must(age.GenerateHybridIdentity())}
		if _, err := w.location.ReadLedger(t.Context(), series.ID, w.now.Add(time.Second), newKey); err != nil {
			t.Errorf("a later backup needs the key of an earlier file: %v", err)
		}
		_, err := w.location.ReadLedger(t.Context(), series.ID, w.now.Add(-time.Second), newKey)
		if errors.Is(err, ErrKey) != encrypted {
			t.Errorf("an earlier backup with another key: %v", err)
		}
		w.damage(key)
		if err := w.location.CheckLedger(t.Context(), series.ID, w.now); !errors.Is(err, persistence.ErrBackup) {
			t.Errorf("a damaged file: %v", err)
		}
	}
}

// fakeShards holds the entries of a node that leads every shard.
type fakeShards struct {
	sync.Mutex
	rows           map[uint32][]*ledger.Entry
	stored, files  int
	down, noDelete bool
}

func (s *fakeShards) do(f func()) {
	s.Lock()
	defer s.Unlock()
	f()
}

func (s *fakeShards) Serves(uint32) bool { return true }

func (s *fakeShards) ReadLedger(shard uint32, limit int) (entries []*ledger.Entry, _ error) {
	s.do(func() { entries = s.rows[shard][:min(limit, len(s.rows[shard]))] })
	return entries, nil
}

func (s *fakeShards) DeleteLedger(shard uint32, entries []*ledger.Entry) (err error) {
	s.do(func() {
		if s.noDelete {
			s.noDelete, err = false, errors.New("no quorum")
		} else {
			s.rows[shard] = s.rows[shard][len(entries):]
		}
	})
	return err
}

func (s *fakeShards) record(_ context.Context, entries []*ledger.Entry) (err error) {
	s.do(func() {
		if s.down {
			err = ErrLocation
		} else {
			s.stored, s.files = s.stored+len(entries), s.files+1
		}
	})
	return err
}

func TestRecorder(t *testing.T) {
	virtualtime.Test(t, func(t *testing.T) {
		r, s := NewRecorder(), &fakeShards{rows: map[uint32][]*ledger.Entry{}}
		go r.Run(t.Context(), s, s.record, slog.New(slog.DiscardHandler))
		add := func(shard uint32, n int) {
			entries := slices.Repeat([]*ledger.Entry{{At: time.Now().UnixMilli()}}, n)
			s.do(func() { s.rows[shard] = append(s.rows[shard], entries...) })
			r.Notify(shard)
			synctest.Wait()
		}
		want := func(stored int, delay time.Duration) {
			t.Helper()
			synctest.Wait()
			s.Lock()
			defer s.Unlock()
			if s.stored != stored || r.Delay(time.Now()) != delay {
				t.Fatalf("%d stored and a delay of %v, want %d and %v", s.stored, r.Delay(time.Now()), stored, delay)
			}
		}
		add(3, 1)
		want(1, 0)

		s.do(func() { s.down = true })
		add(3, 2500)
		add(9, 1)
		time.Sleep(time.Hour)
		want(1, time.Hour)
		s.do(func() { s.down = false })
		r.Flush(t.Context())
		want(2502, 0)

		s.do(func() { s.noDelete = true })
		add(3, 1)
		r.Flush(t.Context())
		want(2504, 0) // twice is better than never

		for range 1000 {
			add(5, 1)
			time.Sleep(100 * time.Millisecond)
		}
		r.Flush(t.Context())
		if want(3504, 0); s.files > batchBurst+30 {
			t.Errorf("%d files", s.files)
		}
	})
}

// A command's reply can overtake the notification of its entry, and the node may stop right after that reply.
func TestFlushFindsEntriesWhoseNotificationIsLate(t *testing.T) {
	virtualtime.Test(t, func(t *testing.T) {
		r := NewRecorder()
		s := &fakeShards{rows: map[uint32][]*ledger.Entry{7: {{At: 1}}}}
		go r.Run(t.Context(), s, s.record, slog.New(slog.DiscardHandler))
		synctest.Wait()
		r.Flush(t.Context())
		s.Lock()
		defer s.Unlock()
		if s.stored != 1 {
			t.Errorf("%d entries are stored, want 1", s.stored)
		}
	})
}

// damagedShards cannot read the entries of shard 0.
type damagedShards struct{ *fakeShards }

func (s damagedShards) ReadLedger(shard uint32, limit int) ([]*ledger.Entry, error) {
	if shard == 0 {
		return nil, errors.New("damaged")
	}
	return s.fakeShards.ReadLedger(shard, limit)
}

func TestUnreadableShardHoldsUpNoOtherEntries(t *testing.T) {
	virtualtime.Test(t, func(t *testing.T) {
		r, s := NewRecorder(), &fakeShards{rows: map[uint32][]*ledger.Entry{1: {{At: 1}}}}
		r.Notify(0)
		r.Notify(1)
		go r.Run(t.Context(), damagedShards{s}, s.record, slog.New(slog.DiscardHandler))
		synctest.Wait()
		s.Lock()
		defer s.Unlock()
		if s.stored != 1 || r.idle() {
			t.Errorf("%d entries are stored; the damaged shard counts as done: %t", s.stored, r.idle())
		}
	})
}

// fakeRows is a restored store.
type fakeRows [link.Shards]map[string][]byte

func (r *fakeRows) put(shard uint32, writes []row.Write) {
	if r[shard] == nil {
		r[shard] = map[string][]byte{}
	}
	for _, w := range writes {
		r[shard][string(w.Key)] = w.Value
	}
}

func (r *fakeRows) putUser(id string, records ...presence.Record) {
	r.put(shardOf(id), new(userrow.Profile).Append(nil, userKey(id), records))
}

func (r *fakeRows) putTombstone(shard uint32, at domain.Row, e *ledger.Entry) {
	put := domain.Put{Row: at, Value: &erasure.Tombstone{At: e.At}}
	r.put(shard, row.Puts(nil, domain.Actor{Kind: erasure.Kind}, []domain.Put{put}))
}

func (r *fakeRows) Get(shard uint32, key []byte) ([]byte, bool, error) {
	value, ok := r[shard][string(key)]
	return value, ok, nil
}

func (r *fakeRows) Scan(shard uint32, from, to []byte, visit func(key, value []byte) bool) error {
	for _, key := range slices.Sorted(maps.Keys(r[shard])) {
		if key >= string(from) && (to == nil || key < string(to)) && !visit([]byte(key), r[shard][key]) {
			break
		}
	}
	return nil
}

func TestPlanReplay(t *testing.T) {
	backup := time.Date(2020, 1, 1, 0, 0, 0, 0, time.UTC)
	early, late, future := backup.Add(-time.Hour), backup.Add(time.Hour), backup.Add(9*day).Unix()
	rows, series := &fakeRows{}, NewSeries([]byte("a"))
	rows.put(ledger.SeriesShard, row.Puts(nil, ledger.Owner,
		[]domain.Put{{Row: domain.Row{Kind: ledger.OfSeries}, Value: &ledger.Series{Key: []byte("a")}}}))
	inBackup := []*ledger.Entry{
		erased("returned", early, false), erased("twice", early, false), erased("half", backup, false),
		erased("just now", backup, false),
	}
	for _, e := range inBackup {
		rows.putTombstone(e.Shard, erasure.Hash(e.Erased).RecordRow(), e)
	}
	for shard := range uint32(link.Shards) {
		rows.putTombstone(shard, erasure.Hash(inBackup[3].Erased).Row(), inBackup[3])
	}
	for _, id := range []string{"returned", "twice", "half", "just now", "later"} {
		rows.putUser(id, presence.Marker{LastSeen: early}, presence.RelationSet{Other: "contact", Relation: 1})
	}
	rows.putUser("revoked", presence.Revocations{Before: 10},
		presence.TokenRevoked{RevokedJTI: presence.RevokedJTI{JTI: "known", Until: future}})

	pending := Pending{BackupAt: backup.UnixMilli()}
	for _, e := range append(inBackup, erased("twice", late, true), erased("later", late, false),
		erased("contact", late, false), erased("stranger", late, false), revoked("newcomer", 5, "", 0),
		revoked("revoked", 10, "", 0), revoked("revoked", 0, "known", future), revoked("revoked", 0, "expired", 1),
		revoked("revoked", 11, "", 0), revoked("revoked", 0, "new", future)) {
		pending.Records = append(pending.Records, series.record(e))
	}
	replay := must(PlanReplay(pending.Encode(), rows, late))
	got := map[string]int{}
	for user, entries := range replay.ByUser {
		got[user.ID] = len(entries)
	}
	want := map[string]int{"twice": 1, "half": 1, "later": 1, "contact": 1, "newcomer": 1, "revoked": 2}
	if !maps.Equal(got, want) || len(replay.Unknown) != 1 || len(replay.Unknown[shardOf("stranger")]) != 1 {
		t.Errorf("got %v, want %v; unknown: %v", got, want, replay.Unknown)
	}
}
