package pusher

import (
	"encoding/json"

	"muster/actors/link"
	"muster/clients/wire"
	"muster/edge/conn"
)

// object is a JSON object that is written once.
type object = map[string]any

// text is a value as JSON. Nothing that cannot be is given to it.
func text(v any) string {
	b, _ := json.Marshal(v)
	return string(b)
}

// eventFrame is an event as its subscribers get it. Its data stays as it came.
func eventFrame(channel string, e *link.ChannelEvent) []byte {
	line := `{"event":` + text(e.Name)
	if channel != "" {
		line += `,"channel":` + text(channel)
	}
	if e.User != "" {
		line += `,"user_id":` + text(e.User)
	}
	if e.Data != "" {
		line += `,"data":` + e.Data
	}
	return conn.TextFrame([]byte(line + "}"))
}

// frame is an event of the protocol itself, whose data is JSON within a string.
func frame(event, channel string, data object) []byte {
	return eventFrame(channel, &link.ChannelEvent{Name: event, Data: text(text(data))})
}

// problem is a pusher:error. Its code is the status with which a socket is closed for it; 0: it has none.
type problem struct {
	code    uint16
	message string
}

func (p problem) frame() []byte {
	data := object{"message": p.message, "code": nil}
	if p.code != 0 {
		data["code"] = p.code
	}
	return eventFrame("", &link.ChannelEvent{Name: "pusher:error", Data: text(data)})
}

// Codes of the protocol. Clients give up at 4000 to 4099, come back later at 4100, and at once from 4200.
const (
	codeUnknownKey   = 4001
	codeOverQuota    = 4004
	codeProtocol     = 4007
	codeUnauthorized = 4009
	codeLater        = 4100
	codeAtOnce       = 4200
	codeNoPong       = 4201
	codeClientRate   = 4301
	codeWatchlist    = 4302
)

// closing is why Muster closes a socket, in the codes of the protocol.
func closing(why wire.CloseCode) problem {
	p := problem{codeLater, why.Reason()}
	switch {
	case why == wire.CloseDrain:
		p.code = codeAtOnce
	case why == wire.CloseNoPong:
		p.code = codeNoPong
	case why == wire.CloseDeviceLimit:
		p.code = codeOverQuota
	case !why.Reconnect():
		p.code = codeUnauthorized
	}
	return p
}

// refusalFrame says that a subscription has failed.
func refusalFrame(channel, kind string, status int, why string) []byte {
	return frame("pusher:subscription_error", channel, object{"type": kind, "status": status, "error": why})
}
