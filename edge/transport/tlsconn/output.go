package tlsconn

import (
	"bytes"
	"cmp"
	"errors"
	"net"
	"sync"
	"syscall"
	"time"

	"muster/internal/nonblock"
)

const (
	maxUnsent    = 4 * maxChunk // reached only by a client that requests key updates and does not read the answers
	closeTimeout = time.Second  // for the last records of a connection that supports only blocking writes
)

var errUnsent = errors.New("tlsconn: the client does not read")

// output passes ciphertext from a tls.Conn to the kernel.
//
// Its write method never blocks, so the tls.Conn never holds its lock for long. Records leave in order. A writer calls
// collect, encrypts, and then calls send or flush. At other times, a record is one that the tls.Conn wrote by itself:
// an alert or the answer to a key update. What the kernel does not take of that leaves with the next write, which is
// early enough for a key update (RFC 8446, section 4.6.3).
type output struct {
	conn net.Conn
	raw  syscall.RawConn // nil if the connection supports only blocking writes

	mu         sync.Mutex
	unsent     *[]byte // nil if empty
	err        error   // permanent, because a part of a record may be lost
	collecting bool    // a writer will send the records
}

var outputBuffers = sync.Pool{New: func() any { return new([]byte) }}

func (out *output) write(record []byte) (int, error) {
	out.mu.Lock()
	defer out.mu.Unlock()
	if out.unsent != nil && len(*out.unsent) > maxUnsent {
		out.err, out.unsent = errUnsent, nil
	}
	if out.err != nil {
		return 0, out.err
	}
	if out.unsent == nil {
		out.unsent = outputBuffers.Get().(*[]byte)
	}
	*out.unsent = append(*out.unsent, record...)
	if !out.collecting {
		out.sendLocked()
	}
	return len(record), out.err
}

// collect keeps records back until send or flush.
func (out *output) collect() {
	out.mu.Lock()
	defer out.mu.Unlock()
	out.collecting = true
}

// send writes what the kernel takes at once, and returns the number of bytes that are left.
func (out *output) send() (left int, err error) {
	out.mu.Lock()
	defer out.mu.Unlock()
	out.collecting = false
	out.sendLocked()
	if out.unsent != nil {
		left = len(*out.unsent)
	}
	return left, out.err
}

func (out *output) sendLocked() {
	buf := out.unsent
	if buf == nil || out.raw == nil || out.err != nil {
		return
	}
	var n int
	n, out.err = nonblock.WriteNow(out.raw, *buf)
	out.unsent = nil
	if n < len(*buf) && out.err == nil {
		rest := bytes.Clone((*buf)[n:]) // a pooled buffer may be far larger
		out.unsent = &rest
	}
	*buf = (*buf)[:0]
	outputBuffers.Put(buf)
}

// flush waits until the kernel has taken everything. Records that are written meanwhile do not wait for it.
func (out *output) flush() error {
	out.mu.Lock()
	defer out.mu.Unlock()
	for out.sendLocked(); out.unsent != nil && out.err == nil; {
		b := *out.unsent
		out.unsent = nil
		out.mu.Unlock()
		_, err := out.conn.Write(b)
		out.mu.Lock()
		out.err = cmp.Or(out.err, err)
	}
	out.collecting = false
	return out.err
}

// close closes the connection without blocking.
func (out *output) close() error {
	out.mu.Lock()
	last := out.unsent
	needsGoroutine := out.raw == nil && last != nil && !out.collecting && out.err == nil
	out.unsent, out.err = nil, net.ErrClosed
	out.mu.Unlock()
	if !needsGoroutine {
		return out.conn.Close()
	}
	go func() {
		_ = out.conn.SetWriteDeadline(time.Now().Add(closeTimeout))
		_, _ = out.conn.Write(*last)
		_ = out.conn.Close()
	}()
	return nil
}
