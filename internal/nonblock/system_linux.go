//go:build !race

package nonblock

import (
	"syscall"
	"unsafe"
)

// readOrWrite makes one raw system call.
func readOrWrite(fd uintptr, b []byte, writes bool) (int, error) {
	trap := uintptr(syscall.SYS_READ)
	if writes {
		trap = syscall.SYS_WRITE
	}
	n, _, errno := syscall.RawSyscall(trap, fd, uintptr(unsafe.Pointer(unsafe.SliceData(b))), uintptr(len(b)))
	if errno != 0 {
		return 0, errno
	}
	return int(n), nil
}
