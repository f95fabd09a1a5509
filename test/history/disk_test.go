//go:build history

package history

import (
	"errors"
	"fmt"
	"io/fs"
	"path/filepath"
	"syscall"
	"testing"
)

// diskUse is the space allocated to the files of a data directory, in bytes.
type diskUse struct {
	tables  int64 // Pebble's compressed tables
	other   int64 // write-ahead logs, staged snapshots and everything else
	ballast int64 // fixed in size, whatever the data
}

// counted is what the campaign compares with the live data: everything except the ballast.
func (d diskUse) counted() int64 { return d.tables + d.other }

func (d diskUse) String() string {
	return fmt.Sprintf("%s (tables %s, other files %s) plus %s of ballast",
		megabytes(d.counted()), megabytes(d.tables), megabytes(d.other), megabytes(d.ballast))
}

func megabytes(n int64) string { return fmt.Sprintf("%.1f MB", float64(n)/1e6) }

func measureDisk(t *testing.T, dir string) (use diskUse) {
	t.Helper()
	err := filepath.Walk(dir, func(path string, info fs.FileInfo, err error) error {
		if errors.Is(err, fs.ErrNotExist) { // a compaction has just deleted it
			return nil
		}
		if err != nil {
			return err
		}
		allocated := info.Sys().(*syscall.Stat_t).Blocks * 512
		switch ext := filepath.Ext(path); {
		case info.Name() == "ballast":
			use.ballast += allocated
		case ext == ".sst" || ext == ".blob":
			use.tables += allocated
		default:
			use.other += allocated
		}
		return nil
	})
	if err != nil {
		t.Fatal(err)
	}
	return use
}
