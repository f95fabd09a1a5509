// Package packed reads the binary values that rows, log entries and snapshots are made of.
package packed

import "encoding/binary"

// Reader decodes a value from front to back. After the first error, all of its methods return zero values.
type Reader struct {
	Rest []byte
	Bad  bool
}

// Fail marks the value as damaged.
func (r *Reader) Fail() { r.Bad, r.Rest = true, nil }

// Done reports whether the value was read completely and without errors.
func (r *Reader) Done() bool { return !r.Bad && len(r.Rest) == 0 }

// Take returns the next n bytes. The result aliases the value.
func (r *Reader) Take(n uint64) []byte {
	if n > uint64(len(r.Rest)) {
		r.Fail()
		return nil
	}
	b := r.Rest[:n:n]
	r.Rest = r.Rest[n:]
	return b
}

// Bytes reads a length-prefixed byte string. It returns nil only if the value is damaged.
func (r *Reader) Bytes() []byte { return r.Take(r.Uvarint()) }

// Byte reads one byte.
func (r *Reader) Byte() byte {
	if b := r.Take(1); b != nil {
		return b[0]
	}
	return 0
}

// Uint64 reads a big-endian uint64.
func (r *Reader) Uint64() uint64 {
	if b := r.Take(8); b != nil {
		return binary.BigEndian.Uint64(b)
	}
	return 0
}

// Uvarint reads what binary.AppendUvarint wrote.
func (r *Reader) Uvarint() uint64 {
	v, n := binary.Uvarint(r.Rest)
	if n <= 0 {
		r.Fail()
		return 0
	}
	r.Rest = r.Rest[n:]
	return v
}

// Varint reads what binary.AppendVarint wrote, which has the sign in the lowest bit.
func (r *Reader) Varint() int64 {
	v := r.Uvarint()
	return int64(v>>1) ^ -int64(v&1)
}

// Count reads a length and fails if it exceeds limit, so that a damaged length cannot cause a large allocation.
func (r *Reader) Count(limit int) int {
	n := r.Uvarint()
	if n > uint64(limit) {
		r.Fail()
		return 0
	}
	return int(n)
}
