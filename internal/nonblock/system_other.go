//go:build unix && (!linux || race)

package nonblock

import "syscall"

// system takes the usual way, by which the race detector learns that a read follows a write.
func system(fd uintptr, b []byte, writes bool) (int, error) {
	if writes {
		return syscall.Write(int(fd), b)
	}
	return syscall.Read(int(fd), b)
}
