//go:build unix

package launch

import (
	"fmt"
	"os"
	"path/filepath"
	"sync"
	"syscall"
)

func portFileName() string {
	return filepath.Join(os.TempDir(), fmt.Sprint("muster-test-ports-", os.Getuid()))
}

var portFile = sync.OnceValues(func() (*os.File, error) {
	return os.OpenFile(portFileName(), os.O_CREATE|os.O_RDWR, 0o600)
})

// lockPort locks one byte of a shared file, at the port's number. It returns false if another process holds that lock.
func lockPort(port int, createFile bool) (bool, error) {
	if _, err := os.Stat(portFileName()); err != nil && !createFile {
		return true, nil
	}
	file, err := portFile()
	if err != nil {
		return false, err
	}
	lock := syscall.Flock_t{Type: syscall.F_WRLCK, Start: int64(port), Len: 1}
	return syscall.FcntlFlock(file.Fd(), syscall.F_SETLK, &lock) == nil, nil
}
