package api

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"log/slog"
	"maps"
	"net/http"
	"net/url"
	"runtime/debug"
	"slices"
	"strconv"
	"strings"
	"time"
	"unicode/utf8"

	"github.com/danielgtaylor/huma/v2"
	"github.com/prometheus/client_golang/prometheus"

	"muster/clients/wire"
)

type metrics struct {
	requests *prometheus.CounterVec
	seconds  *prometheus.HistogramVec
	inFlight prometheus.Gauge
	panics   prometheus.Counter
}

func newMetrics(r prometheus.Registerer) (*metrics, error) {
	m := &metrics{
		requests: prometheus.NewCounterVec(prometheus.CounterOpts{
			Name: "muster_api_requests_total", Help: "Requests to the HTTP API by route and status.",
		}, []string{"route", "status"}),
		seconds: prometheus.NewHistogramVec(prometheus.HistogramOpts{
			Name: "muster_api_request_seconds", Help: "Duration of HTTP API requests.",
			Buckets: []float64{.0005, .001, .0025, .005, .01, .025, .05, .1, .25, 1, 2.5, 10},
		}, []string{"route"}),
		inFlight: prometheus.NewGauge(prometheus.GaugeOpts{
			Name: "muster_api_in_flight", Help: "HTTP API requests in progress.",
		}),
		panics: prometheus.NewCounter(prometheus.CounterOpts{
			Name: "muster_api_panics_total", Help: "Panics recovered in HTTP API handlers.",
		}),
	}
	if r == nil {
		return m, nil
	}
	for _, c := range []prometheus.Collector{m.requests, m.seconds, m.inFlight, m.panics} {
		if err := r.Register(c); err != nil {
			return nil, err
		}
	}
	return m, nil
}

// recorder remembers the status of an answer.
type recorder struct {
	http.ResponseWriter
	status int
	broken error // of the last write
}

func (w *recorder) WriteHeader(status int) {
	w.status = cmp.Or(w.status, status)
	w.ResponseWriter.WriteHeader(status)
}

func (w *recorder) Write(b []byte) (n int, err error) {
	w.status = cmp.Or(w.status, http.StatusOK)
	n, w.broken = w.ResponseWriter.Write(b)
	return n, w.broken
}

// hungUp reports that a panic is the library's word for an answer that its caller has not waited for.
func (w *recorder) hungUp(p any) bool {
	err, ok := p.(error)
	return ok && errors.Is(err, w.broken)
}

func (w *recorder) Unwrap() http.ResponseWriter { return w.ResponseWriter }

// ServeHTTP answers one request, counts it and logs it.
func (a *API) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	start := time.Now()
	asked := r
	r = markSlash(r)
	a.metrics.inFlight.Inc()
	defer a.metrics.inFlight.Dec()
	rec := &recorder{ResponseWriter: w}
	r = PlainPath(r)
	_, route := a.mux.Handler(r)
	app, bound := "", false
	var refused *Error
	defer func() {
		if p := recover(); p != nil {
			if p == http.ErrAbortHandler {
				panic(p)
			}
			if !rec.hungUp(p) {
				a.metrics.panics.Inc()
				a.cfg.Log.Error("api: panic", "route", route, "panic", fmt.Sprint(p), "stack", string(debug.Stack()))
			}
			if rec.status == 0 {
				writeError(rec, Fail(wire.CodeInternal, 0, ""))
			} else {
				defer panic(http.ErrAbortHandler) // what was sent is not to be taken for the whole answer
			}
		}
		a.finish(asked, route, app, rec.status, time.Since(start))
	}()
	rec.Header().Set("Cache-Control", "no-store")
	rec.Header().Set("X-Content-Type-Options", "nosniff")
	if r.Method == http.MethodOptions && route == "" && a.options(rec, r) {
		return
	}
	if r, refused = a.withServer(r, route); refused == nil {
		app, bound, refused = a.admit(rec, r, route)
	}
	if refused == nil && a.uploads[route] {
		_ = http.NewResponseController(w).SetReadDeadline(time.Now().Add(uploadTimeout))
	} else if refused == nil {
		refused = plainRequest(rec, r, route)
	}
	if refused != nil {
		writeError(rec, refused)
		return
	}
	ctx := context.WithValue(context.WithValue(r.Context(), appKey{}, app), boundKey{}, bound)
	ctx = context.WithValue(ctx, requestKey{}, r)
	if route == "GET /v1/events" && wantsStream(r) {
		a.stream(rec, r.WithContext(ctx))
		return
	}
	if strings.Contains(route, " /v1/") { // whatever the reader would like better: there is nothing else
		r.Header.Set("Accept", "application/json")
	}
	if a.operator[route] { // it bounds its time itself
		_ = http.NewResponseController(w).SetWriteDeadline(time.Time{})
	} else {
		// Who has closed its half of the connection may still read, and an act of several steps is not left half done.
		var cancel context.CancelFunc
		ctx, cancel = context.WithTimeout(context.WithoutCancel(ctx), requestTimeout)
		defer cancel()
	}
	a.serveTraced(rec, r.WithContext(ctx), route)
}

// serveTraced answers a call, as a part of its caller's trace if it has one. Only who has shown a key makes spans.
func (a *API) serveTraced(w *recorder, r *http.Request, route string) {
	if span := a.cfg.Tracer.Request(route, r.Header); span != nil && needsKey(r, route) {
		r = r.WithContext(span.Into(r.Context()))
		defer func() {
			cause := ""
			if w.status >= http.StatusInternalServerError {
				cause = http.StatusText(w.status)
			}
			span.Text("muster.app", appOf(r.Context())).Number("http.response.status_code", uint64(w.status)).End(cause)
		}()
	}
	if route != sendRoute || !servePlainSend(a, w, r) {
		a.mux.ServeHTTP(w, r)
	}
}

// needsKey goes by the route, not by the path, which a client may write in many ways.
func needsKey(r *http.Request, route string) bool {
	if route == "" {
		return strings.HasPrefix(r.URL.Path, "/v1/")
	}
	_, path, _ := strings.Cut(route, " ")
	return strings.HasPrefix(path, "/v1/") && !strings.HasPrefix(path, "/v1/openapi.")
}

// lacksID reports whether a path has an empty segment in its middle, or the segment "." or "..".
func lacksID(path string) bool {
	closed := path + "/"
	return strings.Contains(path, "//") || strings.Contains(closed, "/./") || strings.Contains(closed, "/../")
}

// admit checks the key of what needs one, then whether the route exists.
func (a *API) admit(w http.ResponseWriter, r *http.Request, route string) (app string, bound bool, refused *Error) {
	if needsKey(r, route) {
		if app, bound, refused = a.app(r, a.operator[route]); refused != nil {
			if refused.status == http.StatusUnauthorized {
				w.Header().Set("WWW-Authenticate", `Bearer realm="muster"`)
			}
			return "", false, refused
		}
	}
	if !isText(r.URL) {
		return "", false, badRequest("path and query: must be valid UTF-8")
	}
	// The router would send the client to the path without it: from a contact called .. to the erasure of its user.
	if lacksID(r.URL.EscapedPath()) {
		return "", false, httpError(http.StatusNotFound, "no such path: an ID in the path is empty or invalid")
	}
	if route != "" {
		return app, bound, nil
	}
	if allow := a.allowed(r); allow != "" {
		w.Header().Set("Allow", allow)
		return "", false, httpError(http.StatusMethodNotAllowed, fmt.Sprintf("method %s is not allowed for this path; use %s", r.Method, allow))
	}
	return "", false, httpError(http.StatusNotFound, "no such path: see /v1/openapi.json for the available paths")
}

// allowed are the methods of a path, of a request with another one; "": there is no such path. The router knows.
func (a *API) allowed(r *http.Request) string {
	said := &recorder{ResponseWriter: discard{http.Header{}}}
	a.mux.ServeHTTP(said, r)
	if said.status != http.StatusMethodNotAllowed {
		return ""
	}
	return said.Header().Get("Allow") + ", OPTIONS"
}

// options answers with the methods of a path; false: there is no such path.
func (a *API) options(w http.ResponseWriter, r *http.Request) bool {
	allow := a.allowed(r)
	if allow != "" {
		w.Header().Set("Allow", allow)
		w.WriteHeader(http.StatusNoContent)
	}
	return allow != ""
}

// isText reports whether path and query are UTF-8. Other text cannot be sent to the node that leads a shard.
func isText(u *url.URL) bool {
	for _, values := range u.Query() {
		if slices.ContainsFunc(values, func(v string) bool { return !utf8.ValidString(v) }) {
			return false
		}
	}
	return utf8.ValidString(u.Path)
}

// ServeMux takes a segment %2F for the slash at the end of a path, which is no id. So the user "/" has another name on the way through it.
const loneSlash = "\x00"

func markSlash(r *http.Request) *http.Request {
	escaped := r.URL.EscapedPath()
	if !strings.Contains(escaped, "%") {
		return r
	}
	segments := strings.Split(escaped, "/")
	marked := false
	for i, s := range segments {
		switch strings.ToUpper(s) {
		case "%2F":
			segments[i], marked = "%00", true
		case "%00":
			segments[i], marked = "%00%00", true
		}
	}
	u := *r.URL
	u.RawPath = strings.Join(segments, "/")
	path, err := url.PathUnescape(u.RawPath)
	if !marked || err != nil {
		return r
	}
	u.Path = path
	r = r.Clone(r.Context())
	r.URL = &u
	return r
}

// strictQuery refuses an act whose query is not understood as a whole: ?tenant=shop would act in the app "default". So it is with
// fields for an act that reads none: a purge with "before" would drop all.
func (a *API) strictQuery(ctx huma.Context, next func(huma.Context)) {
	u := ctx.URL()
	if u.RawQuery == "" && ctx.Operation().RequestBody != nil {
		next(ctx)
		return
	}
	query, err := url.ParseQuery(u.RawQuery)
	if err != nil {
		_ = huma.WriteErr(a.huma, ctx, http.StatusBadRequest, "query: "+err.Error())
		return
	}
	var known []string
	for _, p := range ctx.Operation().Parameters {
		if p.In == "query" {
			known = append(known, p.Name)
		}
	}
	for _, name := range slices.Sorted(maps.Keys(query)) {
		why := ""
		if !slices.Contains(known, name) {
			why = "is not a known parameter; valid parameters: " + cmp.Or(strings.Join(known, ", "), "none")
		} else if len(slices.Compact(query[name])) > 1 {
			why = "is given twice with different values"
		}
		if why != "" {
			_ = huma.WriteErr(a.huma, ctx, http.StatusBadRequest, fmt.Sprintf("query: %.64q %s", name, why))
			return
		}
	}
	if ctx.Operation().RequestBody == nil {
		var stray map[string]json.RawMessage
		if body, _ := io.ReadAll(io.LimitReader(ctx.BodyReader(), maxBody)); json.Unmarshal(body, &stray) == nil && len(stray) > 0 {
			name := slices.Sorted(maps.Keys(stray))[0]
			_ = huma.WriteErr(a.huma, ctx, http.StatusBadRequest, fmt.Sprintf("body.%.64s: unexpected property: this operation takes no body", name))
			return
		}
	}
	next(ctx)
}

type discard struct{ header http.Header }

func (d discard) Header() http.Header         { return d.header }
func (d discard) Write(b []byte) (int, error) { return len(b), nil }
func (d discard) WriteHeader(int)             {}

// finish counts and logs. Acts are logged as they change something; reads only
// when they fail.
func (a *API) finish(r *http.Request, route, app string, status int, took time.Duration) {
	status = cmp.Or(status, http.StatusOK)
	route = cmp.Or(route, "none") // not the path: it is the caller's choice and would make labels without end
	a.metrics.requests.WithLabelValues(route, strconv.Itoa(status)).Inc()
	a.metrics.seconds.WithLabelValues(route).Observe(took.Seconds())
	level := slog.LevelDebug
	switch {
	case status == http.StatusNotImplemented: // a setting says so: nothing failed
		level = slog.LevelInfo
	case status >= 500 && route != "GET /readyz":
		level = slog.LevelError
	case status == http.StatusUnauthorized || status == http.StatusForbidden:
		level = slog.LevelWarn
	case r.Method != http.MethodGet && r.Method != http.MethodHead:
		level = slog.LevelInfo
	}
	a.cfg.Log.LogAttrs(r.Context(), level, "api", slog.String("method", r.Method), slog.String("path", r.URL.Path),
		slog.String("route", route), slog.String("app", app), slog.Int("status", status),
		slog.Float64("ms", float64(took.Microseconds())/1000), slog.String("client", r.RemoteAddr))
}
