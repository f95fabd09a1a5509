package api

import (
	"context"

	"github.com/danielgtaylor/huma/v2"
	"github.com/google/uuid"

	"muster/clients/wire"
	"muster/edge/actions"
)

// This file has the operations on persistent rooms that do more than send their command. routes.go has the others.

type historyRequest struct {
	RoomPath
	After   uint64 `query:"after" doc:"Return the entries after this offset, oldest first."`
	Before  uint64 `query:"before" doc:"Return the entries before this offset."`
	Limit   uint32 `query:"limit" maximum:"100" default:"50" doc:"The maximum number of entries to return."`
	ReplyTo uint64 `query:"reply_to" doc:"Return only the replies to the message at this offset."`
	Oldest  bool   `query:"oldest" doc:"If true, start at the oldest retained entry."`
}

// Resolve implements huma.Resolver. As on a socket, after=0 means the oldest entry, unless before or reply_to is set.
func (r *historyRequest) Resolve(ctx huma.Context) []error {
	r.Oldest = r.Oldest || ctx.Query("after") != "" && r.Before|r.ReplyTo == 0
	return r.AsUser.Resolve(ctx)
}

type membersRequest struct {
	RoomPath
	After  string `query:"after" maxLength:"128" doc:"Pagination cursor: the last user ID of the previous page."`
	Limit  uint32 `query:"limit" maximum:"1000" default:"100" doc:"The maximum number of members to return."`
	Banned bool   `query:"banned" doc:"If true, list banned users instead."`
	Asking bool   `query:"asking" doc:"If true, list the users who have asked to join instead."`
}

// newID returns the given client_id, or a new one if the backend sent none.
func newID(given string) string {
	if given != "" {
		return given
	}
	return uuid.Must(uuid.NewV7()).String()
}

func (a *API) history(
	ctx context.Context, in *historyRequest,
) (out reply[wire.HistoryReply, *wire.HistoryReply], err error) {
	m := &wire.History{Room: in.Room, Before: in.Before, Limit: in.Limit, ReplyTo: in.ReplyTo}
	if in.After > 0 || in.Oldest {
		m.After = &in.After
	}
	r, err := a.tell(ctx, in.User, &wire.Command{Method: &wire.Command_History{History: m}})
	out.of = r.GetHistory()
	return out, err
}

func (a *API) listMembers(
	ctx context.Context, in *membersRequest,
) (out reply[wire.RoomMembersReply, *wire.RoomMembersReply], err error) {
	m := &wire.RoomMembers{Room: in.Room, After: in.After, Limit: in.Limit, Banned: in.Banned, Asking: in.Asking}
	r, err := a.tell(ctx, in.User, &wire.Command{Method: &wire.Command_RoomMembers{RoomMembers: m}})
	out.of = r.GetRoomMembers()
	return out, err
}

type endRoomRequest struct {
	RoomPath
	ClientIDQuery
}

func (a *API) endRoom(ctx context.Context, in *endRoomRequest) (empty, error) {
	m := &wire.RoomEnd{Room: in.Room, ClientId: in.ClientID}
	_, err := a.tell(ctx, in.User, &wire.Command{Method: &wire.Command_RoomEnd{RoomEnd: m}})
	return empty{}, a.Recorded(ctx, in.action("end-room"), err)
}

// action returns the action log entry for an operation on the room.
func (p *RoomPath) action(what string) actions.Action {
	action := actions.Action{What: what, Target: p.Room}
	if p.User != "" {
		action.Detail = "as " + p.User
	}
	return action
}

type setRequest struct {
	RoomPath
	Body inRoom[wire.RoomSet, *wire.RoomSet]
}

func (a *API) setRoom(ctx context.Context, in *setRequest) (out reply[wire.RoomState, *wire.RoomState], err error) {
	m := in.Body.of
	m.Room = in.Room
	r, err := a.tell(ctx, in.User, &wire.Command{Method: &wire.Command_RoomSet{RoomSet: m}})
	if m.Settings.GetClosed() {
		err = a.Recorded(ctx, in.action("close-room"), err)
	}
	out.of = r.GetRoomSet()
	return out, err
}

// listScheduled sends `scheduled` without fields, so that a GET cannot change a message.
func (a *API) listScheduled(
	ctx context.Context, in *UserPath,
) (out reply[wire.ScheduledReply, *wire.ScheduledReply], err error) {
	r, err := a.tell(ctx, in.ID, &wire.Command{Method: &wire.Command_Scheduled{Scheduled: &wire.Scheduled{}}})
	out.of = r.GetScheduled()
	return out, err
}
