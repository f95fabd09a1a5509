//go:build !linux

package listen

import "net"

// Suspend makes a listener from Open refuse connections. Only Linux can keep its port bound, so this closes it.
func Suspend(ln net.Listener) { _ = ln.Close() }
