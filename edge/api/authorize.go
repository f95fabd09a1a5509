package api

import (
	"context"
	"fmt"
	"net/http"
	"slices"
	"strings"
	"time"

	"github.com/danielgtaylor/huma/v2"

	"muster/clients/wire"
	"muster/edge/access"
)

// declaredRoute is what a route was registered with.
type declaredRoute struct {
	access.Route
	id       string // the operation ID
	operator bool   // it acts in no app, and needs a key that is not bound to one
	upload   bool   // its request body has BinaryType
	transfer bool   // it streams a file, and limits its own time
	waits    bool   // it is a long poll, which ends when its caller disconnects
	keyed    bool   // it honors idempotencyHeader
}

// declare records a route's declaration, and adds it to the OpenAPI document. It panics if the declaration is
// incomplete, which is a bug that fails every test that creates an API.
func (a *API) declare(op *huma.Operation, route declaredRoute) {
	if err := route.Check(); err != nil {
		panic(fmt.Sprintf("api: %s %s: %v", op.Method, op.Path, err))
	}
	route.id = op.OperationID
	a.routes[op.Method+" "+op.Path] = route
	op.Extensions = map[string]any{}
	if route.Groups != access.All {
		op.Extensions["x-scopes"] = route.Terms()
	}
	if route.Log.What != "" {
		op.Extensions["x-action"] = route.Log.What
	}
}

// refuse returns the reason why a key may not call the route, or nil if it may.
func (r declaredRoute) refuse(key Key) *Error {
	switch {
	case r.operator && key.App != "":
		return Fail(wire.CodePermissionDenied, 0, "this operation requires an API key that is not bound to an app")
	case !key.Scope.Allows(r.Route):
		return Fail(wire.CodePermissionDenied, 0, "the API key has the scope %s, but this operation needs %s",
			key.Scope, strings.Join(r.Terms(), " or "))
	}
	return nil
}

// Guard returns a handler for a route outside the API that concerns the whole node, such as Go's profiles. It calls h
// only for a key that may call the route and is not bound to an app.
func (a *API) Guard(route access.Route, h http.Handler) http.Handler {
	if err := route.Check(); err != nil || route.Log.What != "" {
		panic(fmt.Sprintf("api: Guard needs a complete declaration that is not logged: %v", err))
	}
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if key, refused := KeyOf(r, a.keys.Load().list); refused != nil || key.App != "" {
			http.Error(w, "an API key is required; send the header Authorization: Bearer KEY", http.StatusUnauthorized)
		} else if refused = (declaredRoute{Route: route}).refuse(key); refused != nil {
			writeError(w, refused)
		} else {
			h.ServeHTTP(w, r)
		}
	})
}

// keySet is the API's keys between two calls of SetKeys.
type keySet struct {
	list     []Key
	replaced chan struct{}
}

// SetKeys replaces the API's keys. It ends the event streams and the operator's calls that the new keys don't allow.
func (a *API) SetKeys(keys []Key) {
	if old := a.keys.Swap(&keySet{keys, make(chan struct{})}); old != nil {
		close(old.replaced)
	}
}

// whileAuthorized returns a context for a long request. If the request's key is withdrawn or loses its access, the
// context is canceled and the response fails. The handler must call stop before it returns.
func (a *API) whileAuthorized(
	ctx context.Context, w http.ResponseWriter, route string,
) (_ context.Context, stop func()) {
	ctx, cancel := context.WithCancel(ctx)
	from, done := callerOf(ctx), make(chan struct{})
	r := from.request.Clone(ctx) // the handler changes headers
	go func() {
		defer close(done)
		for {
			keys := a.keys.Load()
			if now, refused := a.authenticate(r, route, keys.list); refused != nil || now.app != from.app {
				_ = http.NewResponseController(w).SetWriteDeadline(time.Unix(1, 0)) // also interrupts a blocked write
				cancel()
				return
			}
			select {
			case <-keys.replaced:
			case <-ctx.Done():
				return
			}
		}
	}()
	return ctx, func() {
		cancel()
		<-done
	}
}

type keyReply struct {
	_ struct{} `json:"-" additionalProperties:"true"`

	Name       string   `json:"name" doc:"The key's name, as it appears in the action log."`
	App        string   `json:"app,omitempty" doc:"The app that the key is bound to. If absent, the key can act in any app, and can call the operations on the cluster that its scope allows."`
	Scope      string   `json:"scope,omitempty" doc:"The key's scope as it is configured, such as read-only or rooms+presence.read. It is * for a key without limits."`
	ReadOnly   bool     `json:"read_only,omitempty" doc:"True if the key can only read."`
	Operations []string `json:"operations,omitempty" doc:"The IDs of the operations that the key may call, sorted." nullable:"false"`
}

func init() { operations = append(operations, (*API).addKeyRoute) }

func (a *API) addKeyRoute() {
	handle(a, access.Reads(access.All), huma.Operation{
		OperationID: "key", Method: http.MethodGet, Path: "/v1/key", Tags: []string{"operations"},
		Summary: "Get the name, app and permissions of the API key", Description: "Every key may call this operation.",
	}, func(ctx context.Context, _ *struct{}) (keyReply, error) {
		key := callerOf(ctx).key
		reply := keyReply{Name: key.Name, App: key.App, Scope: key.Scope.String(), ReadOnly: key.Scope.ReadOnly()}
		for _, route := range a.routes {
			if route.refuse(key) == nil {
				reply.Operations = append(reply.Operations, route.id)
			}
		}
		slices.Sort(reply.Operations)
		return reply, nil
	})
}
