package api

import (
	"cmp"
	"context"
	"errors"
	"net/http"

	"github.com/danielgtaylor/huma/v2"

	"muster/clients/wire"
	"muster/edge/actions"
)

type actionsRequest struct {
	Before uint64 `query:"before" doc:"Pagination cursor: the before value of the previous page."`
	Limit  uint32 `query:"limit" minimum:"1" maximum:"100" default:"50" doc:"The maximum number of actions to return."`
}

type keyReply struct {
	_ struct{} `json:"-" additionalProperties:"true"`

	Name string `json:"name" doc:"The key's name, as it appears in the action log."`
	App  string `json:"app,omitempty" doc:"The app that the key is bound to. If absent, the key can act in any app and manage the cluster."`
}

// requestKey is the context key of the *http.Request.
type requestKey struct{}

func init() { operations = append(operations, (*API).addActionRoutes) }

func (a *API) addActionRoutes() {
	tags := []string{"operations"}
	handle(a, huma.Operation{
		OperationID: "key", Method: http.MethodGet, Path: "/v1/key", Tags: tags,
		Summary: "Get the name and app of the API key",
	}, func(ctx context.Context, _ *struct{}) (keyReply, error) {
		key := a.keyOf(ctx)
		return keyReply{Name: key.Name, App: key.App}, nil
	})
	handle(a, huma.Operation{
		OperationID: "actions", Method: http.MethodGet, Path: "/v1/actions", Tags: tags,
		Summary: "List an app's action log",
		Description: "The action log is an audit trail. It records who ended sessions, revoked tokens, closed or " +
			"ended rooms and lobbies, deleted all messages of a user, and resolved reports.",
	}, func(ctx context.Context, in *actionsRequest) (actions.ActionPage, error) {
		return a.readActions(ctx, appOf(ctx), in)
	})
	Operator(a, huma.Operation{
		OperationID: "cluster-actions", Method: http.MethodGet, Path: "/v1/cluster/actions",
		Summary:     "List the cluster's action log",
		Description: "The action log is an audit trail. It records who drained and removed nodes.",
	}, map[wire.Code]string{
		wire.CodeNotReady: "the action log's shard did not respond, or a rolling upgrade is in progress",
	}, func(ctx context.Context, in *actionsRequest) (actions.ActionPage, error) {
		return a.readActions(ctx, actions.Cluster, in)
	})
}

func (a *API) readActions(ctx context.Context, app string, in *actionsRequest) (actions.ActionPage, error) {
	page, bad := a.cfg.Actions.Read(ctx, app, in.Before, in.Limit)
	if bad != nil {
		return page, Fail(bad.Code, bad.Retry, "%s", bad.Message)
	}
	return page, nil
}

func requestOf(ctx context.Context) *http.Request { return ctx.Value(requestKey{}).(*http.Request) }

// keyOf returns the API key of an authenticated request.
func (a *API) keyOf(ctx context.Context) Key {
	key, _ := KeyOf(requestOf(ctx), a.cfg.Keys)
	return key
}

// RecordAction writes an action to the action log, with its caller and its outcome. It returns outcome unchanged.
func (a *API) RecordAction(ctx context.Context, action actions.Action, outcome error) error {
	action.By, action.Client, action.Outcome = a.keyOf(ctx).Name, requestOf(ctx).RemoteAddr, actions.Done
	if server := serverOf(ctx); server != nil {
		action.By = server.User
	}
	if bad, refused := errors.AsType[*Error](outcome); refused {
		action.Outcome = bad.Name
	} else if outcome != nil {
		action.Outcome = wire.CodeInternal.String()
	}
	a.cfg.Actions.Record(ctx, cmp.Or(appOf(ctx), actions.Cluster), action)
	return outcome
}
