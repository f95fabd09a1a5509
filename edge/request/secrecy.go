package request

import (
	"encoding/json"
	"slices"
	"strings"

	"muster/clients/wire"
)

// An unknown field is normally ignored. That would make a send with "private": true public, so a command that others
// can see is rejected if such a field asks for secrecy. Released programs send stray fields too, so the command is
// accepted if ignoring the field reveals nothing.
//
// Only the few names in this file count, in any case. Adding one would break the programs that send it, and a strict
// request already catches every other name and every typo.

// secrecy is what an unknown field asks for.
type secrecy int

const (
	noSecrecy  secrecy = iota
	unlisted           // that strangers cannot find the room
	private            // that the target is not public
	recipients         // that only certain users see it
	accessRule         // a setting or privacy rule that no default replaces
)

// checkSecrecy rejects a command that would reveal what one of its fields asks to hide. If that depends on the room, it
// sets c.Secrecy, and the room decides.
func (l *Command) checkSecrecy(from Caller, c *wire.Command) *Fault {
	c.Secrecy = ""
	if len(from.Unknown) == 0 || !l.exposes(c) {
		return nil
	}
	var strongest secrecy
	for _, field := range from.Unknown {
		var value any
		_ = json.Unmarshal([]byte(field.Value), &value) // the decoder has validated it
		switch asked := l.secrecyOf(c, field.Path, field.Name, value); {
		case asked == noSecrecy, asked <= private && hasRecipients(c):
		case !roomDecides(c, asked):
			return Bad("%s: unknown field, which asks for secrecy; ignoring it would reveal too much", pathOf(field))
		case asked > strongest:
			strongest = asked
			c.Secrecy = pathOf(field)
		}
	}
	return nil
}

// exposes reports whether a command can show anything to a user whom it does not name.
func (l *Command) exposes(c *wire.Command) bool {
	switch method := c.Method.(type) {
	case *wire.Command_Status:
		return !hidden(method.Status)
	case *wire.Command_StatusUpdate:
		return !hides(method.StatusUpdate)
	case *wire.Command_RoomEnter:
		return !method.RoomEnter.SubscribeOnly
	case *wire.Command_Scheduled:
		return method.Scheduled.Body != "" && !isDirectRoom(method.Scheduled.Room, "")
	case *wire.Command_LobbyServer:
		return len(ShownBy(c)) > 0
	case *wire.Command_LobbySeat:
		return len(ShownBy(c)) > 0 || len(method.LobbySeat.Moves) > 0
	}
	withdraws := c.Cancel || c.GetReact().GetEnd() || c.GetTyping().GetStop() || c.GetLobbyReserve().GetEnd()
	if withdraws || l.Spec.Exposure == wire.CommandSpec_UNSEEN {
		return false
	}
	room, user, _ := Target(Caller{}, c)
	hasOneRecipient := isDirectRoom(room, user) || c.GetCast().GetTo() != ""
	return l.Spec.Exposure == wire.CommandSpec_ACTION || !hasOneRecipient
}

// hasRecipients reports whether a command is private already.
func hasRecipients(c *wire.Command) bool {
	return c.GetSend().GetOnly() != nil || c.GetCast().GetOnly() != nil
}

// roomDecides reports whether the command's target may be as secret as a field asks.
func roomDecides(c *wire.Command, asked secrecy) bool {
	switch c.Method.(type) {
	case *wire.Command_RoomCreate, *wire.Command_Edit, *wire.Command_Append:
		return asked <= recipients
	case *wire.Command_RoomSet:
		return asked <= private
	}
	return false
}

// secrecyOf returns what an unknown field of the object at path asks for.
func (l *Command) secrecyOf(c *wire.Command, path, name string, value any) (asked secrecy) {
	name = strings.ToLower(name)
	object, isObject := value.(map[string]any)
	switch {
	case isObject && (name == "settings" || name == "lobby"): // a room's settings in the wrong place
		for inner, value := range object {
			asked = max(asked, l.secrecyOf(c, path, inner, value))
		}
		return asked
	case c.GetAudience() != nil && (isNarrowRule(value) || isNarrowRule(object["rule"])):
		return accessRule
	case c.GetConnect() != nil && path != "connect.rooms": // here, hidden describes a browser's tab
		return secrecyIf(private, (name == "private" || name == "invisible") && restricts(value))
	case strings.HasSuffix(path, ".document"), strings.HasSuffix(path, ".data"):
		// Content in an unknown part is dropped.
		return secrecyIf(private, (name == "private" || name == "hidden") && value == true)
	}
	return l.secrecyOfName(c, name, value)
}

// secrecyOfName is the list of names that ask for secrecy.
func (l *Command) secrecyOfName(c *wire.Command, name string, value any) secrecy {
	switch name {
	case "private", "is_private", "isprivate", "whisper", "hidden", "invisible":
		return secrecyIf(private, restricts(value))
	case "public":
		return secrecyIf(private, isFalse(value))
	case "listed":
		return secrecyIf(unlisted, isFalse(value))
	case "only", "except", "visible_to":
		return secrecyIf(recipients, restricts(value))
	case "to", "recipients":
		return secrecyIf(recipients, restricts(value) && l.Spec.Exposure == wire.CommandSpec_CONTENT)
	case "password": // rooms have none, so it would not keep anybody out
		return secrecyIf(private, hasSettings(c) && isSet(value))
	case "join":
		return secrecyIf(private, hasSettings(c) && value == "invite")
	case "history":
		return secrecyIf(accessRule, hasSettings(c) && value == "since_join")
	}
	return noSecrecy
}

func secrecyIf(asked secrecy, applies bool) secrecy {
	if applies {
		return asked
	}
	return noSecrecy
}

func hasSettings(c *wire.Command) bool {
	return c.GetRoomCreate() != nil || c.GetRoomSet() != nil || c.GetRoomJoin().GetQuick().GetCreate() != nil
}

// isNarrowRule reports whether a JSON value names a privacy rule other than everyone.
func isNarrowRule(value any) bool {
	return value == "contacts" || value == "contacts_except" || value == "only" || value == "nobody"
}

// restricts reports whether a JSON value is set, and does not stand for everyone as in "to": "all".
func restricts(value any) bool {
	object, _ := value.(map[string]any)
	return isSet(value) && !isEveryone(value) && !isEveryone(object["rule"])
}

func isEveryone(value any) bool {
	return isOneOf(value, "everyone", "everybody", "all", "public", "open", "visible")
}

func isFalse(value any) bool {
	return value == false || value == 0.0 || isOneOf(value, "false", "no", "off", "0")
}

var separators = strings.NewReplacer("_", "", "-", "", " ", "")

// isOneOf reports whether a JSON value is one of the words, apart from its case and separators.
func isOneOf(value any, words ...string) bool {
	text, isText := value.(string)
	return isText && slices.Contains(words, separators.Replace(strings.ToLower(text)))
}

// isSet reports whether a JSON value is neither false nor empty.
func isSet(value any) bool {
	switch value := value.(type) {
	case []any:
		return len(value) > 0
	case map[string]any:
		return len(value) > 0
	}
	return value != nil && value != "" && !isFalse(value)
}
