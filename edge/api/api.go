package api

import (
	"bytes"
	"cmp"
	"context"
	"crypto/sha256"
	"errors"
	"fmt"
	"log/slog"
	"net/http"
	"reflect"
	"runtime/debug"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/danielgtaylor/huma/v2"
	"github.com/danielgtaylor/huma/v2/adapters/humago"
	"github.com/prometheus/client_golang/prometheus"
	"github.com/prometheus/client_golang/prometheus/promhttp"
	"golang.org/x/sync/errgroup"

	"muster/actors/link"
	"muster/actors/tracing"
	"muster/edge/access"
	"muster/edge/actions"
	"muster/edge/feature/bots"
	"muster/edge/feature/lobby"
	"muster/edge/gametoken"
	"muster/edge/grants"
	"muster/edge/largebody"
	"muster/edge/pipeline"
	"muster/edge/request"
	"muster/internal/charset"
	"muster/internal/release"
)

// Caller sends a message to the shard up.Shard and waits for its response. It fills in the call ID and the other fields
// that the link needs. Call returns an error if the shard cannot be reached or ctx is done. A Caller must be safe for
// concurrent use.
type Caller interface {
	Call(ctx context.Context, up *link.Up) (*link.Down, error)
}

// Limits of a request.
const (
	maxBody        = largebody.MaxBody
	requestTimeout = 10 * time.Second // for the whole request
	callTimeout    = 3 * time.Second  // for one shard's response
)

// Config configures an [API]. Only Caller is required.
type Config struct {
	Caller Caller
	Keys   []Key           // until SetKeys; if empty, all requests that need a key are rejected
	Ready  func() []string // returns the sorted reasons why the node is not ready; nil means always ready

	Level        func() release.Level     // as in edge.Config
	Subscription func(token string) error // as in edge.Config
	GameSecrets  []string                 // as in edge.Config
	Members      request.MemberSearch
	Files        request.FileStore     // as in edge.Config
	Policy       func() *grants.Policy // returns the current roles and rules; nil means none
	Relay        Relay                 // required for requests with a user's own rights

	IsBot   func(app, user string) bool // reports whether a user is declared as a bot; nil if none is
	Workers *bots.Dispatcher            // required with IsBot

	Gatherer   prometheus.Gatherer   // the metrics to serve at /metrics; nil disables that endpoint
	Registerer prometheus.Registerer // registers the API's own metrics; optional

	Tracer *tracing.Tracer // nil disables tracing

	Hooks func() Replayer // returns the webhook dispatcher, or nil while no webhook is configured; optional

	Actions *actions.Log // defaults to a log that drops the entries that it cannot store immediately

	Operators func(*API) // registers more operations by calling Operator; optional

	Now      func() time.Time // defaults to time.Now
	NewEpoch func() uint64    // returns a nonzero outbox epoch; defaults to a random number
	Log      *slog.Logger     // defaults to slog.Default
}

// API is the HTTP API. It is an http.Handler.
type API struct {
	cfg     Config
	mux     *http.ServeMux
	huma    huma.API
	metrics *metrics

	pipeline    pipeline.Pipeline
	largeBodies *largebody.Pool

	routes map[string]declaredRoute // by the mux's pattern
	keys   atomic.Pointer[keySet]

	openStreams atomic.Int64
	stopStreams chan struct{} // closed by Close, to end the event streams and long polls
	stopOnce    sync.Once
}

// Close ends the event streams and long polls, so that the HTTP server can shut down. Other requests are not affected.
func (a *API) Close() { a.stopOnce.Do(func() { close(a.stopStreams) }) }

var installHumaErrors = sync.OnceFunc(func() { huma.NewError = newHumaError })

// operations has one function per topic, which registers that topic's operations.
var operations = []func(*API){
	(*API).addCommandRoutes, (*API).addUserRoutes, (*API).addSessionRoutes, (*API).addListRoutes,
	(*API).addExplainRoute, (*API).addRoleRoutes, (*API).addContactRoutes, (*API).addOutboxRoutes,
	(*API).addLobbyRoutes, (*API).addPoolRoutes, (*API).addEventRoutes, addPushRoutes,
}

// New returns an API with all of its routes registered.
func New(cfg Config) (*API, error) {
	if cfg.Caller == nil {
		return nil, errors.New("api: no Caller")
	}
	if cfg.Now == nil {
		cfg.Now = time.Now
	}
	if cfg.Policy == nil {
		policy := grants.Default(false)
		cfg.Policy = func() *grants.Policy { return policy }
	}
	if cfg.NewEpoch == nil {
		cfg.NewEpoch = newEpoch
	}
	cfg.Log = cmp.Or(cfg.Log, slog.Default())
	if cfg.Ready == nil {
		cfg.Ready = func() []string { return nil }
	}
	if cfg.Actions == nil {
		cfg.Actions = actions.New(actions.Config{Call: cfg.Caller.Call, Now: cfg.Now, Log: cfg.Log})
	}
	installHumaErrors()
	a := withOperations(cfg)
	a.largeBodies = largebody.NewPool()
	a.pipeline.Now = func() int64 { return a.cfg.Now().UnixMilli() }
	a.pipeline.Handlers = pipeline.SharedHandlers()
	lobby.AddHandlers(a.pipeline.Handlers, &lobby.QuickGate{})
	a.SetKeys(cfg.Keys)
	var err error
	if a.metrics, err = newMetrics(cfg.Registerer); err != nil {
		return nil, fmt.Errorf("api: %w", err)
	}
	a.serveOpenAPI()
	a.relaxEnums()
	a.sharePatterns()
	Health(a.mux, cfg.Ready)
	a.pipeline.GameTokens = gametoken.New(cfg.GameSecrets, cfg.Caller.Call, cfg.Now)
	a.PublishKeys(a.mux)
	if cfg.Gatherer != nil {
		a.mux.Handle("GET /metrics", promhttp.HandlerFor(cfg.Gatherer, promhttp.HandlerOpts{ErrorHandling: promhttp.ContinueOnError}))
	}
	return a, nil
}

// withOperations returns an API that has its operations, but cannot serve them yet.
func withOperations(cfg Config) *API {
	a := &API{cfg: cfg, mux: http.NewServeMux(), routes: map[string]declaredRoute{}, stopStreams: make(chan struct{})}
	a.huma = humago.New(a.mux, humaConfig())
	for _, add := range operations {
		add(a)
	}
	if cfg.Operators != nil {
		cfg.Operators(a)
	}
	return a
}

func humaConfig() huma.Config {
	strict := func(data []byte, v any) error {
		data, err := charset.Decode(data, "")
		if err != nil { // The JSON decoder accepts invalid UTF-8, and a Document would pass it on unchanged.
			return err
		}
		if c, ok := v.(anyCommand); ok && c.UnmarshalJSON(data) == nil {
			return nil // the checks below ran when the body was decoded for validation
		}
		if err := decodeJSON(data, v); err != nil {
			return fmt.Errorf("not valid JSON: %w", err)
		}
		// The decoder would silently replace an unpaired surrogate with U+FFFD.
		if half := findUnpairedSurrogate(data); half != nil {
			return half
		}
		return nil
	}
	format := huma.Format{Marshal: huma.DefaultJSONFormat.Marshal, Unmarshal: strict}
	return huma.Config{
		OpenAPI: &huma.OpenAPI{
			OpenAPI: "3.1.0",
			Info: &huma.Info{
				Title:       "Muster HTTP API",
				Version:     release.Version,
				Description: "Query presence and manage users, rooms and lobbies from your backend.",
				License:     &huma.License{Name: "Apache-2.0", Identifier: "Apache-2.0"},
			},
			Components: &huma.Components{
				Schemas: huma.NewMapRegistry("#/components/schemas/", huma.DefaultSchemaNamer),
				SecuritySchemes: map[string]*huma.SecurityScheme{
					"key":      {Type: "http", Scheme: "bearer", Description: "One of the server's API keys (--api-key)."},
					"operator": {Type: "http", Scheme: "bearer", Description: "An API key that is not bound to an app."},
				},
			},
		},
		Formats:       map[string]huma.Format{"application/json": format, "json": format},
		DefaultFormat: "application/json",
	}
}

type body[T any] struct{ Body T }

// empty is the response body {}, for operations that return nothing.
type empty struct {
	_ struct{} `json:"-" additionalProperties:"true"`
}

// handle registers an operation that acts in one app. It validates the user IDs in the path and query before it calls
// f.
func handle[I, O any](a *API, route access.Route, op huma.Operation, f func(context.Context, *I) (O, error)) {
	op.Security = []map[string][]string{{"key": {}}}
	app := &huma.Schema{Type: huma.TypeString, MinLength: new(1), MaxLength: new(128), Pattern: idPattern}
	op.Parameters = append(op.Parameters,
		&huma.Param{Name: "X-Muster-App", In: "header", Schema: app,
			Description: "The app (tenant) to act in, if the key is not bound to one. Defaults to \"default\"."},
		&huma.Param{Name: "app", In: "query", Schema: app, Description: "An alternative to the X-Muster-App header."})
	a.addRights(&op, reflect.TypeFor[I]())
	declared := declaredRoute{Route: route, upload: takesBinary(&op), transfer: takesBinary(&op) || returnsBinary(&op)}
	declared.waits = slices.Contains(longPolls, op.OperationID)
	register(a, declared, op, func(ctx context.Context, in *I) (out O, err error) {
		if about, ok := any(in).(interface{ users() []*string }); ok {
			for _, user := range about.users() {
				if *user == loneSlash {
					*user = "/"
				}
				if err := a.validateUser(*user); err != nil {
					return out, err
				}
			}
		}
		return f(ctx, in)
	})
}

// validateUser returns an error if id is not a valid user ID.
func (a *API) validateUser(id string) *Error {
	if bad := request.User(id); bad != nil {
		return badRequest("%.64q is not a valid user ID: %s", id, bad.Message)
	}
	return nil
}

func register[I, O any](a *API, route declaredRoute, op huma.Operation, f func(context.Context, *I) (O, error)) {
	route.keyed = takesIdempotencyKey(&op, route)
	if route.keyed {
		f = withIdempotencyKey(a, &op, f)
	}
	a.declare(&op, route)
	f = withActionLog(a, route.Log, op.Path, f)
	op.MaxBodyBytes = maxBody + 1
	op.Middlewares = append(op.Middlewares, a.rejectUndeclared, acceptFloats, a.normalizeJSON, a.rejectEmptySelectors)
	huma.Register(a.huma, op, func(ctx context.Context, in *I) (*body[O], error) {
		callerOf(ctx).lease.EndDecoding()
		out, err := f(ctx, in)
		if err != nil {
			return nil, err
		}
		return &body[O]{out}, nil
	})
}

const idPattern = "^[A-Za-z0-9._@+=-]{1,128}$"

// caller describes who sent a request. It is in the request's context.
type caller struct {
	request *http.Request
	key     Key    // zero for a game server, and for a route that needs no key
	app     string // the app to act in; empty on an operator's route
	bound   bool   // the caller can act only in that app

	userRights  bool             // the request has rights=user
	grants      *grants.Grants   // with rights=user
	reader      bool             // see pipeline.Reader
	idempotency *idempotencyKey  // nil if the request has none
	lease       *largebody.Lease // nil for an upload

	log    access.Log     // how the route is logged
	action actions.Action // the entry for the action log, while the handler runs
}

type callerKey struct{}

func callerOf(ctx context.Context) *caller {
	if from, ok := ctx.Value(callerKey{}).(*caller); ok {
		return from
	}
	return &caller{}
}

func appOf(ctx context.Context) string { return callerOf(ctx).app }

// call sends a message to one shard and waits up to callTimeout for its response.
func (a *API) call(ctx context.Context, up *link.Up) (*link.Down, error) {
	ctx, cancel := context.WithTimeout(ctx, callTimeout)
	defer cancel()
	down, err := a.cfg.Caller.Call(ctx, up)
	if err != nil {
		return nil, callError(err)
	}
	if down == nil {
		return nil, unexpectedResponse()
	}
	return down, nil
}

// askShard sends a query for the request's app to one shard.
func (a *API) askShard(ctx context.Context, shard uint32, ask *link.Ask) (*link.Down, error) {
	ask.App = appOf(ctx)
	return a.call(ctx, &link.Up{Shard: shard, Body: &link.Up_Ask{Ask: ask}})
}

// queryShard is askShard for a query whose refusal is an error.
func (a *API) queryShard(ctx context.Context, shard uint32, ask *link.Ask) (*link.Answer, error) {
	down, err := a.askShard(ctx, shard, ask)
	if refusal := refusalOf(down); err == nil && refusal != nil {
		err = errorOf(refusal)
	}
	return down.GetAnswer(), err
}

// userShard returns the shard of a user in the request's app.
func userShard(ctx context.Context, user string) uint32 {
	return link.ShardOf(appOf(ctx), link.KindUser, user)
}

// applyUserCommand sends a command to a user's shard and waits for it to finish. It returns a rejection as an error.
func (a *API) applyUserCommand(ctx context.Context, act *link.Act) error {
	acted, err := a.callUserShard(ctx, act)
	if err != nil {
		return err
	}
	return coreError(acted.Code, acted.Message)
}

// callUserShard sends a command to a user's shard and returns the result, which may be a rejection.
func (a *API) callUserShard(ctx context.Context, act *link.Act) (*link.Result, error) {
	act.App = appOf(ctx)
	down, err := a.call(ctx, &link.Up{Shard: userShard(ctx, act.User), Body: &link.Up_Act{Act: act}})
	if err != nil {
		return nil, err
	}
	if acted := down.GetResult(); acted != nil {
		return acted, nil
	}
	return nil, unexpectedResponse()
}

// parallel calls f for 0 to n-1, in at most link.Shards goroutines, and waits for all calls. If f panics, parallel
// panics in the calling goroutine, where ServeHTTP recovers.
func parallel(n int, f func(i int)) { parallelUpTo(link.Shards, n, f) }

// parallelUpTo is like parallel, with at most limit goroutines.
func parallelUpTo(limit, n int, f func(i int)) {
	var next atomic.Int64
	var all errgroup.Group
	for range min(n, limit) {
		all.Go(func() (err error) {
			defer func() {
				if p := recover(); p != nil {
					err = fmt.Errorf("%v\n%s", p, debug.Stack())
				}
			}()
			for i := int(next.Add(1)) - 1; i < n; i = int(next.Add(1)) - 1 {
				f(i)
			}
			return nil
		})
	}
	if err := all.Wait(); err != nil {
		panic(err)
	}
}

// eachShard calls f for each shard in parallel. f must store its own result or error.
func eachShard(shards []uint32, f func(shard uint32)) {
	parallel(len(shards), func(i int) { f(shards[i]) })
}

var allShards = func() (all []uint32) {
	for shard := range uint32(link.Shards) {
		all = append(all, shard)
	}
	return all
}()

func staticHandler(contentType string, data []byte) http.HandlerFunc {
	tag := fmt.Sprintf("%q", fmt.Sprintf("%x", sha256.Sum256(data))[:16])
	return func(w http.ResponseWriter, r *http.Request) {
		w.Header().Set("Content-Type", contentType)
		w.Header().Set("Cache-Control", "no-cache")
		w.Header().Set("ETag", tag)
		http.ServeContent(w, r, "", time.Time{}, bytes.NewReader(data))
	}
}
