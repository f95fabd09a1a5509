package persistence

import (
	"bytes"
	"testing"

	"github.com/cockroachdb/pebble/v2/vfs"

	"muster/internal/release"
)

// The format rises with the cluster level, never falls, and reaches a directory that is restored from a backup.
func TestFormatFollowsTheLevel(t *testing.T) {
	fs := vfs.NewMem()
	open := func(dir string) *Store {
		s, err := Open(dir, Options{FS: fs, Create: &Identity{Node: 1}, Ballast: -1})
		if err != nil {
			t.Fatal(err)
		}
		return s
	}
	for i, step := range []struct {
		level  release.Level
		format int
	}{{release.V03, 1}, {release.V04, 4}, {release.V03, 4}, {release.V05, 5}, {release.V06, 6}} {
		s, restored := open("/data"), "/restored"+string(rune('a'+i))
		var backup bytes.Buffer
		if err := s.RaiseFormat(step.level); err != nil {
			t.Fatal(err)
		}
		if _, err := s.Backup(&backup); err != nil {
			t.Fatal(err)
		}
		if err := s.Close(); err != nil {
			t.Fatal(err)
		}
		if _, err := Restore(restored, &backup, Options{FS: fs, Ballast: -1}); err != nil {
			t.Fatal(err)
		}
		for _, dir := range []string{"/data", restored} {
			s := open(dir)
			if got := s.Identity().Format; got != step.format {
				t.Errorf("%s has format %d after level %v, want %d", dir, got, step.level, step.format)
			}
			if err := s.Close(); err != nil {
				t.Fatal(err)
			}
		}
	}
}
