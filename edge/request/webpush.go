package request

import (
	"muster/actors/link"
	"muster/clients/wire"
)

func askWebpushKey(Caller, *wire.Command) *link.Up { return link.AskVapid(false) }

func webpushKeyReply(_ *wire.Command, d *link.Down) *wire.Reply {
	key := &wire.WebpushKeyReply{Key: d.GetAnswer().GetVapid().GetPublic()}
	return &wire.Reply{Body: &wire.Reply_WebpushKey{WebpushKey: key}}
}

func checkWebpushKey(from Caller, _ *wire.WebpushKey) *Fault {
	if from.Subscription == nil {
		return &Fault{Code: wire.CodeNotAvailable, Message: "webpush.key: --webpush-subject is not set"}
	}
	return nil
}

// checkSubscription refuses a browser's subscription that nothing would be sent to.
func checkSubscription(from Caller, m *wire.Device) *Fault {
	if from.Subscription != nil && m.Provider == wire.WebPush {
		if err := from.Subscription(m.Token); err != nil {
			return Bad("device.token: %v", err)
		}
	}
	return nil
}
