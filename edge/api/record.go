package api

import (
	"cmp"
	"context"
	"errors"
	"regexp"

	"muster/clients/wire"
	"muster/edge/access"
	"muster/edge/actions"
)

// This file writes the action log. A route's declaration decides whether a call is recorded. Its handler can only
// describe the call better.

// ActionOf returns the entry that the action log will get for a request, so that a handler can set its target and
// detail. If the route is not logged, the entry is discarded.
func ActionOf(ctx context.Context) *actions.Action { return &callerOf(ctx).action }

var lastPathParameter = regexp.MustCompile(`\{(\w+)\}[^{]*$`)

// withActionLog returns a handler that calls f and records the call as the route declares.
func withActionLog[I, O any](
	a *API, log access.Log, path string, f func(context.Context, *I) (O, error),
) func(context.Context, *I) (O, error) {
	if log.What == "" {
		return f
	}
	parameter := lastPathParameter.FindStringSubmatch(path)
	return func(ctx context.Context, in *I) (O, error) {
		from := callerOf(ctx)
		from.log, from.action.What = log, log.What
		if parameter != nil {
			if from.action.Target = from.request.PathValue(parameter[1]); from.action.Target == loneSlash {
				from.action.Target = "/"
			}
		}
		out, err := f(ctx, in)
		a.recordAction(ctx, log, from.action, err)
		return out, err
	}
}

// describeCommand fills in the request's entry from the command that it sends as user, if its route declares how.
func describeCommand(ctx context.Context, user string, c *wire.Command) {
	if from := callerOf(ctx); from.log.Target != "" {
		from.action = actions.OfCommand(from.log, user, c)
	}
}

// recordIntent gives a request an entry before it takes effect, so that a crash cannot hide who made it.
func (a *API) recordIntent(ctx context.Context) {
	from := callerOf(ctx)
	action := from.action
	action.Detail = "requested"
	a.recordAction(ctx, from.log, action, nil)
}

// recordAction writes an action to the log, with its caller and its outcome. It skips malformed requests, and commands
// that did not meet the route's condition.
func (a *API) recordAction(ctx context.Context, log access.Log, action actions.Action, outcome error) {
	from := callerOf(ctx)
	action.By, action.Client, action.Outcome = from.key.Name, from.request.RemoteAddr, actions.Done
	if server := serverOf(ctx); server != nil {
		action.By = server.User
	}
	if bad, refused := errors.AsType[*Error](outcome); refused {
		action.Outcome = bad.Name
	} else if outcome != nil {
		action.Outcome = wire.CodeInternal.String()
	}
	if action.What != "" && action.Outcome != wire.CodeBadRequest.String() {
		a.cfg.Actions.RecordCall(ctx, cmp.Or(from.app, actions.Cluster), log, action)
	}
}
