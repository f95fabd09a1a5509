package muster

import (
	"cmp"
	"context"
	"fmt"
	"iter"
	"slices"
	"sync"
	"time"

	"muster/clients/wire"
)

// Timeline is the part of a persistent room's messages that is on screen. It shows what History would return now: it
// applies edits, deletions, reactions and streamed text, and follows erasures, expiry, restores and changes of access.
// Create it with Client.OpenTimeline.
type Timeline struct {
	c    *Client
	room *Room
	user string
	ctx  context.Context // ends with the timeline
	stop context.CancelFunc
	wake chan struct{}
	jobs chan func()

	// These belong to the timeline's goroutine.
	log        logWindow
	markedRead Position
	markedAt   time.Time

	mu      sync.Mutex
	inbox   []*wire.Push // not applied yet
	sends   []*Call      // the user's messages that the window does not have yet
	stale   bool         // entries may be missing from the inbox
	visible bool
	state   TimelineState
	cursor  Position      // the last entry that state reflects
	changed chan struct{} // closed when state is replaced
}

// TimelineState is what a Timeline shows at one moment. Treat it as read-only, because successive states share memory.
type TimelineState struct {
	// Messages holds the loaded messages, oldest first, including deleted ones. It has no other entries of the log.
	Messages []RoomMessage
	// Unsent holds the user's messages that are not in Messages yet, in order. Show them last. Their Offset is 0.
	Unsent []RoomMessage
	// Older and Newer report whether there is more before and after Messages. New messages are added only while Newer
	// is false.
	Older, Newer bool
	Ticks        Ticks
	// Loaded is false until the first page has arrived, and while Err is set.
	Loaded bool
	// Err is why the user cannot open the room. The timeline opens by itself once they can. After Close, it is
	// ErrClosed.
	Err error
}

// maxInbox is the number of waiting pushes above which a timeline drops them and reads the log instead.
const maxInbox = 256

// OpenTimeline enters a persistent room, if necessary, and loads its latest messages in the background. The room does
// not have to exist yet. Leaving the room closes the timeline.
func (c *Client) OpenTimeline(room string) (*Timeline, error) {
	if !wire.ValidRoom(room) {
		return nil, fmt.Errorf("muster: %q is not the ID of a persistent room", room)
	}
	t := &Timeline{c: c, wake: make(chan struct{}, 1), jobs: make(chan func()), changed: make(chan struct{})}
	t.user = c.Session().User
	t.ctx, t.stop = context.WithCancel(c.ctx)
	t.log = logWindow{fetch: func(h *wire.History) (*wire.HistoryReply, error) {
		h.Room = room
		return c.fetchPage(t.ctx, h)
	}}
	stopListening := c.listen(t.receive(room))
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.err != nil {
		go stopListening()
		return nil, c.err
	}
	r := c.rooms[room]
	if r == nil {
		r = newRoom(c, RoomOptions{Room: room})
		r.implicit, c.rooms[room] = true, r
	}
	r.mu.Lock()
	defer r.mu.Unlock()
	t.room = r
	if !r.implicit || len(r.timelines) > 0 {
		t.markStale()
	} else {
		r.keepEntering() // the reply to the enter starts the loading
		signal(r.wake)
	}
	r.timelines[t] = struct{}{}
	c.background.Go(func() {
		defer stopListening()
		t.run()
	})
	return t, nil
}

// Room returns the timeline's room, for its occupants.
func (t *Timeline) Room() *Room { return t.room }

// Close stops the timeline. It leaves the room if only timelines have entered it, and this was the last.
func (t *Timeline) Close() {
	c, r := t.c, t.room
	t.stop()
	c.mu.Lock()
	defer c.mu.Unlock()
	r.mu.Lock()
	delete(r.timelines, t)
	unused := r.implicit && len(r.timelines) == 0 && !r.left
	r.mu.Unlock()
	if unused && c.err == nil {
		c.forgetRoom(r.name)
		c.background.Go(func() { _ = c.leave(c.ctx, r.name) })
	}
}

// State returns what the timeline shows now.
func (t *Timeline) State() TimelineState {
	t.mu.Lock()
	defer t.mu.Unlock()
	return t.state
}

// Changes yields the state now and whenever it may have changed, until ctx ends or the timeline is closed. A slow
// reader gets the latest state.
func (t *Timeline) Changes(ctx context.Context) iter.Seq[TimelineState] {
	return func(yield func(TimelineState) bool) {
		for {
			t.mu.Lock()
			state, changed := t.state, t.changed
			t.mu.Unlock()
			if !yield(state) || state.Err == ErrClosed {
				return
			}
			select {
			case <-changed:
			case <-ctx.Done():
				return
			}
		}
	}
}

// LoadOlder adds a page of older messages, if there is one.
func (t *Timeline) LoadOlder(ctx context.Context) error { return t.do(ctx, t.log.loadOlder) }

// LoadNewer adds a page of newer messages after a jump, if there is one.
func (t *Timeline) LoadNewer(ctx context.Context) error { return t.do(ctx, t.log.loadNewer) }

// Jump replaces the messages by those around an offset. With 0, it returns to the latest messages.
func (t *Timeline) Jump(ctx context.Context, offset uint64) error {
	return t.do(ctx, func() error { return t.log.load(offset) })
}

// JumpToUnread jumps to the user's read position, and returns the offset of the first message from someone else after
// it. That is 0 if the page has none. If the ConversationList has a MarkedFrom, it jumps to that message instead.
func (t *Timeline) JumpToUnread(ctx context.Context) (offset uint64, err error) {
	if list := t.c.list; list != nil {
		if known, _ := list.Get(t.room.name); known.MarkedFrom != 0 {
			return known.MarkedFrom, t.Jump(ctx, known.MarkedFrom)
		}
	}
	query := &wire.Command{Method: &wire.Command_Read{Read: &wire.Read{Room: t.room.name}}} // offset 0 changes nothing
	reply, err := t.c.request(ctx, func() *wire.Command { return query })
	if err != nil {
		return 0, err
	}
	read := reply.GetRead().GetRead()
	if err := t.Jump(ctx, read+1); err != nil {
		return 0, err
	}
	for _, m := range t.State().Messages {
		if m.Offset > read && m.From != t.user {
			return m.Offset, nil
		}
	}
	return 0, nil
}

// SetVisible reports whether the user can see the timeline. While it is visible and the user is active, the client
// marks the loaded messages as read. The user is active for a minute after their last input (see Client.Activity and
// Options.Idle), unless the client is inactive or away.
func (t *Timeline) SetVisible(visible bool) {
	t.mu.Lock()
	defer t.mu.Unlock()
	t.visible = visible
	signal(t.wake)
}

// do runs a job in the timeline's goroutine, and waits until State shows its result.
func (t *Timeline) do(ctx context.Context, job func() error) error {
	result := make(chan error, 1)
	run := func() {
		err := cmp.Or(t.room.Err(), t.log.err)
		if err == nil {
			err = job()
		}
		t.publish()
		result <- err
	}
	for jobs := t.jobs; ; jobs = nil {
		select {
		case jobs <- run:
		case err := <-result:
			return err
		case <-ctx.Done():
			return ctx.Err()
		case <-t.ctx.Done():
			return ErrClosed
		}
	}
}

// receive returns the listener that collects a room's pushes.
func (t *Timeline) receive(room string) func(*wire.Push) {
	return func(p *wire.Push) {
		own := &wire.Push{
			Messages: ofRoom(p.Messages, room), Reacted: ofRoom(p.Reacted, room), Append: ofRoom(p.Append, room),
			Ticks: ofRoom(p.Ticks, room), Trimmed: ofRoom(p.Trimmed, room),
		}
		for _, m := range ofRoom(p.Conversations, room) {
			own.Trimmed = append(own.Trimmed, &wire.Trimmed{First: m.First})
			own.Ticks = append(own.Ticks, m.Ticks)
		}
		if len(own.Messages)+len(own.Reacted)+len(own.Append)+len(own.Ticks)+len(own.Trimmed) == 0 {
			return
		}
		t.mu.Lock()
		defer t.mu.Unlock()
		if t.inbox = append(t.inbox, own); len(t.inbox) > maxInbox {
			t.inbox, t.stale = nil, true
		}
		signal(t.wake)
	}
}

func ofRoom[M interface{ GetRoom() string }](all []M, room string) (own []M) {
	for _, m := range all {
		if m.GetRoom() == room {
			own = append(own, m)
		}
	}
	return own
}

// markStale makes the timeline catch up with the log. It drops the waiting pushes, which may be from another epoch.
func (t *Timeline) markStale() {
	t.mu.Lock()
	defer t.mu.Unlock()
	t.inbox, t.stale = nil, true
	signal(t.wake)
}

// noteSend tells the timeline that a message to its room was queued or has ended.
func (t *Timeline) noteSend(w *Call) {
	t.mu.Lock()
	defer t.mu.Unlock()
	if !isDone(w.done) && w.Command().GetSend().Due == 0 && !slices.Contains(t.sends, w) {
		t.sends = append(t.sends, w)
		slices.SortFunc(t.sends, func(a, b *Call) int { return cmp.Compare(a.key, b.key) })
	}
	t.replaceState(t.state)
}

func (t *Timeline) setState(s TimelineState, cursor Position) {
	t.mu.Lock()
	defer t.mu.Unlock()
	t.cursor = cursor
	t.replaceState(s)
}

// replaceState publishes a state, to which it adds the unsent messages. t.mu is held.
func (t *Timeline) replaceState(s TimelineState) {
	s.Unsent = nil
	t.sends = slices.DeleteFunc(t.sends, func(w *Call) bool {
		m := sentMessage(w, t.user)
		stored := m.Offset != 0 && (m.Epoch != t.cursor.Epoch || m.Offset <= t.cursor.Offset)
		if stored || isDone(w.done) && m.Offset == 0 || hasID(s.Messages, m.ID, t.user) {
			return true
		}
		m.Position = Position{}
		s.Unsent = append(s.Unsent, m)
		return false
	})
	close(t.changed)
	t.state, t.changed = s, make(chan struct{})
}

func hasID(messages []RoomMessage, id, from string) bool {
	return slices.ContainsFunc(messages, func(m RoomMessage) bool { return m.ID == id && m.From == from })
}

// retryLoadAfter is how long a timeline waits after the server has refused the log of a room that it has entered.
const retryLoadAfter = 5 * time.Second

func (t *Timeline) run() {
	for _, w := range t.c.queue.all() {
		if m := w.Command().GetSend(); m != nil && roomOf(m, t.user) == t.room.name {
			t.noteSend(w)
		}
	}
	for t.ctx.Err() == nil {
		t.update()
		t.publish()
		var retry <-chan time.Time
		if t.log.err != nil {
			retry = time.After(retryLoadAfter)
		} else if t.markRead() {
			retry = time.After(readEvery)
		}
		select {
		case <-t.wake:
		case <-retry:
		case job := <-t.jobs:
			job()
		case <-t.ctx.Done():
		}
	}
	t.setState(TimelineState{Err: ErrClosed}, Position{})
}

// update applies what has happened since the last call.
func (t *Timeline) update() {
	t.mu.Lock()
	inbox, stale := t.inbox, t.stale
	t.inbox, t.stale = nil, false
	t.mu.Unlock()
	if t.room.Err() != nil {
		t.log.clear()
		return
	}
	var err error
	if stale || t.log.err != nil {
		err = t.log.catchUp()
	}
	for _, push := range inbox {
		if err == nil && t.log.epoch != "" {
			err = t.log.applyPush(push)
		}
	}
	if err != nil {
		t.log.clear()
		t.log.err = err
	}
}

func (t *Timeline) publish() {
	l := &t.log
	t.setState(TimelineState{
		Messages: l.messages, Older: l.older, Newer: l.newer(), Ticks: l.ticks, Loaded: l.epoch != "",
		Err: cmp.Or(t.room.Err(), l.err),
	}, Position{l.epoch, l.cursor})
}

// readEvery is the minimum time between two read positions that a timeline sends. activeFor is how long the user counts
// as active after their last input.
const (
	readEvery = time.Second
	activeFor = time.Minute
)

// markRead marks the loaded messages as read if the user sees them. It reports whether to try again later.
func (t *Timeline) markRead() (again bool) {
	c, list := t.c, t.log.messages
	t.mu.Lock()
	visible := t.visible
	t.mu.Unlock()
	if !visible {
		t.markedRead = Position{} // so that showing the timeline again clears an unread mark
	}
	if !visible || len(list) == 0 {
		return false
	}
	last := list[len(list)-1].Position
	if last.Epoch == t.markedRead.Epoch && last.Offset <= t.markedRead.Offset {
		return false
	}
	c.mu.Lock()
	active := !c.inactive && !c.away && c.idle() < activeFor
	c.mu.Unlock()
	if !active || time.Since(t.markedAt) < readEvery {
		return true
	}
	t.markedRead, t.markedAt = last, time.Now()
	c.startRead(context.Background(), t.room.name, last)
	return false
}
