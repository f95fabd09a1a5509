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
	state, entered, err := c.seat(ctx, cmd, (*wire.Reply).GetRoomCreate)
	if err != nil {
		return nil, err
	}
	return c.follow(ctx, state, entered)
}

// askEvery is how often somebody who waits asks whether its turn has come, in case that it was not told.
const askEvery = 4 * time.Second

// JoinLobby takes a seat, or returns to the user's existing seat. It retries during outages, so an *Error reports the
// lobby's decision, such as FULL. With Wait, or if the host must approve, it blocks until the user is seated. If the
// host declines, it returns a *Departure.
//
// If ctx ends first, the user may still have a seat or a place on the waitlist. QuitRoom gives up either.
func (c *Client) JoinLobby(ctx context.Context, m *Join) (*Lobby, error) {
	told := make(latest[bool], 1)
	defer c.listen(func(p *wire.Push) {
		if p.Outbox != nil {
			told.put(true)
		}
	})()
	for {
		m := overlay(new(Join), m)
		cmd := &wire.Command{Method: &wire.Command_RoomJoin{RoomJoin: m}}
		state, entered, err := c.seat(ctx, cmd, (*wire.Reply).GetRoomJoin)
		switch {
		case err != nil:
			return nil, err
		case state.Lobby != nil:
			return c.follow(ctx, state, entered)
		case state.Role != "":
			return nil, refusal(wire.CodeBadRequest.Error(state.Room+" is not a lobby; the user is now a member", 0))
		case state.Place == 0 && !state.Asking: // the answer to a repetition, when the seat is gone again
			return nil, &Departure{}
		}
		if _, err := told.next(ctx, c, nil, time.After(askEvery)); err != nil {
			return nil, err
		}
		if err := c.declined(ctx, state); err != nil {
			return nil, err
		}
	}
}

// declined looks whether a host who was asked has said no: another join would only ask again.
func (c *Client) declined(ctx context.Context, asked *RoomState) error {
	if !asked.Asking {
		return nil
	}
	now, err := c.GetRoom(ctx, asked.Room)
	if err == nil && !now.Asking && now.Role == "" {
		return &Departure{"declined"}
	}
	return departure(err)
}

// joinStart is the client's socket and its count of logPushes just before it sent a join.
type joinStart struct {
	socket    *socket
	logPushes uint64
}

// seat sends a command that takes a seat. That enters the lobby, on the socket returned if it is still the client's.
func (c *Client) seat(
	ctx context.Context, cmd *wire.Command, of func(*wire.Reply) *RoomState,
) (state *RoomState, entered joinStart, err error) {
	c.input()
	if entered.socket, err = c.live(ctx); err != nil {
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

// listen shows hear each push, until stop is called. It is called with c.mu held, and must not wait.
func (c *Client) listen(hear func(*wire.Push)) (stop func()) {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.listeners[&hear] = struct{}{}
	return func() {
		c.mu.Lock()
		defer c.mu.Unlock()
		delete(c.listeners, &hear)
	}
}

// latest has room for one value, the last that was put.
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

// next waits for a value. It is the zero one if the socket was lost first, or the time is over.
func (l latest[T]) next(ctx context.Context, c *Client, lost <-chan struct{}, over <-chan time.Time) (v T, _ error) {
	select {
	case v = <-l:
	case <-lost:
	case <-over:
	case <-ctx.Done():
		return v, ctx.Err()
	case <-c.closed:
		return v, c.Err()
	}
	return v, nil
}
