package presence

import "encoding/json"

// The payloads of the events for the backend. They contain the user's public view, before any mask is applied.
type (
	onlineEvent struct {
		State string `json:"state"`
		Since int64  `json:"since_at"`
		StatusJSON
	}
	offlineEvent struct {
		Reason   string `json:"reason"`
		LastSeen int64  `json:"last_seen_at,omitempty"`
	}
)

// recordEvent adds an Event record if the user's state or status has changed.
func (u *User) recordEvent(now int64, was *View, out *Output) {
	v := u.view
	kind, data := "user.state", any(onlineEvent{v.State.String(), milli(v.Since), StatusJSON(v.Status)})
	switch {
	case v.State == Offline && was.State == Offline:
		return
	case v.State == Offline:
		kind, data = "user.offline", offlineEvent{v.Reason.String(), milli(v.LastSeen)}
	case was.State == Offline:
		kind = "user.online"
	case v.State == was.State && v.Status == was.Status:
		return
	}
	body, _ := json.Marshal(data)
	out.Records = append(out.Records, Event{kind, instant(now), string(body)})
}
