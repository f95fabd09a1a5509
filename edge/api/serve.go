package api

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"log/slog"
	"net/http"
	"net/url"
	"runtime/debug"
	"slices"
	"strconv"
	"strings"
	"time"
	"unicode/utf8"

	"github.com/prometheus/client_golang/prometheus"

	"muster/clients/wire"
	"muster/edge/largebody"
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

// recorder is a ResponseWriter that records the response's status.
type recorder struct {
	http.ResponseWriter
	status   int
	writeErr error            // from the last Write
	lease    *largebody.Lease // nil until the request is admitted
}

func (w *recorder) WriteHeader(status int) {
	w.status = cmp.Or(w.status, status)
	w.ResponseWriter.WriteHeader(status)
}

func (w *recorder) Write(b []byte) (n int, err error) {
	w.lease.EndDecoding() // the caller may read slowly
	w.status = cmp.Or(w.status, http.StatusOK)
	n, w.writeErr = w.ResponseWriter.Write(b)
	return n, w.writeErr
}

// isDisconnect reports whether p is huma's panic for a failed write, which means that the caller has disconnected.
func (w *recorder) isDisconnect(p any) bool {
	err, ok := p.(error)
	return ok && errors.Is(err, w.writeErr)
}

func (w *recorder) Unwrap() http.ResponseWriter { return w.ResponseWriter }

// ServeHTTP serves one request, records its metrics and logs it.
func (a *API) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	start := time.Now()
	asked := r
	r = escapeLoneSlash(r)
	a.metrics.inFlight.Inc()
	defer a.metrics.inFlight.Dec()
	rec := &recorder{ResponseWriter: w}
	r = TrimExtraSlashes(r)
	_, route := a.mux.Handler(r)
	from, declared := new(caller), a.routes[route]
	var refused *Error
	defer func() {
		if p := recover(); p != nil {
			if p == http.ErrAbortHandler {
				panic(p)
			}
			if !rec.isDisconnect(p) {
				a.metrics.panics.Inc()
				a.cfg.Log.Error("api: panic", "route", route, "panic", fmt.Sprint(p), "stack", string(debug.Stack()))
			}
			if rec.status == 0 {
				writeError(rec, Fail(wire.CodeInternal, 0, ""))
			} else {
				defer panic(http.ErrAbortHandler) // a partial response must not look complete
			}
		}
		a.observeRequest(asked, route, from, rec.status, time.Since(start))
	}()
	rec.Header().Set("Cache-Control", "no-store")
	rec.Header().Set("X-Content-Type-Options", "nosniff")
	if r.Method == http.MethodOptions && route == "" && a.serveOptions(rec, r) {
		return
	}
	if r, refused = a.withServer(r, route); refused == nil {
		*from, refused = a.admitRequest(rec, r, route)
	}
	if refused == nil && declared.upload {
		_ = http.NewResponseController(w).SetReadDeadline(time.Now().Add(uploadTimeout))
	} else if refused == nil {
		from.lease = a.largeBodies.Lease(from.app)
		rec.lease = from.lease
		defer from.lease.Release()
		refused = normalizeRequest(rec, r, route, from.lease)
	}
	if refused != nil {
		writeError(rec, refused)
		return
	}
	a.dispatch(rec, r, route, from)
}

// dispatch passes an admitted request to its handler.
func (a *API) dispatch(w *recorder, r *http.Request, route string, from *caller) {
	from.request = r
	ctx := context.WithValue(r.Context(), callerKey{}, from)
	if route == eventsRoute && wantsStream(r) {
		ctx, stop := a.whileAuthorized(ctx, w, route)
		defer stop()
		a.streamEvents(w, r.WithContext(ctx))
		return
	}
	if strings.Contains(route, " /v1/") { // JSON is the only format, so ignore the caller's preference
		r.Header.Set("Accept", "application/json")
	}
	var cancel context.CancelFunc
	if declared := a.routes[route]; declared.operator || declared.transfer || declared.waits {
		// These limit their own time.
		_ = http.NewResponseController(w).SetWriteDeadline(time.Time{})
		ctx, cancel = a.whileAuthorized(ctx, w, route)
	} else {
		// Don't cancel when the connection closes. A caller that has closed only its sending side may still read the
		// response, and an operation with several steps must not stop halfway.
		ctx, cancel = context.WithTimeout(context.WithoutCancel(ctx), requestTimeout)
	}
	defer cancel()
	r = r.WithContext(ctx)
	var refused *Error
	if from.idempotency, refused = a.readIdempotencyKey(w, r, route); refused != nil {
		writeError(w, refused)
		return
	}
	a.serveTraced(w, r, route)
}

// serveTraced serves a request, as part of the caller's trace if there is one. Only authenticated requests create
// spans.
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
		callerOf(r.Context()).request = r // the mux adds the path's parameters to it
		a.mux.ServeHTTP(w, r)
	}
}

// needsKey reports whether a request needs an API key. It decides by the route if there is one, because a client can
// spell the same path in many ways.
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

// admitRequest authenticates a request if its route needs a key, and then checks that the route exists.
func (a *API) admitRequest(w http.ResponseWriter, r *http.Request, route string) (from caller, refused *Error) {
	if needsKey(r, route) {
		if from, refused = a.authenticate(r, route, a.keys.Load().list); refused != nil {
			if refused.status == http.StatusUnauthorized {
				w.Header().Set("WWW-Authenticate", `Bearer realm="muster"`)
			}
			return from, refused
		}
	}
	if !isValidUTF8(r.URL) {
		return from, badRequest("path and query: must be valid UTF-8")
	}
	// The router would redirect to the cleaned path. Deleting a contact named ".." would then erase the user.
	if lacksID(r.URL.EscapedPath()) {
		return from, httpError(http.StatusNotFound, "no such path: an ID in the path is empty or invalid")
	}
	if route != "" {
		return from, nil
	}
	if allow := a.allowedMethods(r); allow != "" {
		w.Header().Set("Allow", allow)
		return from, httpError(http.StatusMethodNotAllowed, fmt.Sprintf("method %s is not allowed for this path; use %s", r.Method, allow))
	}
	return from, httpError(http.StatusNotFound, "no such path: see /v1/openapi.json for the available paths")
}

// allowedMethods returns the Allow header for a request that matches no route, or "" if its path does not exist. It
// gets the methods from the router's 405 response.
func (a *API) allowedMethods(r *http.Request) string {
	probe := &recorder{ResponseWriter: discardWriter{http.Header{}}}
	a.mux.ServeHTTP(probe, r)
	if probe.status != http.StatusMethodNotAllowed {
		return ""
	}
	return probe.Header().Get("Allow") + ", OPTIONS"
}

// serveOptions responds with the methods of the request's path. It returns false if the path does not exist.
func (a *API) serveOptions(w http.ResponseWriter, r *http.Request) bool {
	allow := a.allowedMethods(r)
	if allow != "" {
		w.Header().Set("Allow", allow)
		w.WriteHeader(http.StatusNoContent)
	}
	return allow != ""
}

// isValidUTF8 reports whether the path and query are UTF-8. Other text cannot be encoded in a message to a core node.
func isValidUTF8(u *url.URL) bool {
	for _, values := range u.Query() {
		if slices.ContainsFunc(values, func(v string) bool { return !utf8.ValidString(v) }) {
			return false
		}
	}
	return utf8.ValidString(u.Path)
}

// loneSlash stands for the user ID "/" during routing. ServeMux treats the segment %2F as a trailing slash, which does
// not match a wildcard.
const loneSlash = "\x00"

func escapeLoneSlash(r *http.Request) *http.Request {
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

type discardWriter struct{ header http.Header }

func (d discardWriter) Header() http.Header         { return d.header }
func (d discardWriter) Write(b []byte) (int, error) { return len(b), nil }
func (d discardWriter) WriteHeader(int)             {}

// observeRequest records a finished request in the metrics and the log. Writes are logged at the info level. Reads are
// logged at the debug level, unless they fail authentication or cause a server error.
func (a *API) observeRequest(r *http.Request, route string, from *caller, status int, took time.Duration) {
	status = cmp.Or(status, http.StatusOK)
	route = cmp.Or(route, "none") // not the path, with which callers could create unlimited labels
	a.metrics.requests.WithLabelValues(route, strconv.Itoa(status)).Inc()
	a.metrics.seconds.WithLabelValues(route).Observe(took.Seconds())
	level := slog.LevelDebug
	switch {
	case status == http.StatusNotImplemented: // the feature is disabled by a setting; nothing failed
		level = slog.LevelInfo
	case status >= 500 && route != "GET /readyz":
		level = slog.LevelError
	case status == http.StatusUnauthorized || status == http.StatusForbidden:
		level = slog.LevelWarn
	case r.Method != http.MethodGet && r.Method != http.MethodHead:
		level = slog.LevelInfo
	}
	path := r.URL.Path
	if a.routes[route].Log.Anonymous {
		_, path, _ = strings.Cut(route, " ")
	}
	a.cfg.Log.LogAttrs(r.Context(), level, "api", slog.String("method", r.Method), slog.String("path", path),
		slog.String("route", route), slog.String("app", from.app), slog.Int("status", status),
		slog.Float64("ms", float64(took.Microseconds())/1000), slog.String("client", r.RemoteAddr),
		slog.String("by", from.key.Name))
}
