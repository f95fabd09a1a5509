// Package packed reads the binary values that rows, log entries and snapshots are made of.
package packed

import "encoding/binary"

// Reader takes a value apart, front to back. Once something is missing, all that it gives is zero.
type Reader struct {
	Rest []byte
	Bad  bool
}

// Fail marks the value as damaged.
func (r *Reader) Fail() { r.Bad, r.Rest = true, nil }

// Done reports that nothing was missing and nothing is left.
func (r *Reader) Done() bool { return !r.Bad && len(r.Rest) == 0 }

// Take is the next n bytes, in the value's memory.
func (r *Reader) Take(n uint64) []byte {
	if n > uint64(len(r.Rest)) {
		r.Fail()
		return nil
	}
	b := r.Rest[:n:n]
	r.Rest = r.Rest[n:]
	return b
}

// Bytes takes a length, and so many bytes. They are nil only if the value is damaged.
func (r *Reader) Bytes() []byte { return r.Take(r.Uvarint()) }

// Byte takes one byte.
func (r *Reader) Byte() byte {
	if b := r.Take(1); b != nil {
		return b[0]
	}
	return 0
}

// Uint64 takes eight bytes, the highest first.
func (r *Reader) Uint64() uint64 {
	if b := r.Take(8); b != nil {
		return binary.BigEndian.Uint64(b)
	}
	return 0
}

// Uvarint takes what binary.AppendUvarint wrote.
func (r *Reader) Uvarint() uint64 {
	v, n := binary.Uvarint(r.Rest)
	if n <= 0 {
		r.Fail()
		return 0
	}
	r.Rest = r.Rest[n:]
	return v
}

// Varint takes what binary.AppendVarint wrote: the sign is the lowest bit.
func (r *Reader) Varint() int64 {
	v := r.Uvarint()
	return int64(v>>1) ^ -int64(v&1)
}

// Count takes a length of at most limit, so that a damaged one allocates nothing large.
func (r *Reader) Count(limit int) int {
	n := r.Uvarint()
	if n > uint64(limit) {
		r.Fail()
		return 0
	}
	return int(n)
}
