package muster

import (
	"cmp"
	"slices"

	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/reflect/protoreflect"

	"muster/clients/wire"
	"muster/clients/wire/rawjson"
)

// Protocol types for lobbies.
type (
	LobbySettings = wire.LobbySettings
	Seat          = wire.Seat
)

// LobbyState is a lobby's state as of the log offset Head. Its Lobby field holds the status and seats. The document has
// only its public and members parts, and Self is from the last snapshot. Treat it as read-only, because successive
// states share memory.
type LobbyState struct{ *RoomState }

// Seat returns a user's seat, or nil if they have none.
func (s LobbyState) Seat(user string) *Seat {
	seats := s.GetLobby().GetSeats()
	if i := slices.IndexFunc(seats, func(seat *Seat) bool { return seat.User == user }); i >= 0 {
		return seats[i]
	}
	return nil
}

// after is the lobby with the next entry of its log, as user sees it. Vectors: clients/testdata/lobby.
func (s LobbyState) after(m *wire.RoomMessage, user string) LobbyState {
	next := overlay(new(RoomState), s.RoomState)
	next.Head, next.Count = m.Offset, max(m.Count, s.Count)
	next.Lobby = overlay(new(wire.Lobby), cmp.Or(m.Lobby, s.Lobby))
	next.Lobby.Seats = s.GetLobby().GetSeats()
	for _, c := range m.Members {
		next.Lobby.Seats = reseat(next.Lobby.Seats, c)
		if c.User == user {
			next.Role, next.MutedUntil = c.Role, c.MutedUntil
		}
	}
	if len(m.Members) > 0 {
		next.Members = countMembers(next.Lobby.Seats)
	}
	if c := m.RoomChange; c != nil {
		next.Ver = m.Offset
		next.Settings = overlay(overlay(new(RoomSettings), s.Settings), c.Settings)
		next.Document = patched(s.Document, c.Document)
	}
	return LobbyState{next}
}

// reseat is the seats with that of one user as it is now.
func reseat(seats []*Seat, c *wire.MemberChange) []*Seat {
	seats = slices.DeleteFunc(slices.Clone(seats), func(s *Seat) bool { return s.User == c.User })
	if c.Seat == nil {
		return seats
	}
	seat := overlay(new(Seat), c.Seat)
	seat.User = c.User
	at, _ := slices.BinarySearchFunc(seats, seat, func(a, b *Seat) int { return cmp.Compare(a.Number, b.Number) })
	return slices.Insert(seats, at, seat)
}

// countMembers leaves out the seats that are only held for somebody.
func countMembers(seats []*Seat) (n uint32) {
	for _, s := range seats {
		if s.State == "taken" || s.State == "disconnected" {
			n++
		}
	}
	return n
}

// overlay gives to what from has, also inside of the messages that both have. Only to itself is changed.
func overlay[M proto.Message](to, from M) M {
	into := to.ProtoReflect()
	from.ProtoReflect().Range(func(f protoreflect.FieldDescriptor, v protoreflect.Value) bool {
		if f.Message() != nil && f.Cardinality() != protoreflect.Repeated && into.Has(f) {
			both := overlay(into.NewField(f).Message().Interface(), into.Get(f).Message().Interface())
			v = protoreflect.ValueOfMessage(overlay(both, v.Message().Interface()).ProtoReflect())
		}
		into.Set(f, v)
		return true
	})
	return to
}

// patched is the parts of a document that entries tell of, after a merge patch.
func patched(d, by *RoomDocument) *RoomDocument {
	part := func(is, patch string) string {
		now, err := rawjson.MergePatch(is, patch)
		if err != nil { // the server has taken it
			return is
		}
		return now
	}
	if d == nil && by == nil {
		return nil
	}
	return &RoomDocument{Public: part(d.GetPublic(), by.GetPublic()), Members: part(d.GetMembers(), by.GetMembers())}
}
