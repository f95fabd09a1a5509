package publish

import (
	"cmp"
	"muster/actors/presence"
	"slices"
)

// Words of the wire for the numbers of package presence.
var (
	classes = presence.Urgencies
	types   = [...]string{
		presence.MessageEntry: "message", presence.NotifyEntry: "notify_when", presence.LobbyEntry: "lobby",
	}
	reasons = [...]string{
		presence.GapAcked: "acked", presence.GapExpired: "ttl", presence.GapCollapsed: "collapsed",
		presence.GapOverflow: "overflow", presence.GapPurged: "purged",
	}
	actions = [...]string{
		presence.Subscribe: "subscribe", presence.Approve: "approve", presence.Deny: "deny",
		presence.Unsubscribe: "unsubscribe", presence.Remove: "remove",
	}
)

// ClassOf is the number of a class, normal if there is none; false for a word that is none.
func ClassOf(w string) (uint32, bool) {
	return number(classes[:], cmp.Or(w, classes[presence.Normal]))
}

// Action is the number of a change of a contact; false for a word that is none.
func Action(w string) (uint32, bool) { return number(actions[:], w) }

// Class, Type and Reason are the words for an entry's class and type, and for why there is a gap. A number that
// this version does not know is "".
func Class(n uint32) string  { return word(classes[:], n) }
func Type(n uint32) string   { return word(types[:], n) }
func Reason(n uint32) string { return word(reasons[:], n) }

func word(words []string, n uint32) string {
	if int(n) < len(words) {
		return words[n]
	}
	return ""
}

func number(words []string, w string) (uint32, bool) {
	if i := slices.Index(words, w); i >= 0 && w != "" {
		return uint32(i), true
	}
	return 0, false
}
