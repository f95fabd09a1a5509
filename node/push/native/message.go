package native

import (
	"bytes"
	"cmp"
	"crypto/sha256"
	"encoding/base64"
	"encoding/json"
	"maps"
	"strconv"
	"strings"

	"muster/clients/wire"
	"muster/node/push/queue"
)

const (
	maxPayload    = 4096
	maxCollapseID = 64
)

// message is a notification in the form that both providers share.
type message struct {
	queue.Notification
	tag, heading, text string
}

func newMessage(n *queue.Notification) *message {
	m := &message{Notification: *n, tag: n.CollapseKey}
	if m.Lobby != "" { // an invite must not replace a match
		m.tag += ":" + m.Lobby
	}
	if m.LobbyEvent == wire.LobbyRevoked { // nothing to show, unless the outbox has other entries
		m.Cancel, m.Reason = m.Unread <= 1, "gone"
		m.Lobby, m.LobbyEvent, m.From, m.FromName, m.FromPicture = "", "", "", "", ""
	}
	m.heading, m.text = m.Heading(), m.Text()
	if m.Room != "" {
		m.text = cmp.Or(m.text, "New message")
	}
	return m
}

// urgent reports whether a message should wake a device that is saving power. Android demotes an app whose
// high-priority messages show nothing.
func (m *message) urgent() bool { return !m.Cancel && m.Class != "presence" }

// data returns the fields for the app. FCM allows only strings, and reserves names such as from and collapse_key.
func (m *message) data() map[string]string {
	number := func(n uint64) string { return strconv.FormatUint(n, 10) }
	data := map[string]string{
		"kind": "notification", "tag": m.tag, "room": m.Room, "offset": number(m.Offset),
		"unread": number(m.UnreadVisible()), "badge": number(m.Badge()), "at": strconv.FormatInt(m.At.UnixMilli(), 10),
		"room_title": m.Title, "sender": m.From, "sender_name": m.FromName, "sender_picture": m.FromPicture,
		"lobby": m.Lobby, "lobby_event": m.LobbyEvent,
	}
	if m.Cancel {
		data["kind"], data["reason"] = "cancel", m.Reason
	} else if m.ExpiresAt != 0 {
		data["expires_at"] = strconv.FormatInt(m.ExpiresAt, 10)
	}
	if m.Mention {
		data["mention"] = "true"
	}
	maps.DeleteFunc(data, func(_, value string) bool { return value == "" })
	return data
}

// aps is Apple's part of a payload.
type aps struct {
	Alert             *alert `json:"alert,omitempty"`
	Badge             uint64 `json:"badge"`
	Sound             string `json:"sound,omitempty"`
	Thread            string `json:"thread-id,omitempty"`
	InterruptionLevel string `json:"interruption-level,omitempty"`
	Mutable           int    `json:"mutable-content,omitempty"`
	ContentAvailable  int    `json:"content-available,omitempty"`
}

type alert struct {
	Title string `json:"title"`
	Body  string `json:"body,omitempty"`
}

// aps returns an alert, or for a cancellation only the badge. iOS always applies the badge, and wakes the app to remove
// the notification if its budget for background work allows.
func (m *message) aps() aps {
	if m.Reason == wire.BadgeKey { // there is nothing to remove, so the app's few wake-ups are saved
		return aps{Badge: m.Badge()}
	}
	if m.Cancel {
		return aps{Badge: m.Badge(), ContentAvailable: 1}
	}
	a := aps{Alert: &alert{m.heading, m.text}, Badge: m.Badge(), Thread: m.tag, Mutable: 1}
	if m.urgent() {
		a.Sound = "default"
	}
	if m.Lobby != "" || m.Class == "critical" {
		a.InterruptionLevel = "time-sensitive"
	}
	return a
}

// appleHeaders returns the headers for APNs, except for the topic. Even a cancellation has the type alert, because
// Apple delivers only two or three background pushes an hour.
func (m *message) appleHeaders() map[string]string {
	priority := "5"
	if m.urgent() {
		priority = "10"
	}
	return map[string]string{
		"apns-push-type": "alert", "apns-priority": priority, "apns-collapse-id": collapseID(m.tag),
		"apns-expiration": strconv.FormatInt(m.Expires.Unix(), 10),
	}
}

// collapseID returns a collapse key if it can be a header's value, and otherwise its hash.
func collapseID(key string) string {
	if len(key) <= maxCollapseID && !strings.ContainsFunc(key, func(r rune) bool { return r <= ' ' || r > '~' }) {
		return key
	}
	sum := sha256.Sum256([]byte(key))
	return base64.RawURLEncoding.EncodeToString(sum[:])
}

// shorten changes m until the encoding of payload has at most maxPayload bytes. What matters least goes first.
func (m *message) shorten(payload func() any) {
	fits := func() bool { return len(encode(payload())) <= maxPayload }
	for _, repeated := range []*string{&m.FromPicture, &m.Title, &m.FromName} {
		if fits() {
			return
		}
		*repeated = ""
	}
	for _, shown := range []*string{&m.text, &m.heading} {
		*shown = queue.Truncate(*shown, func(shorter string) bool {
			*shown = shorter
			return fits()
		})
	}
}

// encode returns JSON in which <, > and & are not escaped, since that takes six bytes each.
func encode(value any) []byte {
	var b bytes.Buffer
	encoder := json.NewEncoder(&b)
	encoder.SetEscapeHTML(false)
	_ = encoder.Encode(value) // strings and numbers cannot fail
	return bytes.TrimSpace(b.Bytes())
}
