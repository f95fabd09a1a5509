package muster

import (
	"context"
	"iter"

	"muster/clients/wire"
)

// Protocol types for lobby commands. The client fills in Room and ClientId.
type (
	SeatType    = wire.SeatType
	MemberData  = wire.MemberData
	Move        = wire.Move
	Reservation = wire.LobbyReserve
	Invitation  = wire.LobbyInvite
)

// Move atomically changes the type of seats, for example to switch teams. A Move without User applies to this user.
func (l *Lobby) Move(ctx context.Context, moves ...*Move) error {
	return errOf(l.c.userCommands().LobbySeat(ctx, &wire.LobbySeat{Room: l.id, Moves: moves}))
}

// SetData applies JSON merge patches to this user's seat data.
func (l *Lobby) SetData(ctx context.Context, data *MemberData) error {
	return errOf(l.c.userCommands().LobbySeat(ctx, &wire.LobbySeat{Room: l.id, Data: data}))
}

// Reserve holds seats until the users join. It reserves all of the seats or none.
func (l *Lobby) Reserve(ctx context.Context, r *Reservation) error {
	return errOf(l.c.userCommands().LobbyReserve(ctx, overlay(&Reservation{Room: l.id}, r)))
}

// Invite allows users to join, and sends an entry with the room ID to their outboxes.
func (l *Lobby) Invite(ctx context.Context, i *Invitation) error {
	return errOf(l.c.userCommands().LobbyInvite(ctx, overlay(&Invitation{Room: l.id}, i)))
}

// Kick removes users from the lobby. Use Client.Ban to also prevent them from rejoining.
func (l *Lobby) Kick(ctx context.Context, users ...string) error {
	return errOf(l.c.userCommands().RoomRemove(ctx, &wire.RoomRemove{Room: l.id, Users: users, Term: l.term()}))
}

// Set updates the lobby's settings and document. Either can be nil. For a conditional update, use Client.SetRoom.
func (l *Lobby) Set(ctx context.Context, settings *LobbySettings, document *RoomDocument) error {
	m := &RoomSet{Room: l.id, Document: document, Term: l.term()}
	if settings != nil {
		m.Settings = &RoomSettings{Lobby: settings}
	}
	_, err := l.c.SetRoom(ctx, m)
	return err
}

// term returns the owner's term, or 0 if this user is not the owner. Commands carry it so that the server rejects them
// if ownership has changed meanwhile.
func (l *Lobby) term() uint64 {
	if s := l.State(); s.Role == "owner" {
		return s.Lobby.GetTerm()
	}
	return 0
}

// Send sends a message to the lobby's chat.
func (l *Lobby) Send(ctx context.Context, body any) (RoomMessage, error) {
	return l.c.Send(ctx, l.id, body)
}

// Messages iterates over the lobby's log, including its chat. See Room.Messages.
func (l *Lobby) Messages(ctx context.Context, after Position) iter.Seq2[RoomMessage, error] {
	return l.room.Messages(ctx, after)
}

// Cast sends transient data to the lobby's occupants. See Client.Cast.
func (l *Lobby) Cast(ctx context.Context, m Cast) error {
	m.Room = l.id
	return l.c.Cast(ctx, m)
}
