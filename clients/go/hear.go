package muster

import (
	"cmp"
	"context"
	"errors"
	"iter"
	"slices"

	"muster/clients/wire"
)

// hearing is one loop over what is said in all conversations. What the server pushes waits here; where that is not all,
// or too much, the room's log is read.
type hearing struct {
	*feed[Position]                     // of the rooms whose log is to be read; how far each was given
	waiting         []*wire.RoomMessage // of other rooms, without gaps
	bytes           int
}

// Messages iterates over the messages of all the user's conversations, entered or not. Each room's messages arrive once
// and in order, across reconnects, and a slow reader uses no extra memory. after returns the position to start from
// when a conversation first appears. If it is nil, iteration starts at the first unread message. The iterator ends with
// an error when ctx ends or the client stops.
//
// A program that runs on one device needs no storage of its own: it can record its progress with Client.Read.
func (l *ConversationList) Messages(
	ctx context.Context, after func(Conversation) Position,
) iter.Seq2[RoomMessage, error] {
	if after == nil {
		after = func(c Conversation) Position { return Position{c.Epoch, c.Read} }
	}
	return func(yield func(RoomMessage, error) bool) {
		h := &hearing{feed: newFeed[Position]()}
		l.mu.Lock()
		for _, room := range l.roomIDs() {
			h.add(room)
		}
		l.hearings[h] = struct{}{}
		l.mu.Unlock()
		defer func() {
			l.mu.Lock()
			delete(l.hearings, h)
			l.mu.Unlock()
		}()
		for ctx.Err() == nil && !isDone(l.c.closed) {
			m, rooms := l.hear(h)
			switch {
			case m != nil:
				if !yield(roomMessage(m, h.seen[m.Room].Epoch), nil) {
					return
				}
			case len(rooms) > 0:
				if !l.readLogs(ctx, h, rooms, after, yield) {
					return
				}
			default:
				h.await(ctx, l.c.closed)
			}
		}
		yield(RoomMessage{}, cmp.Or(ctx.Err(), l.c.Err()))
	}
}

// The bounds on the number of rooms in one histories command. Fewer rooms are read singly, in larger pages.
const minHistories, maxHistories = 4, 50

// hear returns some rooms whose logs are to be read, or else the next message that waits.
func (l *ConversationList) hear(h *hearing) (_ *wire.RoomMessage, rooms []Conversation) {
	l.mu.Lock()
	defer l.mu.Unlock()
	for room, ok := h.pop(); ok; room, ok = h.pop() {
		if r := l.rows[room]; r != nil && r.known {
			if rooms = append(rooms, r.Conversation); len(rooms) == maxHistories {
				break
			}
		}
	}
	for len(rooms) == 0 && len(h.waiting) > 0 {
		m := h.waiting[0]
		h.drop(1)
		if at := h.seen[m.Room]; m.Offset == at.Offset+1 {
			h.seen[m.Room] = Position{at.Epoch, m.Offset}
			return m, nil
		}
	}
	return nil, rooms
}

// readLogs yields the entries of some rooms that the loop has not seen, and returns false when it has ended. It reads
// many rooms with one command, which leaves the rate limit to what is on screen.
func (l *ConversationList) readLogs(
	ctx context.Context, h *hearing, rooms []Conversation, after func(Conversation) Position,
	yield func(RoomMessage, error) bool,
) bool {
	var behind []*wire.RoomOffset
	for _, c := range rooms {
		if _, begun := h.seen[c.Room]; !begun {
			h.seen[c.Room] = after(c)
		}
		if at := h.seen[c.Room]; at != (Position{c.Epoch, c.Head}) {
			behind = append(behind, &wire.RoomOffset{Room: c.Room, After: at.Offset})
		}
	}
	var pages []*wire.HistoryReply
	if len(behind) >= minHistories { // if it fails, each room reports its own error
		cmd := &wire.Command{Method: &wire.Command_Histories{Histories: &wire.Histories{Rooms: behind}}}
		reply, _ := l.c.Commands().sendIdempotent(ctx, cmd)
		pages = reply.GetHistories().GetPages()
	}
	for i, room := range behind {
		at := h.seen[room.Room]
		if i < len(pages) && pages[i].Error == nil && (at.Epoch == "" || at.Epoch == pages[i].Epoch) {
			page := pages[i]
			for _, m := range page.Messages {
				if !yield(roomMessage(m, page.Epoch), nil) {
					return false
				}
			}
			h.seen[room.Room] = (Position{page.Epoch, max(at.Offset, page.To)})
			if !page.More {
				continue
			}
		}
		if !l.readLog(ctx, h, room.Room, yield) {
			return false
		}
	}
	return true
}

// readLog is readLogs for one room.
func (l *ConversationList) readLog(
	ctx context.Context, h *hearing, room string, yield func(RoomMessage, error) bool,
) bool {
	at := h.seen[room]
	defer func() { h.seen[room] = at }()
	for m, err := range l.c.log(ctx, room, &at) {
		if errors.Is(err, &Error{Code: wire.CodeUnknownTarget}) || errors.Is(err, &Error{Code: wire.CodeExpired}) {
			return true // the user does not belong to it any more
		}
		if !yield(m, err) || err != nil {
			return false
		}
	}
	return true
}

// take has a message wait that follows on what was told of its room before.
func (h *hearing) take(m *wire.RoomMessage) {
	h.waiting = append(h.waiting, m)
	h.bytes += len(m.Body)
	if len(h.waiting) > tailMost || h.bytes > tailBytes {
		for _, m := range h.waiting {
			h.add(m.Room)
		}
		h.drop(len(h.waiting))
	}
	signal(h.wake)
}

// look has the log of a room read, which has what waits, too.
func (h *hearing) look(room string) {
	h.waiting = slices.DeleteFunc(h.waiting, func(m *wire.RoomMessage) bool {
		if m.Room == room {
			h.bytes -= len(m.Body)
		}
		return m.Room == room
	})
	h.add(room)
}

// drop takes the first of what waits away.
func (h *hearing) drop(n int) {
	for _, m := range h.waiting[:n] {
		h.bytes -= len(m.Body)
	}
	clear(h.waiting[:n])
	h.waiting = h.waiting[n:]
}
