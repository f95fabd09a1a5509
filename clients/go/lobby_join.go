package muster

import (
	"context"
	"time"

	"muster/clients/wire"
)

// Protocol types for creating and joining lobbies. The client fills in ClientId.
type (
	NewLobby = wire.RoomCreate
	Join     = wire.RoomJoin
)

// CreateLobby creates a lobby and takes its first seat. It retries idempotently.
func (c *Client) CreateLobby(ctx context.Context, m *NewLobby) (*Lobby, error) {
	m = overlay(&NewLobby{Settings: &RoomSettings{Lobby: &LobbySettings{}}}, m)
	cmd := &wire.Command{Method: &wire.Command_RoomCreate{RoomCreate: m}}
	state, entered, err := c.takeSeat(ctx, cmd, (*wire.Reply).GetRoomCreate)
	if err != nil {
		return nil, err
	}
	return c.followLobby(ctx, state, entered)
}

// pollEvery is how often a client that waits for a seat or a match polls, in case a notification was lost.
const pollEvery = 4 * time.Second

// JoinLobby takes a seat, or returns to the user's existing seat. It retries during outages, so an *Error reports the
// lobby's decision, such as FULL. With Wait, or if the host must approve, it blocks until the user is seated. If the
// host declines, it returns a *Departure.
//
// If ctx ends first, the user may still have a seat or a place on the waitlist. QuitRoom gives up either.
func (c *Client) JoinLobby(ctx context.Context, m *Join) (*Lobby, error) {
	notified := make(latest[bool], 1)
	defer c.listen(func(p *wire.Push) {
		if p.Outbox != nil {
			notified.put(true)
		}
	})()
	for {
		m := overlay(new(Join), m)
		cmd := &wire.Command{Method: &wire.Command_RoomJoin{RoomJoin: m}}
		state, entered, err := c.takeSeat(ctx, cmd, (*wire.Reply).GetRoomJoin)
		switch {
		case err != nil:
			return nil, err
		case state.Lobby != nil:
			return c.followLobby(ctx, state, entered)
		case state.Role != "":
			return nil, serverError(
				wire.CodeBadRequest.Error(state.Room+" is not a lobby; the user is now a member", 0))
		case state.Place == 0 && !state.Asking: // the reply to a retry, after the user lost the seat again
			return nil, &Departure{}
		}
		if _, err := notified.next(ctx, c, nil, time.After(pollEvery)); err != nil {
			return nil, err
		}
		if err := c.checkDeclined(ctx, state); err != nil {
			return nil, err
		}
	}
}

// checkDeclined returns a *Departure if the host has declined the request to join. Repeating the join cannot detect
// that, because it would create a new request.
func (c *Client) checkDeclined(ctx context.Context, asked *RoomState) error {
	if !asked.Asking {
		return nil
	}
	now, err := c.GetRoom(ctx, asked.Room)
	if err == nil && !now.Asking && now.Role == "" {
		return &Departure{"declined"}
	}
	return asDeparture(err)
}

// joinStart is the client's socket and its count of logPushes just before it sent a join.
type joinStart struct {
	socket    *socket
	logPushes uint64
}

// takeSeat sends a command that takes a seat. The command also enters the lobby, on entered.socket if that is still the
// client's socket.
func (c *Client) takeSeat(
	ctx context.Context, cmd *wire.Command, of func(*wire.Reply) *RoomState,
) (state *RoomState, entered joinStart, err error) {
	c.recordInput()
	_, end := c.lifecycle.beginCall(ctx)
	defer end()
	if entered.socket, err = c.awaitSocket(ctx); err != nil {
		return nil, entered, err
	}
	c.mu.Lock()
	entered.logPushes = c.logPushes
	c.mu.Unlock()
	r, err := c.start(ctx, record{command: cmd, TakesSeat: true}).Wait()
	if err != nil {
		return nil, entered, err
	}
	return overlay(new(RoomState), of(r)), entered, nil
}

// listen calls listener for each push until stop is called. The listener runs with c.mu held and must not block.
func (c *Client) listen(listener func(*wire.Push)) (stop func()) {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.listeners[&listener] = struct{}{}
	return func() {
		c.mu.Lock()
		defer c.mu.Unlock()
		delete(c.listeners, &listener)
	}
}

// latest is a channel with a buffer of one, in which a new value replaces an unread one.
type latest[T any] chan T

func (l latest[T]) put(v T) {
	for {
		select {
		case l <- v:
			return
		case <-l:
		}
	}
}

// next waits for a value. It returns the zero value if lost is closed or timeout fires first.
func (l latest[T]) next(ctx context.Context, c *Client, lost <-chan struct{}, timeout <-chan time.Time) (v T, _ error) {
	select {
	case v = <-l:
	case <-lost:
	case <-timeout:
		_, err := c.awaitSocket(ctx) // a poll must not connect a client in the background
		return v, err
	case <-ctx.Done():
		return v, ctx.Err()
	case <-c.closed:
		return v, c.Err()
	}
	return v, nil
}
