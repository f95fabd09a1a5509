package stream

import (
	"encoding/binary"
	"errors"

	"google.golang.org/grpc/mem"
)

// A frame is one gRPC message: the epoch's version in one byte, followed by envelopes. An envelope consists of its
// length (uvarint), form, kind and payload. Relayed forms have the far node and the epoch ID before the payload (8
// bytes each, big endian).

// form distinguishes direct envelopes from relayed ones.
type form byte

const (
	direct    form = iota
	relayTo        // to be forwarded to farNode
	relayFrom      // forwarded from farNode
)

type envelope struct {
	form    form
	kind    byte
	farNode uint64 // relayed forms only: the node at the other end
	epoch   uint64 // relayed forms only: the ID of the relayed epoch
	payload []byte
}

const (
	frameBytes = 256 << 10 // the size limit of a frame, unless it has one larger payload
	headBytes  = 2
	farBytes   = 16
	maxMessage = MaxPayload + 1<<10
)

var errFrame = errors.New("stream: invalid frame")

func (e *envelope) size() int {
	if e.form != direct {
		return headBytes + farBytes + len(e.payload)
	}
	return headBytes + len(e.payload)
}

func (e *envelope) append(b []byte) []byte {
	b = binary.AppendUvarint(b, uint64(e.size()))
	b = append(b, byte(e.form), e.kind)
	if e.form != direct {
		b = binary.BigEndian.AppendUint64(binary.BigEndian.AppendUint64(b, e.farNode), e.epoch)
	}
	return append(b, e.payload...)
}

// parse decodes an envelope without its length prefix. It returns false if b is too short or has an unknown form.
func (e *envelope) parse(b []byte) bool {
	if len(b) < headBytes || form(b[0]) > relayFrom {
		return false
	}
	e.form, e.kind, e.payload = form(b[0]), b[1], b[headBytes:]
	if e.form == direct {
		return true
	}
	if len(e.payload) < farBytes {
		return false
	}
	e.farNode, e.epoch, e.payload = binary.BigEndian.Uint64(e.payload), binary.BigEndian.Uint64(e.payload[8:]), e.payload[farBytes:]
	return true
}

// encodeFrame encodes envelopes into a buffer that gRPC returns to its pool.
func encodeFrame(wire uint8, es []envelope) mem.Buffer {
	size := 1
	for i := range es {
		size += es[i].size() + binary.MaxVarintLen32
	}
	if mem.IsBelowBufferPoolingThreshold(size) { // the pool would clear 4 KiB for it
		return mem.SliceBuffer(appendFrame(make([]byte, 0, size), wire, es))
	}
	pool := mem.DefaultBufferPool()
	buf := pool.Get(size)
	*buf = appendFrame((*buf)[:0], wire, es)
	return mem.NewBuffer(buf, pool)
}

func appendFrame(b []byte, wire uint8, es []envelope) []byte {
	b = append(b, wire)
	for i := range es {
		b = es[i].append(b)
	}
	return b
}

// decodeFrame calls each for every envelope in a frame. The payloads share b's memory. Envelopes of unknown form are
// counted and skipped.
func decodeFrame(b []byte, wire uint8, each func(envelope)) (unknown int, err error) {
	if len(b) == 0 || b[0] != wire {
		return 0, errFrame
	}
	for b = b[1:]; len(b) > 0; {
		size, n := binary.Uvarint(b)
		if n <= 0 || size > uint64(len(b)-n) {
			return unknown, errFrame
		}
		body := b[n : n+int(size) : n+int(size)]
		b = b[n+int(size):]
		var e envelope
		if !e.parse(body) {
			unknown++
			continue
		}
		each(e)
	}
	return unknown, nil
}

// rawCodec is a gRPC codec that passes bytes through unchanged.
type rawCodec struct{}

// message is the value that rawCodec encodes from out and decodes into in.
type message struct {
	out mem.Buffer
	in  []byte
}

func (rawCodec) Marshal(v any) (mem.BufferSlice, error) {
	m, ok := v.(*message)
	if !ok {
		return nil, errFrame
	}
	return mem.BufferSlice{m.out}, nil
}

func (rawCodec) Unmarshal(data mem.BufferSlice, v any) error {
	m, ok := v.(*message)
	if !ok {
		return errFrame
	}
	m.in = data.Materialize()
	return nil
}

func (rawCodec) Name() string { return "muster" }
