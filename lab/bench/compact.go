//go:build linux

package bench

import (
	"context"
	"encoding/binary"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"path/filepath"
	"slices"

	"github.com/cockroachdb/pebble/v2"
	"github.com/cockroachdb/pebble/v2/sstable"

	"muster/actors/link"
)

// diskUse is what Compact prints, bytes.
type diskUse struct {
	Rows, All int64
	Actors    int64 // the part of Rows that durable actors such as rooms hold, without their client IDs
}

// Compact rewrites the files of a data directory and prints their size.
func Compact(dir string, out io.Writer) error {
	db, err := pebble.Open(filepath.Join(dir, "pebble"),
		&pebble.Options{FormatMajorVersion: pebble.FormatTableFormatV6, Logger: silent{}})
	if err != nil {
		return err
	}
	if err := db.Compact(context.Background(), []byte{0}, []byte{0xff}, false); err != nil {
		return err
	}
	var use diskUse
	use.Rows, err = tableSize(db, []byte{4}, []byte{5}) // the keys are in persistence/doc.go
	if err == nil {
		use.Actors, err = tableSize(db, []byte{4, 'r'}, []byte{4, 'r' + 1})
	}
	if err := errors.Join(err, db.Close()); err != nil {
		return err
	}
	err = filepath.WalkDir(dir, func(_ string, e fs.DirEntry, err error) error {
		if err != nil || e.IsDir() {
			return err
		}
		info, err := e.Info()
		if err == nil {
			use.All += info.Size()
		}
		return err
	})
	if err != nil {
		return err
	}
	return json.NewEncoder(out).Encode(use)
}

// tableSize returns the size of a table with a range of each group's keys. Pebble's own estimate counts whole blocks,
// and so varies with the large Raft entries that happen to lie beside the range.
func tableSize(db *pebble.DB, from, to []byte) (int64, error) {
	var size byteCounter
	w := sstable.NewWriter(&size, sstable.WriterOptions{TableFormat: db.TableFormat()})
	for group := range uint32(1 + link.Shards) {
		prefix := binary.BigEndian.AppendUint32([]byte{3}, group)
		it, err := db.NewIter(&pebble.IterOptions{
			LowerBound: slices.Concat(prefix, from), UpperBound: slices.Concat(prefix, to),
		})
		if err != nil {
			return 0, err
		}
		for ok := it.First(); ok && err == nil; ok = it.Next() {
			err = w.Set(it.Key(), it.Value())
		}
		if err := errors.Join(err, it.Close()); err != nil {
			return 0, err
		}
	}
	err := w.Close()
	return int64(size), err
}

// byteCounter is a table's file that keeps only its size.
type byteCounter int64

func (c *byteCounter) Write(b []byte) error { *c += byteCounter(len(b)); return nil }
func (*byteCounter) Finish() error          { return nil }
func (*byteCounter) Abort()                 {}

// silent is a logger of Pebble that says nothing.
type silent struct{}

func (silent) Infof(string, ...any)      {}
func (silent) Errorf(string, ...any)     {}
func (silent) Fatalf(f string, a ...any) { panic(fmt.Sprintf(f, a...)) }
