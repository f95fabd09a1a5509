package api

import (
	"cmp"
	"context"
	"net/http"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/danielgtaylor/huma/v2"

	"muster/actors/link"
	"muster/clients/wire"
	"muster/clients/wire/backoff"
	"muster/edge/access"
	"muster/internal/sleep"
)

const (
	appTimeout = 25 * time.Second      // for a request that covers all of an app
	appPoll    = 25 * time.Millisecond // while waiting for the shards to close or sweep an app
)

// AppPath is the path parameter of an operation on a whole app.
type AppPath struct {
	Name string `path:"name" pattern:"^[A-Za-z0-9._@+=-]{1,128}$" doc:"The app's name."`
}

type idPageRequest struct {
	Cursor string `query:"cursor" maxLength:"256" doc:"Pagination cursor: the cursor value of the previous page."`
	Limit  int    `query:"limit" minimum:"1" maximum:"1000" default:"100" doc:"The maximum number of IDs to return."`
}

type appsReply struct {
	_ struct{} `json:"-" additionalProperties:"true"`

	Apps   []string `json:"apps" doc:"The names of the apps, shortest first." nullable:"false"`
	Cursor string   `json:"cursor,omitempty" doc:"The cursor for the next page. Absent on the last page. Other pages can be short or empty."`
}

type usersReply struct {
	_ struct{} `json:"-" additionalProperties:"true"`

	Users  []string `json:"users" doc:"The user IDs, shortest first." nullable:"false"`
	Cursor string   `json:"cursor,omitempty" doc:"The cursor for the next page. Absent on the last page. Other pages can be short or empty."`
}

// AppStatus is the state and size of an app.
type AppStatus struct {
	_ struct{} `json:"-" additionalProperties:"true"`

	App        string `json:"app" doc:"The app's name."`
	State      string `json:"state" enum:"active,erasing,erased" doc:"erasing: the app is closed, and its data is being deleted. erased: its data and files are gone. Any other name is active, even if it has no data."`
	Rooms      uint64 `json:"rooms" doc:"The number of persistent rooms that it has left."`
	Messages   uint64 `json:"messages" doc:"The number of messages in those rooms."`
	Files      uint64 `json:"files" doc:"The number of attachments that it has left, including unsent ones."`
	ShardsLeft int    `json:"shards_left" doc:"While it is being erased, how many of the 64 shards are still deleting its rows."`
	ErasedAt   int64  `json:"erased_at,omitempty" doc:"When the erasure began, in Unix milliseconds."`

	openShards int // those that have not closed it
}

type eraseAppRequest struct {
	AppPath
	Body struct {
		Confirm string `json:"confirm" maxLength:"128" doc:"The app's name again."`
		DryRun  bool   `json:"dry_run,omitempty" doc:"If true, only check the request and return what it would erase."`
	}
}

func init() { operations = append(operations, (*API).addUserListRoute) }

func (a *API) addUserListRoute() {
	handle(a, access.Reads(access.Users), huma.Operation{
		OperationID: "list-users", Method: http.MethodGet, Path: "/v1/users", Tags: []string{"user"},
		Summary:     "List an app's users",
		Description: "Returns everyone who has connected, or has a profile, a conversation or other data of their own.",
	}, a.listUsers)
}

// AddAppRoutes registers the operations on whole apps. Call it from Config.Operators.
func AddAppRoutes(a *API) {
	const notReady = "a shard did not respond, or a rolling upgrade is in progress"
	Operator(a, access.Reads(access.Apps), huma.Operation{
		OperationID: "list-apps", Method: http.MethodGet, Path: "/v1/apps",
		Summary: "List apps", Description: "Returns the apps that have data, except those that are being erased.",
	}, map[wire.Code]string{wire.CodeNotReady: notReady}, a.listApps)
	Operator(a, access.Reads(access.Apps|access.EraseApps), huma.Operation{
		OperationID: "app-status", Method: http.MethodGet, Path: "/v1/apps/{name}",
		Summary: "Get an app's size, and the progress of its erasure",
	}, map[wire.Code]string{wire.CodeNotReady: notReady}, func(ctx context.Context, in *AppPath) (AppStatus, error) {
		ctx, cancel := context.WithTimeout(inApp(ctx, in.Name), appTimeout)
		defer cancel()
		return a.readAppStatus(ctx, true)
	})
	Operator(a, access.Writes(access.EraseApps).Logged("erase-app"), huma.Operation{
		OperationID: "erase-app", Method: http.MethodPost, Path: "/v1/apps/{name}/erase",
		Summary: "Erase an app with all of its data",
		Description: "Responds once the app is closed: its clients are disconnected, and its tokens and requests are " +
			"rejected for good. The deletion then finishes by itself. The API key's scope must name erase-apps, " +
			"because * allows only a dry run. The operation is idempotent.",
	}, map[wire.Code]string{
		wire.CodeBadRequest: "confirm is not the app's name, or the app is default", wire.CodeNotReady: notReady,
		wire.CodeUnknownTarget: "the app has no data, and has not been erased",
	}, a.eraseApp)
}

// inApp returns a context in which a request acts in another app.
func inApp(ctx context.Context, app string) context.Context {
	from := *callerOf(ctx)
	from.app = app
	return context.WithValue(ctx, callerKey{}, &from)
}

func (a *API) listApps(ctx context.Context, in *idPageRequest) (reply appsReply, err error) {
	reply.Apps, reply.Cursor, err = a.listIDs(ctx, in, func(after string) *link.Ask {
		return &link.Ask{What: &link.Ask_AppIds{AppIds: &link.IDPage{After: after, Limit: uint32(in.Limit)}}}
	})
	return reply, err
}

func (a *API) listUsers(ctx context.Context, in *idPageRequest) (reply usersReply, err error) {
	share := uint32(in.Limit/(link.Shards/2) + 8) // each user is in one shard
	reply.Users, reply.Cursor, err = a.listIDs(ctx, in, func(after string) *link.Ask {
		return &link.Ask{What: &link.Ask_UserIds{UserIds: &link.IDPage{After: after, Limit: share}}}
	})
	return reply, err
}

// listIDs merges one page of every shard, up to the last ID that all of them cover.
func (a *API) listIDs(
	ctx context.Context, in *idPageRequest, ask func(after string) *link.Ask,
) (ids []string, cursor string, _ error) {
	after, err := parseIDCursor(in.Cursor)
	if err != nil {
		return nil, "", err
	}
	answers, errs := make([]*link.Answer, link.Shards), make([]error, link.Shards)
	eachShard(allShards, func(shard uint32) { answers[shard], errs[shard] = a.queryShard(ctx, shard, ask(after)) })
	if err := cmp.Or(errs...); err != nil {
		return nil, "", err
	}
	ids, last := []string{}, ""
	for _, answer := range answers {
		ids = append(ids, answer.GetIds()...)
		if answer.GetMore() && (last == "" || link.CompareIDs(answer.After, last) < 0) {
			last = answer.After
		}
	}
	ids = slices.DeleteFunc(ids, func(id string) bool { return last != "" && link.CompareIDs(id, last) > 0 })
	slices.SortFunc(ids, link.CompareIDs)
	ids = slices.Compact(ids)
	if len(ids) > in.Limit {
		ids, last = ids[:in.Limit], ids[in.Limit-1]
	}
	if last != "" {
		cursor = encodeIDCursor(last)
	}
	return ids, cursor, nil
}

// countedAtOnce is how many shards count an app's rooms at the same time. On a slow node, a turn of all shards would
// take so long that they stop yielding to commands.
const countedAtOnce = 8

// readAppStatus asks all shards about the request's app. Without count, the status ignores rooms, messages and files.
func (a *API) readAppStatus(ctx context.Context, count bool) (AppStatus, error) {
	status := AppStatus{App: appOf(ctx), State: "active"}
	var mu sync.Mutex
	errs := make([]error, link.Shards)
	atOnce := link.Shards
	if count {
		atOnce = countedAtOnce
	}
	turns := make(chan struct{}, atOnce)
	eachShard(allShards, func(shard uint32) {
		turns <- struct{}{}
		defer func() { <-turns }()
		var state *link.AppState
		state, errs[shard] = a.takeCensus(ctx, shard, count)
		mu.Lock()
		defer mu.Unlock()
		status.add(state)
	})
	switch {
	case status.ErasedAt == 0:
		status.ShardsLeft = 0
	case status.ShardsLeft > 0 || status.Files > 0:
		status.State = "erasing"
	default:
		status.State = "erased"
	}
	return status, cmp.Or(errs...)
}

func (s *AppStatus) add(shard *link.AppState) {
	s.Rooms += shard.Rooms
	s.Messages += shard.Messages
	s.Files += shard.Files
	if !shard.Swept {
		s.ShardsLeft++
	}
	if shard.ErasedAt == 0 {
		s.openShards++
	} else if s.ErasedAt == 0 || shard.ErasedAt < s.ErasedAt {
		s.ErasedAt = shard.ErasedAt
	}
}

// takeCensus adds up the parts of one shard's count. It takes the tombstone from the first part, because files move
// between the parts until the app is swept.
func (a *API) takeCensus(ctx context.Context, shard uint32, count bool) (*link.AppState, error) {
	total := &link.AppState{}
	for from := []byte(nil); ; {
		ask := &link.Ask{What: &link.Ask_AppCensus{AppCensus: &link.AppCensus{Count: count, From: from}}}
		answer, err := a.queryShard(ctx, shard, ask)
		part := answer.GetAppState()
		if from == nil {
			total.ErasedAt, total.Swept = part.GetErasedAt(), part.GetSwept()
		}
		total.Rooms += part.GetRooms()
		total.Messages += part.GetMessages()
		total.Files += part.GetFiles()
		if from = part.GetNext(); err != nil || len(from) == 0 {
			return total, err
		}
	}
}

func (a *API) eraseApp(ctx context.Context, in *eraseAppRequest) (AppStatus, error) {
	switch {
	case in.Body.Confirm != in.Name:
		return AppStatus{}, badRequest("body.confirm: must repeat the app's name")
	case in.Name == defaultApp:
		return AppStatus{}, badRequest("the app %q cannot be erased, because requests without an app use it", in.Name)
	case in.Body.DryRun:
		callerOf(ctx).action.Detail = "dry run"
	case !callerOf(ctx).key.Scope.Grants(access.EraseApps): // keys from before this operation must not gain it
		return AppStatus{}, Fail(wire.CodePermissionDenied, 0,
			"the API key's scope must name erase-apps, as in NAME/*/erase-apps:KEY; the scope * allows only a dry run")
	}
	if err := a.requireApp(inApp(ctx, in.Name)); err != nil {
		return AppStatus{}, err
	}
	if !in.Body.DryRun {
		a.recordIntent(ctx)
	}
	ctx, cancel := context.WithTimeout(inApp(ctx, in.Name), appTimeout)
	defer cancel()
	if in.Body.DryRun {
		return a.readAppStatus(ctx, true)
	}
	if err := a.startAppErasure(ctx, func(s AppStatus) bool { return s.openShards == 0 }); err != nil {
		return AppStatus{}, err
	}
	status, err := a.readAppStatus(ctx, true)
	return status, afterWrite(err)
}

// requireApp returns an error unless the request's app is in the list of apps, or has been erased. An erasure closes a
// name for good, so it must not succeed for a typo.
func (a *API) requireApp(ctx context.Context) error {
	ctx, cancel := context.WithTimeout(ctx, appTimeout)
	defer cancel()
	app := appOf(ctx)
	previous := []byte(app) // the ID that sorts directly before the app's
	previous[len(previous)-1]--
	var listed atomic.Bool
	errs := make([]error, link.Shards)
	eachShard(allShards, func(shard uint32) {
		page := &link.IDPage{After: string(previous), Limit: 1}
		answer, err := a.queryShard(ctx, shard, &link.Ask{What: &link.Ask_AppIds{AppIds: page}})
		errs[shard] = err
		if slices.Contains(answer.GetIds(), app) {
			listed.Store(true)
		}
	})
	if listed.Load() {
		return nil
	}
	status, err := a.readAppStatus(ctx, false) // after the list, which an erasure may just have removed the app from
	if status.ErasedAt != 0 {
		return nil
	}
	if err = cmp.Or(err, cmp.Or(errs...)); err != nil {
		return err
	}
	return Fail(wire.CodeUnknownTarget, 0, "no app is named %q; GET /v1/apps lists the apps", app)
}

// startAppErasure commits the erasure of the request's app, and waits until it has got far enough.
func (a *API) startAppErasure(ctx context.Context, reached func(AppStatus) bool) error {
	erase := &link.Ask{What: &link.Ask_EraseApp{EraseApp: true}}
	if _, err := a.queryShard(ctx, userShard(ctx, ""), erase); err != nil {
		return err
	}
	for n := 0; sleep.For(ctx, backoff.Delay(n, appPoll, time.Second)); n++ {
		if status, err := a.readAppStatus(ctx, false); err == nil && reached(status) {
			return nil
		}
	}
	return Fail(wire.CodeNotReady, time.Second, "the erasure has begun, but some shards have not responded")
}
