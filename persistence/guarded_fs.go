package persistence

import (
	"errors"
	"io/fs"
	"strings"
	"time"

	"github.com/cockroachdb/pebble/v2/vfs"
)

// guardedFS is the file system that Pebble uses. The first failed change to a file or directory fails the store.
//
// Pebble itself would retry some errors and panic on others, sometimes on its own goroutines or with a mutex in an
// unrecoverable state. So guardedFS reports the error to Options.Fatal first. If Fatal is set, Pebble never sees the
// error, because the goroutine blocks here until the process exits. Deleting and linking may fail, because Pebble copes
// with that.
type guardedFS struct {
	vfs.FS
	s *Store
}

func (w guardedFS) Unwrap() vfs.FS { return w.FS }

// GetDiskUsage may fail harmlessly, because Pebble uses it only to pace deletions.
func (w guardedFS) GetDiskUsage(path string) (vfs.DiskUsage, error) {
	u, err := w.FS.GetDiskUsage(path)
	if err != nil {
		err = vfs.ErrUnsupported
	}
	return u, err
}

func (w guardedFS) check(err error, doing string) error {
	if err == nil {
		return nil
	}
	w.s.stuck.Store(true)
	w.s.failStore(err, doing)
	if w.s.o.Fatal != nil && !w.s.closing.Load() {
		select {}
	}
	return err
}

func (w guardedFS) file(f vfs.File, err error, doing string) (vfs.File, error) {
	if err != nil {
		return nil, w.check(err, doing)
	}
	return guardedFile{File: f, w: w}, nil
}

func (w guardedFS) Create(name string, category vfs.DiskWriteCategory) (vfs.File, error) {
	f, err := w.FS.Create(name, category)
	if err == nil && strings.HasPrefix(w.PathBase(name), "MANIFEST-") {
		// When Pebble replaces its manifest, it syncs the directory only after it has created the marker that names
		// the new one. A power loss in between could keep the marker and lose the manifest.
		err = syncDir(w.FS, w.PathDir(name))
	}
	if err == nil && (category == compactionWrites || category == flushWrites) {
		f = &compactionFile{File: f, pacer: &w.s.pacer, flush: category == flushWrites, resumed: time.Now()}
	}
	return w.file(f, err, "creating a file")
}

func (w guardedFS) ReuseForWrite(oldname, newname string, category vfs.DiskWriteCategory) (vfs.File, error) {
	if w.s.purging.Load() { // a reused log keeps its old content until that is overwritten
		_ = w.FS.Remove(oldname) // if this fails, the purge removes the file
		return w.Create(newname, category)
	}
	f, err := w.FS.ReuseForWrite(oldname, newname, category)
	if errors.Is(err, fs.ErrNotExist) { // see reclaimer.releaseLogs
		return w.Create(newname, category)
	}
	return w.file(f, err, "creating a file")
}

func (w guardedFS) Rename(oldname, newname string) error {
	return w.check(w.FS.Rename(oldname, newname), "renaming a file")
}

func (w guardedFS) OpenDir(name string) (vfs.File, error) {
	f, err := w.FS.OpenDir(name)
	if err != nil {
		return nil, err
	}
	return guardedFile{File: f, w: w}, nil
}

type guardedFile struct {
	vfs.File
	w guardedFS
}

func (f guardedFile) Write(p []byte) (int, error) {
	n, err := f.File.Write(p)
	return n, f.w.check(err, "writing a file")
}

func (f guardedFile) WriteAt(p []byte, off int64) (int, error) {
	n, err := f.File.WriteAt(p, off)
	return n, f.w.check(err, "writing a file")
}

func (f guardedFile) Sync() error { return f.w.check(f.File.Sync(), "syncing a file") }

func (f guardedFile) SyncData() error { return f.w.check(f.File.SyncData(), "syncing a file") }

func (f guardedFile) SyncTo(length int64) (bool, error) {
	full, err := f.File.SyncTo(length)
	return full, f.w.check(err, "syncing a file")
}
