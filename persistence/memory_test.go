package persistence

import (
	"fmt"
	"testing"

	"github.com/cockroachdb/pebble/v2/vfs"
)

// A small cache caches, beside memtables of the usual size.
//
//muster:race release handles large amounts of data
func TestSmallCacheCaches(t *testing.T) {
	s, err := Open("d", Options{
		FS: vfs.NewMem(), Create: &Identity{Node: 1, Name: "n", Cluster: "c"}, Cache: 8 << 20, Ballast: -1,
		Logger: silent,
	})
	if err != nil {
		t.Fatal(err)
	}
	defer s.Close()
	value := make([]byte, 4<<10)
	for i := range 1 << 13 { // 32 MiB
		for j := range value {
			value[j] = byte(i * j >> 3) // hardly compressible
		}
		if err := s.db.Set(fmt.Appendf(nil, "x%06d", i), value, nil); err != nil {
			t.Fatal(err)
		}
	}
	if err := s.db.Flush(); err != nil {
		t.Fatal(err)
	}
	for range 2 {
		for i := range 1 << 10 { // 4 MiB
			if _, closer, err := s.db.Get(fmt.Appendf(nil, "x%06d", i)); err != nil {
				t.Fatal(err)
			} else if err := closer.Close(); err != nil {
				t.Fatal(err)
			}
		}
	}
	if size := s.db.Metrics().BlockCache.Size; size < 3<<20 || size > 9<<20 {
		t.Errorf("a cache of 8 MiB holds %d KiB of the 4 MiB that are read", size>>10)
	}
}
