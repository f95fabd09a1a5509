package conn

import (
	"bytes"
	"encoding/binary"
	"sync"

	"muster/clients/wire"
)

// WebSocket opcodes, with the final bit set because Muster never fragments a message.
const (
	opText  = 0x81
	opClose = 0x88
	opPing  = 0x89
	opPong  = 0x8a
)

// MaxHeader is the length of the longest header of a server frame.
const MaxHeader = 10

var (
	textPing    = TextFrame([]byte(wire.PingFrame))
	controlPing = appendFrame(nil, opPing, nil)
)

// NewFrame starts a text frame in b, which may be nil. Append the payload to the result, then call SealFrame.
func NewFrame(b []byte) []byte {
	if b == nil {
		b = make([]byte, 0, 512) // enough for most replies
	}
	return append(b[:0], make([]byte, MaxHeader)...)
}

// SealFrame writes the header into the space that NewFrame left, and returns the frame within b.
func SealFrame(b []byte) []byte {
	var h [MaxHeader]byte
	head := appendHeader(h[:0], opText, len(b)-MaxHeader)
	start := MaxHeader - len(head)
	copy(b[start:], head)
	return b[start:]
}

// ReplyFrame encodes a reply as a frame.
func ReplyFrame(r *wire.Reply) []byte {
	holder := replyBuffers.get()
	defer replyBuffers.Put(holder)
	*holder = r.AppendJSON(NewFrame((*holder)[:0]))
	return bytes.Clone(SealFrame(*holder))
}

// replyBuffers keeps even the largest buffers, because growing one takes several times its size. They are used only
// while a reply is encoded, so there is about one per processor.
var replyBuffers bufferPool

// PushFrame encodes a push as a frame.
func PushFrame(p *wire.Push) []byte { return ReplyFrame(&wire.Reply{Body: &wire.Reply_Push{Push: p}}) }

// TextFrame returns a frame that carries text.
func TextFrame(text []byte) []byte {
	return appendFrame(make([]byte, 0, MaxHeader+len(text)), opText, text)
}

// Broadcast is a push for many sockets. It is encoded when first needed, and only once.
type Broadcast struct {
	Push  *wire.Push
	frame []byte
}

// Frame returns the encoded push.
func (b *Broadcast) Frame() []byte {
	if b.frame == nil {
		b.frame = PushFrame(b.Push)
	}
	return b.frame
}

func closeFrame(status uint16, reason string) []byte {
	return appendFrame(nil, opClose, append(binary.BigEndian.AppendUint16(nil, status), reason...))
}

// appendFrame appends a whole unmasked frame.
func appendFrame(b []byte, op byte, payload []byte) []byte {
	return append(appendHeader(b, op, len(payload)), payload...)
}

func appendHeader(b []byte, op byte, n int) []byte {
	switch {
	case n < 126:
		return append(b, op, byte(n))
	case n < 1<<16:
		return binary.BigEndian.AppendUint16(append(b, op, 126), uint16(n))
	}
	return binary.BigEndian.AppendUint64(append(b, op, 127), uint64(n))
}

// cutFrame splits the first frame off a sequence of whole server frames.
func cutFrame(frames []byte) (frame, payload, rest []byte) {
	head, n := 2, int(frames[1])
	switch n {
	case 126:
		head, n = 4, int(binary.BigEndian.Uint16(frames[2:]))
	case 127:
		head, n = 10, int(binary.BigEndian.Uint64(frames[2:]))
	}
	return frames[:head+n], frames[head : head+n], frames[head+n:]
}

const pooledBuffer = 4 << 10 // the initial capacity of a pooled buffer

// bufferPool reuses the buffers in which frames are read and encoded.
type bufferPool struct{ sync.Pool }

var buffers bufferPool

func (p *bufferPool) get() *[]byte {
	if b, ok := p.Get().(*[]byte); ok {
		return b
	}
	return new(make([]byte, 0, pooledBuffer))
}

// put returns a holder from get with its buffer, which may have grown. A buffer that exceeds a client's largest frame
// is dropped.
func (p *bufferPool) put(holder *[]byte, b []byte) {
	if cap(b) <= wire.MaxFrame+1 {
		*holder = b[:0]
		p.Put(holder)
	}
}
