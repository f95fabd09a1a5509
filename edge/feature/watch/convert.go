package watch

import (
	"muster/actors/link"
	"muster/actors/presence"
	"muster/clients/wire"
)

var states = [...]wire.State{
	presence.Offline: wire.State_STATE_OFFLINE,
	presence.Away:    wire.State_STATE_AWAY,
	presence.DND:     wire.State_STATE_DND,
	presence.Online:  wire.State_STATE_ONLINE,
}

// StateOf converts a state in a link message to the client protocol.
func StateOf(s uint32) wire.State {
	if int(s) < len(states) {
		return states[s]
	}
	return wire.State_STATE_UNKNOWN
}

// Millis converts a time or duration in a link message to the client protocol, which has no negative ones.
func Millis(ms int64) uint64 { return uint64(max(ms, 0)) }

// PresenceOf converts a view to the client protocol. A nil view is offline with nothing to show.
//
//copy:fields wire.Presence from link.View
//copy:without Mask: clients know no masks
//copy:without Stale, AsOfAt: a view from a leader is current
func PresenceOf(user string, term, version uint64, v *link.View) *wire.Presence {
	p := &wire.Presence{User: user, State: wire.State_STATE_OFFLINE, Ver: []uint64{term, version}}
	if v == nil {
		return p
	}
	copyPresenceOf(p, v)
	p.State, p.SinceAt, p.Reason = StateOf(v.State), Millis(v.Since), wire.LeaveReason(v.Reason)
	p.LastSeenAt, p.LastSeen = Millis(v.LastSeen), wire.Bucket(v.Bucket)
	for _, d := range v.Devices {
		p.Devices = append(p.Devices, &wire.DeviceState{Class: wire.DeviceClass(d.Class), State: StateOf(d.State)})
	}
	return p
}

// isBlank reports whether a view is offline with nothing to show. Snapshots leave such users out.
func isBlank(v *link.View) bool {
	return v == nil || v.State == uint32(presence.Offline) && detailsOf(v) == presence.Details{} &&
		len(v.Devices) == 0 && v.LastSeen == 0 && v.Bucket == 0
}

//copy:fields presence.Details of link.View
func detailsOf(v *link.View) (d presence.Details) {
	copyDetailsOf(&d, v)
	return d
}

// presenceSize returns an upper bound for the size of a presence in JSON.
//
//copy:fields presence.Status of wire.Presence
func presenceSize(p *wire.Presence) int {
	var s presence.Status
	copyPresenceSize(&s, p)
	return 256 + 2*len(p.User) + 6*s.Len() + len(p.Activity)
}
