package api

import (
	"context"
	"encoding/json"
	"net/http"
	"slices"
	"time"

	"github.com/danielgtaylor/huma/v2"

	"muster/actors/link"
	"muster/actors/presence"
	"muster/clients/wire"
	"muster/edge/access"
	"muster/edge/request"
)

// UserPath is the path parameter of an operation on one user.
type UserPath struct {
	ID string `path:"id" doc:"The user ID: printable text of up to 128 bytes. Escape / as %2F." maxLength:"128" example:"alice"`
}

// users returns the user IDs in the path and query, which handle validates.
func (u *UserPath) users() []*string { return []*string{&u.ID} }

// Freshness is the query parameter that requests a linearizable read.
type Freshness struct {
	Linearizable bool `query:"linearizable" doc:"If true, the shard's leader confirms its leadership before it responds, so the response includes every acknowledged write. This costs a round trip between core nodes. If the leader cannot confirm, the request fails with a retryable error."`
}

type userRequest struct {
	UserPath
	Freshness
}

type presenceRequest struct {
	AsUser
	Freshness
	Body struct {
		Users []Item[string] `json:"users" maxItems:"1000" doc:"The users to look up. A repeated ID is returned once." nullable:"false"`
	}
}

type presenceReply struct {
	_ struct{} `json:"-" additionalProperties:"true"`

	Presences []Presence `json:"presences" doc:"One presence for each user, in the order of the request." nullable:"false"`
}

// User is a user's presence and sessions.
type User struct {
	_ struct{} `json:"-" additionalProperties:"true"`

	Presence
	Sessions []Session `json:"sessions,omitempty" doc:"The user's connected sessions, and disconnected sessions that can still be resumed." nullable:"false"`
}

// Session is a device's logical connection.
type Session struct {
	_ struct{} `json:"-" additionalProperties:"true"`

	SessionID     string `json:"session_id" doc:"The session ID."`
	DeviceID      string `json:"device_id" doc:"The device ID."`
	Class         string `json:"class" enum:"unspecified,desktop,mobile,web,tv,bot" doc:"The kind of device."`
	Phase         string `json:"phase" enum:"live,grace,resumable,presumed" doc:"live: connected. grace: disconnected, but still shown to others. resumable: no longer shown, but can be resumed. presumed: not heard from since its node failed."`
	Node          string `json:"node,omitempty" doc:"The node that holds the session's socket, or last held it."`
	Client        string `json:"client,omitempty" doc:"The name that the client software reported."`
	Away          bool   `json:"away,omitempty" doc:"True if the device is away."`
	LastActiveAt  int64  `json:"last_active_at,omitempty" doc:"When the user last gave input on this device, in Unix milliseconds, to the minute."`
	DetachedAt    int64  `json:"detached_at,omitempty" doc:"When the session lost its socket, in Unix milliseconds."`
	DetachCause   string `json:"detach_cause,omitempty" doc:"Why the session lost its socket."`
	GraceEndsAt   int64  `json:"grace_ends_at,omitempty" doc:"When the grace period ends and the session is no longer shown, in Unix milliseconds."`
	ResumableTill int64  `json:"resumable_until_at,omitempty" doc:"The latest time at which the session can be resumed, in Unix milliseconds."`
}

// coreSession is a session in the JSON that the core node writes, which is the format of explain.
type coreSession struct {
	Session    string    `json:"session"`
	Device     string    `json:"device"`
	Class      string    `json:"class"`
	Client     string    `json:"client"`
	Edge       string    `json:"edge"`
	Phase      string    `json:"phase"`
	Away       bool      `json:"away"`
	LastActive time.Time `json:"last_active"`
	Cause      string    `json:"cause"`
	DetachedAt time.Time `json:"detached_at"`
	GraceEnd   time.Time `json:"grace_end"`
	ResumeEnd  time.Time `json:"resume_end"`
}

func parseSessions(doc string) ([]Session, error) {
	var list []coreSession
	if doc == "" {
		return nil, nil
	}
	if err := json.Unmarshal([]byte(doc), &list); err != nil {
		return nil, unexpectedResponse()
	}
	out := make([]Session, len(list))
	for i, s := range list {
		if !slices.Contains(classes[:], s.Class) {
			s.Class = classes[0]
		}
		out[i] = Session{
			SessionID: s.Session, DeviceID: s.Device, Class: s.Class, Phase: s.Phase, Node: s.Edge, Client: s.Client, Away: s.Away,
			LastActiveAt: millis(s.LastActive), DetachedAt: millis(s.DetachedAt), DetachCause: s.Cause,
			GraceEndsAt: millis(s.GraceEnd), ResumableTill: millis(s.ResumeEnd),
		}
	}
	return out, nil
}

func millis(t time.Time) int64 {
	if t.IsZero() {
		return 0
	}
	return t.UnixMilli()
}

func (a *API) addUserRoutes() {
	handle(a, access.Reads(access.Presence|access.Users), huma.Operation{
		OperationID: "user", Method: http.MethodGet, Path: "/v1/users/{id}", Tags: []string{"presence"},
		Summary: "Get a user's presence and sessions",
	}, a.getUser)
}

func (a *API) presences(ctx context.Context, in *presenceRequest) (presenceReply, error) {
	app := appOf(ctx)
	at := make(map[string]int, len(in.Body.Users)) // position of each user in the reply
	reply := presenceReply{Presences: make([]Presence, 0, len(in.Body.Users))}
	byShard := map[uint32][]string{}
	var shards []uint32
	for _, item := range in.Body.Users {
		user, wrong := a.readUser(item)
		if _, twice := at[user]; twice && user != "" {
			continue
		}
		at[user] = len(reply.Presences)
		p := Presence{User: user, State: unknown}
		p.Error = wrong
		if wrong == nil {
			shard := link.ShardOf(app, link.KindUser, user)
			if byShard[shard] == nil {
				shards = append(shards, shard)
			}
			byShard[shard] = append(byShard[shard], user)
		}
		reply.Presences = append(reply.Presences, p)
	}
	if in.User != "" {
		return reply, a.fillVisiblePresences(ctx, in, reply.Presences)
	}
	eachShard(shards, func(shard uint32) {
		down, err := a.call(ctx, &link.Up{
			Shard: shard,
			Body:  &link.Up_Query{Query: &link.Query{App: app, Users: byShard[shard], Linearizable: in.Linearizable}},
		})
		if in.Linearizable {
			for _, user := range byShard[shard] {
				reply.Presences[at[user]].Error = unconfirmedError()
			}
		}
		if err != nil || down.GetViews() == nil {
			return // these users stay unknown
		}
		for _, row := range down.GetViews().Rows {
			// Accept only requested users of this shard, so that no two goroutines write the same element.
			i, ok := at[row.User]
			if !ok || link.ShardOf(app, link.KindUser, row.User) != shard || row.Pending {
				continue
			}
			reply.Presences[i] = presenceOf(down.Term, row)
		}
	})
	return reply, nil
}

// fillVisiblePresences replaces the items that have no error with what the request's user may see.
func (a *API) fillVisiblePresences(ctx context.Context, in *presenceRequest, items []Presence) error {
	if in.Linearizable {
		return badRequest("query: linearizable cannot be combined with user")
	}
	if len(items) == 0 {
		return nil
	}
	query, byUser := new(wire.Query), map[string]*Presence{}
	for i := range items {
		if p := &items[i]; p.Error == nil {
			query.Users, byUser[p.User], p.State = append(query.Users, p.User), p, states[presence.Offline]
		}
	}
	c := &wire.Command{Method: &wire.Command_Query{Query: query}}
	r, err := a.newCommand(ctx, request.Caller{User: in.User}, c).relay()
	for _, p := range r.GetQuery().GetPresences() {
		*byUser[p.User] = fromProtocol[Presence](p)
	}
	for _, user := range r.GetQuery().GetPending() {
		byUser[user].State = unknown
	}
	return err
}

func (a *API) getUser(ctx context.Context, in *userRequest) (User, error) {
	ask := &link.Ask{Linearizable: in.Linearizable, What: &link.Ask_User{User: in.ID}}
	down, err := a.askShard(ctx, userShard(ctx, in.ID), ask)
	if err != nil {
		return unknownUser(in)
	}
	answer := down.GetAnswer()
	if answer == nil {
		return User{}, unexpectedResponse()
	}
	if isUnavailable(answer.Code) {
		return unknownUser(in)
	}
	if err := coreError(answer.Code, answer.Message); err != nil {
		return User{}, err
	}
	out := User{Presence: Presence{User: in.ID, State: unknown}}
	if out.Sessions, err = parseSessions(answer.Json); err != nil {
		return User{}, err
	}
	for _, row := range answer.Rows {
		if row.User == in.ID && row.Pending && in.Linearizable {
			return User{}, unconfirmedError()
		}
		if row.User == in.ID {
			out.Presence = presenceOf(down.Term, row)
		}
	}
	return out, nil
}

// unknownUser returns the response for a user whose shard cannot answer now: the state unknown, or an error if the read
// is linearizable.
func unknownUser(in *userRequest) (User, error) {
	if in.Linearizable {
		return User{}, unconfirmedError()
	}
	return User{Presence: Presence{User: in.ID, State: unknown}}, nil
}

// isUnavailable reports whether code means that a shard cannot answer at the moment.
func isUnavailable(code link.Code) bool {
	return code == link.Code_MOVING || code == link.Code_UNAVAILABLE || code == link.Code_BUSY
}
