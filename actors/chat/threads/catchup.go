package threads

import (
	"cmp"
	"slices"

	"google.golang.org/protobuf/proto"

	"muster/actors/chat/history"
	"muster/actors/chat/schema"
	"muster/actors/core"
)

// The bounds on one step of a pass over the log.
const (
	entriesPerStep = 500
	backfillBudget = 1000 // what it writes, in units of about 512 bytes
)

// IsBehind reports whether a room needs CatchUp.
func IsBehind(h *schema.Head) bool { return awaitsBackfill(h) || AwaitsRecount(h) }

func awaitsBackfill(h *schema.Head) bool { return h.Threads.GetIndexedFrom() > 1 }

// AwaitsRecount reports whether a room of release 0.4 has yet to correct its threads.
func AwaitsRecount(h *schema.Head) bool { return h.Threads != nil && !h.Threads.Counted }

// CatchUp continues the backfill, or else the recount. Once either is done, clients fetch the summaries again.
func (s *Step) CatchUp() {
	h, changedFrom := s.Head, uint64(0)
	if awaitsBackfill(h) {
		s.Backfill()
		if !awaitsBackfill(h) && s.Enabled() {
			changedFrom = 1
		}
	} else {
		changedFrom = recount{s}.run()
	}
	if changedFrom != 0 && h.Offset != h.Imported.GetOffset() { // an entry would end the import
		s.Room.Invalidate(changedFrom)
		s.Room.Invalidate(h.Offset)
	}
	s.Out.Unfinished = s.Out.Unfinished || IsBehind(h)
}

// backfill indexes the entries from before the setting threads, which are those before ThreadState.IndexedFrom. It goes
// backward, so that the latest pages are ready first, and a message is reached after all of its replies.
type backfill struct {
	index
	cost int // of this step; see backfillBudget
}

// Backfill indexes the next batch of the entries from before the setting threads, if there are any.
func (s *Step) Backfill() {
	if !awaitsBackfill(s.Head) {
		return
	}
	b, state := backfill{index: index{s}}, s.Head.Threads
	to := state.IndexedFrom - 1
	from := max(to-min(to, entriesPerStep)+1, s.Head.First)
	batch := core.ReadRange[schema.Entry](s.Rows, schema.EntryRow(from), schema.EntryRow(to), entriesPerStep)
	for _, e := range slices.Backward(batch) {
		if b.cost >= backfillBudget {
			from = e.Message.Offset + 1
			break
		}
		if e.IsMessage() {
			b.addEarlier(e)
		}
	}
	if state.IndexedFrom = from; from <= s.Head.First {
		state.IndexedFrom = 1
	}
	s.Room.WriteHead()
}

func (b *backfill) addEarlier(e *schema.Entry) {
	m, offset := e.Message, e.Message.Offset
	if e.IsTopLevel() {
		b.setTopLevel(m.Offset, true)
	}
	if e.LastReply != 0 {
		b.follow(m.From, offset, m.Offset, 0)
	}
	if e.IsReply() {
		offset = m.ReplyTo
		parent := b.rewrite(offset)
		if parent == nil || parent.IsReply() { // no thread that the room shows has the reply
			b.ShowInRoom(b.rewrite(m.Offset))
		}
		if parent == nil {
			return
		}
		for _, summary := range parent.Summaries(e) {
			summary.AddEarlier(m)
		}
		b.addWaypoint(e)
		b.follow(m.From, offset, m.Offset, m.Offset)
	}
	for _, user := range mentionedByName(e) {
		b.follow(user, offset, m.Offset, 0)
	}
}

// rewrite returns a message that the step will store, or nil if it has expired.
func (b *backfill) rewrite(offset uint64) *schema.Entry {
	at := schema.EntryRow(offset)
	e := core.Find[schema.Entry](b.Rows, at)
	if e == nil || !e.IsMessage() {
		return nil
	}
	if b.Rows.Written(at) == nil {
		b.cost += 2 + history.Weight(e.Message)/512
	}
	b.Room.Write(at, e)
	return e
}

func (b *backfill) follow(user string, parent, at, read uint64) {
	m := b.Room.Member(user)
	if !m.IsMember() && (b.Head.Imported == nil || proto.Size(m) == 0) { // an import adds its members last
		return
	}
	if b.Rows.Written(schema.FollowerRow(parent, m.Number)) == nil {
		b.cost++
	}
	if !m.Reactor {
		b.cost += 2 + proto.Size(m)/256 // their member's row changes too
	}
	if f := followers(b.index).addEarlier(user, parent, at, read); f != nil && b.Head.Threads.Replies > 0 {
		f.Read = max(f.Read, core.Read[schema.ThreadPosition](b.Rows, schema.PositionRow(parent, f.Member)).Read)
		if len(readRecent(b.Rows, parent).Offsets) > 0 { // it has had replies since the switch
			rounds(b.index).touch(parent, repliesAdded)
		}
	}
}

// recount passes once over the log of a room from release 0.4. That left deleted replies in a thread's summary, and
// ended a thread with its parent although no other view had its replies.
type recount struct{ *Step }

// leavesToRecount reports whether a running pass will count a deleted reply, so that nothing else may.
func leavesToRecount(h *schema.Head, offset uint64) bool {
	return h.Threads.RecountFrom != 0 && offset >= h.Threads.RecountFrom
}

// run continues the pass. Once that is done, it returns the first parent that it has corrected, or 0.
func (r recount) run() (corrected uint64) {
	h, state := r.Head, r.Head.Threads
	from := max(state.RecountFrom, h.First)
	state.RecountFrom = from + entriesPerStep
	for at, e := range core.Scan[schema.Entry](r.Rows, schema.EntryRow(from), schema.EntryRow(state.RecountFrom-1)) {
		if len(r.thinned) >= RepliesPerStep/repliesPerSummary {
			state.RecountFrom = at.Offset
			break
		}
		if e.IsReply() {
			r.countReply(e)
		}
	}
	r.Room.WriteHead()
	if state.RecountFrom > h.Offset {
		corrected = state.Corrected
		state.Counted = true
		state.RecountFrom = 0
		state.Corrected = 0
	}
	return corrected
}

// countReply counts a reply in its thread, whose earlier replies the pass has counted.
func (r recount) countReply(reply *schema.Entry) {
	m := reply.Message
	t := r.load(m.ReplyTo)
	if t.parent == nil {
		t.recent.Remnant = schema.NewRemnant(m)
		t.parent = t.recent.Remnant
	}
	before := LastReplies(t.parent)
	changed := t.parent == t.recent.Remnant && t.parent.ExtendRemnant(reply)
	r.Reindex(t.parent, before)
	for _, summary := range t.parent.Summaries(reply) {
		deleted := *summary.Deleted
		if number, previous := reply.LinkFor(summary.Member); previous < r.Head.First {
			deleted = number - 1 // all earlier ones have expired
		}
		if m.Deleted {
			deleted++
		}
		changed = changed || deleted != *summary.Deleted
		*summary.Deleted = deleted
	}
	if changed || m.Deleted {
		state := r.Head.Threads
		state.Corrected = min(cmp.Or(state.Corrected, t.offset), t.offset)
		summaries(r).storeThinned(t, m.From)
	}
}
