package muster

import (
	"context"
	"iter"
	"maps"
	"reflect"
	"slices"
	"sync"

	"muster/clients/wire"
)

// ConversationList is the live list of the user's persistent rooms. It reflects changes from all of their devices and
// stays up to date across reconnects.
type ConversationList struct {
	c *Client

	mu    sync.Mutex
	from  *socket // whose word counts
	rows  map[string]*listed
	clock uint64   // counts what is pushed, to tell what came after a question was sent
	ask   []string // rooms to be asked how they stand, as soon as mu is free
	feeds feedSet[Conversation]

	complete bool // the last page has arrived, so the server announces any other conversation

	hearings map[*hearing]struct{}
	unacked  map[string]uint64 // by room
	acking   bool
}

// listed is a room of the list, or one that was there.
type listed struct {
	Conversation
	known bool   // the user belongs to it, and how it stands is known
	told  uint64 // the clock when the server last said so, or that it is not so
	kept  uint64 // the clock when a push last said how the user keeps it
	asked bool   // how it stands is being asked …
	heard uint64 // … and this is the last entry heard of since
	lost  bool   // a restore from a backup has taken back how far the user has read

	settings *wire.ConversationSettings
	first    uint64 // the offset to which a push has trimmed the history, which an older answer would undo

	receipts bool   // the room has them
	ticked   uint64 // the clock when a push last had its ticks
	reload   uint64 // the offset of an entry that has invalidated Last, until a state from after it arrives
}

func newList(c *Client) *ConversationList {
	return &ConversationList{
		c: c, rows: map[string]*listed{}, feeds: feedSet[Conversation]{}, hearings: map[*hearing]struct{}{},
		unacked: map[string]uint64{},
	}
}

// All returns the user's conversations, including hidden ones. Pinned ones come first, the latest pin on top, and then
// the most recently active ones.
func (l *ConversationList) All() []Conversation {
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.all()
}

func (l *ConversationList) all() (all []Conversation) {
	for _, r := range l.rows {
		if r.known {
			all = append(all, r.Conversation)
		}
	}
	slices.SortFunc(all, compareConversations)
	return all
}

// Get returns one conversation, and false if the user is not a member of the room.
func (l *ConversationList) Get(room string) (Conversation, bool) {
	l.mu.Lock()
	defer l.mu.Unlock()
	if r := l.rows[room]; r != nil && r.known {
		return r.Conversation, true
	}
	return Conversation{}, false
}

// ListChange is one change to a ConversationList.
type ListChange struct {
	Kind         Kind         // Enter if the conversation is new, Leave if the user is no longer a member
	Conversation Conversation // for Leave, the last known state
	Before       Conversation // for Enter, the zero value
}

// Changes iterates over the list's changes until ctx ends or the client stops. It starts with an Enter for each
// conversation, in the order of All. Unconsumed changes to one conversation are merged.
func (l *ConversationList) Changes(ctx context.Context) iter.Seq[ListChange] {
	return iterateChanges(ctx, l.c.closed, &l.mu, l.feeds, l.roomIDs, l.next)
}

// roomIDs returns the IDs of the user's conversations, in the order of All. l.mu is held.
func (l *ConversationList) roomIDs() (ids []string) {
	for _, c := range l.all() {
		ids = append(ids, c.Room)
	}
	return ids
}

func (l *ConversationList) next(f *feed[Conversation]) (ListChange, bool) {
	l.mu.Lock()
	defer l.mu.Unlock()
	for {
		room, ok := f.pop()
		if !ok {
			return ListChange{}, false
		}
		before, was := f.seen[room]
		now := l.rows[room]
		is := now != nil && now.known
		switch {
		case is && !was:
			f.seen[room] = now.Conversation
			return ListChange{Kind: Enter, Conversation: now.Conversation}, true
		case is && !reflect.DeepEqual(before, now.Conversation):
			f.seen[room] = now.Conversation
			return ListChange{Kind: Update, Conversation: now.Conversation, Before: before}, true
		case was && !is:
			delete(f.seen, room)
			return ListChange{Kind: Leave, Conversation: before, Before: before}, true
		}
	}
}

// listing is a question for the whole list, whose answer comes in pages.
type listing struct {
	l    *ConversationList
	s    *socket
	sent uint64 // the list's clock then
	seen map[string]bool
}

// connected takes what the answer to connect says of the list. Without it, or if there is more, it asks.
func (l *ConversationList) connected(s *socket, first *wire.ConversationsReply) {
	l.mu.Lock()
	l.from, l.complete = s, false
	q := &listing{l: l, s: s, sent: l.clock, seen: map[string]bool{}}
	for _, r := range l.rows {
		r.asked, r.first = false, 0
	}
	l.mu.Unlock()
	if first == nil {
		q.ask(0)
	} else {
		q.page(first)
	}
}

func (q *listing) ask(before uint64) {
	q.l.c.insist(q.s, func() (*wire.Command, func(*wire.Reply) bool) {
		cmd := &wire.Command{Method: &wire.Command_Conversations{Conversations: &wire.Conversations{Before: before}}}
		return cmd, func(r *wire.Reply) bool {
			q.page(r.GetConversations())
			return true
		}
	})
}

// page takes a part of the list. After the last, a room that was in none is gone, unless a push has told of it since.
func (q *listing) page(m *wire.ConversationsReply) {
	l := q.l
	l.mu.Lock()
	if l.from != q.s {
		l.mu.Unlock()
		return
	}
	for _, v := range slices.Concat(m.GetConversations(), m.GetPinned()) {
		q.seen[v.Room] = true
		r := l.row(v.Room)
		if r.kept <= q.sent {
			l.keeps(r, v.Settings)
		}
		if r.ticked <= q.sent { // they start over if the user has left and joined again
			r.Ticks = Ticks{}
		}
		if r.known || r.told <= q.sent {
			l.stands(r, v, 0)
		}
	}
	if l.complete = !m.GetMore(); l.complete {
		maps.DeleteFunc(l.rows, func(room string, r *listed) bool {
			gone := !q.seen[room] && r.told <= q.sent
			if gone {
				l.feeds.notify(room)
			}
			return gone
		})
	}
	l.settle()
	if list := m.GetConversations(); m.GetMore() && len(list) > 0 {
		q.ask(list[len(list)-1].At)
	}
}

func (l *ConversationList) row(room string) *listed {
	r := l.rows[room]
	if r == nil {
		r = &listed{Conversation: Conversation{Room: room}}
		l.rows[room] = r
	}
	return r
}

// push takes what the server tells by itself.
func (l *ConversationList) push(push *wire.Push) {
	l.mu.Lock()
	l.clock++
	me := l.c.Session().User
	for _, m := range push.GetMessages() {
		l.said(m, me)
	}
	for _, t := range push.GetTicks() {
		r := l.row(t.Room)
		r.Ticks, r.ticked = r.Ticks.risen(t), l.clock
		l.feeds.notify(r.Room)
	}
	for _, t := range push.GetTrimmed() {
		if r := l.rows[t.Room]; r != nil {
			l.trim(r, t.First)
		}
	}
	for _, v := range push.GetConversations() {
		r := l.row(v.Room)
		if v.Gone {
			*r = listed{Conversation: Conversation{Room: v.Room}, told: l.clock}
			l.feeds.notify(v.Room)
			continue
		}
		if v.Settings != nil {
			r.kept = l.clock
			l.keeps(r, v.Settings)
		}
		if v.Epoch != "" {
			l.stands(r, v, 0)
		}
	}
	l.settle()
}

// trim applies that the user can no longer read the entries before an offset.
func (l *ConversationList) trim(r *listed, first uint64) {
	r.first = first
	if r.Last.Offset < first {
		r.Last = RoomMessage{}
		l.feeds.notify(r.Room)
	}
	if r.known && r.UnreadVisible > 0 && (r.Read+1 < first || r.MarkedFrom != 0) {
		l.inquire(r)
	}
}

// keeps takes how the user keeps a conversation.
func (l *ConversationList) keeps(r *listed, m *wire.ConversationSettings) {
	r.settings = m
	r.setSettings(m)
	l.feeds.notify(r.Room)
}

// stands takes how a room stands for the user, from a push or in an answer that may be older than what was pushed. said
// is the read position that the question named. In one log neither the end nor that position goes back.
func (l *ConversationList) stands(r *listed, m *wire.Conversation, said uint64) {
	r.told = l.clock
	now := conversation(m, l.c.serverRevision())
	now.setSettings(r.settings)
	known := r.known && r.Epoch == now.Epoch
	r.receipts = m.Ticks != nil
	if m.Acked < m.Head {
		l.got(r, m.Head)
	}
	if known && r.receipts {
		r.Ticks = r.Ticks.risen(m.Ticks)
		now.Ticks = r.Ticks
	}
	r.lost = known && now.Read < r.Read && said < r.Read
	switch {
	case r.lost, known && now.Head < r.Head && (now.Read > r.Read || r.reload != 0 || r.first != 0),
		known && now.Head == r.Head && max(m.First, 1) < r.first:
		r.first = 0 // the next answer is newer than the trim
		l.inquire(r)
		return
	case known && now.Head < r.Head:
		return
	}
	if !known || now.Head > r.Head {
		for h := range l.hearings {
			h.look(r.Room)
		}
	}
	r.asked = r.asked && r.known // a question about a room that the user was not in has no answer
	r.Conversation, r.known, r.reload = now, true, 0
	l.feeds.notify(r.Room)
}

// said takes a new entry of a room's log.
func (l *ConversationList) said(m *wire.RoomMessage, me string) {
	if removes(m, me) {
		return // the list says so, too
	}
	if r := l.rows[m.Room]; l.complete && (r == nil || !r.known && !r.asked) {
		return // the client has only entered the room, which may be closed or a lobby
	}
	r := l.row(m.Room)
	r.told, r.heard = l.clock, max(r.heard, m.Offset)
	switch {
	case !r.known || m.Offset > r.Head+1:
		l.inquire(r)
		return
	case m.Offset <= r.Head:
		return
	}
	for h := range l.hearings {
		h.take(m)
	}
	r.Head = m.Offset
	if reloadOf(m) != nil {
		r.reload = m.Offset
		if m.Reload == nil { // otherwise the server sends the new state by itself
			l.inquire(r)
		}
	}
	if patch := m.RoomChange.GetDocument(); patch.GetPublic() != "" {
		r.setPublic(patched(&RoomDocument{Public: string(r.Public)}, patch).Public)
	}
	message := m.Body != "" && m.Edits == 0
	if message {
		r.At = instant(m.At)
		l.got(r, m.Offset)
		r.Last = roomMessage(&wire.RoomMessage{
			Room: m.Room, Offset: m.Offset, From: m.From, FromErased: m.FromErased, At: m.At, Preview: m.Preview,
		}, r.Epoch)
	} else if m.Edits != 0 && m.Edits == r.Last.Offset {
		r.Last.Preview, r.Last.Deleted = m.Preview, m.Deleted
	}
	if message && m.From != me {
		r.Unread++
		r.UnreadVisible++
		if slices.Contains(m.Mentions, me) || slices.Contains(m.Mentions, "room") {
			r.Mentions++
		}
	}
	l.feeds.notify(r.Room)
}

// inquire has a room asked how it stands.
func (l *ConversationList) inquire(r *listed) {
	if !r.asked {
		r.asked = true
		l.ask = append(l.ask, r.Room)
	}
}

// settle frees the list, and asks what there is to ask.
func (l *ConversationList) settle() {
	s, ask := l.from, l.ask
	l.ask = nil
	l.mu.Unlock()
	for _, room := range ask {
		l.c.insist(s, func() (*wire.Command, func(*wire.Reply) bool) { return l.inquiry(s, room) })
	}
}

// inquiry asks how a room stands by saying how far the user has read: not at all, which changes nothing, or what the
// server has lost.
func (l *ConversationList) inquiry(s *socket, room string) (*wire.Command, func(*wire.Reply) bool) {
	l.mu.Lock()
	defer l.mu.Unlock()
	r, sent, read := l.row(room), l.clock, &wire.Read{Room: room}
	r.heard = 0
	if r.lost {
		read.Offset = r.Read
	}
	return &wire.Command{Method: &wire.Command_Read{Read: read}}, func(reply *wire.Reply) bool {
		l.mu.Lock()
		l.clock++
		if r := l.row(room); l.from == s && (r.known || r.told <= sent) {
			r.asked = false
			l.stands(r, reply.GetRead(), read.Offset)
			if r.heard > r.Head {
				l.inquire(r)
			}
		}
		l.settle()
		return true
	}
}
