package request

import (
	"muster/actors/link"
	"muster/clients/wire"
)

// WithoutSession rejects a command that needs a session.
func WithoutSession(from Caller, c *wire.Command) *Fault {
	switch line := Of(c); {
	case line.Here() && !line.Spec.Sessionless:
		return Bad("%s: requires a session", line.Name)
	case c.GetLobbyList().GetWatch() != "":
		return Bad("lobby.list.watch: requires a session")
	case from.Device == "" && (c.GetDevice() != nil || c.GetAck() != nil && len(c.GetAck().Rooms) == 0):
		return Bad("%s: requires device_id in the URL", line.Name)
	}
	return nil
}

// deviceAck translates an outbox ack from a client without a session.
func deviceAck(from Caller, m *wire.Ack) *link.Act {
	epoch, _ := wire.ParseEpoch(m.Epoch)
	return &link.Act{What: &link.Act_Ack{Ack: &link.DeviceAck{Device: from.Device, Epoch: epoch, Offset: m.Outbox}}}
}
