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

// secrecy is what an unknown field asks for.
type secrecy int

const (
	noSecrecy  secrecy = iota
	unlisted           // that strangers cannot find the room
	private            // that the target is not public
	recipients         // that only certain users see it
	accessRule         // a setting or privacy rule that no default replaces
)

// The names of such fields, in the form that normalize returns.
var (
	hidingNames = strings.Fields(`private hidden hide invisible incognito anonymous whisper confidential`)
	// In connect, only these hiding names count, because others can describe a browser's tab.
	invisibleNames = strings.Fields(`private invisible incognito`)
	// Rooms have no passwords, so one would not keep anybody out.
	passwordNames = strings.Fields(`password passcode passphrase`)
	// These ask for secrecy if they are false.
	showingNames = strings.Fields(`public visible visibility discoverable searchable`)
	scopeNames   = strings.Fields(`visibility privacy`)
	// These ask for secrecy if their value is one of hidingValues.
	modeNames      = strings.Fields(`type kind mode scope access state status`)
	hidingValues   = strings.Fields(`private hidden invisible secret unlisted whisper`)
	recipientNames = strings.Fields(`only onlyto onlyfor visibleto audience except exclude`)
	addressNames   = strings.Fields(`to touser tousers recipient recipients`)
	// The fields of these objects count as if they were not nested.
	groupNames = strings.Fields(`settings lobby options opts params config flags`)

	publicValues  = strings.Fields(`everyone everybody all public open visible`)
	narrowValues  = strings.Fields(`contacts contactsexcept only nobody none friends invite ask members moderators`)
	audienceNames = strings.Fields(`state lastseen status devices activity typing receipts add`)

	// Typos of these names are recognized. Others have real words as neighbors, such as excerpt.
	typoProneNames = strings.Fields(`only private hidden invisible listed unlisted audience recipients settings
		history lastseen devices activity typing receipts`)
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
		switch asked := l.secrecyOf(c, field.Path, normalize(field.Name), value); {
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
	object, isObject := value.(map[string]any)
	if isObject && slices.Contains(groupNames, name) {
		for inner, value := range object {
			asked = max(asked, l.secrecyOf(c, path, normalize(inner), value))
		}
		return asked
	}
	restricts := isSet(value) && !isOneOf(value, publicValues) && !isOneOf(object["rule"], publicValues)
	switch {
	case isOneOf(object["rule"], narrowValues):
		return accessRule
	case c.GetConnect() != nil && path != "connect.rooms": // here, hidden and visible describe a browser's tab
		asksToHide := slices.Contains(invisibleNames, name) && restricts
		return secrecyIf(private, asksToHide || value == "invisible")
	case c.GetAudience() != nil && (restricts || isFalse(value)) && misspellsRule(path, name, value):
		return accessRule
	case strings.HasSuffix(path, ".document"), strings.HasSuffix(path, ".data"):
		// Content in an unknown part is dropped.
		return secrecyIf(private, value == true && slices.Contains(hidingNames, name))
	case name == "listed" && isFalse(value), name == "unlisted" && restricts:
		return unlisted
	case slices.Contains(hidingNames, name) && restricts,
		slices.Contains(scopeNames, name) && restricts,
		slices.Contains(showingNames, name) && isFalse(value),
		slices.Contains(modeNames, name) && isOneOf(value, hidingValues),
		name == "secret" && value == true: // a string would be a password
		return private
	case slices.Contains(recipientNames, name), name == "users" && isMessage(c):
		return secrecyIf(recipients, restricts)
	case slices.Contains(addressNames, name):
		return secrecyIf(recipients, restricts && l.Spec.Exposure == wire.CommandSpec_CONTENT)
	case hasSettings(c):
		return secrecyOfSetting(name, value)
	}
	return noSecrecy
}

// misspellsRule reports whether an unknown field of the command audience stands for a rule, or for a rule's users.
func misspellsRule(path, name string, value any) bool {
	object, _ := value.(map[string]any)
	_, isList := value.([]any)
	inRule := strings.HasPrefix(path, "audience.") && path != "audience.grant"
	return object["rule"] != nil || isOneOf(value, narrowValues) || slices.Contains(audienceNames, name) ||
		inRule && (isList || name == "user")
}

// secrecyOfSetting returns what a misplaced or misspelled setting of a room asks for.
func secrecyOfSetting(name string, value any) secrecy {
	switch {
	case isOneOf(value, []string{"sincejoin"}), isTypo(name, "enter") && value == "moderators":
		return accessRule
	case slices.Contains(passwordNames, name):
		return secrecyIf(private, isSet(value))
	case isTypo(name, "join"), isTypo(name, "enter"):
		return secrecyIf(private, isOneOf(value, narrowValues))
	}
	return noSecrecy
}

func secrecyIf(asked secrecy, applies bool) secrecy {
	if applies {
		return asked
	}
	return noSecrecy
}

func isMessage(c *wire.Command) bool {
	return c.GetSend() != nil || c.GetCast() != nil || c.GetTyping() != nil
}

func hasSettings(c *wire.Command) bool {
	return c.GetRoomCreate() != nil || c.GetRoomSet() != nil || c.GetRoomJoin().GetQuick().GetCreate() != nil
}

var separators = strings.NewReplacer("_", "", "-", "", " ", "")

// fold returns a word in lower case and without separators.
func fold(word string) string { return separators.Replace(strings.ToLower(word)) }

// normalize folds a field's name, removes a prefix as in is_private, and corrects a typo.
func normalize(name string) string {
	name = strings.TrimPrefix(fold(name), "is")
	if slices.Contains(typoProneNames, name) {
		return name
	}
	for _, known := range typoProneNames {
		if isTypo(name, known) {
			return known
		}
	}
	return name
}

// isTypo reports whether name is word, with at most one letter added, missing, replaced or swapped with the next.
// Replacing the last letter does not count, because that often gives another word, such as listen.
func isTypo(name, word string) bool {
	for name != "" && word != "" && name[0] == word[0] {
		name = name[1:]
		word = word[1:]
	}
	if name == "" || word == "" {
		return len(name)+len(word) <= 1
	}
	replaced := len(word) > 1 && name[1:] == word[1:]
	swapped := len(name) > 1 && len(word) > 1 && name[0] == word[1] && name[1] == word[0] && name[2:] == word[2:]
	return name[1:] == word || name == word[1:] || replaced || swapped
}

// isOneOf reports whether a JSON value is a string that folds to one of the words.
func isOneOf(value any, words []string) bool {
	text, isText := value.(string)
	return isText && slices.Contains(words, fold(text))
}

func isFalse(value any) bool {
	return value == false || value == 0.0 || isOneOf(value, []string{"false", "no", "off", "0"})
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
