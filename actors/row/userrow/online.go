package userrow

import (
	"muster/actors/presence"
	"muster/actors/row"
	"muster/actors/row/internal/codec"
)

// A user's row in the online index holds the parts of their Marker that only a failover needs. Releases before 0.6
// write an empty value, and never read it.

func encodeOnline(m presence.Marker) []byte {
	return codec.Encode(&row.Online{Devices: []byte(m.Devices), Deadline: m.Deadline})
}

// DecodeOnline completes a Marker with the value of its row in the online index.
func DecodeOnline(v []byte, m *presence.Marker) error {
	var online row.Online
	err := row.DecodeDurable(v, &online)
	m.Devices, m.Deadline = presence.DeviceHashes(online.Devices), online.Deadline
	return err
}
