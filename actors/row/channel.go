package row

import "muster/actors/core"

// Channels of Pusher's protocol have rows as the actors of own.go do.

const channelKind = "channel"

// Channel is the owner of a channel's rows.
func Channel(room core.Key) core.Actor { return core.Actor{Kind: channelKind, Key: room} }

// AllChannels is the range of the rows of all channels.
func AllChannels() Range { return withPrefix(str([]byte{kindOwn}, channelKind)) }

// ParseChannel takes a key of that range apart.
func ParseChannel(key []byte) (room core.Key, at core.Row, err error) {
	p := parser{rest: key}
	p.kind(kindOwn)
	p.str()
	room = p.key()
	at.Kind = p.byte()
	at.ID, p.rest = string(p.rest), nil
	return room, at, p.end("a row of a channel", key)
}
