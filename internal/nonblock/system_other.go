//go:build unix && (!linux || race)

package nonblock

import "syscall"

// readOrWrite uses package syscall's ordinary functions, which also tell the race detector that a write happens before
// the read of its data.
func readOrWrite(fd uintptr, b []byte, writes bool) (int, error) {
	if writes {
		return syscall.Write(int(fd), b)
	}
	return syscall.Read(int(fd), b)
}
