package backups

import (
	"context"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"maps"
	"os"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"muster/persistence"
)

// hookedStore calls a function before each request, which fails if that does.
type hookedStore struct {
	directory
	before func(method, key string) error
}

func (s hookedStore) Put(ctx context.Context, key string, body io.Reader) error {
	if err := s.before("put", key); err != nil {
		return err
	}
	return s.directory.Put(ctx, key, body)
}

func (s hookedStore) GetFrom(ctx context.Context, key string, offset int64) (io.ReadCloser, error) {
	if err := s.before("get", key); err != nil {
		return nil, err
	}
	return s.directory.GetFrom(ctx, key, offset)
}

func (s hookedStore) Delete(ctx context.Context, key string) error {
	if err := s.before("delete", key); err != nil {
		return err
	}
	return s.directory.Delete(ctx, key)
}

func TestLargeBackupIsSplit(t *testing.T) {
	w := newWorld(t)
	c := w.newCluster("a")
	l := w.newLeader(c)
	l.cfg.MaxObject = 1000
	l.rounds(9)
	chain, sum, err := w.verify(time.Time{}, "")
	if err != nil || sum.Bytes/8000 != c.rows || len(chain[0].parts) < 2 {
		t.Fatalf("%d bytes in %v: %v", sum.Bytes, chain, err)
	}
	catalog := w.catalog()
	for key, size := range catalog.keys {
		if at, _ := timeOfKey(key); size > 1000 || at.Before(catalog.Backups[0].At) {
			t.Errorf("%s has %d bytes, or has expired", key, size)
		}
	}
	good(t, os.Remove(w.dir.path(partKey(chain[0].Key, 1))))
	if _, _, err := w.verify(time.Time{}, ""); !errors.Is(err, persistence.ErrBackup) {
		t.Errorf("without a part: %v", err)
	}
}

func TestRestartDownloadsNothing(t *testing.T) {
	w := newWorld(t)
	c := w.newCluster("a")
	w.newLeader(c).rounds(3)
	w.now = w.now.Add(-time.Hour)
	w.location.store = hookedStore{w.dir, func(method, key string) error { return errors.New(method + " " + key) }}
	l := w.newLeader(c)
	l.term = l.newTerm()
	l.rounds(1)
}

// serialCluster lets backups of a fakeCluster overlap.
type serialCluster struct {
	*fakeCluster
	mu sync.Mutex
}

func (c *serialCluster) WriteBackup(ctx context.Context, w io.Writer, base *persistence.Manifest) error {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.fakeCluster.WriteBackup(ctx, w, base)
}

func TestIncrementsContinueDuringAFullBackup(t *testing.T) {
	w := newWorld(t)
	c := w.newCluster("a")
	l := w.newLeader(c)
	l.rounds(3)
	l.cfg.Cluster = &serialCluster{fakeCluster: c}
	l.cfg.Interval = time.Millisecond
	stalled, resume := context.WithTimeout(t.Context(), 30*time.Second)
	defer resume()
	w.location.store = hookedStore{w.dir, func(_, key string) error {
		if strings.HasSuffix(key, "-full.backup.age.manifest") {
			<-stalled.Done()
		} else if len(w.catalog().Backups) >= 6 {
			resume()
		}
		return nil
	}}
	l.rounds(1)
	l.cfg.Interval = day
	w.now = w.now.Add(day)
	l.rounds(1)
	if chains := w.catalog().Chains(); len(chains) != 2 || len(chains[0]) < 6 || len(chains[1]) != 2 {
		t.Fatalf("want the old chain to grow, and then the new one: %v", chains)
	}
	oldest := w.catalog().Backups[0].Key
	l.rounds(4)
	if w.catalog().Backups[0].Key == oldest {
		t.Error("the overlap keeps the old chain from expiring")
	}
}

func TestIncrementsContinueWhileFullBackupsFail(t *testing.T) {
	w := newWorld(t)
	l := w.newLeader(w.newCluster("a"))
	l.rounds(3)
	w.location.store = hookedStore{w.dir, func(method, key string) error {
		if method == "put" && strings.Contains(key, "-full.") {
			return fs.ErrPermission
		}
		return nil
	}}
	for range 2 {
		l.fails(fs.ErrPermission)
		l.fails(fs.ErrPermission) // no increment is due yet
		w.now = w.now.Add(day + time.Second)
	}
	if chains := w.catalog().Chains(); len(chains) != 1 || len(chains[0]) != 5 {
		t.Fatalf("want two more increments: %v", chains)
	}
	w.location.store = w.dir
	l.rounds(1)
	if chains := w.catalog().Chains(); len(chains) != 2 {
		t.Errorf("want a new chain: %v", chains)
	}
}

func TestFailedDeletionIsReported(t *testing.T) {
	w := newWorld(t)
	l := w.newLeader(w.newCluster("a"))
	w.location.store = hookedStore{w.dir, func(method, _ string) error {
		return map[string]error{"delete": fs.ErrPermission}[method]
	}}
	l.rounds(2)
	if got := l.Status().RetentionError; !strings.Contains(got, "permission denied") {
		t.Errorf("got %q", got)
	}
	w.location.store = w.dir
	l.rounds(1)
	if got := l.Status().RetentionError; got != "" {
		t.Errorf("after the repair: %s", got)
	}
}

func TestPlainBackupIsNotGoodWithARecipient(t *testing.T) {
	w := newWorld(t)
	c := w.newCluster("a")
	plain := w.newLeader(c)
	plain.cfg.Recipients = Recipients{}
	plain.rounds(1)
	w.now = w.now.Add(-time.Hour)
	l := w.newLeader(c)
	l.rounds(1)
	if key := l.Status().FullKey; !strings.HasSuffix(key, ageSuffix) {
		t.Errorf("%s is reported as good", key)
	}
}

// fakeFiles is a file bucket. The new rows of each backup name the files in named.
type fakeFiles struct {
	named  []string
	outage error

	mu    sync.Mutex
	reads []string
}

func (f *fakeFiles) source() *FileSource {
	return &FileSource{
		Named: func(_, _ []byte, visit func(string)) error {
			for _, key := range f.named {
				visit(key)
			}
			return nil
		},
		Open: func(_ context.Context, key string) (io.ReadCloser, error) {
			if f.outage != nil {
				return nil, f.outage
			}
			f.mu.Lock()
			defer f.mu.Unlock()
			f.reads = append(f.reads, key)
			return io.NopCloser(strings.NewReader("content of " + key)), nil
		},
	}
}

func TestAttachmentsAreCopiedOnceAndExpire(t *testing.T) {
	w := newWorld(t)
	c := w.newCluster("a")
	bucket := &fakeFiles{named: []string{"kept"}}
	copies := w.location.Files(NewSeries([]byte("a")))
	lead := func(rounds int, want string) Status {
		t.Helper()
		l := w.newLeader(c)
		l.cfg.Files = bucket.source()
		l.rounds(rounds)
		if got := fmt.Sprint(slices.Sorted(maps.Keys(must(copies.List(t.Context()))))); got != want {
			t.Fatalf("the location has %s, want %s", got, want)
		}
		return l.Status()
	}
	w.newLeader(c).rounds(1)
	lead(1, "[kept]")
	if len(w.catalog().Chains()) != 2 {
		t.Error("a chain without attachments needs a new full backup")
	}

	bucket.named = []string{"deleted"}
	bucket.outage = errors.New("outage")
	if status := lead(1, "[kept]"); status.FilesWaiting != 1 || !strings.Contains(status.Error, "outage") {
		t.Errorf("during an outage: %+v", status)
	}
	bucket.named = []string{"kept"}
	bucket.outage = nil
	lead(5, "[deleted kept]")
	lead(2, "[kept]")
	if fmt.Sprint(bucket.reads) != "[kept deleted]" {
		t.Errorf("copied %v", bucket.reads)
	}

	read := func() (string, error) {
		content := must(copies.Open(t.Context(), "kept"))
		defer content.Close()
		text, err := io.ReadAll(content)
		return string(text), err
	}
	stored := string(must(os.ReadFile(w.dir.path(copies.path("kept")))))
	if got := must(read()); got != "content of kept" || strings.Contains(stored, got) {
		t.Errorf("got %q from %q", got, stored)
	}
	w.damage(copies.path("kept"))
	if _, err := read(); !errors.Is(err, persistence.ErrBackup) {
		t.Errorf("a damaged copy: %v", err)
	}
}
