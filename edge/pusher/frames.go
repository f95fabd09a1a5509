package pusher

import (
	"encoding/json"

	"muster/actors/link"
	"muster/clients/wire"
	"muster/edge/transport/conn"
)

// object is a JSON object that is built only to be encoded.
type object = map[string]any

// toJSON encodes a value as JSON. Callers pass only values that can be encoded.
func toJSON(v any) string {
	b, _ := json.Marshal(v)
	return string(b)
}

// eventFrame encodes an event for its subscribers. The event's data is copied verbatim.
func eventFrame(channel string, e *link.ChannelEvent) []byte {
	line := `{"event":` + toJSON(e.Name)
	if channel != "" {
		line += `,"channel":` + toJSON(channel)
	}
	if e.User != "" {
		line += `,"user_id":` + toJSON(e.User)
	}
	if e.Data != "" {
		line += `,"data":` + e.Data
	}
	return conn.TextFrame([]byte(line + "}"))
}

// frame encodes one of the protocol's own events, whose data is JSON inside a string.
func frame(event, channel string, data object) []byte {
	return eventFrame(channel, &link.ChannelEvent{Name: event, Data: toJSON(toJSON(data))})
}

// problem is a pusher:error event. Its code, which may be 0, is also the close code if the error ends the connection.
type problem struct {
	code    uint16
	message string
}

func (p problem) frame() []byte {
	data := object{"message": p.message, "code": nil}
	if p.code != 0 {
		data["code"] = p.code
	}
	return eventFrame("", &link.ChannelEvent{Name: "pusher:error", Data: toJSON(data)})
}

// Error codes of the protocol. Clients give up after 4000 to 4099, reconnect with a back-off after 4100 to 4199, and
// reconnect immediately after 4200 to 4299.
const (
	codeUnknownKey   = 4001
	codeOverQuota    = 4004
	codeProtocol     = 4007
	codeUnauthorized = 4009
	codeLater        = 4100
	codeReconnectNow = 4200
	codeNoPong       = 4201
	codeClientRate   = 4301
	codeWatchlist    = 4302
)

// closeProblem translates a Muster close code into a Pusher error.
func closeProblem(why wire.CloseCode) problem {
	p := problem{codeLater, why.Reason()}
	switch {
	case why == wire.CloseDrain:
		p.code = codeReconnectNow
	case why == wire.CloseNoPong:
		p.code = codeNoPong
	case why == wire.CloseDeviceLimit:
		p.code = codeOverQuota
	case !why.Reconnect():
		p.code = codeUnauthorized
	}
	return p
}

// refusalFrame encodes a pusher:subscription_error event.
func refusalFrame(channel, kind string, status int, why string) []byte {
	return frame("pusher:subscription_error", channel, object{"type": kind, "status": status, "error": why})
}
