package persistence

import (
	"bytes"
	"encoding/binary"
	"iter"
	"slices"

	"github.com/cespare/xxhash/v2"

	"muster/internal/release"
	"muster/persistence/packed"
)

const (
	// firstPatchFormat is the format from which an increment can have patches, and a digest as its manifest.
	firstPatchFormat = int(release.V05)
	// patchItem starts a patch in a block. In earlier formats it would be an empty chunk, which is invalid.
	patchItem = 0
	// maxPatchBytes limits the rows of a patch, because a restore can hold one patch of every file at once.
	maxPatchBytes = 8 << 10
)

// keyFilter is a set of keys with false positives. Each key selects one of 256 bits, and one range covers all ranges
// that were added. Backups store it, so the choice of the bit must never change.
type keyFilter struct {
	bits     [32]byte
	from, to string // to is excluded, and empty if there is no range
}

func (f *keyFilter) add(key []byte) {
	bit := uint8(xxhash.Sum64(key))
	f.bits[bit/8] |= 1 << (bit % 8)
}

func (f *keyFilter) addRange(from, to string) {
	if f.to == "" {
		f.from, f.to = from, to
	} else if to != "" {
		f.from, f.to = min(f.from, from), max(f.to, to)
	}
}

func (f *keyFilter) addAll(other keyFilter) {
	for i := range f.bits {
		f.bits[i] |= other.bits[i]
	}
	f.addRange(other.from, other.to)
}

func (f *keyFilter) has(key []byte) bool {
	bit := uint8(xxhash.Sum64(key))
	return f.bits[bit/8]&(1<<(bit%8)) != 0 || f.from <= string(key) && string(key) < f.to
}

// chunkPatch describes a chunk by its difference from the base. The chunk consists of rows, and of the base's rows
// from first to last whose keys are not in written. A deleted row is in written, but not in rows.
//
// Cuts can move, so a patch can need several chunks of the base, and can share the first with the patch before it.
type chunkPatch struct {
	from, to    uint64    // the positions [from, to) of the base's chunks that no earlier item has used
	hash        chunkHash // of the resulting chunk
	written     keyFilter
	first, last []byte
	rows        []byte
}

// eachRow yields the key and the encoding of each row. It stops at a row that is malformed.
func eachRow(rows []byte) iter.Seq2[[]byte, []byte] {
	return func(yield func(key, row []byte) bool) {
		for key, row := firstRow(rows); row != nil && yield(key, row); key, row = firstRow(rows) {
			rows = rows[len(row):]
		}
	}
}

// firstRow returns the key and the encoding of the first row, or nil if there is none.
func firstRow(rows []byte) (key, row []byte) {
	d := packed.Reader{Rest: rows}
	key = d.Bytes()
	d.Bytes()
	if d.Bad {
		return nil, nil
	}
	return key, rows[:len(rows)-len(d.Rest)]
}

// newPatch returns a patch for the group's next chunk. It returns nil if the base lacks a chunk that previous lists for
// those keys, or if too much has changed.
func (e *backupEncoder) newPatch(c chunk, previous *chunkIndex) *chunkPatch {
	if !e.patches || len(previous.hashes) == 0 {
		return nil
	}
	p := emptyPatch(c)
	first, last := previous.find(p.first), previous.find(p.last)
	from := e.inBase[previous.hashes[first]]
	if from < e.nextReuse-1 {
		return nil
	}
	for i := first; i <= last; i++ {
		position, ok := e.inBase[previous.hashes[i]]
		if !ok || position != from+i-first {
			return nil
		}
		p.written.addAll(previous.written[i])
		p.to = uint64(position + 1)
	}
	p.from = uint64(max(from, e.nextReuse))
	return p.withRowsOf(c)
}

// emptyPatch returns a patch with the hash and the range of a chunk.
func emptyPatch(c chunk) *chunkPatch {
	p := &chunkPatch{hash: c.hash}
	p.first, _ = firstRow(c.rows)
	for key := range eachRow(c.rows) {
		p.last = key
	}
	return p
}

// withRowsOf adds the written rows of a chunk. It returns nil if too much has changed.
func (p *chunkPatch) withRowsOf(c chunk) *chunkPatch {
	for key, row := range eachRow(c.rows) {
		if p.written.has(key) {
			p.rows = append(p.rows, row...)
		}
	}
	if len(p.rows) > maxPatchBytes || len(p.rows) == len(c.rows) {
		return nil
	}
	return p
}

// encode returns the stored form of the patch. next is the position after the last chunk that was used of the base.
func (p *chunkPatch) encode(next uint64) []byte {
	b := binary.AppendUvarint(nil, p.from-next)
	b = binary.AppendUvarint(b, p.to-p.from)
	b = append(b, p.hash[:]...)
	b = append(b, p.written.bits[:]...)
	b = appendBytes(b, []byte(p.written.from))
	b = appendBytes(b, []byte(p.written.to))
	b = appendBytes(b, p.first)
	b = appendBytes(b, p.last)
	return append(b, p.rows...)
}

func decodePatch(encoded []byte, next uint64) (p *chunkPatch, ok bool) {
	d := packed.Reader{Rest: encoded}
	p = &chunkPatch{from: next + d.Uvarint()}
	p.to = p.from + d.Uvarint()
	copy(p.hash[:], d.Take(uint64(len(p.hash))))
	copy(p.written.bits[:], d.Take(uint64(len(p.written.bits))))
	p.written.from = string(d.Bytes())
	p.written.to = string(d.Bytes())
	p.first = d.Bytes()
	p.last = d.Bytes()
	p.rows = d.Rest
	return p, !d.Bad && next <= p.from && p.from <= p.to
}

// apply returns the rows of the chunk, and a copy of the rows of base that follow them.
func (p *chunkPatch) apply(base []byte) (rows, leftover []byte) {
	rows = make([]byte, 0, len(base)+len(p.rows))
	changed := p.rows
	changedKey, changedRow := firstRow(changed)
	for key, row := range eachRow(base) {
		if bytes.Compare(key, p.last) > 0 {
			leftover = append(leftover, row...)
			continue
		}
		if bytes.Compare(key, p.first) < 0 || p.written.has(key) {
			continue
		}
		for changedRow != nil && bytes.Compare(changedKey, key) < 0 {
			rows = append(rows, changedRow...)
			changed = changed[len(changedRow):]
			changedKey, changedRow = firstRow(changed)
		}
		rows = append(rows, row...)
	}
	return append(rows, changed...), leftover
}

// readPatch returns the chunk that a patch describes. If the base is only a manifest, that has the patch but no rows.
func (r *backupReader) readPatch(encoded []byte) (c chunk, ok bool, err error) {
	p, ok := decodePatch(encoded, r.nextReuse)
	if !ok {
		return chunk{}, false, nil
	}
	r.nextReuse = p.to
	rows := r.leftover
	for position := p.from; position < p.to; position++ {
		if c, ok, err = r.base.chunkAt(r.head.group, position); !ok {
			return chunk{}, false, err
		}
		if rows == nil {
			rows = slices.Clip(c.rows)
		} else {
			rows = append(rows, c.rows...)
		}
	}
	if _, onlyHashes := r.base.(*Manifest); onlyHashes {
		return chunk{hash: p.hash, patch: p}, true, nil
	}
	rows, r.leftover = p.apply(rows)
	c = newChunk(rows)
	return c, c.hash == p.hash, nil
}
