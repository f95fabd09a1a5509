package muster

import (
	"context"
	"errors"
	"iter"
	"time"

	"muster/clients/wire"
)

// RoomMember is what somebody is to a room that lasts.
type RoomMember struct {
	User  string
	Role  string // member, moderator or owner
	Since uint64 // the offset of the entry that made it a member

	MutedUntil time.Time
}

// JoinRoom makes this user a member of a room, or asks for that, as its settings say. To be there, EnterRoom.
func (c *Client) JoinRoom(ctx context.Context, room string) error {
	m := &wire.RoomJoin{Room: room}
	return c.changeOnce(ctx, &m.ClientId, &wire.Command{Method: &wire.Command_RoomJoin{RoomJoin: m}})
}

// QuitRoom ends this user's membership. After an owner the oldest moderator, or else member, is the owner.
func (c *Client) QuitRoom(ctx context.Context, room string) error {
	m := &wire.RoomQuit{Room: room}
	err := c.changeOnce(ctx, &m.ClientId, &wire.Command{Method: &wire.Command_RoomQuit{RoomQuit: m}})
	if errors.Is(err, &Error{Code: wire.CodeUnknownTarget}) {
		return nil // it is none
	}
	return err
}

// EndRoom ends a room for good, with all that was said there. Only its owner can.
func (c *Client) EndRoom(ctx context.Context, room string) error {
	return c.change(ctx, &wire.Command{Method: &wire.Command_RoomEnd{RoomEnd: &wire.RoomEnd{Room: room}}})
}

// AddMembers makes users members of a room, at most 1,000, or gives members another role: member, moderator or
// owner. With "" new ones are members, and others keep their role.
func (c *Client) AddMembers(ctx context.Context, room, role string, users ...string) error {
	m := &wire.RoomAdd{Room: room, Role: role, Users: users}
	return c.changeOnce(ctx, &m.ClientId, &wire.Command{Method: &wire.Command_RoomAdd{RoomAdd: m}})
}

// RemoveMembers ends the membership of users, at most 1,000.
func (c *Client) RemoveMembers(ctx context.Context, room string, users ...string) error {
	m := &wire.RoomRemove{Room: room, Users: users}
	return c.changeOnce(ctx, &m.ClientId, &wire.Command{Method: &wire.Command_RoomRemove{RoomRemove: m}})
}

// Ban removes users from a room, members or not, and keeps them out until then; the zero time: for good.
// AddMembers ends it.
func (c *Client) Ban(ctx context.Context, room string, until time.Time, users ...string) error {
	m := &wire.RoomRemove{Room: room, Users: users, Ban: true}
	if !until.IsZero() {
		m.Until = uint64(max(until.UnixMilli(), 1))
	}
	return c.changeOnce(ctx, &m.ClientId, &wire.Command{Method: &wire.Command_RoomRemove{RoomRemove: m}})
}

// MuteMembers keeps members from writing until then; the zero time: no longer.
func (c *Client) MuteMembers(ctx context.Context, room string, until time.Time, users ...string) error {
	m := &wire.RoomMute{Room: room, Users: users, Until: unixMs(until)}
	return c.changeOnce(ctx, &m.ClientId, &wire.Command{Method: &wire.Command_RoomMute{RoomMute: m}})
}

// change sends a command that changes nothing when it comes again, until its outcome is known.
func (c *Client) change(ctx context.Context, cmd *wire.Command) error {
	c.input()
	return c.persist(ctx, cmd, func(*wire.Reply) {})
}

// changeOnce is change for one that must not come again after a later one.
func (c *Client) changeOnce(ctx context.Context, id *string, cmd *wire.Command) error {
	c.input()
	_, err := c.once(ctx, id, cmd, func(*wire.Reply) {})
	return err
}

// Members goes over who belongs to a room, by user. It asks for a page when the loop gets there, and ends with an
// error if there is one.
func (c *Client) Members(ctx context.Context, room string) iter.Seq2[RoomMember, error] {
	return c.members(ctx, room, false)
}

// Asking is Members for those who ask to join. A moderator answers with AddMembers or RemoveMembers.
func (c *Client) Asking(ctx context.Context, room string) iter.Seq2[RoomMember, error] {
	return c.members(ctx, room, true)
}

func (c *Client) members(ctx context.Context, room string, asking bool) iter.Seq2[RoomMember, error] {
	return func(yield func(RoomMember, error) bool) {
		for m := (&wire.RoomMembers{Room: room, Limit: wire.MaxMembersPage, Asking: asking}); ; {
			var page *wire.RoomMembersReply
			cmd := &wire.Command{Method: &wire.Command_RoomMembers{RoomMembers: m}}
			if err := c.persist(ctx, cmd, func(r *wire.Reply) { page = r.GetRoomMembers() }); err != nil {
				yield(RoomMember{}, err)
				return
			}
			for _, v := range page.GetMembers() {
				if !yield(RoomMember{v.User, v.Role, v.Since, instant(v.MutedUntil)}, nil) {
					return
				}
			}
			if m.After = page.GetNext(); m.After == "" {
				return
			}
		}
	}
}
