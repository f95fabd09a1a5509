package persistence

import (
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/cockroachdb/pebble/v2/vfs"

	"muster/persistence/memdisk"
	"muster/test/testkit/virtualtime"
)

// history is a maintained store on virtual time. Its memtable is a 64th of the default, so a room of 1 MiB stands for
// one of 64 MiB.
type history struct {
	*Store
	t      *testing.T
	disk   *memdisk.Disk
	random *rand.ChaCha8
	adjust func(*Options) // if set, open calls it
}

const (
	messageSize = 1 << 10
	roomLength  = 1 << 10
)

func maintained(t *testing.T, test func(h *history)) {
	virtualtime.Test(t, func(t *testing.T) {
		h := &history{t: t, disk: memdisk.New(), random: rand.NewChaCha8([32]byte{})}
		h.setFree(50 << 30)
		h.open()
		defer func() { h.must(h.Close()) }()
		h.write(Update{Group: 1, State: &State{Replica: 1}}, Update{Group: 2, State: &State{Replica: 1}})
		test(h)
	})
}

func (h *history) must(err error) {
	h.t.Helper()
	if err != nil {
		h.t.Fatal(err)
	}
}

func (h *history) setFree(bytes uint64) {
	h.disk.TestingSetDiskUsage(vfs.DiskUsage{AvailBytes: bytes, TotalBytes: 100 << 30})
}

func (h *history) open() {
	o := small(h.disk)
	if h.adjust != nil {
		h.adjust(&o)
	}
	s, err := Open("data", o)
	h.must(err)
	h.Store = s
	s.Maintain(func(context.Context) error { return nil })
}

func (h *history) write(us ...Update) { h.must(h.Write(us, true)) }

func (h *history) noise() []byte {
	b := make([]byte, messageSize)
	_, _ = h.random.Read(b)
	return b
}

func messageKey(room string, offset int) []byte { return fmt.Appendf(nil, "%s/%06d", room, offset) }

// set writes the messages [from, to) of a room, or deletes them if body returns nil.
func (h *history) set(group uint32, room string, from, to int, body func() []byte) {
	for from < to {
		u := Update{Group: group}
		for ; from < to && len(u.Ops) < 32; from++ {
			u.Ops = append(u.Ops, Op{Key: messageKey(room, from), Value: body()})
		}
		h.write(u)
	}
}

func deleted() []byte { return nil }

// settle leaves all data in the lowest level, as in an old store.
func (h *history) settle() {
	h.must(h.db.Compact(background, []byte{0}, []byte{9}, false))
	h.pass(time.Second)
}

func (h *history) pass(d time.Duration) {
	<-time.After(d)
	synctest.Wait()
}

// used returns the size of the tables and write-ahead logs.
func (h *history) used() (sum int) {
	for path, text := range tree(h.t, h.disk, "data") {
		if strings.HasSuffix(path, ".sst") || strings.HasSuffix(path, ".log") {
			sum += len(text)
		}
	}
	return sum
}

func (h *history) expectUse(messages int) {
	h.t.Helper()
	if used, live := h.used(), messages*messageSize; used < live || used > live*13/10 {
		h.t.Errorf("%d KiB are used for %d KiB of messages", used>>10, live>>10)
	}
}

//muster:race release handles large amounts of data
func TestReclaim(t *testing.T) {
	endRoom := func(h *history) { h.write(Update{Group: 2, Ops: []Op{delRange("gone/", "gone0")}}) }
	for name, remove := range map[string]func(h *history){
		"a room ends":      endRoom,
		"retention trims":  func(h *history) { h.set(2, "gone", 0, roomLength, deleted) },
		"bodies are wiped": func(h *history) { h.set(2, "gone", 0, roomLength, func() []byte { return []byte("{}") }) },
		"a shard moves":    func(h *history) { h.write(Update{Group: 2, Destroy: 2}) },
		"a room ends just before a restart": func(h *history) {
			endRoom(h)
			h.must(h.Close())
			h.open()
		},
		"a Raft log is truncated": func(h *history) {
			for i := range uint64(roomLength / 32) {
				h.write(Update{Group: 1, Entries: entries(32*i+1, 32*i+32, 1, string(h.noise()))})
			}
			endRoom(h)
			h.settle()
			h.pass(time.Minute)
			state := &State{Replica: 1, Applied: roomLength, Truncated: roomLength}
			h.write(Update{Group: 1, State: state, Truncate: roomLength})
		},
	} {
		t.Run(name, func(t *testing.T) {
			maintained(t, func(h *history) {
				h.set(1, "kept", 0, roomLength/2, h.noise)
				h.set(2, "gone", 0, roomLength, h.noise)
				h.settle()
				remove(h)
				h.pass(3 * time.Second)
				h.expectUse(roomLength / 2)

				// Writes into the logs that replace the released ones are durable.
				h.set(1, "later", 0, roomLength/2, h.noise)
				want, err := dump(h.Store)
				h.must(err)
				crashed, err := Open("data", small(h.disk.CrashClone(vfs.CrashCloneCfg{})))
				h.must(err)
				compare(h.t, crashed, want, "a power loss")
				h.must(errors.Join(crashed.Close(), h.Err()))
			})
		})
	}
}

//muster:race release handles large amounts of data
func TestReclaimManySmallRooms(t *testing.T) {
	maintained(t, func(h *history) {
		const rooms, length = 100, 80
		for i := range rooms {
			h.set(1, fmt.Sprint(100+i), 0, length, h.noise)
		}
		h.settle()
		for i := 0; i < rooms; i += 2 {
			h.write(Update{Group: 1, Ops: []Op{delRange(fmt.Sprint(100+i), fmt.Sprint(101+i))}})
			h.pass(100 * time.Millisecond)
		}
		h.pass(3 * time.Second)
		h.expectUse(rooms / 2 * length)
	})
}

// Steady trimming keeps the store small, at a cost that depends on how much is trimmed and not on how often.
//
//muster:race release handles large amounts of data
func TestReclaimUnderSteadyTrimming(t *testing.T) {
	maintained(t, func(h *history) {
		const kept, trimmed, step = 2 * roomLength, roomLength, 4
		h.set(1, "room", 0, kept, h.noise)
		h.settle()
		for i := 0; i < trimmed; i += step {
			h.set(1, "room", kept+i, kept+i+step, h.noise)
			h.set(1, "room", i, i+step, deleted)
			h.pass(2 * time.Second)
		}
		if n := h.Reclaims(); n < 2 || n > maxReclaimCost*trimmed/kept+2 {
			h.t.Errorf("%d compactions for %d trims", n, trimmed/step)
		}
	})
}

// A busy Raft log leaves garbage in every flushed table, which Pebble's own compactions drop.
func TestNoReclaimForABusyRaftLog(t *testing.T) {
	maintained(t, func(h *history) {
		const step = 16
		for last := uint64(step); last <= 2*roomLength; last += step {
			h.set(1, "room", int(last), int(last+step), h.noise)
			h.write(Update{
				Group: 1, Entries: entries(last-step+1, last, 1, string(h.noise())),
				State: &State{Replica: 1, Applied: last, Truncated: last - step}, Truncate: last - step,
			})
			h.pass(measureEvery)
		}
		if n := h.Reclaims(); n > 0 {
			t.Errorf("%d compactions, although no row was deleted", n)
		}
	})
}

//muster:race release handles large amounts of data
func TestReclaimOnALowDisk(t *testing.T) {
	maintained(t, func(h *history) {
		h.set(1, "room", 0, 2*roomLength, h.noise)
		h.settle()
		h.set(1, "room", 0, roomLength/8, deleted)
		for _, c := range []struct {
			name     string
			free     uint64
			reclaims uint64
		}{{"plenty of space", 50 << 30, 0}, {"no space to compact", 1 << 20, 0}, {"low on space", 512 << 20, 1}} {
			h.setFree(c.free)
			if h.pass(time.Minute); h.Reclaims() != c.reclaims {
				h.t.Errorf("%s: %d compactions, want %d", c.name, h.Reclaims(), c.reclaims)
			}
		}
	})
}
