package chat

import (
	"cmp"
	"time"

	"google.golang.org/protobuf/proto"

	"muster/actors/core"
)

// What a room keeps of its log if its settings do not say.
const (
	keepFor   = 90 * 24 * time.Hour
	keepBytes = 1 << 30
)

// Entries that go in one step: when there is nothing else to do, and beside a new one.
const (
	trimAtOnce = 200
	trimBeside = 4
)

// size is what an entry counts in keep_bytes.
func (e *Entry) size() uint64 {
	return uint64(100 + len(e.Said.Body) + len(e.Said.Preview) + len(e.Said.Text))
}

func (s *step) keepMs() int64 {
	return int64(cmp.Or(s.settings.GetKeepMs(), uint64(keepFor.Milliseconds())))
}

// ends is when what was written at a time is to go: a little late, so that many go at once.
func (s *step) ends(at int64) int64 { return at + s.keepMs() + s.keepMs()/1000 }

// trim drops up to n of the oldest entries that are not to be kept any more, and returns when there are others; 0:
// there are none.
func (s *step) trim(n uint64) (next int64) {
	h, first, most := &s.head, s.head.First, cmp.Or(s.settings.GetKeepBytes(), keepBytes)
	s.rows.Each(entryRow(first), entryRow(h.Offset), func(at core.Row, read func(proto.Message)) bool {
		e := &Entry{}
		read(e)
		written := int64(e.Said.At)
		switch {
		case written+s.keepMs() > s.now && h.Bytes <= most:
			next = s.ends(written)
			return false
		case at.Offset == first+n:
			next = s.now + 1
			return false
		}
		s.put(at, nil)
		s.dropReactions(e)
		h.First, h.Trimmed, h.Bytes = at.Offset+1, e.Said.Count, h.Bytes-min(h.Bytes, e.size())
		return true
	})
	return next
}

// trimBeside makes room for a new message. So a log that is full does not grow, however busy the room is.
func (s *step) trimBeside() {
	late := s.head.Due <= s.now
	if !late && s.head.Bytes <= cmp.Or(s.settings.GetKeepBytes(), keepBytes) {
		return
	}
	if next := s.trim(trimBeside); late && s.head.Telling == "" {
		s.wakeAt(max(next, s.now+time.Minute.Milliseconds()))
	}
}
