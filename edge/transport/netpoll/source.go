package netpoll

import (
	"net"
	"sync/atomic"

	"muster/edge/transport/tlsconn"
	"muster/internal/nonblock"
)

// Conn is a net.Conn that remembers whether its last read left the kernel's buffer empty.
type Conn struct {
	net.Conn
	full  bool
	ended atomic.Bool
}

// Read implements net.Conn. It records whether the read filled b.
func (c *Conn) Read(b []byte) (n int, err error) {
	if raw := nonblock.Of(c.Conn); raw != nil {
		n, err = nonblock.Read(raw, b)
	} else {
		n, err = c.Conn.Read(b)
	}
	c.full = n == len(b)
	return n, err
}

// Drained reports whether nothing is left to read, so that any later data raises a new event. It needs a system call
// only after a read that filled its buffer, or after End: EOF may share one event with the data before it, and then
// raises no event of its own. Only the reading goroutine may call Drained.
func (c *Conn) Drained() bool {
	if t := c.TLS(); t != nil {
		return !t.Ready(c.ended.Load())
	}
	return !c.full && !c.ended.Load() || !c.peek()
}

// TLS returns the wrapped connection if it is a tlsconn.Conn, and otherwise nil.
func (c *Conn) TLS() *tlsconn.Conn {
	t, _ := c.Conn.(*tlsconn.Conn)
	return t
}

// readable reports whether to read after an event. On a plain connection it trusts the first event, which saves a
// system call. With TLS, the new bytes may hold no plaintext, so it always checks. That check costs nothing extra,
// because it does the read that was needed anyway.
func (c *Conn) readable(first bool) bool {
	if t := c.TLS(); t != nil {
		return t.Ready(true)
	}
	return first || c.peek()
}

// End records that the peer will send nothing after the data that has already arrived.
func (c *Conn) End() { c.ended.Store(true) }

// Source serializes the reads of one socket. At most one goroutine reads at a time, and it reads again if an event
// arrived in the meantime. The zero value is ready to use.
type Source struct {
	events atomic.Int32
}

// Note records an event. If it returns true, the caller must arrange for Run to be called.
func (s *Source) Note() bool { return s.events.Add(1) == 1 }

// Run calls read when c is readable, and repeats while new events arrive. Such an event may be for data that was
// already read, so Run checks before each repeat. read must return when nothing is left. If an earlier read consumed
// the data of the first event, read finds nothing and blocks until more arrives.
func (s *Source) Run(c *Conn, read func()) {
	for first := true; ; first = false {
		seen := s.events.Load()
		if c.readable(first) {
			read()
		}
		if s.events.CompareAndSwap(seen, 0) {
			return
		}
	}
}
