package main

import (
	"fmt"
	"maps"
	"slices"
	"strings"

	"google.golang.org/protobuf/compiler/protogen"
	"google.golang.org/protobuf/reflect/protoreflect"
)

// always names the fields that are never left out, by message: proto3 cannot say it.
var always = map[string]string{
	"Append":             "offset",
	"AppendPush":         "room offset text",
	"Cast":               "body",
	"CastPush":           "room body",
	"Claim":              "id",
	"ClaimEnd":           "id",
	"ClientState":        "inactive",
	"Connect":            "token device_id",
	"ConnectReply":       "session_id user ping_ms server_at",
	"Contact":            "user action",
	"ContactReply":       "contact",
	"ContactRow":         "user",
	"Conversation":       "room",
	"ConversationSet":    "room",
	"Delete":             "offset",
	"DisconnectPush":     "code reason",
	"Edit":               "client_id offset body",
	"Error":              "code name message",
	"Grant":              "to",
	"Histories":          "rooms",
	"HistoriesReply":     "pages",
	"History":            "room",
	"HistoryReply":       "room epoch from head",
	"LobbyInvite":        "room users",
	"LobbyReserve":       "room users",
	"LobbySeat":          "room",
	"SeatType":           "type capacity",
	"FreeSeats":          "type",
	"ListedLobby":        "room created_at capacity",
	"LobbyFilter":        "key value",
	"QuickJoin":          "kind",
	"MemberChange":       "user",
	"LobbyMatch":         "pool",
	"OwnSeat":            "room group",
	"QueueClaim":         "pool",
	"QueueCommit":        "pool claim tickets",
	"QueueCommitReply":   "room",
	"QueueJoin":          "pool",
	"QueueLeave":         "pool",
	"QueueRelease":       "pool claim",
	"Ticket":             "id pool state users since until",
	"TicketPick":         "id",
	"NotifyWhen":         "user",
	"Occupant":           "user state",
	"OutboxEntry":        "offset client_id type class at expires_at",
	"OutboxGap":          "from to reason",
	"OutboxPush":         "epoch",
	"PingReply":          "server_at",
	"Presence":           "user state",
	"Publish":            "user client_id",
	"PublishReply":       "client_id at",
	"Query":              "users",
	"React":              "offset key",
	"Reacted":            "offset",
	"Reaction":           "key count",
	"Receipts":           "offset",
	"Read":               "room offset",
	"ReconnectPush":      "code reason",
	"Refresh":            "token",
	"RoomAck":            "room offset",
	"RoomMute":           "room users",
	"RoomOffset":         "room",
	"RoomAdd":            "room users",
	"RoomEnd":            "room",
	"RoomEnter":          "room",
	"RoomMember":         "user",
	"RoomMembers":        "room",
	"RoomMembersReply":   "members",
	"RoomQuit":           "room",
	"RoomRemove":         "room users",
	"RoomEnterReply":     "room",
	"RoomGet":            "room",
	"RoomLeave":          "room",
	"RoomLeft":           "user",
	"RoomMessage":        "room offset at",
	"LobbyReady":         "room",
	"LobbyStart":         "room",
	"LobbyOwner":         "room",
	"LobbyServer":        "room",
	"LobbyToken":         "room",
	"JoinToken":          "token expires_at room launch user seat",
	"RoomPush":           "room",
	"RoomSet":            "room",
	"Seat":               "number state",
	"Lobby":              "capacity",
	"RoomState":          "room",
	"RoomWindow":         "room",
	"RoomWindowReply":    "room",
	"Rule":               "rule",
	"ScheduledMessage":   "send",
	"Send":               "room client_id body",
	"SendReply":          "at",
	"SessionRevokedPush": "reason",
	"TypingPush":         "user",
	"WebpushKeyReply":    "key",
}

const (
	states = "online away dnd invisible idle xa unavailable busy chat"
	modes  = "full merged counted"
)

// words are the values of strings that take no others, by field.
var words = map[string]string{
	"RoomEnterReply.mode":     modes,
	"RoomPush.mode":           modes,
	"RoomWindowReply.mode":    modes,
	"Claim.source":            "manual call calendar game api",
	"Claim.state":             states,
	"Contact.action":          "subscribe approve deny unsubscribe remove",
	"ContactRow.subscription": "none to from both",
	"Grant.fields":            "state last_seen status devices activity typing receipts",
	"MemberChange.role":       "member moderator owner",
	"OutboxEntry.class":       "critical normal presence",
	"OutboxGap.reason":        "acked ttl collapsed overflow purged",
	"Publish.ack_mode":        "each_device any_device",
	"Publish.class":           "critical normal presence",
	"RoomAdd.role":            "member moderator owner",
	"RoomMember.role":         "member moderator owner",
	"RoomSettings.join":       "invite ask friends everyone",
	"RoomSettings.enter":      "members moderators everyone",
	"RoomSettings.history":    "all since_join",
	"RoomSettings.send":       "members moderators everyone",
	"RoomState.role":          "member moderator owner",
	"Rule.rule":               "everyone contacts contacts_except only nobody",
	"SeatType.by":             "self owner",
	"Status.state":            states,
	"Typing.kind":             "text audio video",
	"TypingPush.kind":         "text audio video",
}

// writeTypes writes the schema as TypeScript, in the form that it has in JSON.
func writeTypes(p *protogen.Plugin, f *protogen.File) error {
	g := p.NewGeneratedFile("muster/clients/js/src/wire.ts", "")
	g.P("// Code generated by jsongen from muster.proto. DO NOT EDIT.")
	for _, e := range f.Enums {
		var values []string
		for _, v := range e.Values[1:] {
			values = append(values, enumName(e, v))
		}
		g.P()
		comment(g, "", prose(e.Comments.Leading))
		g.P("export type ", e.GoIdent.GoName, " = ", union(values), ";")
	}
	unused := maps.Clone(words)
	for _, m := range f.Messages {
		if err := writeInterface(g, m, unused); err != nil {
			return err
		}
	}
	if len(unused) > 0 {
		return fmt.Errorf("words of unknown fields: %s", slices.Sorted(maps.Keys(unused)))
	}
	return nil
}

func writeInterface(g *protogen.GeneratedFile, m *protogen.Message, unused map[string]string) error {
	name := m.GoIdent.GoName
	required := strings.Fields(always[name])
	g.P()
	comment(g, "", prose(m.Comments.Leading))
	if len(m.Fields) == 0 {
		g.P("export type ", name, " = Record<string, never>;")
		return nil
	}
	g.P("export interface ", name, " {")
	for _, f := range m.Fields {
		json := jsonName(f)
		note := prose(f.Comments.Leading)
		if note == "" {
			note = prose(f.Comments.Trailing)
		}
		comment(g, "  ", note)
		mark := "?"
		if i := slices.Index(required, json); i >= 0 {
			mark = ""
			required = slices.Delete(required, i, i+1)
		}
		key := json
		if strings.Contains(key, ".") {
			key = `"` + key + `"`
		}
		delete(unused, name+"."+json)
		g.P("  ", key, mark, ": ", typeOf(name, f), ";")
	}
	g.P("}")
	if len(required) > 0 {
		return fmt.Errorf("%s has no field %s", name, required)
	}
	return nil
}

// typeOf is a field's type in JSON.
func typeOf(message string, f *protogen.Field) string {
	var name string
	switch {
	case option(f, optionAsObject):
		return "Partial<Record<DeviceClass, State>>"
	case option(f, optionRawJSON):
		return "unknown"
	case f.Desc.Kind() == protoreflect.EnumKind:
		name = f.Enum.GoIdent.GoName
	case isMessage(f):
		name = f.Message.GoIdent.GoName
	case f.Desc.Kind() == protoreflect.BoolKind:
		name = "boolean"
	case f.Desc.Kind() != protoreflect.StringKind:
		name = "number"
	default:
		name = "string"
		if values := words[message+"."+jsonName(f)]; values != "" {
			name = union(strings.Fields(values))
		}
	}
	if !f.Desc.IsList() {
		return name
	}
	if strings.Contains(name, "|") {
		name = "(" + name + ")"
	}
	return name + "[]"
}

func union(values []string) string { return `"` + strings.Join(values, `" | "`) + `"` }

func comment(g *protogen.GeneratedFile, indent, text string) {
	if text != "" {
		g.P(indent, "/** ", text, " */")
	}
}
