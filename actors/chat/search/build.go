package search

import (
	"bytes"
	"cmp"
	"encoding/binary"
	"slices"

	"muster/actors/chat/schema"
	"muster/actors/chat/search/query"
	"muster/clients/wire"
)

// sizes bound the rows of an index, and with them the time and the proposal of one step. Only tests change them.
var sizes = struct {
	page    int    // bytes from which a page is full
	segment uint32 // bytes up to which segments are merged
	span    uint64 // offsets up to which segments are merged

	minBatch   uint64 // unindexed entries that are worth a segment
	busyBatch  uint64 // unindexed entries that are indexed without delay
	maxBatch   int    // entries that one step indexes
	batchBytes uint64 // their size, unless a single entry is larger
}{
	page: 4 << 10, segment: 256 << 10, span: 1 << 16,
	minBatch: 32, busyBatch: 256, maxBatch: 512, batchBytes: 64 << 10,
}

// indexedContents returns the versions of an entry's content that belong in the index: the message's, and those that
// only a blocked user sees. An open streamed message is indexed once it has ended. e may be nil.
func indexedContents(e *schema.Entry) []*wire.RoomMessage {
	if e == nil || !e.IsMessage() || e.Message.Open {
		return nil
	}
	contents := []*wire.RoomMessage{e.Message}
	for _, v := range e.Views {
		if private := e.PrivateContent(v.Member); private != nil {
			contents = append(contents, private)
		}
	}
	return contents
}

// batch collects the terms of entries. Sorting their occurrences is several times faster than a map, because most terms
// of a small batch occur only once.
type batch struct {
	extractor   query.Extractor
	terms       []byte // concatenated
	occurrences []occurrence
	entries     int
	bytes       uint64
}

// occurrence is a term of an entry.
type occurrence struct {
	prefix     uint64 // the term's first bytes, which decide most comparisons
	offset     uint64
	start, end uint32 // in batch.terms
}

func newBatch(fields *query.Fields) *batch { return &batch{extractor: query.Extractor{Fields: fields}} }

// add adds an entry, which may be nil, after those with lower offsets. It returns false instead if the batch is full.
func (b *batch) add(e *schema.Entry) bool {
	size := uint64(0)
	if e != nil {
		size = e.Size()
	}
	if b.entries == sizes.maxBatch || b.entries > 0 && b.bytes+size > sizes.batchBytes {
		return false
	}
	b.entries, b.bytes = b.entries+1, b.bytes+size
	for _, content := range indexedContents(e) {
		for term := range query.Terms(b.extractor.Text(content)) {
			var prefix [8]byte
			copy(prefix[:], term)
			start := uint32(len(b.terms))
			b.terms = append(b.terms, term...)
			b.occurrences = append(b.occurrences,
				occurrence{binary.BigEndian.Uint64(prefix[:]), e.Message.Offset, start, uint32(len(b.terms))})
		}
	}
	return true
}

func (b *batch) term(o occurrence) []byte { return b.terms[o.start:o.end] }

// segment returns the batch as a segment for an inclusive range, which must include its entries.
func (b *batch) segment(from, to uint64) *segment {
	slices.SortFunc(b.occurrences, func(x, y occurrence) int {
		if x.prefix != y.prefix {
			return cmp.Compare(x.prefix, y.prefix)
		}
		return cmp.Or(bytes.Compare(b.term(x), b.term(y)), cmp.Compare(x.offset, y.offset))
	})
	w := newSegmentWriter(from, to)
	var offsets []uint64
	for i, o := range b.occurrences {
		offsets = append(offsets, o.offset)
		if i+1 == len(b.occurrences) || !bytes.Equal(b.term(o), b.term(b.occurrences[i+1])) {
			w.add(b.term(o), slices.Compact(offsets))
			offsets = offsets[:0]
		}
	}
	return &w.segment
}

// merge combines segments into one for an inclusive range. It is fastest if the oldest comes first.
func merge(from, to uint64, segments ...*segment) *segment {
	var readers []*termReader
	for _, seg := range segments {
		if r := (&termReader{from: seg.From, pages: seg.pages}); r.next() {
			readers = append(readers, r)
		}
	}
	w := newSegmentWriter(from, to)
	var term []byte
	var offsets []uint64
	for len(readers) > 0 {
		least := slices.MinFunc(readers, func(a, b *termReader) int { return bytes.Compare(a.term, b.term) })
		term, offsets = append(term[:0], least.term...), offsets[:0]
		for i := 0; i < len(readers); i++ {
			if r := readers[i]; bytes.Equal(r.term, term) {
				if offsets = r.appendOffsets(offsets); !r.next() {
					readers = slices.Delete(readers, i, i+1)
					i--
				}
			}
		}
		if !slices.IsSorted(offsets) {
			slices.Sort(offsets)
		}
		w.add(term, offsets)
	}
	return &w.segment
}

// filter returns a part of a segment, without the offsets in removed, which may be nil.
func (seg *segment) filter(from, to uint64, removed *offsetSet) *segment {
	drop := func(offset uint64) bool { return offset < from || offset > to || removed != nil && removed.has(offset) }
	w := newSegmentWriter(from, to)
	var offsets []uint64
	for r := (&termReader{from: seg.From, pages: seg.pages}); r.next(); {
		if offsets = slices.DeleteFunc(r.appendOffsets(offsets[:0]), drop); len(offsets) > 0 {
			w.add(r.term, offsets)
		}
	}
	return &w.segment
}

// chooseMerge returns the stored segments to merge with a new one that follows them, the newest first.
//
// A segment is merged once the newer ones have three times its size, so each entry is rewritten only a few times. From
// half of the maximum size on, a segment is final.
func (st store) chooseMerge(newest *Segment) []*Segment {
	const overhead = 64 // so that empty segments are merged too
	var candidates []*Segment
	total, chosen := newest.Bytes+overhead, 0
	for _, seg := range st.segmentsFrom(newest.From - 1) {
		size := seg.Bytes + overhead
		if size >= sizes.segment/2 || newest.To-seg.From >= sizes.span {
			break
		}
		if total+size > sizes.segment {
			return candidates
		}
		if candidates = append(candidates, seg); 3*size <= total || total+size >= sizes.segment*3/4 {
			chosen = len(candidates)
		}
		total += size
	}
	return candidates[:chosen]
}
