package notify

import (
	"slices"
	"strings"
	"time"

	"muster/actors/notify/rule"
	"muster/clients/wire"
)

// Reach is a notifier's Input.Env: what the user's shard knows about whether and where a push would reach them.
type Reach struct {
	Unknown     bool  // the shard is settling, so the user's presence is not known yet
	ActiveUntil int64 // until when a device counts as active without further input, in Unix ms
	DND, Banned bool
	RemindAfter int64 // the operator's setting: the ms until the event user.unread, or 0 for no such event
	Devices     []wire.PushDevice
	Outbox      *Unread // the outbox entries that no device has acknowledged
	Reading     bool    // a connected device receives the outbox
	NeedsToken  bool    // rooms notify only the users who have a push token
	TokenSince  int64   // when the user's oldest push token was last registered, in Unix ms, or 0 if they have none
	ReportedAt  int64   // when the step's message was sent, in Unix ms
	// Rooms returns up to n rooms of the user's conversation list, in order from an ID. It is needed with NeedsToken.
	Rooms func(from string, n int) []string
	// Erased reports whether the author of a message from a time, in Unix ms, has been erased since, and whether the
	// message was erased or removed. If it is nil, nobody has been erased.
	Erased func(author string, at int64) (erased, message bool)
	// Conversation returns the user's settings for a room, or nil if it is not in their conversation list.
	Conversation func(room string) *wire.ConversationSettings
	// Closed is like Conversation for a room that has left the list because it was closed. It may be nil.
	Closed func(room string) *wire.ConversationSettings
	// Blocks reports whether the user has blocked another user. If it is nil, they have blocked nobody.
	Blocks func(other string) bool
	// Settings returns the user's notification settings, and the time zone of their quiet hours. It may be nil.
	Settings func() (*wire.NotificationSettings, *time.Location)
	// Profile returns a sender's profile, or nil. While that is being fetched from another shard, it returns until when
	// to wait instead, in Unix ms. It may be nil.
	Profile func(user string) (p *wire.Profile, waitUntil int64)
}

// ReadGrace is how long a user whose device has received a message has to read it before a push, in ms.
const ReadGrace = 10_000

// PushEvery is the minimum time between two pushes about one room, or about the outbox, in ms.
const PushEvery = 30_000

// A lobby's offer can expire within seconds, so shorter delays replace ReadGrace and PushEvery for it. In ms.
const (
	offerDelay  = 1000
	inviteEvery = 5000 // longer than offerDelay, because other users can send invites at will
)

// The outcomes for a message, as operators see them.
const (
	pushed    = "pushed"
	held      = "held"
	dropped   = "dropped"
	cancelled = "cancelled"
)

// verdict is an outcome with its reason.
type verdict struct {
	what, why string
	until     int64 // for a held message: when to decide again, in Unix ms
}

// whyBlocked is, like those of package rule, a reason for which a user never wants to hear of a message.
const whyBlocked = "blocked"

// isUnwanted reports whether the user never wants to hear of the message, in any way.
func (v verdict) isUnwanted() bool {
	return v.why == whyBlocked || v.why == rule.Muted || v.why == rule.Level
}

// Kind returns how closely the message concerns its recipient. t may be nil.
func (t *Teaser) Kind() rule.Kind {
	switch {
	case t.GetMention() && !t.Everyone:
		return rule.Named
	case t.GetMention() || t.GetFollowed() || t.GetReplyTo() != 0:
		return rule.Personal
	}
	return rule.Ordinary
}

// preferences returns the user's notification settings and the zone of their quiet hours. Both may be nil.
func (r *Reach) preferences() (*wire.NotificationSettings, *time.Location) {
	if r.Settings == nil {
		return nil, nil
	}
	return r.Settings()
}

// exclusion returns why the user does not want to hear of a message, or "". settings is nil for an outbox entry or a
// ring.
func (r *Reach) exclusion(now int64, about string, settings *wire.ConversationSettings, t *Teaser) string {
	switch {
	case r.Blocks != nil && r.Blocks(t.From): // the room did not know of the block when it was sent
		return whyBlocked
	case settings == nil:
		return ""
	}
	return r.silencedBy(now, about, settings, t.Kind())
}

// silencedBy applies the rule to a conversation's message, for pushes, alerts and reminders alike.
func (r *Reach) silencedBy(now int64, about string, settings *wire.ConversationSettings, kind rule.Kind) string {
	own, _ := r.preferences()
	if isThreads(about) {
		kind = max(kind, rule.Personal)
	}
	c := rule.Conversation{Settings: settings, DefaultLevel: own.GetLevel(), Direct: isDirect(about)}
	return rule.Decide(c, kind, now).Silenced
}

func (r *Reach) hasQuietHours(now int64) bool {
	own, zone := r.preferences()
	return isQuiet(own.GetQuietHours(), zone, now)
}

// settingsOf returns the user's settings for a room, even a closed one. It returns nil for the outbox, a ring or a room
// that they have left.
func (r *Reach) settingsOf(about string) *wire.ConversationSettings {
	settings := r.listedSettings(about)
	if settings == nil && r.Closed != nil && isConversation(about) {
		return r.Closed(roomOf(about))
	}
	return settings
}

// listedSettings is like settingsOf, but returns nil for a closed room.
func (r *Reach) listedSettings(about string) *wire.ConversationSettings {
	if !isConversation(about) {
		return nil
	}
	return r.Conversation(roomOf(about))
}

// decide applies the push rule to an unread message. settings is nil for an outbox entry or a ring.
func (r *Reach) decide(now int64, about string, settings *wire.ConversationSettings, n *Note, t *Teaser) verdict {
	grace, interval := t.delays()
	rings := t.LobbyEvent == wire.LobbyRinging // all devices ring, whichever is in use
	switch why := r.exclusion(now, about, settings, t); {
	case why != "":
		return verdict{what: dropped, why: why}
	case t.Class != "critical" && r.hasQuietHours(now):
		return verdict{what: dropped, why: "quiet"}
	case r.Unknown:
		return verdict{held, "settling", now + 1000}
	case r.DND && t.Class != "critical":
		return verdict{what: dropped, why: "dnd"}
	case now < r.ActiveUntil && !rings:
		return verdict{held, "active", r.ActiveUntil}
	case hasReadGrace(about, settings) && r.Reading && now < n.Since+grace && !rings:
		return verdict{held, "connected", n.Since + grace}
	case now < n.PushedAt+interval:
		return verdict{held, "recent", n.PushedAt + interval}
	}
	return verdict{what: pushed, why: "away"}
}

// hasReadGrace reports whether the notifier gives a connected device time to read a message. Rooms do that themselves
// for all but the replies in threads.
func hasReadGrace(about string, settings *wire.ConversationSettings) bool {
	return settings == nil || isThreads(about)
}

// delays returns how long a connected device has to acknowledge an outbox entry, and the minimum time since the
// previous push, in ms.
func (t *Teaser) delays() (grace, interval int64) {
	switch t.LobbyEvent {
	case "":
		return ReadGrace, PushEvery
	case wire.LobbyInvited, wire.LobbyRevoked:
		return offerDelay, inviteEvery
	}
	return offerDelay, offerDelay
}

func isDirect(about string) bool { return strings.HasPrefix(about, wire.DirectKind+":") }

// isOfLobby reports whether a collapse key is that of a lobby's ring or game.
func isOfLobby(about string) bool {
	return strings.HasSuffix(about, wire.RingKey) || strings.HasSuffix(about, wire.GameKey)
}

// isConversation reports whether a collapse key is that of a room's messages or threads.
func isConversation(about string) bool { return about != wire.OutboxKey && !isOfLobby(about) }

// isCall reports whether a push is for a ring that a user has started, and not the backend.
func (t *Teaser) isCall() bool { return t.LobbyEvent == wire.LobbyRinging && t.From != "" }

func isThreads(about string) bool { return strings.HasSuffix(about, wire.ThreadsKey) }

func roomOf(about string) string { return strings.TrimSuffix(about, wire.ThreadsKey) }

// pending returns the message that needs a decision, or nil. An urgent message or an offer represents the ones after
// it. A finished stream needs a decision even if later messages have had theirs.
func (n *Note) pending() *Teaser {
	finished := n.Unread.GetFinished()
	u := n.Unread
	urgentWaits := u.GetUrgent().GetOffset() > n.Decided
	outranked := urgentWaits && (u.Urgent.Offset > finished.GetOffset() || u.Urgent.Kind() > finished.Kind())
	if finished.GetMention() && !outranked {
		return finished
	}
	if n.wasSkipped(u.GetUrgent()) {
		return u.Urgent
	}
	for _, t := range []*Teaser{u.GetUrgent(), u.GetOffer(), u.GetFollowed(), u.GetLast()} {
		if t.GetOffset() > n.Decided {
			return t
		}
	}
	return finished
}

// wasSkipped reports whether a mention has had no decision of its own because a later one had arrived by then. It
// becomes the user's last mention again if the later ones are deleted, and the user must then hear of it.
func (n *Note) wasSkipped(t *Teaser) bool {
	i, decided := slices.BinarySearch(n.DecidedMentions, t.GetOffset())
	return t.GetMention() && !decided && i < len(n.DecidedMentions)
}

// maxDecidedMentions is the most mentions that a room keeps for a member: 100 by name, and 100 of everyone.
const maxDecidedMentions = 200

// recordMention adds a message to DecidedMentions, if it is a mention. t may be nil.
func (n *Note) recordMention(t *Teaser) {
	if i, found := slices.BinarySearch(n.DecidedMentions, t.GetOffset()); t.GetMention() && !found {
		all := slices.Insert(n.DecidedMentions, i, t.Offset)
		n.DecidedMentions = all[max(len(all)-maxDecidedMentions, 0):]
	}
}

// keepFinished carries a finished stream that still waits for a decision over to a newer report, which lists it only
// once. It drops one that is obsolete or already shown.
func (n *Note) keepFinished(old, report *Unread) {
	held := old.GetFinished()
	replaced := report.Finished != nil && report.Finished.Kind() >= held.Kind()
	if held != nil && !replaced && old.Epoch == report.Epoch && report.obsoleteReason(held.Offset) == "" {
		if slices.Contains(report.Edited, held.Offset) {
			held.Preview = ""
		}
		report.Finished = held
	}
	if at := report.Finished.GetOffset(); at == n.Shown || report.obsoleteReason(at) != "" {
		report.Finished = nil
	}
}

// teasers returns the fields that can hold a message.
func (u *Unread) teasers() [5]**Teaser {
	return [...]**Teaser{&u.Last, &u.Urgent, &u.Offer, &u.Finished, &u.Followed}
}

// ExpireAfter keeps the report's messages from being pushed once they are older than some ms.
func (u *Unread) ExpireAfter(ms int64) {
	for _, field := range u.teasers() {
		if t := *field; t != nil {
			t.Expires = t.At + ms
		}
	}
}

// withoutErased returns what a push may show of a message, or nil if it was erased with its author. It modifies t.
func (r *Reach) withoutErased(t *Teaser) *Teaser {
	if t == nil || r.Erased == nil {
		return t
	}
	erased, message := r.Erased(t.From, t.At)
	if message {
		return nil
	}
	if erased {
		t.From, t.ClientId = "", ""
	}
	return t
}

// clearPending marks all reported messages as decided. It drops their authors and previews, which are no longer needed.
func (n *Note) clearPending() {
	n.Decided, n.Since, n.Why = max(n.Decided, n.Unread.Last.GetOffset()), 0, ""
	n.Unread.Last, n.Unread.Urgent, n.Unread.Offer, n.Unread.Finished, n.Unread.Title = nil, nil, nil, nil, ""
	n.Unread.Followed = nil
}

// obsoleteReason returns why a message must no longer be shown, or "" if it is still unread.
func (u *Unread) obsoleteReason(offset uint64) string {
	switch {
	case slices.Contains(u.Deleted, offset):
		return "deleted"
	case offset <= u.Read || slices.Contains(u.Seen, offset):
		return "read"
	case offset > u.Last.GetOffset():
		return "gone"
	}
	return ""
}
