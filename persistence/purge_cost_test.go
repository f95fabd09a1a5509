package persistence

import (
	"bytes"
	"context"
	"fmt"
	"math/rand/v2"
	"strings"
	"sync/atomic"
	"testing"

	"github.com/cockroachdb/pebble/v2/vfs"
)

// countingFS counts the bytes that are written to tables and manifests.
type countingFS struct {
	vfs.FS
	written atomic.Int64
}

type countedFile struct {
	vfs.File
	written *atomic.Int64
}

func (fs *countingFS) Create(name string, category vfs.DiskWriteCategory) (vfs.File, error) {
	f, err := fs.FS.Create(name, category)
	if err != nil || strings.HasSuffix(name, ".log") {
		return f, err
	}
	return countedFile{f, &fs.written}, nil
}

func (f countedFile) Write(b []byte) (int, error) {
	f.written.Add(int64(len(b)))
	return f.File.Write(b)
}

// chatStore is a store with rooms of 100 incompressible messages of 1 KiB, written as a node would write them.
type chatStore struct {
	*Store
	tb     testing.TB
	disk   *countingFS
	rng    *rand.Rand
	states []State // by shard
	rooms  int
	sent   int
}

func newChatStore(tb testing.TB, dir string, o Options, shards, rooms int) *chatStore {
	c := &chatStore{tb: tb, disk: &countingFS{FS: o.FS}, rng: rand.New(rand.NewPCG(1, 2)), rooms: rooms}
	o.FS, o.Ballast, o.Logger, o.Create = c.disk, -1, silent, &Identity{Node: 1}
	o.Supersedes = func(key, _, _ []byte) bool { return bytes.HasSuffix(key, []byte("/head")) }
	var err error
	c.Store, err = Open(dir, o)
	c.must(err)
	tb.Cleanup(func() { c.must(c.Close()) })
	for range shards {
		c.states = append(c.states, State{Replica: 1})
	}
	for offset := range 100 {
		for room := range rooms {
			c.send(room, offset, noise(c.rng, 1024))
		}
		c.must(c.dropLogs(background))
	}
	c.must(c.db.Compact(background, allKeys.from, allKeys.to, false))
	c.Maintain(c.dropLogs)
	c.change(20*shards, 0) // the first purge of each shard separates its log and timers from its rooms
	c.must(c.Purge(background))
	return c
}

func (c *chatStore) must(err error) {
	c.tb.Helper()
	if err != nil {
		c.tb.Fatal(err)
	}
}

func (c *chatStore) commit(room int, data string, ops ...Op) {
	shard := room % len(c.states)
	st := &c.states[shard]
	st.Applied++
	u := Update{Group: uint32(shard + 1), State: st, Entries: entries(st.Applied, st.Applied, 1, data), Ops: ops}
	c.must(c.Write([]Update{u}, false))
}

func entryKey(room, offset int) string { return fmt.Sprintf("room%06d/%06d", room, offset) }

// send adds a message, rewrites the room's head, and sets and deletes a timer.
func (c *chatStore) send(room, offset int, body string) {
	timer := fmt.Sprintf("x%06d", room)
	c.commit(room, body, put(entryKey(room, offset), body), put(fmt.Sprintf("room%06d/head", room), fmt.Sprint(offset)),
		put(timer, ""), del(timer))
}

func (c *chatStore) dropLogs(context.Context) error {
	var us []Update
	for shard := range c.states {
		st := &c.states[shard]
		st.Truncated = st.Applied
		us = append(us, Update{Group: uint32(shard + 1), State: st, Truncate: st.Applied})
	}
	return c.Write(us, false)
}

// change sends short messages to random rooms, and deletes random old ones.
func (c *chatStore) change(messages, deletions int) {
	for range messages {
		c.sent++
		c.send(c.rng.IntN(c.rooms), 100+c.sent, "hello")
	}
	for range deletions {
		room := c.rng.IntN(c.rooms)
		c.commit(room, "delete", put(entryKey(room, c.rng.IntN(100)), fmt.Sprint("deleted", c.sent)))
	}
}

// written returns how many bytes work writes.
func (c *chatStore) written(work func(context.Context) error) int64 {
	before := c.disk.written.Load()
	c.must(work(background))
	return c.disk.written.Load() - before
}

// rewriteAll is the baseline: a compaction of everything that overlaps a change.
func (c *chatStore) rewriteAll(ctx context.Context) error {
	c.must(c.dropLogs(ctx))
	return c.db.Compact(ctx, allKeys.from, allKeys.to, false)
}

//muster:race release handles large amounts of data
func TestPurgeRewritesOnlyWhatHoldsDeadData(t *testing.T) {
	const table = 128 << 10
	o := small(vfs.NewMem())
	o.tableSize = table
	c := newChatStore(t, "data", o, 4, 60)
	for _, deletions := range []int{0, 3} {
		c.change(100, deletions)
		if n, most := c.written(c.Purge), int64(1+deletions)*table*3/2; n > most {
			t.Errorf("after %d deletions, a purge wrote %d bytes, want at most %d", deletions, n, most)
		}
	}
	c.change(100, 0)
	if n := c.written(c.rewriteAll); n < 30*table {
		t.Errorf("the baseline wrote only %d bytes", n)
	}
}

// BenchmarkPurge reports the bytes that one purge writes, in a store of about 80 MB and in one of ten times that. With
// 16 shards, the rooms of each fill a table in both. In a smaller table, a deletion would cost less.
func BenchmarkPurge(b *testing.B) {
	for _, rooms := range []int{768, 7680} {
		b.Run(fmt.Sprintf("%d rooms", rooms), func(b *testing.B) {
			c := newChatStore(b, b.TempDir(), Options{FS: vfs.Default}, 16, rooms)
			measure := func(name string, deletions int, work func(context.Context) error) {
				b.Run(name, func(b *testing.B) {
					var written int64
					for b.Loop() {
						c.change(100, deletions)
						written += c.written(work)
					}
					b.ReportMetric(float64(written)/1e6/float64(b.N), "MB-written/op")
					b.ReportMetric(float64(c.db.Metrics().Total().TablesSize)/1e6, "MB-stored")
				})
			}
			measure("100 messages", 0, c.Purge)
			measure("100 messages and 5 deletions", 5, c.Purge)
			measure("baseline", 0, c.rewriteAll)
		})
	}
}
