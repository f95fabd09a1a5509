package seating

import (
	"maps"
	"slices"

	"muster/clients/wire"
)

// What those who look for a lobby learn of it.

// Code is the one that the lobby has claimed. Members are told of it when it is granted.
func (l *Lobby) Code() (code string, granted bool) { return l.head.Code, l.head.CodeGranted }

// SetCode notes a code; "": there is none.
func (s *Step) SetCode(code string, granted bool) {
	if s.head.Code != code || s.head.CodeGranted != granted {
		s.head.Code, s.head.CodeGranted, s.headDirty = code, granted, true
	}
}

func (l *Lobby) shownCode() string {
	if !l.head.CodeGranted {
		return ""
	}
	return l.head.Code
}

// Listing is the lobby's part of its row in the list.
func (s *Step) Listing() *wire.ListedLobby {
	status, free := s.status(), s.vacancies()
	if s.Running() {
		free[""] = min(free[""], int(status.Backfill))
	}
	row := &wire.ListedLobby{
		Capacity: status.Capacity, Free: uint32(free.of("")), Locked: s.Locked(), Build: s.Settings.GetBuild(),
		Phase: status.Phase, Running: s.Running(),
	}
	for _, seat := range s.seats {
		if seat.Shown.Type != wire.Spectator {
			row.Taken++
		}
	}
	for _, t := range s.Settings.Types {
		row.Types = append(row.Types, &wire.FreeSeats{Type: t.Type, Free: uint32(free.of(t.Type))})
	}
	row.Types = append(row.Types, &wire.FreeSeats{Type: wire.Spectator, Free: uint32(free.of(wire.Spectator))})
	return row
}

// MemberIDs are the users whose seats make them members, sorted.
func (l *Lobby) MemberIDs() []string {
	return slices.DeleteFunc(slices.Sorted(maps.Keys(l.seats)), func(user string) bool { return !l.Member(user) })
}

// Seated reports that a user has a seat, in whichever state.
func (l *Lobby) Seated(user string) bool { return l.seats[user] != nil }
