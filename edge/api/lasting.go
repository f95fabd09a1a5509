package api

import (
	"context"
	"net/http"
	"slices"

	"github.com/danielgtaylor/huma/v2"
	"github.com/google/uuid"

	"muster/clients/wire"
	"muster/edge/actions"
)

// Rooms that last. Their calls are the commands of clients, for a user or for the application itself.

// AsUser is in whose name an application asks.
type AsUser struct {
	User string `query:"user" maxLength:"128" doc:"The user to act as. If absent, the request acts as your backend."`
}

// Resolve implements huma.Resolver. An empty name, as an unset variable leaves it, would have the application's rights.
func (c *AsUser) Resolve(ctx huma.Context) []error {
	if u := ctx.URL(); slices.Contains(u.Query()["user"], "") {
		return []error{&huma.ErrorDetail{Location: "query.user", Message: "is empty; give a user ID or omit it"}}
	}
	return nil
}

func (c *AsUser) users() []*string {
	if c.User == "" {
		return nil
	}
	return []*string{&c.User}
}

// LastingPath names a room that lasts.
type LastingPath struct {
	AsUser
	Room string `path:"room" pattern:"^[A-Za-z0-9._@+=-]{1,32}:[A-Za-z0-9._@+=-]{1,126}$" patternDescription:"the ID of a persistent room, such as team:general" doc:"The ID of a persistent room, for example team:general."`
}

type createRequest struct {
	AsUser
	Body command[wire.RoomCreate, *wire.RoomCreate]
}

type sendRequest struct {
	LastingPath
	Body inRoom[wire.Send, *wire.Send]
}

// MessagePath names a message in a room.
type MessagePath struct {
	LastingPath
	Offset uint64 `path:"offset" minimum:"1" doc:"The message's offset in the room's log."`
}

type editRequest struct {
	MessagePath
	Body ofMessage[wire.Edit, *wire.Edit]
}

type castRequest struct {
	LastingPath
	Body inRoom[wire.Cast, *wire.Cast]
}

type historyRequest struct {
	LastingPath
	After   uint64 `query:"after" doc:"Return the entries after this offset, oldest first."`
	Before  uint64 `query:"before" doc:"Return the entries before this offset."`
	Limit   uint32 `query:"limit" maximum:"100" default:"50" doc:"The maximum number of entries to return."`
	ReplyTo uint64 `query:"reply_to" doc:"Return only the replies to the message at this offset."`
	Oldest  bool   `query:"oldest" doc:"If true, start at the oldest retained entry."`
}

// Resolve implements huma.Resolver. After 0 is the beginning, as over the socket, unless another place is named.
func (r *historyRequest) Resolve(ctx huma.Context) []error {
	r.Oldest = r.Oldest || ctx.Query("after") != "" && r.Before|r.ReplyTo == 0
	return r.AsUser.Resolve(ctx)
}

type membersRequest struct {
	LastingPath
	After  string `query:"after" maxLength:"128" doc:"Pagination cursor: the last user ID of the previous page."`
	Limit  uint32 `query:"limit" maximum:"1000" default:"100" doc:"The maximum number of members to return."`
	Banned bool   `query:"banned" doc:"If true, list banned users instead."`
	Asking bool   `query:"asking" doc:"If true, list the users who have asked to join instead."`
}

func (a *API) lasting() {
	tags := []string{"persistent rooms"}
	handle(a, huma.Operation{
		OperationID: "create-room", Method: http.MethodPost, Path: "/v1/rooms", Tags: tags,
		Summary: "Create a persistent room",
		Description: "A persistent room keeps its members and messages. If the room already exists, it is left " +
			"unchanged.",
	}, a.createRoom)
	handle(a, huma.Operation{
		OperationID: "room", Method: http.MethodGet, Path: "/v1/rooms/{room}", Tags: tags,
		Summary: "Get a persistent room",
	}, a.lastingRoom)
	handle(a, huma.Operation{
		OperationID: "send", Method: http.MethodPost, Path: "/v1/rooms/{room}/messages", Tags: tags,
		Summary: "Send a message to a room",
		Description: "A successful response means that the message is durably stored. After MOVING or NOT_READY the " +
			"outcome is unknown, so retry with the same client_id.",
	}, a.send)
	handle(a, huma.Operation{
		OperationID: "edit", Method: http.MethodPut, Path: "/v1/rooms/{room}/messages/{offset}", Tags: tags,
		Summary: "Edit a message",
		Description: "Replaces the message's body and notifies the members. History returns the new body from then " +
			"on.",
	}, a.edit)
	handle(a, huma.Operation{
		OperationID: "delete", Method: http.MethodDelete, Path: "/v1/rooms/{room}/messages/{offset}", Tags: tags,
		Summary:     "Delete a message",
		Description: "The message stays in the log as an entry without a body. The operation is idempotent.",
	}, a.delete)
	handle(a, huma.Operation{
		OperationID: "cast", Method: http.MethodPost, Path: "/v1/rooms/{room}/casts", Tags: tags,
		Summary:     "Send transient data to a room's occupants",
		Description: "A cast is not stored. Each occupant receives it at most once.",
	}, a.cast)
	handle(a, huma.Operation{
		OperationID: "history", Method: http.MethodGet, Path: "/v1/rooms/{room}/messages", Tags: tags,
		Summary: "List a room's message history",
	}, a.history)
	handle(a, huma.Operation{
		OperationID: "set-room", Method: http.MethodPost, Path: "/v1/rooms/{room}", Tags: tags,
		Summary: "Update a room's settings and document",
		Description: "With if_ver, the update applies only if the room has not changed since that version. Otherwise " +
			"it fails with CONFLICT, and the error has the current state.",
	}, a.setRoom)
	handle(a, huma.Operation{
		OperationID: "end-room", Method: http.MethodDelete, Path: "/v1/rooms/{room}", Tags: tags,
		Summary: "Delete a room permanently",
		Description: "Removes the room's members and history. For the next 25 hours, requests for the room ID fail " +
			"with EXPIRED. The operation is idempotent.",
	}, a.endRoom)
	a.members(tags)
	a.matchmaking()
}

func (a *API) members(tags []string) {
	op := func(id, method, path, summary, more string) huma.Operation {
		return huma.Operation{
			OperationID: id, Method: method, Path: path, Tags: tags, Summary: summary, Description: more,
		}
	}
	handle(a, op("members", http.MethodGet, "/v1/rooms/{room}/members", "List a room's members", ""), a.listMembers)
	handle(a, op("add-members", http.MethodPost, "/v1/rooms/{room}/members", "Add members or change their roles", ""),
		a.addMembers)
	handle(a, op("remove-members", http.MethodPost, "/v1/rooms/{room}/members/remove", "Remove or ban members",
		"The users leave the room immediately and can no longer read it."), a.removeMembers)
	handle(a, op("mute-members", http.MethodPost, "/v1/rooms/{room}/members/mute",
		"Mute or unmute members", ""), a.muteMembers)
	handle(a, op("join-room", http.MethodPost, "/v1/rooms/{room}/join", "Join a room as a user",
		"The room's log records that the user joined, not that they were added."), a.joinRoom)
	handle(a, op("quit-room", http.MethodPost, "/v1/rooms/{room}/quit", "Quit a room as a user",
		"The room's log records that the user left, not that they were removed."), a.quitRoom)
}

// newID is what an application leaves out that does not need to send a thing twice.
func newID(given string) string {
	if given != "" {
		return given
	}
	return uuid.Must(uuid.NewV7()).String()
}

func (a *API) createRoom(
	ctx context.Context, in *createRequest,
) (out reply[wire.RoomState, *wire.RoomState], err error) {
	m := in.Body.of
	m.ClientId = newID(m.ClientId)
	r, err := a.tell(ctx, in.User, &wire.Command{Method: &wire.Command_RoomCreate{RoomCreate: m}})
	out.of = r.GetRoomCreate()
	return out, err
}

func (a *API) lastingRoom(
	ctx context.Context, in *LastingPath,
) (out reply[wire.RoomState, *wire.RoomState], err error) {
	r, err := a.tell(ctx, in.User, &wire.Command{Method: &wire.Command_RoomGet{RoomGet: &wire.RoomGet{Room: in.Room}}})
	out.of = r.GetRoomGet()
	return out, err
}

func (a *API) send(ctx context.Context, in *sendRequest) (out reply[wire.SendReply, *wire.SendReply], err error) {
	m := in.Body.of
	m.Room, m.ClientId = in.Room, newID(m.ClientId)
	r, err := a.tell(ctx, in.User, &wire.Command{Method: &wire.Command_Send{Send: m}})
	out.of = r.GetSend()
	return out, err
}

func (a *API) edit(ctx context.Context, in *editRequest) (out reply[wire.SendReply, *wire.SendReply], err error) {
	m := in.Body.of
	m.Room, m.Offset, m.ClientId = in.Room, in.Offset, newID(m.ClientId)
	r, err := a.tell(ctx, in.User, &wire.Command{Method: &wire.Command_Edit{Edit: m}})
	out.of = r.GetEdit()
	return out, err
}

func (a *API) delete(ctx context.Context, in *MessagePath) (out reply[wire.SendReply, *wire.SendReply], err error) {
	m := &wire.Delete{Room: in.Room, Offset: in.Offset}
	r, err := a.tell(ctx, in.User, &wire.Command{Method: &wire.Command_Delete{Delete: m}})
	out.of = r.GetDelete()
	return out, err
}

func (a *API) cast(ctx context.Context, in *castRequest) (empty, error) {
	m := in.Body.of
	m.Room = in.Room
	_, err := a.tell(ctx, in.User, &wire.Command{Method: &wire.Command_Cast{Cast: m}})
	return empty{}, err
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

type joinRequest struct {
	LastingPath
	Body *inRoom[wire.RoomJoin, *wire.RoomJoin]
}

func (a *API) joinRoom(ctx context.Context, in *joinRequest) (out reply[wire.RoomState, *wire.RoomState], err error) {
	m := &wire.RoomJoin{}
	if in.Body != nil {
		m = in.Body.of
	}
	m.Room = in.Room
	r, err := a.tell(ctx, in.User, &wire.Command{Method: &wire.Command_RoomJoin{RoomJoin: m}})
	out.of = r.GetRoomJoin()
	return out, err
}

func (a *API) quitRoom(ctx context.Context, in *LastingPath) (empty, error) {
	_, err := a.tell(ctx, in.User, &wire.Command{
		Method: &wire.Command_RoomQuit{RoomQuit: &wire.RoomQuit{Room: in.Room}},
	})
	return empty{}, err
}

func (a *API) endRoom(ctx context.Context, in *LastingPath) (empty, error) {
	_, err := a.tell(ctx, in.User, &wire.Command{Method: &wire.Command_RoomEnd{RoomEnd: &wire.RoomEnd{Room: in.Room}}})
	return empty{}, a.Recorded(ctx, in.action("end-room"), err)
}

// action is what is done to the room, for the action log.
func (p *LastingPath) action(what string) actions.Action {
	action := actions.Action{What: what, Target: p.Room}
	if p.User != "" {
		action.Detail = "as " + p.User
	}
	return action
}

type setRequest struct {
	LastingPath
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
