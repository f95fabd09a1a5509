package persistence

import (
	"errors"
	"testing"
	"time"

	"github.com/cockroachdb/pebble/v2/vfs"
)

func (h *history) restart() {
	h.must(h.Close())
	h.open()
}

// addRooms writes n rooms of 1 MiB to tables of their own, and returns the path of the largest table.
func (h *history) addRooms(n int) (largest string) {
	for i := range n {
		h.set(2, string(rune('a'+i)), 0, roomLength, h.noise)
		h.settle()
	}
	files := tree(h.t, h.disk, "data")
	for _, number := range h.tables() {
		if path := "data/pebble/" + tableName(number); len(files[path]) > len(files[largest]) {
			largest = path
		}
	}
	return largest
}

// flip changes one byte in the middle of a file. A second call repairs it.
func (h *history) flip(path string) {
	b := readFile(h.t, h.disk, path)
	f, err := h.disk.OpenReadWrite(path, vfs.WriteCategoryUnspecified)
	h.must(err)
	_, err = f.WriteAt([]byte{^b[len(b)/2]}, int64(len(b)/2))
	h.must(errors.Join(err, f.Close()))
}

func (h *history) expectDamaged(want int, when string) {
	h.t.Helper()
	if got := h.Scrubbed().Damaged; got != want {
		h.t.Errorf("%s: %d damaged tables, want %d", when, got, want)
	}
}

//muster:race release handles large amounts of data
func TestScrubFindsDamage(t *testing.T) {
	maintained(t, func(h *history) {
		table := h.addRooms(3)
		cached := h.db.Metrics().BlockCache
		h.pass(2 * scrubDelay)
		if s := h.Scrubbed(); s.Damaged != 0 || s.Completed.IsZero() || s.Bytes < 3*roomLength*messageSize {
			t.Fatalf("after a pass over sound tables: %+v", s)
		}
		if now := h.db.Metrics().BlockCache; now != cached {
			t.Errorf("the block cache changed from %+v to %+v", cached, now)
		}

		h.flip(table)
		h.pass(scrubPeriod)
		h.expectDamaged(1, "a day later")
		for _, room := range []string{"a", "b", "c"} {
			h.set(2, room, 1, roomLength/4, deleted)
		}
		if h.pass(time.Minute); h.Reclaims() != 0 {
			t.Error("reclaiming goes on")
		}
		if _, ok, err := h.Get(1, messageKey("a", 0)); !ok || err != nil {
			t.Errorf("reading undamaged data: %v, %v", ok, err)
		}
		h.restart()
		h.expectDamaged(1, "after a restart")
		h.flip(table)
		h.pass(2 * scrubDelay)
		h.expectDamaged(0, "after a repair")
	})
}

func TestDamageThatAReadFindsIsRemembered(t *testing.T) {
	maintained(t, func(h *history) {
		table := h.addRooms(1)
		h.restart() // empties the block cache
		h.flip(table)
		if err := h.Scan(1, nil, nil, func(_, _ []byte) bool { return true }); !errors.Is(err, ErrCorrupt) {
			t.Fatal(err)
		}
		h.restart()
		h.expectDamaged(1, "after a restart")
	})
}

//muster:race release handles large amounts of data
func TestScrubIsSlowAndResumes(t *testing.T) {
	maintained(t, func(h *history) {
		const tables, uptime = 6, 600 * time.Millisecond // enough for two
		h.addRooms(tables)
		starts := 0
		for ; h.Scrubbed().Completed.IsZero() && starts <= tables; starts++ {
			h.restart()
			h.pass(scrubDelay + uptime)
		}
		if starts < 3 || starts > tables {
			t.Errorf("a pass took %d starts", starts)
		}
		h.restart()
		if h.pass(time.Hour); h.Scrubbed().Bytes != 0 {
			t.Error("a restart began a new pass")
		}
	})
}
