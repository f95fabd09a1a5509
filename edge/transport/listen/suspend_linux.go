package listen

import (
	"net"
	"syscall"

	"muster/internal/platform"
)

// Suspend makes a listener from Open refuse connections. On Linux its port stays bound until Close, so the kernel
// cannot assign it to an outgoing connection. On other systems Suspend closes the listener.
func Suspend(ln net.Listener) {
	raw, err := ln.(*net.TCPListener).SyscallConn()
	if err != nil {
		return // already closed
	}
	_ = raw.Control(func(fd uintptr) { err = syscall.Shutdown(int(fd), syscall.SHUT_RD) })
	if err != nil || !platform.Linux {
		_ = ln.Close()
	}
}
