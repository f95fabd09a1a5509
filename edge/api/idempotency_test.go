package api

import (
	"net/http"
	"slices"
	"testing"

	"github.com/danielgtaylor/huma/v2"

	"muster/actors/link"
	"muster/internal/release"
)

func TestIdempotencyKeyIsIgnoredBesideRelease04(t *testing.T) {
	core := newFake(t)
	a := newAPI(t, core)
	a.cfg.Level = func() release.Level { return release.V04 }
	r := newRequest("POST", "/v1/rooms", `{"kind":"team"}`)
	r.Header.Set(idempotencyHeader, "a")
	if w := do(a, r); w.Code != http.StatusOK {
		t.Errorf("%d %s", w.Code, w.Body)
	}
	if slices.ContainsFunc(core.sent, func(up *link.Up) bool { return up.GetAsk().GetFirstUse() != nil }) {
		t.Error("the API sent a query that 0.4 rejects")
	}
}

func TestEveryRouteWithAClientIDTakesAnIdempotencyKey(t *testing.T) {
	doc := newAPI(t, newFake(t)).huma.OpenAPI()
	schemas := normalizer{schemas: doc.Components.Schemas}
	for _, path := range doc.Paths {
		for _, op := range []*huma.Operation{path.Get, path.Post, path.Put, path.Patch, path.Delete} {
			if op == nil {
				continue
			}
			hasID := slices.Contains(queryParameters(op), "client_id")
			if body := op.RequestBody; body != nil && body.Content["application/json"] != nil {
				hasID = schemas.resolve(body.Content["application/json"].Schema).Properties["client_id"] != nil
			}
			hasKey := slices.ContainsFunc(op.Parameters, func(p *huma.Param) bool {
				return p.Name == idempotencyHeader
			})
			if hasID != hasKey {
				t.Errorf("%s: takes a client_id: %t, takes a key: %t", op.OperationID, hasID, hasKey)
			}
		}
	}
}
