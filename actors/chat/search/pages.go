package search

import (
	"encoding/binary"
	"math/bits"
)

// A page is a sequence of terms in ascending order. Each consists of varints and bytes:
//
//	(length of the suffix - 1) << 5 | length of the prefix that it shares with the page's previous term
//	the suffix
//	for one offset:  (offset - Segment.From) << 1 | 1
//	for several:     (length of the list) << 1, and the list: each offset minus the previous one, or Segment.From
const sharedBits = 5 // enough for query.MaxTerm

// segment is a Segment with its pages.
type segment struct {
	*Segment
	pages [][]byte
}

// segmentWriter encodes a segment.
type segmentWriter struct {
	segment
	previous []byte // the last term
	list     []byte // reused
}

func newSegmentWriter(from, to uint64) *segmentWriter {
	return &segmentWriter{segment: segment{Segment: &Segment{From: from, To: to}}}
}

// add appends a term, which must be greater than the previous one, with ascending offsets.
func (w *segmentWriter) add(term []byte, offsets []uint64) {
	shared := 0
	for shared < len(w.previous) && term[shared] == w.previous[shared] {
		shared++
	}
	if n := len(w.pages); n == 0 || len(w.pages[n-1]) >= sizes.page {
		w.Bounds = append(w.Bounds, append([]byte(nil), term[:shared+1]...))
		w.pages, shared = append(w.pages, make([]byte, 0, sizes.page+256)), 0
	}
	page := &w.pages[len(w.pages)-1]
	b := binary.AppendUvarint(*page, uint64((len(term)-shared-1)<<sharedBits|shared))
	if b = append(b, term[shared:]...); len(offsets) == 1 {
		b = binary.AppendUvarint(b, (offsets[0]-w.From)<<1|1)
	} else {
		w.list = w.list[:0]
		previous := w.From
		for _, offset := range offsets {
			w.list, previous = binary.AppendUvarint(w.list, offset-previous), offset
		}
		b = append(binary.AppendUvarint(b, uint64(len(w.list))<<1), w.list...)
	}
	w.Bytes += uint32(len(b) - len(*page))
	*page, w.previous = b, append(w.previous[:0], term...)
}

// termReader decodes consecutive pages of a segment.
type termReader struct {
	from  uint64 // Segment.From
	pages [][]byte
	term  []byte // valid until the next call of next

	rest   []byte // of the current page
	header uint64 // of the term's offsets
	list   []byte
}

// next advances to the next term, and reports whether there is one.
func (r *termReader) next() bool {
	for len(r.rest) == 0 {
		if len(r.pages) == 0 {
			return false
		}
		r.rest, r.pages = r.pages[0], r.pages[1:]
	}
	lengths, n := binary.Uvarint(r.rest)
	end := n + int(lengths>>sharedBits) + 1
	r.term = append(r.term[:lengths&(1<<sharedBits-1)], r.rest[n:end]...)
	r.header, n = binary.Uvarint(r.rest[end:])
	if r.rest = r.rest[end+n:]; r.header&1 == 0 {
		r.list, r.rest = r.rest[:r.header>>1], r.rest[r.header>>1:]
	}
	return true
}

// appendOffsets appends the offsets of the current term.
func (r *termReader) appendOffsets(offsets []uint64) []uint64 {
	if r.header&1 == 1 {
		return append(offsets, r.from+r.header>>1)
	}
	for offset, list := r.from, r.list; len(list) > 0; {
		delta, n := binary.Uvarint(list)
		offset, list = offset+delta, list[n:]
		offsets = append(offsets, offset)
	}
	return offsets
}

// offsetSet is a set of offsets in the range of one segment.
type offsetSet struct {
	from uint64
	bits []uint64
}

// reset makes the set an empty one for a segment.
func (s *offsetSet) reset(seg *Segment) {
	s.from, s.bits = seg.From, append(s.bits[:0], make([]uint64, (seg.To-seg.From)/64+1)...)
}

func (s *offsetSet) add(offset uint64) { s.bits[(offset-s.from)/64] |= 1 << ((offset - s.from) % 64) }

func (s *offsetSet) has(offset uint64) bool {
	return s.bits[(offset-s.from)/64]&(1<<((offset-s.from)%64)) != 0
}

// intersect removes the offsets that another set of the same segment lacks.
func (s *offsetSet) intersect(other *offsetSet) {
	for i := range s.bits {
		s.bits[i] &= other.bits[i]
	}
}

func (s *offsetSet) count() (n int) {
	for _, word := range s.bits {
		n += bits.OnesCount64(word)
	}
	return n
}

// descending yields the offsets, the highest first.
func (s *offsetSet) descending(yield func(uint64) bool) {
	for i := len(s.bits) - 1; i >= 0; i-- {
		for word := s.bits[i]; word != 0; {
			bit := bits.Len64(word) - 1
			if word &^= 1 << bit; !yield(s.from + uint64(64*i+bit)) {
				return
			}
		}
	}
}
