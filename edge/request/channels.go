package request

import (
	"fmt"
	"regexp"
	"strings"

	"muster/actors/link"
	"muster/clients/wire"
)

// Channels are what Pusher's protocol has beside users. Muster's own has no commands for them, so they have no lines in
// Table. The User of a caller is the member that a socket is, or the socket itself; its Session is the socket.

const maxEventName = 200

var channelName = regexp.MustCompile(`^[A-Za-z0-9_\-=@,.;]{1,200}$`)

// Channel says why a name is no channel's; nil: it is one.
func Channel(name string) *Fault {
	if !channelName.MatchString(name) {
		return Bad("a channel name must be 1 to 200 characters from A-Z a-z 0-9 _ - = @ , . ;")
	}
	return nil
}

// Event says what is wrong with an event of a channel, whether a client or the application sends it.
func Event(name string, size, maxSize int) *Fault {
	switch {
	case name == "" || len(name) > maxEventName:
		return Bad("name: must be 1 to %d bytes", maxEventName)
	case strings.HasPrefix(name, "pusher:") || strings.HasPrefix(name, "pusher_internal:"):
		return Bad("name: the prefixes pusher: and pusher_internal: are reserved")
	case size > maxSize:
		why := fmt.Sprintf("data: must be at most %d bytes (pusher-max-event-bytes)", maxSize)
		return &Fault{Code: wire.CodeTooLarge, Message: why}
	}
	return nil
}

// Member says why the caller cannot be a member of a presence channel with this info.
func Member(from Caller, info string, maxInfo int) *Fault {
	if len(info) > maxInfo {
		return Bad("user_info: must be at most %d bytes (pusher-max-user-info-bytes)", maxInfo)
	}
	return User(from.User).In("user_id")
}

// Subscribe takes a place in a channel, as a member or only to listen.
func Subscribe(from Caller, channel string, member bool, info string) *link.Up {
	up := place(from, channel)
	up.GetRoom().What = &link.RoomCommand_Enter{Enter: &link.RoomEnter{Occupy: member, Subscribe: true, Info: info}}
	return up
}

// Unsubscribe gives that place up.
func Unsubscribe(from Caller, channel string, cause link.Cause) *link.Up {
	up := place(from, channel)
	up.GetRoom().What = &link.RoomCommand_Leave{Leave: cause}
	return up
}

func place(from Caller, channel string) *link.Up {
	c := &link.RoomCommand{
		App: from.App, Room: link.ChannelRoom(channel), User: from.User, Session: from.Session, Conn: from.Conn,
	}
	return &link.Up{Shard: link.ShardOf(c.App, link.KindRoom, c.Room), Body: &link.Up_Room{Room: c}}
}

// Trigger gives an event that was checked to its channel.
func Trigger(app string, e *link.ChannelEvent) *link.Up {
	return asking(link.ShardOf(app, link.KindRoom, e.Room), &link.Ask{App: app, What: &link.Ask_Trigger{Trigger: e}})
}

// Channels asks a shard how its channels stand.
func Channels(app string, shard uint32, q *link.ChannelQuery) *link.Up {
	return asking(shard, &link.Ask{App: app, What: &link.Ask_Channels{Channels: q}})
}

// Settled is answered when the caller's shard knows all sessions: one that has just moved says no counts until then.
func Settled(from Caller) *link.Up {
	return asking(from.shard(), &link.Ask{App: from.App, What: &link.Ask_Counts{Counts: true}})
}

// Terminate ends all sessions of the caller's user.
func Terminate(from Caller) *link.Up {
	a := &link.Act{App: from.App, User: from.User, What: &link.Act_Kick{Kick: &link.Kick{Reason: "terminated"}}}
	return &link.Up{Shard: from.shard(), Body: &link.Up_Act{Act: a}}
}

func (from Caller) shard() uint32 { return link.ShardOf(from.App, link.KindUser, from.User) }

func asking(shard uint32, a *link.Ask) *link.Up {
	return &link.Up{Shard: shard, Body: &link.Up_Ask{Ask: a}}
}
