package chat

import (
	"cmp"
	"slices"

	"google.golang.org/protobuf/proto"

	"muster/actors/core"
	"muster/clients/wire"
)

// create makes the room. Its id holds the client's, so whoever asks again finds it made.
func (s *step) create(m *wire.RoomCreate) Reply {
	switch {
	case s.made():
		return s.created()
	case s.head.Ended != 0:
		return s.unknown()
	}
	s.begin(m.Settings)
	var owner []string
	if s.in.User != "" {
		owner = []string{s.in.User}
	}
	others := slices.DeleteFunc(unique(m.Members), func(user string) bool {
		return user == s.in.User || s.unwilling(user)
	})
	if refused := s.furnish(m, others); refused.Code != core.OK {
		s.empty()
		*s.out = Output{}
		return refused
	}
	if s.out.Wait { // their seats are pending
		owner, others = nil, nil
	}
	members, status := s.withSeats(append(s.become(owner, Owner, 0), s.become(others, Ordinary, 0)...))
	s.add(&wire.RoomMessage{Members: members, Lobby: status}, &Member{})
	s.countLobby(LobbyMade)
	return s.created()
}

// furnish gives a new room its document and seats, or says why it cannot be made.
func (s *step) furnish(m *wire.RoomCreate, others []string) Reply {
	if s.unwilling(s.in.User) {
		return tooMany()
	}
	if m.Document != nil {
		if refused := s.changeDocument(m.Document, &Member{Role: uint32(Owner)}); refused.Code != core.OK {
			return refused
		}
	}
	if over := s.fits(len(others) + min(len(s.in.User), 1)); over.Code != core.OK || s.seats() == nil {
		return over
	}
	return s.firstSeats(m, others)
}

// begin gives a new room the settings of its kind, and then those that were asked for.
func (s *step) begin(asked *wire.RoomSettings) {
	s.head.Made = s.now
	proto.Merge(s.settings, s.in.Defaults)
	s.apply(asked)
	s.head.Brief = s.settings.Lobby != nil && !s.settings.Lobby.GetConversation()
}

func (s *step) created() Reply {
	return Reply{Wire: &wire.Reply{Body: &wire.Reply_RoomCreate{RoomCreate: s.state()}}}
}

// apply takes over what settings say, and returns that. Only the application has a room be larger than its kind is.
func (s *step) apply(m *wire.RoomSettings) *wire.RoomSettings {
	if m = proto.CloneOf(m); m != nil && !s.in.Backend {
		atMost(m.KeepMs, s.settings.GetKeepMs(), s.in.Defaults.GetKeepMs(), uint64(keepFor.Milliseconds()))
		atMost(m.KeepBytes, s.settings.GetKeepBytes(), s.in.Defaults.GetKeepBytes(), keepBytes)
		atMost(m.MaxMembers, s.settings.GetMaxMembers(), s.in.Defaults.GetMaxMembers(), MaxMembers)
		s.keepPolicies(m.Lobby)
	}
	if m.GetKeepMs() == wire.NoEnd && m.KeepBytes == nil && s.settings.KeepBytes == nil {
		// The built-in size limit would delete history that is meant to be kept forever.
		m.KeepBytes = new(cmp.Or(s.in.Defaults.GetKeepBytes(), wire.NoEnd))
	}
	wire.ChangeSettings(s.settings, m)
	s.put(settingsRow(), s.settings)
	return m
}

// atMost caps a limit that a client asks for at the kind's default, or at the room's current limit if that is higher.
// A client that sends back the settings it received must not undo what the backend has raised. Zero means usual.
func atMost[N uint32 | uint64](asked *N, current, ofKind, usual N) {
	if asked != nil {
		*asked = min(*asked, max(cmp.Or(current, usual), cmp.Or(ofKind, usual)))
	}
}

// get answers with the room as the caller may know it.
func (s *step) get() Reply {
	if me := s.member(s.in.User); !s.writes(me) && !(s.made() && s.invited() && me.BannedUntil <= s.now) {
		return s.unknown()
	}
	return Reply{Wire: &wire.Reply{Body: &wire.Reply_RoomGet{RoomGet: s.state()}}}
}

// state is the room as the caller knows it.
func (s *step) state() *wire.RoomState {
	s.logSeats()
	return s.snapshot()
}

// snapshot is state where nothing waits to be logged.
func (s *step) snapshot() *wire.RoomState {
	me := s.member(s.in.User)
	r := &wire.RoomState{
		Room: s.id, Members: s.head.Members, Role: me.role().word(),
		Settings: proto.CloneOf(s.settings), // the reply outlives the step, and room.set changes them in place
		Document: s.document(me.role()), Asking: me.Asking, MutedUntil: s.ahead(me.MutedUntil),
	}
	if s.reads(me) {
		r.Epoch, r.Began = wire.EpochWord(s.Epoch()), s.head.Began
		r.Head, r.Count, r.Ver = s.head.Offset, s.head.Count, s.head.Ver
	}
	if l := s.seats(); l != nil {
		if r.Place = uint32(l.Place(s.in.User)); s.may(me, Ordinary) {
			r.Lobby, r.Self = l.Snapshot(), l.Self(s.in.User)
		}
	}
	return r
}
