package link

import "strings"

// A channel of Pusher's protocol is a room whose id is its name behind a sign that no other room's id has.
const (
	channelSign = "#"

	MaxChannel        = 200    // bytes of a name
	MaxChannelMembers = 10_000 // with infos of 1 KiB; see ChannelMembers
	MaxChannelsListed = 10_000 // of one shard

	// ChannelEventType stands before Pusher's name of a webhook event, in the type of an Event.
	ChannelEventType = "pusher."
	// MemberErased names the ChannelEvent by which a core has edges close the sockets of its User.
	MemberErased = "pusher_internal:member_erased"
)

// ChannelMembers returns how many members a channel can have if each info has up to maxInfo bytes. All of them must
// fit into one message.
func ChannelMembers(maxInfo int) int { return MaxChannelMembers * 1024 / max(maxInfo, 1024) }

// ChannelRoom is the id of a channel's room.
func ChannelRoom(name string) string { return channelSign + name }

// ChannelOf is the name of the channel that a room is, if it is one.
func ChannelOf(room string) (name string, ok bool) {
	name, ok = strings.CutPrefix(room, channelSign)
	return name, ok && len(name) <= MaxChannel
}

// IsChannel reports whether a room is a channel.
func IsChannel(room string) bool {
	_, ok := ChannelOf(room)
	return ok
}

// IsUserChannel reports whether a channel is the one on which a user is sent events. It is in no list and no webhook.
func IsUserChannel(name string) bool { return strings.HasPrefix(name, UserChannel("")) }

// UserChannel is the name of that channel.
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
