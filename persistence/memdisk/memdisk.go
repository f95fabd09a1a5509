// Package memdisk provides an in-memory file system for tests that can simulate a power loss.
//
// It wraps Pebble's crashable MemFS to avoid a deadlock in Pebble v2.1.7, which pull request 5993 later fixed. Link,
// Lock and ReuseForWrite take a read lock twice, so they deadlock with a CrashClone that starts in between.
package memdisk

import (
	"io"
	"sync"

	"github.com/cockroachdb/pebble/v2/vfs"
)

// Disk is a crashable in-memory file system. It is safe for concurrent use. Create one with New.
type Disk struct {
	*vfs.MemFS
	cut sync.RWMutex // taken before any lock of MemFS
}

func New() *Disk { return &Disk{MemFS: vfs.NewCrashableMem()} }

// CrashClone returns the disk as a power loss at this moment would leave it. The clone has all synced data, and c
// determines which unsynced writes and directory changes survive. The original disk remains usable.
func (d *Disk) CrashClone(c vfs.CrashCloneCfg) *Disk {
	d.cut.Lock()
	defer d.cut.Unlock()
	return &Disk{MemFS: d.MemFS.CrashClone(c)}
}

func (d *Disk) Link(oldname, newname string) error {
	d.cut.RLock()
	defer d.cut.RUnlock()
	return d.MemFS.Link(oldname, newname)
}

func (d *Disk) Lock(name string) (io.Closer, error) {
	d.cut.RLock()
	defer d.cut.RUnlock()
	return d.MemFS.Lock(name)
}

func (d *Disk) ReuseForWrite(oldname, newname string, c vfs.DiskWriteCategory) (vfs.File, error) {
	d.cut.RLock()
	defer d.cut.RUnlock()
	return d.MemFS.ReuseForWrite(oldname, newname, c)
}
