package chat

import (
	"cmp"

	"google.golang.org/protobuf/proto"

	"muster/actors/chat/document"
	"muster/actors/chat/schema"
	"muster/actors/core"
	"muster/actors/kernel"
	"muster/clients/wire"
)

func init() {
	Register((*wire.Command).GetRoomSet, Command[*wire.RoomSet]{
		Access: Members, Rules: []Rule{respectsFinal, canChangeDocument}, Handle: handleSet,
	})
}

// canChangeDocument is the Rule that a room.set with a document comes from a moderator who can write. The request that
// reopens a room can also change its document.
func canChangeDocument(s *Step, me *schema.Member) kernel.Reply {
	switch m := s.In.Command.GetRoomSet(); {
	case m.Document == nil:
		return kernel.Reply{}
	case !s.HasRole(me, schema.Moderator):
		return kernel.Reject(core.Denied, "only moderators can change the document")
	case m.Settings != nil && m.Settings.Closed != nil && !*m.Settings.Closed:
		return NotMuted(s, me)
	}
	return CanWrite(s, me)
}

// handleSet changes the settings and the document atomically. Each part of the document requires its own role.
func handleSet(s *Step, me *schema.Member, m *wire.RoomSet) (r kernel.Reply) {
	switch {
	case m.Settings != nil && !s.HasRole(me, schema.Owner):
		return kernel.Reject(core.Denied, "only the owner can change settings")
	case m.IfVer != 0 && m.IfVer != s.head.Ver:
		r = s.ReplyWithState()
		r.Code, r.Message = core.Conflict, "the room has changed since if_ver"
		r.Recurs = m.IfVer < s.head.Ver // so that a retry also gets the state
	case m.Settings.GetLobby() == nil:
	case !s.extended():
		return kernel.Reject(core.BadRequest, "room.set.settings.lobby: an existing room cannot become a lobby")
	default:
		r = s.ext.CheckSettings(m.Settings.Lobby)
	}
	if r.OK() {
		r = checkClientSettings(s, m.Settings)
	}
	if !r.OK() {
		return r
	}
	if proto.Size(m.Settings)+proto.Size(m.Document) == 0 {
		return s.ReplyWithState()
	}
	change := &wire.RoomChange{}
	if m.Document != nil {
		if r = s.patchDocument(m.Document, s.rank(me)); !r.OK() {
			return r
		}
		change.Document = &wire.RoomDocument{Public: m.Document.Public, Members: m.Document.Members}
	}
	if m.Settings != nil {
		stays := s.room.hasFinalClosure()
		change.Settings = s.changeSettings(m.Settings)
		s.head.ClosedFinal = (stays || m.Final) && s.room.settings.GetClosed()
		if m.Final {
			noteFinal(s)
		}
	}
	// Subscribers who are not members must not receive the members' part.
	s.fetchRequired = m.Document.GetMembers() != "" && (s.room.settings.Enter == "everyone" || s.Effects.RevokedAll)
	s.head.Ver = s.head.Offset + 1
	s.appendAsCaller(&wire.RoomMessage{RoomChange: change}, me)
	if s.extended() {
		s.ext.SettingsChanged(m)
	}
	return s.ReplyWithState()
}

// changeSettings applies a change to an existing room, starts the work that follows from it, and returns it as applied.
func (s *Step) changeSettings(change *wire.RoomSettings) *wire.RoomSettings {
	wasClosed, hidHistory := s.room.settings.GetClosed(), s.room.hidesEarlierHistory()
	change = s.applySettings(change)
	if hidHistory != s.room.hidesEarlierHistory() {
		s.Invalidate(1)
		s.Invalidate(s.head.Offset)
	}
	s.Effects.RevokedAll = change.Enter != ""
	if change.KeepMs != nil || change.KeepBytes != nil {
		s.head.MaintenanceAt = s.Now + 1
	}
	if wasClosed != s.room.settings.GetClosed() {
		s.head.ListCursor, s.head.ReopenedByBackend = "\x00", wasClosed && s.In.Backend
		s.updateAllLists()
		s.Out.LaterMessages = max(int(s.head.Members)-listsPerStep, 0)
	}
	return change
}

// applySettings stores a change of the settings, and returns it as applied.
func (s *Step) applySettings(change *wire.RoomSettings) *wire.RoomSettings {
	current, defaults := s.room.settings, s.Env.Defaults
	change = proto.CloneOf(change)
	if change.GetKeepMs() == wire.NoEnd && change.KeepBytes == nil && current.KeepBytes == nil {
		// The built-in size limit would delete history that is meant to be kept forever.
		change.KeepBytes = new(cmp.Or(defaults.GetKeepBytes(), wire.NoEnd))
	}
	trackTimeouts(s, change.GetLobby())
	wire.ChangeSettings(current, change)
	s.Write(schema.SettingsRow(), current)
	return change
}

// checkClientSettings rejects a client's change, which may be nil, if the locks or defaults of the room's kind forbid
// it. The room's current values are always allowed, so a client can send back the settings that it received.
func checkClientSettings(s *Step, change *wire.RoomSettings) kernel.Reply {
	now, kind, name := s.room.settings, s.Env.Defaults, ""
	if !s.room.Exists() {
		now = kind
	}
	switch locked := s.Env.Locked.Changed(change, now); {
	case isApplication(s):
	case len(locked) > 0:
		return kernel.Reject(core.Denied, "settings.%s: locked for this kind of room; only the backend can set it",
			locked[0])
	case raises(change.GetKeepMs(), now.GetKeepMs(), kind.GetKeepMs(), uint64(limits.KeepFor.Milliseconds())):
		name = "keep_ms"
	case raises(change.GetKeepBytes(), now.GetKeepBytes(), kind.GetKeepBytes(), limits.KeepBytes):
		name = "keep_bytes"
	case raises(change.GetMaxMembers(), now.GetMaxMembers(), kind.GetMaxMembers(), limits.Members):
		name = "max_members"
	case overrides(change.GetLobby().GetServer(), now.GetLobby().GetServer(), kind.GetLobby().GetServer()):
		name = "lobby.server"
	case overrides(change.GetLobby().GetOwner(), now.GetLobby().GetOwner(), kind.GetLobby().GetOwner()):
		name = "lobby.owner"
	}
	if name != "" {
		return kernel.Reject(core.Denied, "settings.%s: only the backend can go beyond the default of this kind", name)
	}
	return kernel.Reply{}
}

// raises reports whether a requested limit exceeds both the room's and its kind's. Zero means builtIn.
func raises[N uint32 | uint64](requested, current, ofKind, builtIn N) bool {
	return requested > max(cmp.Or(current, builtIn), cmp.Or(ofKind, builtIn))
}

// overrides reports whether a request changes a setting that the room's kind has fixed.
func overrides(requested, current, ofKind string) bool {
	return requested != "" && ofKind != "" && requested != current
}

func (s *Step) patchDocument(patches *wire.RoomDocument, role schema.Role) kernel.Reply {
	d := &wire.RoomDocument{}
	s.ReadRow(schema.DocumentRow(), d)
	r := document.Patch(d, patches, role)
	if r.OK() {
		s.Write(schema.DocumentRow(), d)
		s.room.public, s.head.NoPublic = new(d.Public), d.Public == ""
	}
	return r
}
