package api

import (
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"

	"github.com/danielgtaylor/huma/v2"

	"muster/clients/wire"
)

func TestStrictReadRejectsUnknownParameters(t *testing.T) {
	a := newAPI(t, newFake(t))
	get := func(path, strict string) *http.Request {
		r := newRequest("GET", path, "")
		r.Header.Set(strictHeader, strict)
		return r
	}
	for _, r := range []*http.Request{
		get("/v1/key?colour=red", ""), get("/v1/key?colour=red", "false"), get("/v1/key?app=default", "true"),
	} {
		if w := do(a, r); w.Code != http.StatusOK {
			t.Errorf("%s with %q: %s", r.URL, r.Header.Get(strictHeader), w.Body)
		}
	}
	wantError(t, do(a, get("/v1/key?colour=red", "true")), http.StatusBadRequest, wire.CodeIgnoredField)
	wantError(t, do(a, get("/v1/key", "yes please")), http.StatusBadRequest, wire.CodeBadRequest)
}

// Unlike a socket, the API need not recognize the fields that ask for secrecy, as long as this holds.
func TestNoBodyIgnoresUnknownFields(t *testing.T) {
	spec, checked := newAPI(t, newFake(t)).huma.OpenAPI(), 0
	var check func(path string, s *huma.Schema)
	check = func(path string, s *huma.Schema) {
		if s == nil {
			return
		}
		if s.Ref != "" {
			s = spec.Components.Schemas.SchemaFromRef(s.Ref)
		}
		if len(s.Properties) > 0 && s.AdditionalProperties != false {
			t.Errorf("%s accepts unknown fields", path)
		}
		checked++
		check(path, s.Items)
		for name, inner := range s.Properties {
			check(path+"."+name, inner)
		}
	}
	for _, item := range spec.Paths {
		for _, op := range []*huma.Operation{item.Post, item.Put, item.Patch, item.Delete} {
			if op == nil || op.RequestBody == nil {
				continue
			}
			for kind, body := range op.RequestBody.Content {
				if strings.HasSuffix(kind, "json") {
					check(op.OperationID, body.Schema)
				}
			}
		}
	}
	if checked < 300 {
		t.Errorf("only %d schemas were checked", checked)
	}
}

func TestStrictStreamRejectsUnknownParameters(t *testing.T) {
	a := newAPI(t, newFake(t))
	stream := func(path string) *httptest.ResponseRecorder {
		r := newRequest(http.MethodHead, path, "") // with GET, an accepted stream would never end
		r.Header.Set("Accept", "text/event-stream")
		r.Header.Set(strictHeader, "true")
		return do(a, r)
	}
	if w := stream("/v1/events?app=default"); w.Header().Get("Content-Type") != "text/event-stream" {
		t.Errorf("got %d %s, want a stream", w.Code, w.Body)
	}
	wantError(t, stream("/v1/events?type=online"), http.StatusBadRequest, wire.CodeIgnoredField)
}
