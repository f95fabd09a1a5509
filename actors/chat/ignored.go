package chat

import (
	"strings"

	"google.golang.org/protobuf/proto"

	"muster/actors/chat/catalog"
	"muster/actors/chat/schema"
	"muster/actors/core"
	"muster/actors/kernel"
	"muster/clients/wire"
)

// Ignore is the gate for a field of the command that has no effect because of the room's state. It returns a rejection
// if the command is strict, so call it before changing anything. Otherwise the reply notes the field for the edge node.
func (s *Step) Ignore(field, reason string) kernel.Reply {
	c := s.In.Command
	if c == nil { // a match creates its lobby
		return kernel.Reply{}
	}
	note := c.Name() + "." + field + ": " + reason
	if c.Strict {
		return kernel.Reject(core.IgnoredField, "%s", note)
	}
	s.ignored = append(s.ignored, note)
	return kernel.Reply{}
}

// ignoreAll calls Ignore for several fields.
func (s *Step) ignoreAll(fields []string, reason string) kernel.Reply {
	for _, field := range fields {
		if r := s.Ignore(field, reason); !r.OK() {
			return r
		}
	}
	return kernel.Reply{}
}

// IgnoreReduced calls Ignore for the settings that restrictSettings would reduce. change is at path, and may be nil.
func (s *Step) IgnoreReduced(path string, change *wire.RoomSettings) kernel.Reply {
	if change == nil || s.isApplication() {
		return kernel.Reply{}
	}
	allowed := proto.CloneOf(change)
	restrictSettings(allowed, s.settingsOrDefaults(), s.Env.Defaults)
	var reduced []string
	add := func(name string, differs bool) {
		if differs {
			reduced = append(reduced, path+"."+name)
		}
	}
	add("keep_ms", allowed.GetKeepMs() != change.GetKeepMs())
	add("keep_bytes", allowed.GetKeepBytes() != change.GetKeepBytes())
	add("max_members", allowed.GetMaxMembers() != change.GetMaxMembers())
	add("lobby.owner", allowed.Lobby.GetOwner() != change.Lobby.GetOwner())
	add("lobby.server", allowed.Lobby.GetServer() != change.Lobby.GetServer())
	return s.ignoreAll(reduced, "only the backend can go beyond the default of the room's kind")
}

// ignoreLobbyFields calls Ignore for the fields of the command that require a lobby, unless the room is one.
func (s *Step) ignoreLobbyFields() kernel.Reply {
	if !s.room.Exists() || s.room.IsLobby() {
		return kernel.Reply{}
	}
	var fields []string
	add := func(name string, isSet bool) {
		if isSet {
			fields = append(fields, name)
		}
	}
	switch m := s.Request().(type) {
	case *wire.RoomCreate:
		add("type", m.Type != "")
		add("data", m.Data != nil)
	case *wire.RoomJoin:
		add("type", m.Type != "")
		add("data", m.Data != nil)
		add("build", m.Build != "")
		add("wait", m.Wait)
	case *wire.RoomSet, *wire.RoomRemove, *wire.Cast, *wire.Send:
		add("term", m.(interface{ GetTerm() uint64 }).GetTerm() != 0 && !s.Leased)
	}
	return s.ignoreAll(fields, "requires a lobby")
}

// checkSecrecy rejects a command in which the edge node has found an unknown field that asks for secrecy, unless the
// command's target is private anyway.
func (s *Step) checkSecrecy(me *schema.Member) kernel.Reply {
	field, public := s.In.Command.Secrecy, false
	if field == "" {
		return kernel.Reply{}
	}
	switch m := s.Request().(type) {
	case *wire.RoomCreate:
		public = s.wouldBePublic(m.Settings, field) || s.room.Exists() && s.wouldBePublic(nil, field)
	case *wire.RoomSet:
		public = s.wouldBePublic(m.Settings, field)
	case interface{ GetOffset() uint64 }:
		target := s.reader(me).Message(m.GetOffset())
		public = target != nil && !target.IsPrivate()
	}
	if public {
		return kernel.Reject(core.BadRequest,
			"%s: unknown field, which asks for secrecy; ignoring it would reveal too much", field)
	}
	return kernel.Reply{}
}

// wouldBePublic reports whether a change of the settings, which may be nil, leaves the room more public than an unknown
// field asks.
func (s *Step) wouldBePublic(change *wire.RoomSettings, field string) bool {
	settings := &wire.RoomSettings{}
	proto.Merge(settings, s.settingsOrDefaults())
	wire.ChangeSettings(settings, change)
	listed := catalog.IsOpen(settings) || settings.Lobby.GetListed()
	if strings.HasSuffix(strings.ToLower(field), "listed") {
		return listed
	}
	admitsStrangers := settings.Join != "" && settings.Join != "invite" || settings.Enter == "everyone"
	return listed || admitsStrangers || settings.Lobby.GetJoinable()
}
