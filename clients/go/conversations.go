package muster

import (
	"context"
	"time"

	"muster/clients/wire"
)

// Conversation is a room that lasts, as this user has it in its list.
type Conversation struct {
	Room     string
	User     string      // the other one, if it is a room for two
	At       time.Time   // when something was said last, or the room was made
	Last     RoomMessage // without its body: Preview is what lists show
	Epoch    string      // of the log: see Position
	Head     uint64      // the last offset of the log
	Read     uint64      // how far this user has read, on whichever device
	Unread   int         // messages of others behind that
	Mentions int         // those of them that mention this user
	Ticks    Ticks       // of a room with up to 100 members

	MutedUntil     time.Time
	Hidden, Marked bool // marked: as unread
}

func conversation(m *wire.Conversation) Conversation {
	c := Conversation{
		Room: m.Room, User: m.User, At: instant(m.At), Epoch: m.Epoch, Head: m.Head, Read: m.Read,
		Unread: int(m.Unread), Mentions: int(m.Mentions),
		MutedUntil: instant(m.Settings.GetMutedUntil()), Hidden: m.Settings.GetHidden(), Marked: m.Settings.GetMarked(),
	}
	if c.Ticks = c.Ticks.risen(m.Ticks); m.Last != nil {
		c.Last = roomMessage(m.Last, m.Epoch)
	}
	return c
}

// Conversations are the rooms that last and that this user belongs to, where something was said last first.
func (c *Client) Conversations(ctx context.Context) (list []Conversation, err error) {
	for ask, more := (&wire.Conversations{}), true; more; {
		cmd := &wire.Command{Method: &wire.Command_Conversations{Conversations: ask}}
		var page *wire.ConversationsReply
		if err := c.persist(ctx, cmd, func(r *wire.Reply) { page = r.GetConversations() }); err != nil {
			return nil, err
		}
		for _, m := range page.GetConversations() {
			list = append(list, conversation(m))
			ask = &wire.Conversations{Before: m.At}
		}
		more = page.GetMore()
	}
	return list, nil
}

// Read says how far this user has read a room, on all devices, and returns what is left. The position only rises.
// It ends a mark that the ConversationList knows of.
func (c *Client) Read(ctx context.Context, room string, offset uint64) (left Conversation, err error) {
	c.input()
	cmd := &wire.Command{Method: &wire.Command_Read{Read: &wire.Read{Room: room, Offset: offset}}}
	err = c.persist(ctx, cmd, func(r *wire.Reply) { left = conversation(r.GetRead()) })
	if err == nil && c.list != nil {
		if known, _ := c.list.Get(room); known.Marked {
			err = c.ChangeConversation(ctx, room, ConversationChange{Marked: new(false)})
		}
	}
	return left, err
}

// ConversationChange is how a user wants to have a conversation. What is nil stays as it is.
type ConversationChange struct {
	MutedUntil     *time.Time
	Hidden, Marked *bool
}

// ChangeConversation changes how this user has a conversation, on all devices.
func (c *Client) ChangeConversation(ctx context.Context, room string, k ConversationChange) error {
	m := &wire.ConversationSet{Room: room, Hidden: k.Hidden, Marked: k.Marked}
	if k.MutedUntil != nil {
		until := unixMs(*k.MutedUntil)
		m.MutedUntil = &until
	}
	return c.persist(ctx, &wire.Command{Method: &wire.Command_Conversation{Conversation: m}}, func(*wire.Reply) {})
}
