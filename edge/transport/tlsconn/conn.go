package tlsconn

import (
	"crypto/tls"
	"net"
	"slices"
	"sync"
)

// maxChunk is the most plaintext that is encrypted for one system call. It bounds the ciphertext that waits for a
// client that does not read.
const maxChunk = 64 << 10

// Conn is the server's end of a TLS connection whose handshake is complete. One goroutine at a time may call Read,
// Unread and Ready. The other methods are safe for concurrent use.
type Conn struct {
	net.Conn // the connection below TLS, for its addresses and deadlines

	tls *tls.Conn
	in  input
	out output

	ahead   []byte // plaintext that the next Read returns first
	readErr error  // follows ahead
	first   [1]byte
	filled  bool // the last read of tls filled its buffer, so tls may hold more plaintext

	writing sync.Mutex
	sealed  int // bytes at the start of the next write that WriteNow has already encrypted
}

// NetConn returns the connection below TLS.
func (c *Conn) NetConn() net.Conn { return c.Conn }

// ConnectionState describes the handshake. Package net/http uses it for Request.TLS.
func (c *Conn) ConnectionState() tls.ConnectionState { return c.tls.ConnectionState() }

// Read waits for plaintext.
func (c *Conn) Read(b []byte) (int, error) {
	if len(c.ahead) == 0 {
		if c.readErr != nil {
			return 0, c.readErr
		}
		return c.decrypt(b, waitForKernel)
	}
	n := copy(b, c.ahead)
	if c.ahead = c.ahead[n:]; len(c.ahead) == 0 {
		c.ahead = nil
	}
	if n < len(b) && c.filled {
		n += c.decryptNow(b[n:], trustShortRead)
	}
	return n, nil
}

// Unread makes Read return a copy of b first.
func (c *Conn) Unread(b []byte) { c.ahead = slices.Concat(b, c.ahead) }

// Ready reports, without blocking, whether Read would return at once. It consumes partial records and records without
// application data. After it has returned false, only new bytes from the network can change that.
//
// Unless askKernel is set, Ready saves a system call by assuming that the kernel has had nothing new since the last
// read that emptied its buffer.
func (c *Conn) Ready(askKernel bool) bool {
	switch {
	case len(c.ahead) > 0 || c.readErr != nil:
	case askKernel:
		c.ahead = c.first[:c.decryptNow(c.first[:], alwaysAskKernel)]
	case c.filled || c.in.buffer != nil || c.in.more:
		c.ahead = c.first[:c.decryptNow(c.first[:], trustShortRead)]
	}
	return len(c.ahead) > 0 || c.readErr != nil
}

func (c *Conn) decrypt(b []byte, mode readMode) (int, error) {
	c.in.mode = mode
	n, err := c.tls.Read(b)
	c.filled = n == len(b)
	return n, err
}

// decryptNow reads what is available, and keeps an error for Read.
func (c *Conn) decryptNow(b []byte, mode readMode) int {
	n, err := c.decrypt(b, mode)
	if err != nil && err != errWouldBlock {
		c.readErr = err
	}
	return n
}

// WriteNow writes what the kernel takes at once. If that is not all of b, a part of the rest is already encrypted, so
// the next write must be a Write or WriteBuffers that starts with b[n:].
func (c *Conn) WriteNow(b []byte) (n int, err error) {
	c.writing.Lock()
	defer c.writing.Unlock()
	for chunk := range slices.Chunk(b, maxChunk) {
		c.out.collect()
		if _, err := c.tls.Write(chunk); err != nil {
			c.out.send()
			return n, err
		}
		left, err := c.out.send()
		if err != nil {
			return n, err
		}
		c.sealed = min(left, len(chunk))
		n += len(chunk) - c.sealed
		if left > 0 {
			break
		}
	}
	return n, nil
}

// Write waits until the kernel has taken all of b.
func (c *Conn) Write(b []byte) (int, error) {
	if err := c.WriteBuffers([][]byte{b}); err != nil {
		return 0, err
	}
	return len(b), nil
}

// WriteBuffers is Write for several buffers, which share system calls.
func (c *Conn) WriteBuffers(buffers [][]byte) error {
	c.writing.Lock()
	defer c.writing.Unlock()
	c.out.collect()
	room := maxChunk
	for _, b := range buffers {
		skip := min(c.sealed, len(b))
		for b, c.sealed = b[skip:], c.sealed-skip; len(b) > 0; {
			if room == 0 {
				if err := c.out.flush(); err != nil {
					return err
				}
				c.out.collect()
				room = maxChunk
			}
			n, err := c.tls.Write(b[:min(len(b), room)])
			if err != nil {
				c.out.send()
				return err
			}
			b, room = b[n:], room-n
		}
	}
	return c.out.flush()
}

// CloseWrite sends close_notify without blocking.
func (c *Conn) CloseWrite() error { return c.tls.CloseWrite() }

// Close sends close_notify if the kernel has room for it, and closes the connection. It does not block.
func (c *Conn) Close() error { return c.tls.Close() }

// transport is the net.Conn that the tls.Conn sees.
type transport Conn

func (t *transport) Read(b []byte) (int, error)  { return t.in.read(b) }
func (t *transport) Write(b []byte) (int, error) { return t.out.write(b) }
func (t *transport) Close() error                { return t.out.close() }
