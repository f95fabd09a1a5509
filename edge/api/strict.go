package api

import (
	"context"
	"maps"
	"net/http"
	"net/url"
	"slices"
	"strconv"

	"github.com/danielgtaylor/huma/v2"

	"muster/edge/request"
)

// strictHeader makes a request fail if it has a field or a parameter that Muster would ignore.
const strictHeader = "X-Muster-Strict"

// isStrict reads strictHeader. An invalid value is rejected, because the caller may have meant true.
func isStrict(r *http.Request) (bool, *Error) {
	text := r.Header.Get(strictHeader)
	if text == "" {
		return false, nil
	}
	strict, err := strconv.ParseBool(text)
	if err != nil {
		return false, badRequest(strictHeader + ": must be true or false")
	}
	return strict, nil
}

// reportUnknownParameters is middleware for operations that only read, which ignore unknown query parameters.
func (a *API) reportUnknownParameters(ctx huma.Context, next func(huma.Context)) {
	u := ctx.URL()
	failure := a.checkParameters(ctx.Context(), ctx.Operation(), &u)
	if failure == nil {
		next(ctx)
		return
	}
	ctx.SetHeader("Content-Type", "application/json")
	ctx.SetStatus(failure.status)
	_ = a.huma.Marshal(ctx.BodyWriter(), "application/json", failure)
}

// checkParameters reports the query parameters that an operation does not know. It fails only for a strict caller.
func (a *API) checkParameters(ctx context.Context, op *huma.Operation, u *url.URL) *Error {
	strict := callerOf(ctx).strict
	if !strict && a.cfg.Ignored == nil {
		return nil
	}
	var unknown []string
	known := queryParameters(op)
	for _, name := range slices.Sorted(maps.Keys(u.Query())) {
		if !slices.Contains(known, name) {
			unknown = append(unknown, "query."+request.Abbreviate(name)+": unknown parameter")
		}
	}
	if bad := a.cfg.Ignored.Report(op.Method+" "+op.Path, strict, unknown); bad != nil {
		return errorOf(bad.Wire())
	}
	return nil
}

// queryParameters returns the names of an operation's query parameters.
func queryParameters(op *huma.Operation) (names []string) {
	for _, p := range op.Parameters {
		if p.In == "query" {
			names = append(names, p.Name)
		}
	}
	return names
}
