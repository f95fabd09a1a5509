//go:build !unix

package listen

import (
	"math"
	"syscall"
)

// control does nothing outside Unix, where connections do not inherit the send buffer size from the listener. A caller
// that needs the size must set it on each connection.
func control(int) func(network, address string, c syscall.RawConn) error { return nil }

// maxFiles returns no effective limit, because descriptors are not numbered from 0 on these systems.
func maxFiles() int { return math.MaxInt32 }
