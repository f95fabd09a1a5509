package conn

import (
	"bufio"
	"encoding/binary"
	"errors"
	"fmt"
	"io"
	"math/bits"
	"strings"

	"github.com/coder/websocket"
)

// The first two bytes of a frame; see RFC 6455, section 5.2.
const (
	finalBit     = 0x80
	reservedBits = 0x70
	maskBit      = 0x80
	maxControl   = 125 // bytes in the payload of a ping, pong or close frame
)

var (
	errUnmasked    = errors.New("received an unmasked frame")
	errFrameLength = errors.New("received an invalid frame length")
)

// decoder reads a client's WebSocket frames and answers its control frames. It has no state between messages other
// than buffered input, so an idle socket needs no decoder.
type decoder struct {
	in  *bufio.Reader
	out interface {
		WriteRaw(frames []byte, shared bool)
	}

	// The current frame.
	first  byte
	masked bool
	mask   uint32 // its lowest byte applies to the next byte of the payload
	unread int64
}

// next returns the opcode of the next message, whose payload the caller must then Read, or of a ping or pong. A close
// frame is returned as a [websocket.CloseError].
func (d *decoder) next() (op byte, err error) {
	if op, err = d.nextFrame(); err == nil && op == opContinuation {
		err = d.fail("received continuation frame without text or binary frame")
	}
	return op, err
}

// Read reads the current message, across all of its fragments. It returns io.EOF only if the message is complete.
func (d *decoder) Read(b []byte) (n int, err error) {
	for d.unread == 0 {
		if d.first == opText || d.first == opBinary || d.first == opContinuation {
			return 0, io.EOF
		}
		if op, err := d.nextFrame(); err != nil {
			return 0, unexpectedEOF(err)
		} else if op == opText || op == opBinary {
			return 0, d.fail("received new data message without finishing the previous message")
		}
	}
	return d.readPayload(b[:min(int64(len(b)), d.unread)])
}

// skipFrame discards a frame without checking or answering it, and returns its first byte.
func (d *decoder) skipFrame() (first byte, err error) {
	if err = d.readHeader(); err == nil {
		_, err = io.CopyN(io.Discard, d.in, d.unread)
	}
	return d.first, err
}

// nextFrame reads the header of a data frame, or a whole control frame.
func (d *decoder) nextFrame() (op byte, err error) {
	if err := d.readHeader(); err != nil {
		return 0, err
	}
	switch op = d.first | finalBit; {
	case op&reservedBits != 0:
		return 0, d.fail("received header with unexpected rsv bits set: %v:%v:%v",
			op&0x40 != 0, op&0x20 != 0, op&0x10 != 0)
	case !d.masked:
		return 0, errUnmasked
	case op == opText, op == opBinary, op == opContinuation:
		return op, nil
	case op == opPing, op == opPong, op == opClose:
		return op, d.handleControl()
	}
	return 0, d.fail("received unknown opcode opcode(%d)", op&^finalBit)
}

func (d *decoder) readHeader() error {
	head, err := d.readUint(2)
	d.first, d.masked = byte(head>>8), head&maskBit != 0
	length, mask := head&0x7f, uint64(0)
	switch length {
	case 126:
		length, err = d.readUint(2)
	case 127:
		length, err = d.readUint(8)
	}
	if d.unread = int64(length); d.unread < 0 {
		return errFrameLength
	}
	if err == nil && d.masked {
		mask, err = d.readUint(4)
	}
	d.mask = bits.ReverseBytes32(uint32(mask))
	return err
}

// readUint reads a big-endian integer. It returns 0 with an error.
func (d *decoder) readUint(size int) (v uint64, err error) {
	for range size {
		b, err := d.in.ReadByte()
		if err != nil {
			return 0, err
		}
		v = v<<8 | uint64(b)
	}
	return v, nil
}

// readPayload fills b from the current frame and unmasks it.
func (d *decoder) readPayload(b []byte) (int, error) {
	n, err := io.ReadFull(d.in, b)
	d.unread -= int64(n)
	wide := uint64(d.mask)<<32 | uint64(d.mask)
	for b = b[:n]; len(b) >= 8; b = b[8:] {
		binary.LittleEndian.PutUint64(b, binary.LittleEndian.Uint64(b)^wide)
	}
	for i := range b {
		b[i] ^= byte(d.mask)
		d.mask = bits.RotateLeft32(d.mask, -8)
	}
	return n, unexpectedEOF(err)
}

func (d *decoder) handleControl() error {
	if d.unread > maxControl {
		return d.fail("received control frame payload with invalid length: %d", d.unread)
	}
	if d.first&finalBit == 0 {
		return d.fail("received fragmented control frame")
	}
	payload := make([]byte, d.unread)
	if _, err := d.readPayload(payload); err != nil {
		return err
	}
	switch d.first {
	case opPing:
		d.out.WriteRaw(appendFrame(nil, opPong, payload), true)
	case opClose:
		return d.echoClose(payload)
	}
	return nil
}

// echoClose answers a close frame and returns it as an error.
func (d *decoder) echoClose(payload []byte) error {
	if len(payload) == 0 {
		d.out.WriteRaw(appendFrame(nil, opClose, nil), true)
		return websocket.CloseError{Code: websocket.StatusNoStatusRcvd}
	}
	const invalid = "received invalid close payload: "
	if len(payload) < 2 {
		return d.fail(invalid+"close payload %q too small, cannot even contain the 2 byte status code", payload)
	}
	status := binary.BigEndian.Uint16(payload)
	if !validCloseStatus(status) {
		return d.fail(invalid+"invalid close status code %v", websocket.StatusCode(status))
	}
	reason := strings.ToValidUTF8(string(payload[2:]), "\uFFFD")
	reason = strings.ToValidUTF8(reason[:min(len(reason), maxControl-2)], "") // the replacements can make it too long
	d.out.WriteRaw(closeFrame(status, reason), true)
	return websocket.CloseError{Code: websocket.StatusCode(status), Reason: reason}
}

// validCloseStatus reports whether a close frame may carry a status; see RFC 6455, section 7.4.
func validCloseStatus(status uint16) bool {
	return status >= 1000 && status <= 1003 || status >= 1007 && status <= 1014 || status >= 3000 && status <= 4999
}

// fail sends the close frame for a protocol error, and returns the error.
func (d *decoder) fail(format string, args ...any) error {
	reason := fmt.Sprintf(format, args...)
	d.out.WriteRaw(closeFrame(uint16(websocket.StatusProtocolError), reason), true)
	return errors.New(reason)
}

func unexpectedEOF(err error) error {
	if err == io.EOF {
		return io.ErrUnexpectedEOF
	}
	return err
}
