package api

import (
	"reflect"
	"slices"

	"github.com/danielgtaylor/huma/v2"
)

// sharePatterns makes equal parameter schemas share one compiled pattern. huma compiles it again for each route, which
// would take 7 MB that every garbage collection has to scan.
func (a *API) sharePatterns() {
	var distinct []*huma.Schema
	for _, schema := range a.schemasWithPatterns() {
		isEqual := func(other *huma.Schema) bool { return reflect.DeepEqual(other, schema) }
		if i := slices.IndexFunc(distinct, isEqual); i >= 0 {
			*schema = *distinct[i]
		} else {
			distinct = append(distinct, schema)
		}
	}
}

// schemasWithPatterns returns the schemas of all parameters that have a pattern.
func (a *API) schemasWithPatterns() (schemas []*huma.Schema) {
	for _, path := range a.huma.OpenAPI().Paths {
		for _, op := range []*huma.Operation{path.Get, path.Post, path.Put, path.Patch, path.Delete} {
			if op == nil {
				continue
			}
			for _, p := range op.Parameters {
				if p.Schema != nil && p.Schema.Pattern != "" {
					schemas = append(schemas, p.Schema)
				}
			}
		}
	}
	return schemas
}
