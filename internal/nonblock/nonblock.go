//go:build unix

package nonblock

import (
	"io"
	"net"
	"os"
	"sync"
	"syscall"
)

// Of is the descriptor of a connection; nil if its bytes do not go straight to one.
func Of(c net.Conn) syscall.RawConn {
	switch c.(type) {
	case *net.TCPConn, *net.UnixConn:
		raw, _ := c.(syscall.Conn).SyscallConn() // it fails for a nil conn only
		return raw
	}
	return nil
}

// Read waits for bytes, as a net.Conn does.
func Read(raw syscall.RawConn, b []byte) (int, error) { return transfer(raw, b, false, true) }

// ReadNow reads what the kernel has, which may be nothing. At the end of the stream it returns io.EOF.
func ReadNow(raw syscall.RawConn, b []byte) (int, error) { return transfer(raw, b, false, false) }

// Write waits until all is written, as a net.Conn does.
func Write(raw syscall.RawConn, b []byte) (int, error) { return transfer(raw, b, true, true) }

// WriteNow writes what the kernel takes at once, which may be nothing.
func WriteNow(raw syscall.RawConn, b []byte) (int, error) { return transfer(raw, b, true, false) }

// call is one read or write. It is pooled, since a closure for each costs more than the rest.
type call struct {
	b             []byte
	writes, waits bool
	n             int
	err           error
	run           func(fd uintptr) (done bool)
}

var calls = sync.Pool{New: func() any {
	c := new(call)
	c.run = c.try
	return c
}}

func transfer(raw syscall.RawConn, b []byte, writes, waits bool) (n int, err error) {
	if len(b) == 0 && !writes {
		return 0, nil
	}
	c, op := calls.Get().(*call), "read"
	defer calls.Put(c)
	*c = call{b: b, writes: writes, waits: waits, run: c.run}
	if writes {
		op, err = "write", raw.Write(c.run)
	} else {
		err = raw.Read(c.run)
	}
	c.b = nil
	if c.err == io.EOF {
		err = io.EOF
	} else if c.err != nil {
		err = &net.OpError{Op: op, Net: "tcp", Err: os.NewSyscallError(op, c.err)}
	}
	return c.n, err
}

func (c *call) try(fd uintptr) (done bool) {
	for {
		switch n, err := system(fd, c.b[c.n:], c.writes); {
		case err == syscall.EINTR:
		case err == syscall.EAGAIN:
			return !c.waits
		case err != nil:
			c.err = err
			return true
		case n == 0 && !c.writes:
			c.err = io.EOF
			return true
		default:
			c.n += n
			if c.n == len(c.b) || !c.writes || !c.waits {
				return true
			}
		}
	}
}
