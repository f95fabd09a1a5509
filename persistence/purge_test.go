package persistence

import (
	"fmt"
	"maps"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"
)

// The marker is in a key and in a value. It has no repetition, so compression leaves it as it is; each test first shows
// that it is found.
const marker = "Zq7-xKw93vTb"

// filesWithMarker returns the kinds of files that contain the marker: sst, log or MANIFEST.
func (h *history) filesWithMarker() []string {
	synctest.Wait() // Pebble deletes files in the background
	kinds := map[string]bool{}
	for path, text := range tree(h.t, h.disk, "data") {
		if strings.Contains(text, marker) {
			kinds[strings.Trim(path[strings.LastIndexByte(path, '/')+1:], "0123456789.-")] = true
		}
	}
	return slices.Sorted(maps.Keys(kinds))
}

func (h *history) expectMarkerIn(kinds ...string) {
	h.t.Helper()
	if found := h.filesWithMarker(); !slices.Equal(found, kinds) {
		h.t.Fatalf("the marker is in %v, want %v", found, kinds)
	}
}

func (h *history) setMarker(group uint32, value []byte) {
	h.write(Update{Group: group, Ops: []Op{{Key: []byte("z" + marker), Value: value}}})
}

func TestPurgeLeavesNoTrace(t *testing.T) {
	for name, prepare := range map[string]func(h *history){
		"deleted among other data": func(h *history) {
			h.set(1, "a", 0, 3*roomLength, h.noise)
			h.set(2, "a", 0, 3*roomLength, h.noise)
			h.setMarker(2, []byte(marker))
			h.settle()
			h.setMarker(2, nil)
			h.pass(time.Minute)
			h.expectMarkerIn("MANIFEST", "log", "sst")
		},
		"only a deletion, in a table that overlaps no other": func(h *history) {
			h.set(1, "a", 0, roomLength, h.noise)
			h.settle()
			for i := range 200 { // so many that Pebble does not rewrite the table for one deletion
				h.write(Update{Group: 2, Ops: []Op{{Key: fmt.Appendf(nil, "y%d", i), Value: h.noise()}}})
			}
			h.setMarker(2, nil)
			h.must(h.db.Flush())
			h.expectMarkerIn("MANIFEST", "log", "sst")
		},
		"in a write-ahead log that is reused": func(h *history) {
			h.set(1, "a", 0, 100, h.noise)
			h.setMarker(1, []byte(marker))
			h.setMarker(1, nil)
			h.must(h.db.Flush())
			h.must(h.db.Flush())
			if !slices.Contains(h.filesWithMarker(), "log") {
				h.t.Fatal("no log has the marker")
			}
		},
	} {
		t.Run(name, func(t *testing.T) {
			maintained(t, func(h *history) {
				prepare(h)
				h.must(h.Purge(background))
				h.expectMarkerIn()
				h.must(h.Close())
				h.open()
				if _, ok, err := h.Get(0, messageKey("a", 99)); !ok || err != nil {
					t.Errorf("live data is lost: %v", err)
				}
			})
		})
	}
}

func TestPurgeWaitsForReaders(t *testing.T) {
	maintained(t, func(h *history) {
		h.setMarker(1, []byte(marker))
		h.settle()
		reader, err := h.Snapshot(1)
		h.must(err)
		h.setMarker(1, nil)
		done := make(chan error, 1)
		go func() { done <- h.Purge(background) }()
		if h.pass(10 * time.Second); len(done) > 0 {
			t.Error("the purge has ended while a snapshot keeps a table")
		}
		h.must(reader.Close())
		h.must(<-done)
		h.expectMarkerIn()
	})
}

func TestPurgeIsRegularAcrossRestarts(t *testing.T) {
	maintained(t, func(h *history) {
		for range 2 { // the first counts from the store's creation, and the second from the first
			h.setMarker(1, []byte(marker))
			h.settle()
			h.setMarker(1, nil)
			for range 3 {
				h.pass(purgePeriod/3 - 5*time.Minute)
				h.must(h.Close())
				h.open()
			}
			if len(h.filesWithMarker()) == 0 {
				t.Fatal("the marker is gone before the purge")
			}
			h.pass(20 * time.Minute)
			h.expectMarkerIn()
		}
	})
}
