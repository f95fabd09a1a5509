package chat

import (
	"maps"
	"slices"

	"google.golang.org/protobuf/proto"

	"muster/actors/chat/history"
	"muster/actors/chat/schema"
	"muster/actors/chat/threads"
	"muster/actors/core"
	"muster/clients/wire"
)

// threadIndexBudget bounds what one step of indexEarlierThreads writes, in units of about 512 bytes.
const threadIndexBudget = 1000

// hasThreads reports whether new replies stay in their threads.
func (r *Room) hasThreads() bool { return r.settings.GetThreads() && r.head.Threads != nil }

// buildsThreadIndex reports whether entries from before the setting threads have yet to be indexed.
func (r *Room) buildsThreadIndex() bool { return r.head.Threads.GetIndexedFrom() > 1 }

// startThreads gives a room with the setting threads its ThreadState. A room that got the setting at cluster level 0.3
// has none until its next message.
func (s *Step) startThreads() {
	if h := s.head; h.Threads == nil && s.room.settings.GetThreads() {
		last := &schema.LastMessage{Offset: h.LastMessage, At: h.At}
		h.Threads = &schema.ThreadState{IndexedFrom: h.Offset + 1, Last: last, Counted: true}
		h.HasIndexes = true
		s.WriteHead()
	}
}

// threadOf returns the offset of the message whose thread a new one joins, or 0. A private message only refers to it.
func threadOf(m *wire.RoomMessage) uint64 {
	if m.Only != nil {
		return 0
	}
	return m.ReplyTo
}

// parentOf returns the message that the caller's reply joins, or nil. It can be from before they joined. With
// the setting threads, it can also be hidden by a block, if it has replies that are not.
func (s *Step) parentOf(me *schema.Member, replyTo uint64) *schema.Entry {
	if replyTo == 0 {
		return nil
	}
	parent := schema.ReadEntry(s.Rows, replyTo)
	if parent == nil || !parent.IsMessage() || parent.IsPrivate() {
		return nil
	}
	reader := s.reader(me)
	if reader.Knows(parent) || s.room.hasThreads() && parent.LastReply != 0 && !reader.Expired(replyTo) {
		return parent
	}
	return nil
}

// placeReply decides where the caller's new message is shown. With the setting threads, a reply to a reply joins the
// same thread, because nobody would find a thread within a thread. A reply without a parent stays in the room.
func (s *Step) placeReply(me *schema.Member, m *wire.RoomMessage, inRoom bool) {
	if !s.room.hasThreads() {
		return
	}
	parent := s.parentOf(me, threadOf(m))
	if parent == nil {
		return
	}
	target, viewer := parent.Message, me.Number
	if s.In.User == "" { // the backend knows hidden messages, and must see their threads as their author does
		viewer = s.Member(parent.OnlyFor).Number
	}
	parent.ApplyView(viewer)
	if target.ReplyNumber != 0 && target.Replies == 0 && target.Offset >= s.reader(me).Floor {
		m.ReplyTo, parent = target.ReplyTo, s.parentOf(me, target.ReplyTo)
	}
	m.InRoom, m.ThreadOnly = parent != nil && inRoom, parent != nil && !inRoom
}

// linkMessage adds a new message to the indexes, and to the thread of parent unless that is nil.
func (s *Step) linkMessage(e, parent *schema.Entry) {
	if parent != nil {
		before := threads.LastReplies(parent)
		parent.LinkReply(e, s.Member(e.OnlyFor).Number)
		s.indexThread(parent, before)
		s.Write(schema.EntryRow(parent.Message.Offset), parent)
	}
	if s.head.Threads == nil {
		return
	}
	if m := e.Message; parent != nil && (!m.Deleted || !s.leavesToRecount(m.Offset)) { // an import has deleted ones
		for _, summary := range parent.Summaries(e) {
			summary.AddLast(e.Message)
		}
	}
	s.addWaypoint(e)
	if offset := e.Message.Offset; e.IsTopLevel() {
		s.changeTopLevel(offset, topLevelBit(offset), 0)
	}
}

func (s *Step) addWaypoint(e *schema.Entry) {
	if m := e.Message; e.IsWaypoint() {
		s.Write(schema.WaypointRow(m.ReplyTo, m.Offset), &schema.Waypoint{Offset: m.Offset})
	}
}

func topLevelBit(offset uint64) uint64 { return 1 << (offset % schema.TopLevelBlockSize) }

// changeTopLevel sets and clears bits in the block that covers an offset.
func (s *Step) changeTopLevel(offset, set, unset uint64) {
	at, block := schema.TopLevelRow(offset), &schema.TopLevelBlock{}
	existed := s.Rows.Get(at, block)
	switch bits := block.Bits&^unset | set; {
	case bits == block.Bits:
	case bits == 0:
		s.Write(at, nil)
		s.Write(schema.TopLevelMarkerRow(offset), nil)
	default:
		s.Write(at, &schema.TopLevelBlock{Bits: bits})
		if !existed {
			s.Write(schema.TopLevelMarkerRow(offset), &schema.TopLevelBlock{})
		}
	}
}

// unindexMessage removes an entry that is no longer retained from the rows of the setting threads.
func (s *Step) unindexMessage(e *schema.Entry) {
	if m := e.Message; s.head.Threads != nil && e.Gap == nil {
		s.changeTopLevel(m.Offset, 0, topLevelBit(m.Offset))
		if e.IsWaypoint() {
			s.Write(schema.WaypointRow(m.ReplyTo, m.Offset), nil)
		}
		s.touchThread(m.Offset, repliesRemoved)
	}
}

// buildThreadIndex continues to index the log. Once it is done, clients fetch the summaries that they have missed.
func (s *Step) buildThreadIndex() {
	s.indexEarlierThreads()
	importing := s.head.Offset == s.head.Imported.GetOffset() // an entry would end the import
	if !s.room.buildsThreadIndex() && s.room.hasThreads() && !importing {
		s.Invalidate(1)
		s.Invalidate(s.head.Offset)
	}
}

// indexEarlierThreads indexes the next batch of the entries from before the setting threads. It goes backward, so that
// the latest pages are ready first, and a message is reached after all of its replies.
func (s *Step) indexEarlierThreads() {
	if !s.room.buildsThreadIndex() {
		return
	}
	h, state := s.head, s.head.Threads
	to := state.IndexedFrom - 1
	from := max(to-min(to, entriesPerIndexStep)+1, h.First)
	var batch []*schema.Entry
	for _, e := range core.Scan[schema.Entry](s.Rows, schema.EntryRow(min(from, to+1)), schema.EntryRow(to)) {
		batch = append(batch, e)
	}
	b := threadBatch{Step: s, parents: map[uint64]*schema.Entry{}, blocks: map[uint64]uint64{}}
	b.followed = map[followKey]bool{}
	for _, e := range slices.Backward(batch) {
		if b.cost >= threadIndexBudget {
			from = e.Message.Offset + 1
			break
		}
		b.add(e)
	}
	for _, start := range slices.Sorted(maps.Keys(b.blocks)) {
		s.changeTopLevel(start, b.blocks[start], 0)
	}
	if state.IndexedFrom = from; from <= h.First {
		state.IndexedFrom = 1
	}
	s.Out.Unfinished = s.Out.Unfinished || s.In.Timer && s.room.buildsThreadIndex()
	s.WriteHead()
}

// threadBatch collects the changes of one step of indexEarlierThreads, so that it reads and writes each row once.
type threadBatch struct {
	*Step
	parents  map[uint64]*schema.Entry // nil for those that have expired
	blocks   map[uint64]uint64        // TopLevelBlock.Bits by the block's first offset
	followed map[followKey]bool
	cost     int
}

type followKey struct {
	parent uint64
	user   string
}

func (b *threadBatch) add(e *schema.Entry) {
	if !e.IsMessage() {
		return
	}
	m, thread := e.Message, e.Message.Offset
	if e.IsTopLevel() {
		b.blocks[m.Offset-m.Offset%schema.TopLevelBlockSize] |= topLevelBit(m.Offset)
	}
	if e.LastReply != 0 {
		b.follow(m.From, thread, m.Offset, 0)
	}
	if e.IsReply() {
		thread = m.ReplyTo
		parent := b.parent(thread)
		if parent == nil || parent.IsReply() {
			b.keepInRoom(m.Offset)
		}
		if parent == nil {
			return
		}
		for _, summary := range parent.Summaries(e) {
			summary.AddEarlier(m)
		}
		b.addWaypoint(e)
		b.follow(m.From, thread, m.Offset, m.Offset)
	}
	for _, user := range mentionedByName(e) {
		b.follow(user, thread, m.Offset, 0)
	}
}

// keepInRoom sets in_room for a reply to a reply or to an expired message. No thread that the room shows has it.
func (b *threadBatch) keepInRoom(offset uint64) {
	b.parent(offset).Message.InRoom = true
	b.blocks[offset-offset%schema.TopLevelBlockSize] |= topLevelBit(offset)
}

// parent returns a message that the step will store, or nil.
func (b *threadBatch) parent(offset uint64) *schema.Entry {
	parent, known := b.parents[offset]
	if known {
		return parent
	}
	if e := new(schema.Entry); b.Rows.Get(schema.EntryRow(offset), e) && e.IsMessage() {
		parent, b.cost = e, b.cost+2+history.Weight(e.Message)/512
		b.Write(schema.EntryRow(offset), e)
	}
	b.parents[offset] = parent
	return parent
}

func (b *threadBatch) follow(user string, parent, at, read uint64) {
	key, m := followKey{parent, user}, b.Member(user)
	// An import adds its members last.
	if b.followed[key] || !m.IsMember() && (b.head.Imported == nil || proto.Size(m) == 0) {
		return
	}
	b.followed[key] = true
	b.cost++
	if !m.Reactor {
		b.cost += 2 + proto.Size(m)/256 // the member's row is written twice
	}
	if f := b.followEarlier(user, parent, at, read); f != nil && b.head.Threads.Replies > 0 {
		f.Read = max(f.Read, core.Read[schema.ThreadPosition](b.Rows, schema.PositionRow(parent, f.Member)).Read)
		if len(b.loadThread(parent).recent.Offsets) > 0 { // it has had replies since the switch
			b.touchThread(parent, repliesAdded)
		}
	}
}
