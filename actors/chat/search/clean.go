package search

import "muster/actors/chat/schema"

// maxTrimmedSegments is the number of segments that one step deletes.
const maxTrimmedSegments = 8

// clean continues a pass over the index, which removes the trimmed entries and then updates the stale ones in ascending
// order. Entries that become stale behind it wait for the next pass, so edits cannot keep one segment busy.
func (s *Step) clean() {
	st, index := s.store(), s.Head.Search
	s.changed = true
	if index.CleanFrom == 0 && index.From < s.Head.First {
		s.removeTrimmed()
		return
	}
	for _, stale := range st.staleMarkers(index.CleanFrom, maxOffset) {
		if stale.Offset < index.From {
			s.deleteMarkers(stale.Offset, index.From-1)
		} else {
			s.refresh(st.segmentAt(stale.Offset), stale.Offset)
		}
		return
	}
	index.Stale, index.CleanAt, index.CleanFrom = false, 0, 0
	for range st.staleMarkers(0, maxOffset) {
		index.Stale, index.CleanAt = true, s.Now+staleDelay
		break
	}
}

// removeTrimmed removes the entries that the log no longer has, or as many of them as fit into the step.
func (s *Step) removeTrimmed() {
	st, index, first := s.store(), s.Head.Search, s.Head.First
	s.changed = true
	for n := 0; index.From < first && index.From <= index.To; n++ {
		if n == maxTrimmedSegments {
			return
		}
		seg := st.segmentAt(index.From)
		if seg.To >= first {
			s.writeSegment(st.load(seg).filter(first, seg.To, nil))
		}
		s.deleteSegment(seg)
		index.From = seg.To + 1
	}
	index.From, index.To, index.CleanFrom = first, max(index.To, first-1), 1
}

// refresh indexes a batch of a segment's stale entries again, starting at an offset. If earlier edits have made the
// segment too large, it splits the segment instead.
func (s *Step) refresh(seg *Segment, from uint64) {
	st := s.store()
	old := st.load(seg)
	s.deleteSegment(seg)
	if seg.Bytes > sizes.segment && seg.From < seg.To {
		middle := (seg.From + seg.To) / 2
		s.writeSegment(old.filter(seg.From, middle, nil))
		s.writeSegment(old.filter(middle+1, seg.To, nil))
		return
	}
	b, refreshed := s.newBatch(1), &offsetSet{}
	refreshed.reset(seg)
	for at, stale := range st.staleMarkers(from, seg.To) {
		if !b.add(schema.ReadEntry(s.Rows, stale.Offset)) {
			break
		}
		refreshed.add(stale.Offset)
		s.Rows.Write(at, nil)
		s.Head.Search.CleanFrom = stale.Offset + 1
	}
	updated := old.filter(seg.From, seg.To, refreshed)
	if len(b.occurrences) > 0 {
		updated = merge(seg.From, seg.To, updated, b.segment(seg.From, seg.To))
	}
	s.writeSegment(updated)
}
