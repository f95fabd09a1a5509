package muster

import (
	"slices"

	"muster/clients/wire"
)

// This file updates saved windows with the command sync, after the list has shown which of them are behind.

const (
	maxSyncedWindows = 10 // in one request
	maxQuietGap      = 20 // a muted or hidden room that is further behind gets no new messages
)

// backlog is the state of a saved window that is behind its room's log. Such a window is not shown.
type backlog struct {
	head    Position // the latest entry that is known to exist; zero if the room is not in the list
	quiet   bool     // the room is muted or hidden
	started bool     // a page has been applied
	failed  bool     // it is not requested again until the next sync of the list
}

// noteHead records that the room's log has reached a position.
func (w *savedWindow) noteHead(head Position) {
	if w.backlog == nil && (head.Epoch != w.head.Epoch || head.Offset > w.head.Offset) {
		w.backlog = &backlog{}
	}
	if b := w.backlog; b != nil && (head.Epoch != b.head.Epoch || head.Offset > b.head.Offset) {
		b.head = head
	}
}

// compareWithRow holds back a room's window if a row of a sync shows that it is behind.
func (s *savedWindows) compareWithRow(m *wire.Conversation) {
	s.update(m.Room, func(w *savedWindow) bool {
		w.noteHead(Position{m.Epoch, m.Head})
		w.trim(m.First)
		return true
	})
}

// compareWithList holds back the windows that are behind their rows, and those that have none.
func (s *savedWindows) compareWithList(row func(room string) (head Position, quiet bool)) {
	s.mu.Lock()
	defer s.mu.Unlock()
	for _, w := range s.list {
		head, quiet := row(w.room)
		w.noteHead(head)
		if w.backlog != nil {
			w.backlog.quiet, w.backlog.failed = quiet, false
		}
	}
}

// trim drops the messages before the first offset that the user can read.
func (w *savedWindow) trim(first uint64) {
	if !w.startsAtOrAfter(first) {
		expired := func(m RoomMessage) bool { return m.Offset < first }
		w.state.Messages, w.state.Older = slices.DeleteFunc(w.state.Messages, expired), false
	}
}

// updateSavedWindows updates the windows that are behind, once the open timelines have caught up.
func (c *Client) updateSavedWindows(s *socket) {
	var open []*Timeline
	for _, r := range c.allRooms() {
		r.eachTimeline(func(t *Timeline) { open = append(open, t) })
	}
	for _, t := range open {
		for state := range t.Changes(s.ctx) {
			if state.Status == ViewReady || state.Status == ViewFailed {
				break
			}
		}
	}
	c.requestSavedWindows(s)
}

// requestSavedWindows sends one request at a time until no window is behind.
func (c *Client) requestSavedWindows(s *socket) {
	asked := c.saved.nextRequest()
	if len(asked) == 0 {
		return
	}
	m := &wire.Sync{}
	for _, a := range asked {
		m.Rooms = append(m.Rooms, a.held)
	}
	c.retryOnOr(s, func() (*wire.Command, func(*wire.Reply) bool) {
		return &wire.Command{Method: &wire.Command_Sync{Sync: m}}, func(r *wire.Reply) bool {
			updates := r.GetSync().GetRooms()
			for i, u := range updates[:min(len(updates), len(asked))] {
				a := asked[i]
				c.saved.update(u.Room, func(w *savedWindow) bool {
					replaced := w != a.window || w.backlog == nil
					return replaced || w.applyUpdate(a.held, u)
				})
			}
			if len(updates) > 0 && !isDone(s.retired) {
				c.requestSavedWindows(s)
			}
			return true
		}
	}, func(*Error) { // for example, the token no longer allows history
		for _, a := range asked {
			c.saved.take(a.held.Room)
		}
	})
}

// windowRequest is the part of a sync that is for one window.
type windowRequest struct {
	window *savedWindow
	held   *wire.SyncRoom
}

// nextRequest describes some of the windows that are behind, the most recently closed first.
func (s *savedWindows) nextRequest() (asked []windowRequest) {
	s.mu.Lock()
	defer s.mu.Unlock()
	for _, w := range slices.Backward(s.list) {
		if w.backlog != nil && !w.backlog.failed && len(asked) < maxSyncedWindows {
			asked = append(asked, windowRequest{w, w.describe()})
		}
	}
	return asked
}

func (w *savedWindow) describe() *wire.SyncRoom {
	b, messages := w.backlog, w.state.Messages
	held := &wire.SyncRoom{Room: w.room, Epoch: w.head.Epoch, From: w.head.Offset + 1, After: w.head.Offset}
	if len(messages) > 0 {
		held.From = messages[0].Offset
	}
	if w.state.Newer || b.quiet && b.head.Offset > w.head.Offset+maxQuietGap {
		return held
	}
	held.Limit = maxSavedMessages
	if i := slices.IndexFunc(messages, func(m RoomMessage) bool { return m.Open }); i >= 0 && !b.started {
		held.After = messages[i].Offset - 1 // chunks are not entries, so only the message itself has them
	}
	return held
}

// applyUpdate applies the reply to held, and reports whether to keep the window.
func (w *savedWindow) applyUpdate(held *wire.SyncRoom, u *wire.SyncedRoom) bool {
	if u.Error != nil {
		w.backlog.failed = true
		return u.Error.Retryable
	}
	skipped := u.From > held.After+1
	messages := slices.DeleteFunc(w.state.Messages, func(m RoomMessage) bool { return m.Offset > held.After })
	if u.Discard || skipped && held.Limit > 0 {
		messages, w.state.Older, w.state.keys = nil, u.From > u.First, nil
	}
	for _, e := range u.Changed {
		i := slices.IndexFunc(messages, func(m RoomMessage) bool { return m.Offset == e.Offset })
		if i >= 0 && isMessage(e) {
			messages[i] = roomMessage(e, u.Epoch)
		} else if i >= 0 {
			messages = slices.Delete(messages, i, i+1)
		}
	}
	for _, e := range u.Messages {
		if w.state.filter.selects(e) {
			messages = append(messages, roomMessage(e, u.Epoch))
		}
	}
	w.setMessages(messages)
	w.trim(u.First)
	w.state.Newer = w.state.Newer || skipped && held.Limit == 0
	w.head, w.backlog.started = Position{u.Epoch, u.To}, true
	pushed := w.backlog.head // an entry may have overtaken the reply
	if u.To >= u.Head && (pushed.Epoch != u.Epoch || pushed.Offset <= u.To) {
		w.backlog = nil
	} else if u.To <= held.After { // asking again would not end
		w.backlog.failed = true
	}
	return len(w.state.Messages) > 0 || !w.state.Older && !w.state.Newer
}
