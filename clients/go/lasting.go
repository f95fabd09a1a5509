package muster

import (
	"context"
	"fmt"
	"iter"
	"slices"
	"time"

	"muster/clients/wire"
)

// NewRoom is a room that lasts, as it is to be made.
type NewRoom struct {
	Kind    string   // what sort of room it is, in the application's words: the first part of its id
	Members []string // who else belongs to it from the start
	Join    string   // who may become a member by JoinRoom: invite (nobody; default), ask, friends or everyone
	Send    string   // who may write: members (default), moderators or everyone
	Enter   string   // who may be there: members (default), moderators or everyone
	History string   // what members may read: all (default) or since_join
	// SlowMode is the least time between two messages of one member, up to an hour.
	SlowMode time.Duration
}

// CreateRoom makes a room that lasts and returns its id. This user is its owner.
func (c *Client) CreateRoom(ctx context.Context, r NewRoom) (string, error) {
	settings := &wire.RoomSettings{Join: r.Join, Send: r.Send, Enter: r.Enter, History: r.History}
	if slow := uint64(max(r.SlowMode, 0).Milliseconds()); slow > 0 {
		settings.SlowMs = &slow
	}
	m, room := &wire.RoomCreate{Kind: r.Kind, Members: r.Members, Settings: settings}, ""
	_, err := c.once(ctx, &m.ClientId, &wire.Command{
		Method: &wire.Command_RoomCreate{RoomCreate: m},
	}, func(r *wire.Reply) {
		room = r.GetRoomCreate().GetRoom()
	})
	return room, err
}

// Edit gives a message of this user another body. All who read along get an entry that names it.
func (c *Client) Edit(ctx context.Context, room string, offset uint64, body any) error {
	text, err := rawJSON(body)
	if err != nil {
		return fmt.Errorf("muster: the body: %w", err)
	}
	c.input()
	m := &wire.Edit{Room: room, Offset: offset, Body: text}
	_, err = c.once(ctx, &m.ClientId, &wire.Command{Method: &wire.Command_Edit{Edit: m}}, func(*wire.Reply) {})
	return err
}

// Delete takes back what a message says. Its author can, and a moderator.
func (c *Client) Delete(ctx context.Context, room string, offset uint64) error {
	m := &wire.Delete{Room: room, Offset: offset}
	return c.change(ctx, &wire.Command{Method: &wire.Command_Delete{Delete: m}})
}

// History goes back through what was said in a room that lasts, from the newest to the oldest: what stands before an
// offset or, with 0, all. It asks for a page when the loop gets there, so a loop that ends early has read little.
// It ends at the beginning, or with an error.
func (c *Client) History(ctx context.Context, room string, before uint64) iter.Seq2[RoomMessage, error] {
	return c.backward(ctx, room, before, 0)
}

// Thread is History for the replies to a message.
func (c *Client) Thread(ctx context.Context, room string, offset uint64) iter.Seq2[RoomMessage, error] {
	return c.backward(ctx, room, 0, offset)
}

func (c *Client) backward(ctx context.Context, room string, before, replyTo uint64) iter.Seq2[RoomMessage, error] {
	return func(yield func(RoomMessage, error) bool) {
		for more, before := true, before; more; {
			page, err := c.page(ctx, &wire.History{Room: room, Before: before, ReplyTo: replyTo})
			if err != nil {
				yield(RoomMessage{}, err)
				return
			}
			for _, m := range slices.Backward(page.Messages) {
				if !yield(roomMessage(m, page.Epoch), nil) {
					return
				}
			}
			before, more = page.From, page.More && page.From > 1
		}
	}
}

// Of rooms that last, in the words of the protocol. The parts of a document are JSON objects as text.
type (
	RoomState    = wire.RoomState
	RoomSettings = wire.RoomSettings
	RoomDocument = wire.RoomDocument
	RoomSet      = wire.RoomSet
)

// GetRoom is a room that lasts, with its settings and what this user may see of its document.
func (c *Client) GetRoom(ctx context.Context, room string) (state *RoomState, err error) {
	cmd := &wire.Command{Method: &wire.Command_RoomGet{RoomGet: &wire.RoomGet{Room: room}}}
	err = c.persist(ctx, cmd, func(r *wire.Reply) { state = r.GetRoomGet() })
	return state, err
}

// SetRoom changes settings, and the document by JSON merge patches. With IfVer it fails with CONFLICT if somebody else
// was first: look at the room, and decide again.
func (c *Client) SetRoom(ctx context.Context, m *RoomSet) (state *RoomState, err error) {
	c.input()
	for _, part := range []string{m.Document.GetPublic(), m.Document.GetMembers(), m.Document.GetOwner()} {
		if why := wire.BadValue([]byte(part)); part != "" && why != "" {
			return nil, fmt.Errorf("muster: the document: %s", why)
		}
	}
	m = overlay(new(RoomSet), m)
	cmd := &wire.Command{Method: &wire.Command_RoomSet{RoomSet: m}}
	_, err = c.once(ctx, &m.ClientId, cmd, func(r *wire.Reply) { state = r.GetRoomSet() })
	return state, err
}
