package conversations

import (
	"google.golang.org/protobuf/proto"

	"muster/actors/chat"
	"muster/actors/chat/schema"
	"muster/actors/domain"
	"muster/actors/kernel"
	"muster/clients/wire"
)

// maxPinned is the number of conversations that a user can pin. All of them are sent with the first page of the list.
const maxPinned = 50

// changeSettings updates the user's settings for a conversation and publishes them to all of their devices.
func (l *list) changeSettings(m *wire.ConversationSet) kernel.Reply {
	c, room := &Conversation{}, m.Room
	if m.User != "" {
		room = wire.DirectRoom(l.user, m.User)
	}
	if !l.Rows.Get(conversationRow(room), c) {
		return kernel.Reject(domain.NotFound, "there is no room %s", room)
	}
	settings := c.Settings
	switch {
	case m.Pinned == nil:
	case !*m.Pinned:
		settings.PinnedAt = 0
	case settings.PinnedAt != 0:
	case countPinned(l.Rows) >= maxPinned:
		return kernel.Reject(domain.Limit, "a user can pin at most %d conversations", maxPinned)
	default:
		settings.PinnedAt = uint64(l.Now)
	}
	if m.MutedUntil != nil {
		settings.MutedUntil = *m.MutedUntil
	}
	if m.Hidden != nil {
		settings.Hidden = *m.Hidden
	}
	if m.Marked != nil || m.MarkedFrom != 0 {
		if m.MarkedFrom != 0 || settings.MarkedFrom != 0 {
			l.sendMark(room, m.MarkedFrom)
		}
		settings.Marked, settings.MarkedFrom = m.GetMarked() || m.MarkedFrom != 0, m.MarkedFrom
	}
	if m.Level == "default" {
		settings.Level = ""
	} else if m.Level != "" {
		settings.Level = m.Level
	}
	l.Rows.Write(conversationRow(room), c)
	push := &wire.Push{Conversations: []*wire.Conversation{{Room: room, Settings: settings}}}
	l.Out.Publishes = []kernel.Publish{{Users: []string{l.user}, Push: push}}
	return confirmSettings()
}

// confirmSettings returns a reply with a body, by which edge nodes know that no field of the command was ignored.
func confirmSettings() kernel.Reply {
	return kernel.Reply{Body: &wire.Reply{Body: &wire.Reply_Conversation{Conversation: &wire.Empty{}}}}
}

// sendMark reports the setting marked_from to its room, which counts the messages from there on.
func (l *list) sendMark(room string, from uint64) {
	madeAt := min(l.In.ClientID.Time(), l.Now) // a fast clock must not make the mark outlast later reads
	m := &schema.Message{What: &schema.Message_MarkedFrom{MarkedFrom: from}, MarkedAt: madeAt}
	l.Out.Send(chat.RoomKind, room, m)
}

func countPinned(rows domain.Rows) (n int) {
	for _, c := range domain.Scan[Conversation](rows, conversationRow(""), conversationRow("\xff")) {
		if c.Settings.GetPinnedAt() != 0 {
			n++
		}
	}
	return n
}

func settingsRow() domain.Row { return domain.Row{Kind: OfSettings} }

// Notifications returns a user's notification settings, which are empty if they have set none.
func Notifications(rows domain.Rows) *wire.NotificationSettings {
	return domain.Read[wire.NotificationSettings](rows, settingsRow())
}

// setNotifications replaces the user's notification settings and publishes them to all of their devices.
func (l *list) setNotifications(m *wire.NotificationsSet) kernel.Reply {
	if m.QuietHours != nil && l.env.Zone(m.QuietHours.TimeZone) == nil {
		return kernel.Reject(domain.BadRequest,
			"notifications.set.quiet_hours.time_zone: must be an IANA time zone, such as Europe/Berlin")
	}
	settings := &wire.NotificationSettings{Level: m.Level, QuietHours: m.QuietHours}
	l.Rows.Apply(domain.PutOrDelete(settingsRow(), settings, proto.Size(settings) > 0))
	l.Out.Publishes = []kernel.Publish{{Users: []string{l.user}, Push: &wire.Push{Notifications: settings}}}
	return kernel.Reply{Body: &wire.Reply{Body: &wire.Reply_NotificationsSet{NotificationsSet: settings}}}
}
