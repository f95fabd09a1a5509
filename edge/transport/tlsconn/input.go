package tlsconn

import (
	"net"
	"sync"
	"syscall"

	"muster/internal/nonblock"
)

// errWouldBlock reports that there is nothing to read. A tls.Conn survives it, because it is a temporary net.Error.
var errWouldBlock error = wouldBlock{}

type wouldBlock struct{}

func (wouldBlock) Error() string   { return "tlsconn: nothing to read" }
func (wouldBlock) Timeout() bool   { return false }
func (wouldBlock) Temporary() bool { return true }

// readMode selects what a read does once the buffered ciphertext is used up.
type readMode uint8

const (
	waitForKernel   readMode = iota // block
	alwaysAskKernel                 // read without blocking
	trustShortRead                  // the same, unless the last read emptied the kernel's buffer
)

// input passes ciphertext from the kernel to a tls.Conn.
//
// No read crosses the end of a record. So the tls.Conn never holds a complete record that it has not decrypted, and its
// buffer, which never shrinks, only has to fit one record. The bytes beyond that wait in a pooled buffer, which is
// returned as soon as it is empty.
type input struct {
	conn      net.Conn
	raw       syscall.RawConn // nil if the connection supports only blocking reads
	buffer    *inputBuffer    // nil if empty
	handshake *handshake      // nil once it is complete
	record    recordCursor
	mode      readMode
	more      bool // the last read may have left bytes in the kernel
}

type inputBuffer struct {
	bytes      [32 << 10]byte
	start, end int
}

var inputBuffers = sync.Pool{New: func() any { return new(inputBuffer) }}

func (in *input) read(b []byte) (int, error) {
	if in.buffer == nil && (in.more || in.mode == alwaysAskKernel) {
		if err := in.fill(); err != nil {
			return 0, err
		}
	}
	switch buf := in.buffer; {
	case buf != nil:
		rest := buf.bytes[buf.start:min(buf.end, buf.start+len(b))]
		n := copy(b, rest[:in.record.advance(rest)])
		buf.start += n
		in.releaseIfEmpty()
		return n, nil
	case in.mode != waitForKernel:
		return 0, errWouldBlock
	case in.handshake != nil:
		return in.handshake.awaitClient(b)
	}
	return in.await(b)
}

// fill adds what the kernel has to the buffer, without blocking.
func (in *input) fill() error {
	if in.raw == nil {
		return nil
	}
	if in.buffer == nil {
		in.buffer = inputBuffers.Get().(*inputBuffer)
	}
	buf := in.buffer
	n, err := nonblock.ReadNow(in.raw, buf.bytes[buf.end:])
	buf.end += n
	in.more = buf.end == len(buf.bytes)
	in.releaseIfEmpty()
	return err
}

func (in *input) releaseIfEmpty() {
	if buf := in.buffer; buf.start == buf.end {
		buf.start, buf.end, in.buffer = 0, 0, nil
		inputBuffers.Put(buf)
	}
}

// await blocks until bytes arrive. It reads straight into b, so that a waiting connection holds no pooled buffer.
func (in *input) await(b []byte) (int, error) {
	if in.raw == nil {
		return in.conn.Read(b)
	}
	b = b[:min(len(b), in.record.missing())]
	n, err := nonblock.Read(in.raw, b)
	in.record.advance(b[:n])
	in.more = n == len(b)
	return n, err
}

const recordHeader = 5 // bytes: type, version and the length of the body

// recordCursor follows the boundaries of the records in a stream.
type recordCursor struct {
	body   uint16 // bytes of the body that are still to come, once the header is complete
	header uint8  // bytes of the header so far
}

// advance moves over the bytes at the start of b that belong to the current record, and returns their number.
func (r *recordCursor) advance(b []byte) (n int) {
	for ; r.header < recordHeader; r.header, n = r.header+1, n+1 {
		if n == len(b) {
			return n
		}
		r.body = r.body<<8 | uint16(b[n]) // the last two bytes remain
	}
	body := min(int(r.body), len(b)-n)
	r.body -= uint16(body)
	if r.body == 0 {
		r.header = 0
	}
	return n + body
}

// missing returns the number of bytes that complete the current header or body.
func (r *recordCursor) missing() int {
	if r.header < recordHeader {
		return int(recordHeader - r.header)
	}
	return int(r.body)
}
