package api

import (
	"cmp"
	"context"
	"encoding/json"
	"maps"
	"reflect"
	"slices"
	"strings"

	"github.com/danielgtaylor/huma/v2"

	"muster/clients/wire"
	"muster/edge/request"
)

// This file has the operations on the members of a persistent room. The users in a request are a batch: an invalid ID
// fails only its own result.

type (
	addRequest struct {
		RoomPath
		Body ofUsers[wire.RoomAdd, *wire.RoomAdd]
	}
	removeRequest struct {
		RoomPath
		Body ofUsers[wire.RoomRemove, *wire.RoomRemove]
	}
	muteRequest struct {
		RoomPath
		Body ofUsers[wire.RoomMute, *wire.RoomMute]
	}
)

// ofUsers is the body of a command about a list of users, in the room that the path names. The users are kept outside
// the command until each has been validated.
type ofUsers[T any, M wireMessage[T]] struct {
	inRoom[T, M]
	users []Item[string]
}

// UnmarshalJSON implements json.Unmarshaler.
func (c *ofUsers[T, M]) UnmarshalJSON(b []byte) error {
	var list struct{ Users []Item[string] }
	var rest map[string]json.RawMessage
	for _, part := range []any{&list, &rest} {
		if err := json.Unmarshal(b, part); err != nil {
			return err
		}
	}
	c.users = list.Users
	maps.DeleteFunc(rest, func(name string, _ json.RawMessage) bool { return strings.EqualFold(name, "users") })
	b, _ = json.Marshal(rest) // cannot fail: the fields were just decoded
	return c.inRoom.UnmarshalJSON(b)
}

// Schema implements huma.SchemaProvider.
func (c ofUsers[T, M]) Schema(r huma.Registry) *huma.Schema {
	s, most := c.inRoom.Schema(r), wire.MaxWatch
	s.Properties["users"].Items, s.Properties["users"].MaxItems = Item[string]{}.Schema(r), &most
	return s
}

// changed is the response to a change of members: the room's new state, and a result for each user.
type changed struct {
	room *wire.RoomState
	results
}

// MarshalJSON implements json.Marshaler.
func (c changed) MarshalJSON() ([]byte, error) {
	room := c.room.AppendJSON(nil) // never {}, because a room has an ID
	rows, err := json.Marshal(c.results)
	return slices.Concat(room[:len(room)-1], []byte(","), rows[1:]), err
}

// Schema implements huma.SchemaProvider.
func (changed) Schema(r huma.Registry) *huma.Schema {
	s := schemaNamed(new(wire.RoomState)).schema(r)
	maps.Copy(s.Properties, r.Schema(reflect.TypeFor[results](), false, "").Properties)
	return s
}

// readUsers returns the valid user IDs, and a result for each item. It fails if there are items but none is valid.
func (a *API) readUsers(items []Item[string]) (users []string, out results, _ error) {
	for _, item := range items {
		user, wrong := a.readUser(item)
		out.Results = append(out.Results, Result{User: user, Error: wrong})
		if wrong == nil {
			users = append(users, user)
		}
	}
	if len(users) == 0 && len(items) > 0 {
		return nil, out, out.Results[0].Error
	}
	return users, out, nil
}

func (a *API) addMembers(ctx context.Context, in *addRequest) (out changed, err error) {
	m := in.Body.of
	m.Room = in.Room
	if m.Users, out.results, err = a.readUsers(in.Body.users); err != nil {
		return out, err
	}
	c := &wire.Command{Method: &wire.Command_RoomAdd{RoomAdd: m}}
	x := a.runCommand(ctx, request.Caller{User: in.User}, c)
	if err := x.markRefused(out.Results); err != nil {
		return out, err
	}
	out.room = cmp.Or(x.reply, request.Of(c).Reply(c, x.Response)).GetRoomAdd()
	if out.room.GetRoom() == "" { // the error of a relayed command has no state
		get := &wire.Command{Method: &wire.Command_RoomGet{RoomGet: &wire.RoomGet{Room: in.Room}}}
		r, err := a.sendCommand(ctx, in.User, get)
		out.room = r.GetRoomGet()
		return out, afterWrite(err)
	}
	return out, nil
}

func (a *API) removeMembers(ctx context.Context, in *removeRequest) (out changed, err error) {
	m := in.Body.of
	m.Room = in.Room
	if m.Users, out.results, err = a.readUsers(in.Body.users); err != nil {
		return out, err
	}
	r, err := a.sendCommand(ctx, in.User, &wire.Command{Method: &wire.Command_RoomRemove{RoomRemove: m}})
	out.room = r.GetRoomRemove()
	return out, err
}

func (a *API) muteMembers(ctx context.Context, in *muteRequest) (out results, err error) {
	m := in.Body.of
	m.Room = in.Room
	if m.Users, out, err = a.readUsers(in.Body.users); err == nil {
		_, err = a.sendCommand(ctx, in.User, &wire.Command{Method: &wire.Command_RoomMute{RoomMute: m}})
	}
	return out, err
}

type membersRequest struct {
	RoomPath
	After  string   `query:"after" maxLength:"128" doc:"Pagination cursor: the last user ID of the previous page."`
	Limit  uint32   `query:"limit" maximum:"1000" default:"100" doc:"The maximum number of members to return."`
	Banned bool     `query:"banned" doc:"If true, list banned users instead."`
	Asking bool     `query:"asking" doc:"If true, list the users who have asked to join instead."`
	Query  string   `query:"query" doc:"Search for members: each word must be part of their name or start their ID."`
	Users  []string `query:"users" doc:"List only these users, separated by commas."`
}

func (a *API) listMembers(
	ctx context.Context, in *membersRequest,
) (out reply[wire.RoomMembersReply, *wire.RoomMembersReply], err error) {
	m := &wire.RoomMembers{
		Room: in.Room, After: in.After, Limit: in.Limit, Banned: in.Banned, Asking: in.Asking, Query: in.Query,
		Users: in.Users,
	}
	r, err := a.sendCommand(ctx, in.User, &wire.Command{Method: &wire.Command_RoomMembers{RoomMembers: m}})
	out.of = r.GetRoomMembers()
	return out, err
}
