package stream

import (
	"net"
	"sync/atomic"

	"muster/internal/nonblock"
)

// Sent returns the bytes written to all connections, including TLS overhead.
func (n *Net) Sent() uint64 { return n.sent.Load() }

// countingConn counts the bytes written to a connection.
type countingConn struct {
	net.Conn
	sent *atomic.Uint64
}

func newCountingConn(c net.Conn, sent *atomic.Uint64) net.Conn {
	return &countingConn{nonblock.Wrap(c), sent}
}

func (c *countingConn) Write(b []byte) (int, error) {
	n, err := c.Conn.Write(b)
	c.sent.Add(uint64(max(n, 0)))
	return n, err
}

// countingListener wraps each accepted connection in a countingConn.
type countingListener struct {
	net.Listener
	sent *atomic.Uint64
}

func (l countingListener) Accept() (net.Conn, error) {
	c, err := l.Listener.Accept()
	if err != nil {
		return nil, err
	}
	return newCountingConn(c, l.sent), nil
}
