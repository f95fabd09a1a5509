package api

import (
	"slices"
	"testing"

	"github.com/danielgtaylor/huma/v2"
)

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
			if hasID && !hasKey {
				t.Errorf("%s: takes a client_id: %t, takes a key: %t", op.OperationID, hasID, hasKey)
			}
		}
	}
}
