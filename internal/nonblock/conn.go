package nonblock

import (
	"net"
	"syscall"
)

// Wrap returns a TCP connection whose reads and writes go through this package. Other connections are returned as they
// are.
func Wrap(c net.Conn) net.Conn {
	tcp, _ := c.(*net.TCPConn)
	if raw := Of(c); tcp != nil && raw != nil {
		return &conn{tcp, raw}
	}
	return c
}

type conn struct {
	*net.TCPConn
	raw syscall.RawConn
}

func (c *conn) Read(b []byte) (int, error)  { return Read(c.raw, b) }
func (c *conn) Write(b []byte) (int, error) { return Write(c.raw, b) }

// Listener wraps each connection that it accepts.
type Listener struct{ net.Listener }

// Accept implements net.Listener.
func (l Listener) Accept() (net.Conn, error) {
	c, err := l.Listener.Accept()
	return Wrap(c), err
}
