package seating

import (
	"maps"
	"slices"

	"muster/clients/wire"
)

// Code returns the code that the lobby has requested. Members see it only after it is granted.
func (l *Lobby) Code() (code string, granted bool) { return l.head.Code, l.head.CodeGranted }

// SetCode sets the lobby's code. An empty code removes it.
func (s *Step) SetCode(code string, granted bool) {
	if s.head.Code != code || s.head.CodeGranted != granted {
		s.head.Code, s.head.CodeGranted, s.headDirty = code, granted, true
	}
}

// SetCustom sets whether the listing shows that the lobby violates the locks of its kind.
func (s *Step) SetCustom(custom bool) {
	if s.head.Custom != custom {
		s.head.Custom, s.headDirty = custom, true
	}
}

// BackendSettings returns the paths of the settings that the backend has overridden.
func (l *Lobby) BackendSettings() []string { return l.head.BackendSettings }

// SetBackendSettings replaces them.
func (s *Step) SetBackendSettings(paths []string) {
	if !slices.Equal(s.head.BackendSettings, paths) {
		s.head.BackendSettings, s.headDirty = paths, true
	}
}

// Listing returns the fields of the lobby's listing that depend on its seats and phase.
func (s *Step) Listing() *wire.ListedLobby {
	status, free, taken := s.shown(), s.vacancies(), uint32(0)
	for _, seat := range s.seats {
		if isTentative(seat) {
			free.add(seat.Shown.Type, 1)
		} else if seat.Shown.Type != wire.Spectator {
			taken++
		}
	}
	if s.Running() {
		free[""] = min(free[""], int(status.Backfill))
	}
	row := &wire.ListedLobby{
		Capacity: uint32(s.capacity()), Free: uint32(free.of("")), Locked: s.locked(), Build: s.Settings.GetBuild(),
		Phase: status.Phase, Running: s.Running(), Taken: taken, Custom: s.head.Custom,
	}
	for _, t := range s.Settings.Types {
		row.Types = append(row.Types, &wire.FreeSeats{Type: t.Type, Free: uint32(free.of(t.Type))})
	}
	row.Types = append(row.Types, &wire.FreeSeats{Type: wire.Spectator, Free: uint32(free.of(wire.Spectator))})
	return row
}

// Deserted reports whether the lobby has had members, and none of them is connected now.
func (l *Lobby) Deserted() bool {
	for _, seat := range l.seats {
		if seat.Shown.State == Taken {
			return false
		}
	}
	return l.head.Numbers > 0
}

// MemberIDs returns the sorted IDs of the users whose seats make them members.
func (l *Lobby) MemberIDs() []string {
	return slices.DeleteFunc(slices.Sorted(maps.Keys(l.seats)), func(user string) bool { return !l.IsMember(user) })
}

// HasSeat reports whether a user has a seat in any state.
func (l *Lobby) HasSeat(user string) bool { return l.seats[user] != nil }
