package chat

import (
	"cmp"

	"muster/actors/chat/schema"
	"muster/actors/chat/threads"
	"muster/actors/core"
)

// Release 0.4 left deleted replies in a thread's summary, and ended a thread with its parent although no other view had
// its replies. A room from that release passes over its log once to correct both.

// AwaitsRecount reports whether the room has yet to finish that pass, which its timer continues.
func (r *Room) AwaitsRecount() bool {
	return r.Exists() && r.head.Threads != nil && !r.head.Threads.Counted
}

// leavesToRecount reports whether a running pass will count a deleted reply, so that nothing else may.
func (s *Step) leavesToRecount(offset uint64) bool {
	from := s.head.Threads.RecountFrom
	return from != 0 && offset >= from
}

// recountThreads continues the pass. Once it is done, clients fetch the summaries that it has corrected.
func (s *Step) recountThreads() {
	if s.room.buildsThreadIndex() {
		return
	}
	h, state := s.head, s.head.Threads
	from := max(state.RecountFrom, h.First)
	state.RecountFrom = min(from+entriesPerIndexStep, s.lastOffset+1)
	for at, e := range core.Scan[schema.Entry](s.Rows, schema.EntryRow(from), schema.EntryRow(state.RecountFrom)) {
		if at.Offset == state.RecountFrom || len(s.thinned) >= repliesPerStep/repliesPerSummary {
			state.RecountFrom = at.Offset
			break
		}
		if e.IsReply() {
			s.recountReply(e)
		}
	}
	s.WriteHead()
	if state.RecountFrom <= h.Offset {
		s.Out.Unfinished = true
		return
	}
	if state.Corrected != 0 && h.Offset != h.Imported.GetOffset() { // an entry would end the import
		s.Invalidate(state.Corrected)
		s.Invalidate(h.Offset)
	}
	state.Counted = true
	state.RecountFrom = 0
	state.Corrected = 0
}

// recountReply counts a reply in its thread, whose earlier replies the pass has counted.
func (s *Step) recountReply(reply *schema.Entry) {
	m := reply.Message
	t := s.loadThread(m.ReplyTo)
	if t.parent == nil {
		t.recent.Remnant = schema.NewRemnant(m)
		t.parent = t.recent.Remnant
	}
	before := threads.LastReplies(t.parent)
	changed := t.parent == t.recent.Remnant && t.parent.ExtendRemnant(reply)
	s.indexThread(t.parent, before)
	for _, summary := range t.parent.Summaries(reply) {
		deleted := *summary.Deleted
		if number, previous := reply.LinkFor(summary.Member); previous < s.head.First {
			deleted = number - 1 // all earlier ones have expired
		}
		if m.Deleted {
			deleted++
		}
		changed = changed || deleted != *summary.Deleted
		*summary.Deleted = deleted
	}
	if changed || m.Deleted {
		state := s.head.Threads
		state.Corrected = min(cmp.Or(state.Corrected, t.offset), t.offset)
		s.storeThinned(t, m.From)
	}
}
