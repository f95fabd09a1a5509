//go:build linux

package bench

import (
	"bytes"
	"errors"
	"fmt"
	"io/fs"
	"math/rand/v2"
	"os"
	"path/filepath"
	"sync/atomic"
	"time"

	"github.com/HdrHistogram/hdrhistogram-go"
	"golang.org/x/sys/unix"

	"muster/actors/link"
)

// roomPages reads pages of a room that is many times larger than the server's cache, and of a small one in its shard.
func (r *runner) roomPages() error {
	const writers, pages = 200, 1000
	dir, err := os.MkdirTemp("", "muster-bench-")
	if err != nil {
		return err
	}
	defer os.RemoveAll(dir)
	messages, small := 1000*r.conns(1000), neighbour(0)
	run := func(f *fleet, res *Result) error {
		if err := f.connect(f.members, 128, time.Minute, nil); err != nil {
			return err
		}
		if err := errors.Join(r.fill(f, 0, messages), r.fill(f, small, 100)); err != nil {
			return err
		}
		f.e.until(12*time.Second, func() bool { return false }) // until compactions are over
		few := func(read int) bool { return read < pages }
		err := errors.Join(f.t.pages(res, "latest_of_100", small, 0, few), f.t.pages(res, "latest", 0, 0, few),
			evict(dir), f.t.pages(res, "cold", 0, messages, few), evict(dir))
		if err != nil {
			return err
		}
		res.atMost("cold page", "cold_p99_ms", 5, 20)
		var done atomic.Bool
		cold := make(chan error)
		go func() { cold <- f.t.pages(newResult("", ""), "", 0, messages, func(int) bool { return !done.Load() }) }()
		err = f.t.pages(res, "of_100_beside_cold", small, 0, few)
		done.Store(true)
		return errors.Join(err, <-cold)
	}
	name := fmt.Sprintf("history pages of a room with %d messages", messages)
	return r.alone(name, writers, run, "--cache", "8MiB", "--data", dir)
}

// neighbour is another room of the same shard.
func neighbour(room int) int {
	shard := func(n int) uint32 { return link.ShardOf("default", link.KindRoom, fmt.Sprint("bench:", n)) }
	other := room + 1
	for shard(other) != shard(room) {
		other++
	}
	return other
}

// pages reads pages of a room one after the other, from anywhere among its first messages; of 0: the latest.
func (t *target) pages(res *Result, name string, room, messages int, more func(read int) bool) error {
	took, random := hdrhistogram.New(1_000, 60_000_000_000, 3), rand.New(rand.NewPCG(1, 1))
	for read := 0; more(read); read++ {
		path := fmt.Sprintf("/v1/rooms/bench:%d/messages?before=%d", room, random.IntN(messages+1))
		begin := time.Now()
		if err := drain(t.get(path)); err != nil {
			return err
		}
		_ = took.RecordValue(int64(time.Since(begin)))
	}
	res.set(name+"_p50_ms", float64(took.ValueAtQuantile(50))/1e6)
	res.set(name+"_p99_ms", float64(took.ValueAtQuantile(99))/1e6)
	return nil
}

// evict takes the tables of a store out of the kernel's cache, so that they are read from the disk.
func evict(dir string) error {
	return filepath.WalkDir(dir, func(path string, _ fs.DirEntry, err error) error {
		if err != nil || filepath.Ext(path) != ".sst" {
			return err
		}
		f, err := os.Open(path)
		if err != nil {
			return nil // a compaction has removed it
		}
		defer f.Close()
		return unix.Fadvise(int(f.Fd()), 0, 0, unix.FADV_DONTNEED)
	})
}

// fill makes a room, into which all write until it has so many messages.
func (r *runner) fill(f *fleet, room, messages int) error {
	if err := f.t.makeRoom(room, len(f.members), func(i int) int { return i }); err != nil {
		return err
	}
	return r.write(f, messages, func(int) (int, string) { return room, `"` + filler[:sendBody-2] + `"` })
}

// write has all members of a fleet send numbered messages, each member one at a time, until all are stored.
func (r *runner) write(f *fleet, messages int, message func(n int) (room int, body string)) error {
	sent, stored := 0, 0
	for _, m := range f.members {
		current := 0
		send := func() {
			room, body := message(current)
			const command = `{"id":9,"send":{"room":"bench:%d","client_id":"%s","body":%s}}`
			f.e.send(&m.client, textFrame(command, room, clientID(), body))
		}
		sendNext := func() {
			if sent < messages {
				current, sent = sent, sent+1
				send()
			}
		}
		m.line = func(c *client, text []byte) {
			switch {
			case bytes.Contains(text, retryKey):
				send()
			case bytes.Contains(text, offsetField):
				stored++
				sendNext()
			default:
				line(c, text)
			}
		}
		sendNext()
	}
	done := func() bool {
		r.bar.Show("writing", float64(stored), float64(messages))
		return stored == messages || f.err() != nil
	}
	if !f.e.until(20*time.Minute, done) {
		return fmt.Errorf("%d of %d messages were stored", stored, messages)
	}
	return f.err()
}
