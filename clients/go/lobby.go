package muster

import (
	"cmp"
	"context"
	"errors"
	"iter"
	"sync"

	"muster/clients/wire"
)

// Lobby is a lobby that the client is in. It stays up to date across reconnects and failovers until the user loses or
// gives up their seat.
type Lobby struct {
	c    *Client
	room *Room
	id   string
	user string
	ctx  context.Context // ends with it
	stop context.CancelCauseFunc
	done chan struct{}

	served string // the launch whose lease is renewed; under c.mu

	mu    sync.Mutex
	state LobbyState
	news  chan struct{} // closed when there is another state
	err   error
}

// Departure is the error that explains why the user is no longer in a Lobby.
type Departure struct {
	// Reason is left, kicked, banned, timeout, replaced, closed, server_gone or declined (by the host). It is empty if
	// the user lost the seat while the client was disconnected.
	Reason string
}

func (d *Departure) Error() string {
	return "muster: no longer in the lobby: " + cmp.Or(d.Reason, "reason unknown")
}

// LobbyChange is an entry of a lobby's log, with the state that results from it.
type LobbyChange struct {
	State LobbyState
	// Entry describes the change. If it is nil, State is a snapshot.
	Entry *wire.RoomMessage
}

// follow keeps the state of a snapshot up to date. It enters the lobby, unless that was done on the present socket.
func (c *Client) follow(ctx context.Context, snapshot *RoomState, entered joinStart) (*Lobby, error) {
	l := &Lobby{
		c: c, id: snapshot.Room, user: c.Session().User, state: stateOf(snapshot),
		done: make(chan struct{}), news: make(chan struct{}),
	}
	c.mu.Lock()
	c.lobbies[l.id] = l // before it enters: an earlier one that ends now leaves the room alone
	if entered.socket != nil && entered.socket == c.socket {
		l.room = cmp.Or(c.rooms[l.id], newRoom(c, RoomOptions{Room: l.id}))
		if c.rooms[l.id] == nil && entered.logPushes == c.logPushes { // every later entry is yet to be pushed
			l.room.tail.end = Position{snapshot.Epoch, snapshot.Head}
		}
		c.rooms[l.id] = l.room
		l.room.mu.Lock()
		l.room.implicit = false
		l.room.mu.Unlock()
		l.room.enterSoon()
	}
	c.mu.Unlock()
	var err error
	if l.room == nil {
		err = c.retry(ctx, func(ctx context.Context) (err error) {
			l.room, err = c.EnterRoom(ctx, RoomOptions{Room: l.id})
			return err
		})
	}
	c.mu.Lock()
	if err = cmp.Or(err, c.err); err == nil {
		l.ctx, l.stop = context.WithCancelCause(c.ctx)
		c.helpers.Go(func() { l.end(l.keep()) })
	}
	c.mu.Unlock()
	if err != nil {
		l.end(departure(err))
		return nil, l.Err()
	}
	return l, nil
}

func stateOf(snapshot *RoomState) LobbyState {
	s := overlay(new(RoomState), snapshot)
	s.Document = patched(s.Document, nil)
	return LobbyState{s}
}

// keep takes one state after the other, and says why there are no more.
func (l *Lobby) keep() error {
	defer l.stop(nil)
	var told error // the last entry cannot be read from the log, and may come while earlier ones are being asked for
	since := l.State().Head
	deaf := l.c.listen(func(p *wire.Push) {
		for _, m := range p.Messages {
			if told == nil && m.Room == l.id && (m.Offset > since || m.Ended) {
				told = l.departs(m)
			}
		}
	})
	err := l.read(l.ctx, func(c LobbyChange) bool {
		l.mu.Lock()
		defer l.mu.Unlock()
		close(l.news)
		l.state, l.news = c.State, make(chan struct{})
		return true
	})
	deaf()
	if told != nil {
		return told
	}
	if errors.Is(err, context.Canceled) {
		return cmp.Or(l.c.Err(), context.Cause(l.ctx))
	}
	return cmp.Or(err, error(&Departure{"left"})) // the room was left
}

// end forgets the room, which the server has done with the seat.
func (l *Lobby) end(why error) {
	l.mu.Lock()
	l.err = why
	l.mu.Unlock()
	l.c.mu.Lock()
	if l.c.lobbies[l.id] == l {
		delete(l.c.lobbies, l.id)
		l.c.forgetRoom(l.id)
	}
	l.c.mu.Unlock()
	close(l.done)
}

// read gives the present state and all that follow. It returns nil if yield has had enough or the room was left.
func (l *Lobby) read(ctx context.Context, yield func(LobbyChange) bool) error {
	s := l.State()
snapshots:
	for yield(LobbyChange{State: s}) {
		for m, err := range l.room.entries(ctx, Position{s.Epoch, s.Head}, true) {
			if err != nil {
				return departure(err)
			}
			if m.entry.Ended {
				return l.departs(m.entry)
			}
			if m.Position != (Position{s.Epoch, s.Head + 1}) || m.entry.Erased { // something is not kept, or was lost
				now, err := l.c.GetRoom(ctx, l.id)
				if err != nil || now.Lobby == nil {
					return departure(cmp.Or(err, error(&Departure{})))
				}
				s = stateOf(now)
				continue snapshots
			}
			if s = s.after(m.entry, l.user); !yield(LobbyChange{s, m.entry}) {
				return nil
			}
			if err := l.departs(m.entry); err != nil {
				return err
			}
		}
		break
	}
	return nil
}

// departs is the Departure that an entry means for this user, if any.
func (l *Lobby) departs(m *wire.RoomMessage) error {
	if m.Ended {
		return &Departure{"closed"}
	}
	for _, c := range m.Members {
		if c.User == l.user && c.Role == "" {
			return &Departure{c.Reason}
		}
	}
	return nil
}

// departure takes a refusal to read a lobby for what it means.
func departure(err error) error {
	var refused *Error
	if !errors.As(err, &refused) {
		return err
	}
	switch refused.Code {
	case wire.CodeExpired:
		return &Departure{"closed"}
	case wire.CodeUnknownTarget, wire.CodeNotMember:
		return &Departure{}
	}
	return err
}

// ID returns the lobby's room ID, which works with the methods for persistent rooms.
func (l *Lobby) ID() string { return l.id }

// State returns the latest state that the client has received. It may not yet reflect a call that just returned: use
// Await for that.
func (l *Lobby) State() LobbyState {
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.state
}

// Await blocks until wanted returns true for the lobby's state, and returns that state. It can skip intermediate
// states. Use Changes to see every one.
func (l *Lobby) Await(ctx context.Context, wanted func(LobbyState) bool) (LobbyState, error) {
	for {
		l.mu.Lock()
		s, news, err := l.state, l.news, l.err
		l.mu.Unlock()
		if wanted(s) {
			return s, nil
		}
		if err = cmp.Or(err, ctx.Err()); err != nil {
			return s, err
		}
		select {
		case <-news:
		case <-l.done:
		case <-ctx.Done():
		}
	}
}

// Changes yields the current state, then every later entry once and in order. A slow reader uses no extra memory, and
// gets a new snapshot if it falls behind the retained log. The iterator ends with the error of ctx or Err.
func (l *Lobby) Changes(ctx context.Context) iter.Seq2[LobbyChange, error] {
	return func(yield func(LobbyChange, error) bool) {
		more := true
		err := l.read(ctx, func(c LobbyChange) bool {
			more = yield(c, nil)
			return more
		})
		if !more {
			return
		}
		if _, gone := errors.AsType[*Departure](err); err == nil || gone {
			_, err = l.Await(ctx, func(LobbyState) bool { return false })
		}
		yield(LobbyChange{}, err)
	}
}

// Done returns a channel that is closed when the client is no longer subscribed to the lobby.
func (l *Lobby) Done() <-chan struct{} { return l.done }

// Err returns a *Departure or the client's error once Done is closed, and nil before that.
func (l *Lobby) Err() error {
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.err
}

// Quit leaves the lobby and frees the seat immediately. Closing the client instead keeps the seat for the lobby's grace
// period.
func (l *Lobby) Quit(ctx context.Context) error {
	if err := l.c.QuitRoom(ctx, l.id); err != nil {
		return err
	}
	l.stop(&Departure{"left"})
	<-l.done
	return nil
}
