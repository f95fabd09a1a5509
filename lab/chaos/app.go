//go:build linux

package chaos

import (
	"context"
	"fmt"
	"slices"
	"time"

	sdk "muster/clients/go"
	"muster/clients/wire"
)

// app is the client of one user in a drill, with its SDK's default settings. It reports what it shows to the drill's
// history. Its subscriptions last until it is closed, or until the context that started them ends.
type app interface {
	// enter watches users and enters their room. It returns the first snapshot of the occupants. A visitor does not
	// become an occupant.
	enter(ctx context.Context, room string, users []string, visitor bool) (occupants []string, err error)
	// join takes a seat in a lobby.
	join(ctx context.Context, lobby string) error
	// play takes a seat, gets ready, and from then on answers each of the user's turns after think.
	play(ctx context.Context, lobby string, think time.Duration) error
	// queue creates a ticket that matches no other.
	queue(ctx context.Context, pool string) error
	// send sends a durable message with the body 1, and waits for its acknowledgement.
	send(ctx context.Context, to, clientID string) error
	// bye signs out.
	bye(ctx context.Context) error
	// close ends the client without a goodbye.
	close()
}

// goApp is an app on the Go SDK.
type goApp struct {
	user   string
	client *sdk.Client
	seen   *drillHistory
}

func (d *drill) connectGoApp(ctx context.Context, user, device string) (app, error) {
	client, err := sdk.Dial(ctx, d.load.url, sdk.Options{
		Token: token(user), DeviceID: device, Wait: true, HTTPClient: d.load.balancedClient(nil),
		OnConnection: func(c sdk.Connection) { d.seen.recordConnection(user, c.Up, c.Session.Node, fmt.Sprint(c.Err)) },
	})
	if err != nil {
		return nil, err
	}
	return &goApp{user: user, client: client, seen: d.seen}, nil
}

func (a *goApp) enter(ctx context.Context, name string, users []string, visitor bool) (occupants []string, err error) {
	go func() {
		for c := range a.client.View().Changes(ctx) {
			if state := c.Presence.State; state != sdk.Unknown {
				a.seen.recordSighting(viewKey{a.user, c.User, inPresence}, state.Present(), c.Presence.Reason)
			}
			a.seen.recordStatus(a.user, c.User, c.Presence.Text)
		}
	}()
	if err := a.client.Watch(ctx, users...); err != nil {
		return nil, err
	}
	room, err := a.client.EnterRoom(ctx, sdk.RoomOptions{Room: name, SubscribeOnly: visitor})
	if err != nil {
		return nil, err
	}
	go func() {
		for c := range room.Changes(ctx) {
			a.seen.recordSighting(viewKey{a.user, c.Occupant.User, inRoom}, c.Kind != sdk.Leave, c.Reason)
		}
	}()
	for _, o := range room.Occupants() {
		occupants = append(occupants, o.User)
	}
	return occupants, nil
}

func (a *goApp) join(ctx context.Context, lobby string) error {
	_, err := a.client.JoinLobby(ctx, &sdk.Join{Room: lobby})
	return err
}

func (a *goApp) play(ctx context.Context, id string, think time.Duration) error {
	lobby, err := a.client.JoinLobby(ctx, &sdk.Join{Room: id})
	if err != nil {
		return err
	}
	go a.answerTurns(ctx, lobby, think)
	return lobby.Ready(ctx, true)
}

func (a *goApp) answerTurns(ctx context.Context, lobby *sdk.Lobby, think time.Duration) {
	for played := uint64(0); ; {
		s, err := lobby.Await(ctx, func(s sdk.LobbyState) bool {
			return s.Game.GetTurn() > played && slices.Contains(s.Game.Waiting, s.Player(a.user).GetSeat())
		})
		if err != nil || !sleep(ctx, think) {
			return
		}
		move := &wire.LobbyMove{Room: lobby.ID(), Turn: s.Game.Turn, Body: "1"}
		if _, err := a.client.Commands().LobbyMove(ctx, move); err == nil {
			played = s.Game.Turn
		}
	}
}

func (a *goApp) queue(ctx context.Context, pool string) error {
	_, err := a.client.Queue(ctx, &sdk.NewTicket{
		Pool: pool, Attributes: fmt.Sprintf(`{"key":%q}`, a.user), TtlMs: uint64(time.Hour.Milliseconds()),
	})
	return err
}

func (a *goApp) send(ctx context.Context, to, clientID string) error {
	_, err := a.client.Publish(ctx, to, sdk.Message{ID: clientID, Body: 1})
	return err
}

func (a *goApp) bye(ctx context.Context) error { return a.client.Bye(ctx) }

func (a *goApp) close() { a.client.Close() }
