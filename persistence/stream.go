package persistence

import (
	"bytes"
	"encoding/binary"
	"errors"
	"hash/crc32"
	"io"

	"github.com/cockroachdb/pebble/v2"

	"muster/persistence/packed"
)

// A stream carries rows between stores: those of one group in a snapshot, or those of all groups in a backup. It does
// not depend on Pebble's formats.
//
//	stream  = 'm' 'u' 's' kind version chunk…
//	chunk   = type(1) length(4, big-endian) payload checksum(4)
//
// The checksum is a CRC-32C of the whole stream up to that point, so a damaged, missing, duplicated or reordered chunk
// is detected immediately. A stream without a last chunk has been truncated.
const (
	streamSnapshot = 's'
	streamBackup   = 'b'
	streamVersion  = 1

	chunkOrigin = 'B' // starts a backup: BackupOrigin as JSON
	chunkGroup  = 'G' // group, state row, hard state (empty in a snapshot)
	chunkRows   = 'R' // rows in key order: key length, inner key, value length, value, …
	chunkEnd    = 'E' // ends a group: its number of rows
	chunkLast   = 'Z' // ends a backup: its number of groups

	chunkTarget = 256 << 10 // a chunk of rows is sent at this size
	maxChunk    = 64 << 20
)

type streamWriter struct {
	w   io.Writer
	n   int64
	sum uint32
	buf []byte

	rows, bytes int64 // written so far; bytes of keys and values
}

func (s *streamWriter) begin(kind byte) error {
	return s.write([]byte{'m', 'u', 's', kind, streamVersion})
}

func (s *streamWriter) write(b []byte) error {
	s.sum = crc32.Update(s.sum, castagnoli, b)
	n, err := s.w.Write(b)
	s.n += int64(n)
	return err
}

func (s *streamWriter) chunk(kind byte, payload []byte) error {
	if len(payload) > maxChunk {
		return fail(ErrInvalid, nil, "a row of %d bytes is too large for a stream", len(payload))
	}
	if err := s.write(binary.BigEndian.AppendUint32([]byte{kind}, uint32(len(payload)))); err != nil {
		return err
	}
	if err := s.write(payload); err != nil {
		return err
	}
	return s.write(binary.BigEndian.AppendUint32(nil, s.sum))
}

// writeGroup writes a group as the iterator sees it. The iterator's bounds must include the group.
func (s *streamWriter) writeGroup(group uint32, it *pebble.Iterator, withHard bool) error {
	st, hard, err := readHead(it, group)
	if err != nil {
		return err
	}
	if !withHard {
		hard = nil
	}
	if err := s.chunk(chunkGroup, groupHead{group, st, hard}.encode()); err != nil {
		return err
	}
	var rows uint64
	s.buf = s.buf[:0]
	_, end := partSpan(group, partRow)
	for ok := it.SeekGE(rowKey(group, nil)); ok && bytes.Compare(it.Key(), end) < 0; ok = it.Next() {
		v, err := it.ValueAndErr()
		if err != nil {
			return err
		}
		inner := it.Key()[groupPrefix+1:]
		s.buf = appendBytes(appendBytes(s.buf, inner), v)
		rows++
		s.bytes += int64(len(inner) + len(v))
		if len(s.buf) >= chunkTarget {
			if err := s.chunk(chunkRows, s.buf); err != nil {
				return err
			}
			s.buf = s.buf[:0]
		}
	}
	if err := it.Error(); err != nil {
		return err
	}
	if len(s.buf) > 0 {
		if err := s.chunk(chunkRows, s.buf); err != nil {
			return err
		}
	}
	s.rows += int64(rows)
	return s.chunk(chunkEnd, binary.AppendUvarint(nil, rows))
}

// readHead reads a group's state row and hard state as the iterator sees them.
func readHead(it *pebble.Iterator, group uint32) (st State, hard *raftHard, err error) {
	hard = hardState(0, 0, 0)
	if key := hardKey(group); it.SeekGE(key) && bytes.Equal(it.Key(), key) {
		if hard, err = decodeHard(it.Value()); err != nil {
			return st, nil, err
		}
	}
	key := stateKey(group)
	if !it.SeekGE(key) || !bytes.Equal(it.Key(), key) {
		if err := it.Error(); err != nil {
			return st, nil, err
		}
		return st, nil, fail(ErrNoGroup, nil, "there is no replica of group %d", group)
	}
	st, err = decodeState(it.Value())
	return st, hard, err
}

func appendBytes(b, v []byte) []byte {
	return append(binary.AppendUvarint(b, uint64(len(v))), v...)
}

// streamReader reads a stream, and never reads beyond the requested chunk. Its errors are ErrNewer or ErrBackup, which
// wraps any error of the underlying reader.
type streamReader struct {
	r       io.Reader
	version byte
	sum     uint32
	buf     bytes.Buffer

	rowCount, byteCount int64

	mayHaveFiles bool // set by anyOrigin
}

func (s *streamReader) begin(kind byte) error {
	var b [5]byte
	if _, err := io.ReadFull(s.r, b[:]); err != nil {
		return cutOff(err)
	}
	s.sum = crc32.Update(0, castagnoli, b[:])
	s.version = b[4]
	newest := byte(streamVersion)
	if kind == streamBackup {
		newest = compressedVersion + filesVersion
	}
	switch {
	case string(b[:3]) != "mus" || b[3] != kind || b[4] == 0:
		return fail(ErrBackup, nil, "the input is not a Muster backup or snapshot")
	case b[4] > newest:
		return fail(ErrNewer, nil, "the stream was written by a newer version (%d, this version supports up to %d)",
			b[4], newest)
	}
	return nil
}

func (s *streamReader) compressed() bool {
	return s.version == compressedVersion || s.version == compressedVersion+filesVersion
}

// next returns the next chunk. The payload is valid until the next call.
func (s *streamReader) next() (kind byte, payload []byte, err error) {
	var head [5]byte
	if _, err := io.ReadFull(s.r, head[:]); err != nil {
		return 0, nil, cutOff(err)
	}
	n := binary.BigEndian.Uint32(head[1:])
	if n > maxChunk {
		return 0, nil, damaged("invalid chunk size of %d bytes", n)
	}
	s.buf.Reset() // grows only as data arrives, so a damaged length allocates nothing
	if _, err := io.CopyN(&s.buf, s.r, int64(n)+4); err != nil {
		return 0, nil, cutOff(err)
	}
	payload = s.buf.Bytes()[:n]
	s.sum = crc32.Update(crc32.Update(s.sum, castagnoli, head[:]), castagnoli, payload)
	if s.sum != binary.BigEndian.Uint32(s.buf.Bytes()[n:]) {
		return 0, nil, damaged("a checksum does not match")
	}
	s.sum = crc32.Update(s.sum, castagnoli, s.buf.Bytes()[n:])
	return head[0], payload, nil
}

func cutOff(err error) error {
	if errors.Is(err, io.EOF) || errors.Is(err, io.ErrUnexpectedEOF) {
		return fail(ErrBackup, nil, "the stream is cut off")
	}
	return fail(ErrBackup, err, "the stream cannot be read")
}

func damaged(format string, args ...any) error {
	return fail(ErrBackup, nil, "the stream is damaged: "+format, args...)
}

// groupHead is the payload of chunkGroup.
type groupHead struct {
	group uint32
	state State
	hard  *raftHard
}

func (h groupHead) encode() []byte {
	b := appendBytes(binary.AppendUvarint(nil, uint64(h.group)), encodeState(&h.state))
	if h.hard == nil {
		return appendBytes(b, nil)
	}
	return appendBytes(b, encodeHard(h.hard))
}

func decodeGroupHead(b []byte, withHard bool) (h groupHead, err error) {
	d := packed.Reader{Rest: b}
	g := d.Uvarint()
	state, hard := d.Bytes(), d.Bytes()
	if !d.Done() || g > 1<<32-1 || (len(hard) > 0) != withHard {
		return h, damaged("a group cannot be read")
	}
	h.group = uint32(g)
	if h.state, err = decodeState(state); err != nil {
		return h, err
	}
	if withHard {
		h.hard, err = decodeHard(hard)
	}
	return h, err
}

// rowSource passes the rows of one group to put, in ascending order.
type rowSource interface {
	rows(put func(inner, value []byte) error) error
}

// rows reads chunks up to the end of a group, and passes each row to put in ascending key order.
func (s *streamReader) rows(put func(inner, value []byte) error) error {
	rows := rowDecoder{stream: s, put: put}
	for {
		kind, b, err := s.next()
		if err != nil {
			return err
		}
		switch kind {
		case chunkEnd:
			d := packed.Reader{Rest: b}
			if want := d.Uvarint(); !d.Done() || want != rows.count {
				return damaged("received %d rows, but %d were sent", rows.count, want)
			}
			return nil
		case chunkRows:
			if err := rows.decode(b); err != nil {
				return err
			}
		default:
			return damaged("unexpected chunk %q in the rows of a group", kind)
		}
	}
}

// rowDecoder decodes the rows of one group, checks that their keys ascend, and adds them to the stream's totals.
type rowDecoder struct {
	stream *streamReader
	put    func(inner, value []byte) error
	last   []byte
	count  uint64
}

func (r *rowDecoder) decode(rows []byte) error {
	for d := (packed.Reader{Rest: rows}); len(d.Rest) > 0; {
		key, value := d.Bytes(), d.Bytes()
		if d.Bad || r.count > 0 && bytes.Compare(key, r.last) <= 0 {
			return damaged("rows cannot be read")
		}
		if err := r.put(key, value); err != nil {
			return err
		}
		r.last = append(r.last[:0], key...)
		r.count++
		r.stream.rowCount++
		r.stream.byteCount += int64(len(key) + len(value))
	}
	return nil
}
