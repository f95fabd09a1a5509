package muster

import (
	"context"
	"iter"

	"muster/clients/wire"
)

// Parts of a lobby's calls, in the words of the protocol. The client fills in Room and ClientId.
type (
	SeatType    = wire.SeatType
	MemberData  = wire.MemberData
	Move        = wire.Move
	Reservation = wire.LobbyReserve
	Invitation  = wire.LobbyInvite
)

// Move gives seats another type, such as a team: all or none. Without User it is this user's.
func (l *Lobby) Move(ctx context.Context, moves ...*Move) error {
	return l.seat(ctx, &wire.LobbySeat{Room: l.id, Moves: moves})
}

// SetData changes what this user keeps with its seat, by JSON merge patches.
func (l *Lobby) SetData(ctx context.Context, data *MemberData) error {
	return l.seat(ctx, &wire.LobbySeat{Room: l.id, Data: data})
}

func (l *Lobby) seat(ctx context.Context, m *wire.LobbySeat) error {
	return l.c.changeOnce(ctx, &m.ClientId, &wire.Command{Method: &wire.Command_LobbySeat{LobbySeat: m}})
}

// Reserve holds seats for some users, all or none, until they join.
func (l *Lobby) Reserve(ctx context.Context, r *Reservation) error {
	m := overlay(&Reservation{Room: l.id}, r)
	return l.c.changeOnce(ctx, &m.ClientId, &wire.Command{Method: &wire.Command_LobbyReserve{LobbyReserve: m}})
}

// Invite lets users join, and tells them so by an entry of their Outbox, whose body names the room.
func (l *Lobby) Invite(ctx context.Context, i *Invitation) error {
	m := overlay(&Invitation{Room: l.id}, i)
	return l.c.changeOnce(ctx, &m.ClientId, &wire.Command{Method: &wire.Command_LobbyInvite{LobbyInvite: m}})
}

// Kick frees the seats of users. Client.Ban also keeps them out.
func (l *Lobby) Kick(ctx context.Context, users ...string) error {
	m := &wire.RoomRemove{Room: l.id, Users: users, Term: l.term()}
	return l.c.changeOnce(ctx, &m.ClientId, &wire.Command{Method: &wire.Command_RoomRemove{RoomRemove: m}})
}

// Set changes settings and document; either may be nil. Client.SetRoom does it only if nobody was first.
func (l *Lobby) Set(ctx context.Context, settings *LobbySettings, document *RoomDocument) error {
	m := &RoomSet{Room: l.id, Document: document, Term: l.term()}
	if settings != nil {
		m.Settings = &RoomSettings{Lobby: settings}
	}
	_, err := l.c.SetRoom(ctx, m)
	return err
}

// term goes with what an owner does, so that it is refused if it arrives when another has been the owner meanwhile.
func (l *Lobby) term() uint64 {
	if s := l.State(); s.Role == "owner" {
		return s.Lobby.GetTerm()
	}
	return 0
}

// Send writes into the lobby's chat.
func (l *Lobby) Send(ctx context.Context, body any) (RoomMessage, error) {
	return l.c.Send(ctx, l.id, body)
}

// Messages is the lobby's log with its chat: see Room.Messages.
func (l *Lobby) Messages(ctx context.Context, after Position) iter.Seq2[RoomMessage, error] {
	return l.room.Messages(ctx, after)
}

// Cast shows something to those who are in the lobby: see Client.Cast.
func (l *Lobby) Cast(ctx context.Context, m Cast) error {
	m.Room = l.id
	return l.c.Cast(ctx, m)
}
