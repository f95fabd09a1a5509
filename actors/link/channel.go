package link

import "strings"

// A Pusher channel is a room whose ID is the channel's name after a prefix that no other room ID has.
const (
	channelPrefix = "#"

	MaxChannel        = 200    // the length of a name in bytes
	MaxChannelMembers = 10_000 // if each info has at most 1 KiB; see ChannelMembers
	MaxChannelsListed = 10_000 // per shard

	// ChannelEventType is the prefix of an Event's type that is followed by the name of a Pusher webhook event.
	ChannelEventType = "pusher."
	// MemberErased is the name of the ChannelEvent that makes edge nodes close the sockets of its User.
	MemberErased = "pusher_internal:member_erased"
)

// ChannelMembers returns how many members a channel can have if each info has up to maxInfo bytes. All of them must
// fit into one message.
func ChannelMembers(maxInfo int) int { return MaxChannelMembers * 1024 / max(maxInfo, 1024) }

// ChannelRoom returns the ID of a channel's room.
func ChannelRoom(name string) string { return channelPrefix + name }

// ChannelOf returns the name of a room's channel. ok is false if the room is not a channel.
func ChannelOf(room string) (name string, ok bool) {
	name, ok = strings.CutPrefix(room, channelPrefix)
	return name, ok && len(name) <= MaxChannel
}

// IsChannel reports whether a room is a channel.
func IsChannel(room string) bool {
	_, ok := ChannelOf(room)
	return ok
}

// IsUserChannel reports whether a channel carries the events for a single user. Such channels appear in no list and
// cause no webhooks.
func IsUserChannel(name string) bool { return strings.HasPrefix(name, UserChannel("")) }

// UserChannel returns the name of the channel that carries a user's events.
func UserChannel(user string) string { return "#server-to-user-" + user }

// IsCacheChannel reports whether a channel keeps its last event.
func IsCacheChannel(name string) bool {
	for _, kind := range [...]string{"", "private-", "private-encrypted-", "presence-"} {
		if rest, ok := strings.CutPrefix(name, kind); ok && strings.HasPrefix(rest, "cache-") {
			return true
		}
	}
	return false
}
