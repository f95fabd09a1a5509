package api

import (
	"context"

	"github.com/danielgtaylor/huma/v2"

	"muster/clients/wire"
)

// This file has the operations on persistent rooms that do more than send their command. routes.go has the others.

type historyRequest struct {
	RoomPath
	After   uint64 `query:"after" doc:"Return the entries after this offset, oldest first."`
	Before  uint64 `query:"before" doc:"Return the entries before this offset."`
	Limit   uint32 `query:"limit" maximum:"100" default:"50" doc:"The maximum number of entries to return."`
	ReplyTo uint64 `query:"reply_to" doc:"Return only the replies to the message at this offset."`
	Oldest  bool   `query:"oldest" doc:"If true, start at the oldest retained entry."`

	At uint64 `query:"at" doc:"Open the history at this time, in Unix milliseconds: return the entries from the first one at or after it, oldest first."`

	MessagesOnly bool `query:"messages_only" doc:"If true, return only messages, and skip all other entries. It cannot be used with after."`

	TopLevel bool   `query:"top_level" doc:"If true, return only messages, and in a room with the setting threads, leave out the replies that lack in_room. It works with after, before and at."`
	Thread   uint64 `query:"thread" doc:"Return only the message at this offset and its replies. It works with after, before and at."`
}

// Resolve implements huma.Resolver. As on a socket, after=0 means the oldest entry, unless before or reply_to is set.
func (r *historyRequest) Resolve(ctx huma.Context) []error {
	r.Oldest = r.Oldest || ctx.Query("after") != "" && r.Before|r.ReplyTo == 0
	return nil
}

func (a *API) history(
	ctx context.Context, in *historyRequest,
) (out reply[wire.HistoryReply, *wire.HistoryReply], err error) {
	m := &wire.History{Room: in.Room, Before: in.Before, Limit: in.Limit, ReplyTo: in.ReplyTo}
	m.MessagesOnly, m.At, m.TopLevel, m.Thread = in.MessagesOnly, in.At, in.TopLevel, in.Thread
	if in.After > 0 || in.Oldest {
		m.After = &in.After
	}
	r, err := a.sendCommand(ctx, in.User, &wire.Command{Method: &wire.Command_History{History: m}})
	out.of = r.GetHistory()
	return out, err
}

type endRoomRequest struct {
	RoomPath
	ClientIDQuery
}

func (a *API) endRoom(ctx context.Context, in *endRoomRequest) (empty, error) {
	m := &wire.RoomEnd{Room: in.Room, ClientId: in.ClientID}
	_, err := a.sendCommand(ctx, in.User, &wire.Command{Method: &wire.Command_RoomEnd{RoomEnd: m}})
	return empty{}, err
}

// listScheduled sends `scheduled` without fields, so that a GET cannot change a message.
func (a *API) listScheduled(
	ctx context.Context, in *UserPath,
) (out reply[wire.ScheduledReply, *wire.ScheduledReply], err error) {
	r, err := a.sendCommand(ctx, in.ID, &wire.Command{Method: &wire.Command_Scheduled{Scheduled: &wire.Scheduled{}}})
	out.of = r.GetScheduled()
	return out, err
}

type conversationsRequest struct {
	UserPath
	Before  uint64 `query:"before" doc:"Return only conversations whose last activity was before this time, in Unix milliseconds. Equal times count as 1 ms apart, upward from the last of them."`
	After   string `query:"after" doc:"The pagination cursor: the next value of the previous page."`
	Limit   uint32 `query:"limit" maximum:"100" default:"100" doc:"The number of conversations in a page."`
	Hidden  string `query:"hidden" enum:"true,false" doc:"Return only hidden (archived) conversations, or only others."`
	Partial bool   `query:"partial" doc:"Leave out the conversations whose shards do not answer promptly, instead of failing. The reply then has partial."`
	Closed  bool   `query:"closed" doc:"Return the closed rooms of which the user is a member instead."`
	Kind    string `query:"kind" maxLength:"32" doc:"Return only the conversations of this room kind, and their total in unread."`
}

func (a *API) conversations(
	ctx context.Context, in *conversationsRequest,
) (out reply[wire.ConversationsReply, *wire.ConversationsReply], err error) {
	m := &wire.Conversations{
		Before: in.Before, After: in.After, Limit: in.Limit, Partial: in.Partial, Closed: in.Closed, Kind: in.Kind,
	}
	if in.Hidden != "" {
		m.Hidden = new(in.Hidden == "true")
	}
	r, err := a.sendCommand(ctx, in.ID, &wire.Command{Method: &wire.Command_Conversations{Conversations: m}})
	out.of = r.GetConversations()
	return out, err
}
